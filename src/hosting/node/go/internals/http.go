package http

import "net"

//go:wasmimport seedbed serves_http
func hostServesHTTP(port int32)

func announce(listener net.Listener) {
	if address, ok := listener.Addr().(*net.TCPAddr); ok && address != nil {
		hostServesHTTP(int32(address.Port))
	}
}
