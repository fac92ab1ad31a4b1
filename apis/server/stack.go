package server

import (
	"net/http"

	"k8s.io/apiserver/pkg/authentication/authenticator"
)

// writeStack makes a stack of 64 KiB, which is what a write needs.
const writeStack = 40 << 10

// withStack gives a request that writes all of its stack at once. Each has a new goroutine, whose
// stack Go would double five times, moving every frame: a tenth of what a write costs.
// Authentication is the first thing on that goroutine, while there is little to move.
func withStack(next authenticator.Request) authenticator.Request {
	if next == nil {
		return nil
	}
	return authenticator.RequestFunc(func(r *http.Request) (*authenticator.Response, bool, error) {
		if r.Method == http.MethodPost || r.Method == http.MethodPut {
			growStack(0)
		}
		return next.AuthenticateRequest(r)
	})
}

// growStack has a large frame, which with 0 it does not touch.
//
//go:noinline
func growStack(i int) byte {
	if i == 0 {
		return 0
	}
	var frame [writeStack]byte
	frame[i] = 1
	return frame[i/2]
}
