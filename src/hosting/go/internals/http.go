package http

import (
	"fmt"
	"net"
	"unsafe"
)

//go:wasmimport seedbed serves_http
func hostServesHTTP(port int32)

//go:wasmimport seedbed handler_panicked
func hostHandlerPanicked(report unsafe.Pointer, size uint32)

// The server would recover from the panic of a handler, and only log it.
func reportPanic(value any, traceback []byte) {
	report := fmt.Appendf(nil, "panic in an HTTP handler: %v\n\n%s", value, traceback)
	hostHandlerPanicked(unsafe.Pointer(&report[0]), uint32(len(report)))
}

func announce(listener net.Listener) {
	if address, ok := listener.Addr().(*net.TCPAddr); ok && address != nil {
		hostServesHTTP(int32(address.Port))
	}
}
