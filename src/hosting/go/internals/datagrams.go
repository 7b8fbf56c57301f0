// UDP sockets are descriptors of the host.

package net

import (
	"internal/poll"
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

//go:wasmimport seedbed udp_bind
func hostBind(ip unsafe.Pointer, size, port, shares int32, fd unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed udp_connect
func hostSetPeer(fd int32, ip unsafe.Pointer, size, port int32) syscall.Errno

//go:wasmimport seedbed udp_send
func hostSend(fd int32, data unsafe.Pointer, count int32, ip unsafe.Pointer, size, port int32) syscall.Errno

//go:wasmimport seedbed udp_receive
func hostReceive(fd int32, into unsafe.Pointer, room int32, count, ip, port unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed udp_join
func hostJoin(fd int32, group unsafe.Pointer, size, onLoopback int32) syscall.Errno

//go:wasmimport seedbed udp_set_buffer
func hostSetBuffer(fd, size int32) syscall.Errno

type (
	address4 = *syscall.SockaddrInet4
	address6 = *syscall.SockaddrInet6
)

// MSG_TRUNC of Linux.
const truncated = 0x20

func datagramSocket(network string, family int, only6 bool, from, to *TCPAddr) (*netFD, error) {
	var number, shares int32
	if from.IP.IsMulticast() {
		from, shares = &TCPAddr{Port: from.Port}, 1
	}
	ip := boundText(from, family, only6)
	if errno := hostBind(bytesOf(ip), int32(len(ip)), int32(from.Port), shares, unsafe.Pointer(&number)); errno != 0 {
		return nil, os.NewSyscallError("bind", errno)
	}
	fd := newPollFD(network, poll.FD{Sysfd: int(number)})
	fd.family, fd.sotype, fd.isConnected = family, syscall.SOCK_DGRAM, to != nil
	err := fd.init()
	if err == nil && to != nil {
		ip = textOf(to)
		err = fd.call("connect", func(n int32) syscall.Errno { return hostSetPeer(n, bytesOf(ip), int32(len(ip)), int32(to.Port)) })
	}
	if err != nil {
		fd.Close()
		return nil, err
	}
	fd.setAddr(udpAddressOf(fd, 0), nil)
	if to != nil {
		fd.raddr = udpAddressOf(fd, 1)
	}
	return fd, nil
}

func udpAddressOf(fd *netFD, ofPeer int32) *UDPAddr {
	address := (*UDPAddr)(addressOf(fd, ofPeer))
	if fd.family == syscall.AF_INET {
		address.IP = address.IP.To4()
	}
	return address
}

func (fd *netFD) receive(name string, into []byte, ip []byte, port *int) (n, flags int, err error) {
	var errno syscall.Errno
	var count, fromPort int32
	var from [16]byte
	err = fd.pfd.RawRead(func(number uintptr) bool {
		errno = hostReceive(int32(number), unsafe.Pointer(unsafe.SliceData(into)), int32(len(into)), unsafe.Pointer(&count), unsafe.Pointer(&from), unsafe.Pointer(&fromPort))
		return errno != syscall.EAGAIN
	})
	runtime.KeepAlive(fd)
	copy(ip, from[16-len(ip):])
	*port = int(fromPort)
	if int(count) > len(into) {
		flags = truncated
	}
	return min(int(count), len(into)), flags, errorOfCall(name, err, errno)
}

// Without an address, the datagram goes to the peer.
func (fd *netFD) send(name string, data []byte, to syscall.Sockaddr) (int, error) {
	var errno syscall.Errno
	ip, port := "", 0
	if a, _ := to.(address4); a != nil {
		ip, port = IP(a.Addr[:]).String(), a.Port
	} else if a, _ := to.(address6); a != nil {
		ip, port = IP(a.Addr[:]).String(), a.Port
	}
	err := fd.pfd.RawWrite(func(number uintptr) bool {
		errno = hostSend(int32(number), unsafe.Pointer(unsafe.SliceData(data)), int32(len(data)), bytesOf(ip), int32(len(ip)), int32(port))
		return true
	})
	runtime.KeepAlive(fd)
	if err = errorOfCall(name, err, errno); err != nil {
		return 0, err
	}
	return len(data), nil
}

func (fd *netFD) readFromInet4(p []byte, from address4) (int, error) {
	n, _, err := fd.receive("recvfrom", p, from.Addr[:], &from.Port)
	return n, err
}

func (fd *netFD) readFromInet6(p []byte, from address6) (int, error) {
	n, _, err := fd.receive("recvfrom", p, from.Addr[:], &from.Port)
	return n, err
}

func (fd *netFD) readMsgInet4(p, _ []byte, _ int, from address4) (int, int, int, error) {
	n, flags, err := fd.receive("recvmsg", p, from.Addr[:], &from.Port)
	return n, 0, flags, err
}

func (fd *netFD) readMsgInet6(p, _ []byte, _ int, from address6) (int, int, int, error) {
	n, flags, err := fd.receive("recvmsg", p, from.Addr[:], &from.Port)
	return n, 0, flags, err
}

func (fd *netFD) writeToInet4(p []byte, to address4) (int, error) { return fd.send("sendto", p, to) }
func (fd *netFD) writeToInet6(p []byte, to address6) (int, error) { return fd.send("sendto", p, to) }

func (fd *netFD) writeMsg(p, control []byte, to syscall.Sockaddr) (int, int, error) {
	if len(control) > 0 {
		runtime.SeedbedRefuse("WriteMsgUDP", "control messages are not simulated")
		return 0, 0, os.NewSyscallError("sendmsg", syscall.ENOSYS)
	}
	n, err := fd.send("sendmsg", p, to)
	return n, 0, err
}

func (fd *netFD) writeMsgInet4(p, control []byte, to address4) (int, int, error) {
	return fd.writeMsg(p, control, to)
}

func (fd *netFD) writeMsgInet6(p, control []byte, to address6) (int, int, error) {
	return fd.writeMsg(p, control, to)
}

func setReadBuffer(fd *netFD, size int) error {
	if fd.sotype != syscall.SOCK_DGRAM {
		return ignoreOption(fd)
	}
	return fd.call("setsockopt", func(n int32) syscall.Errno { return hostSetBuffer(n, int32(size)) })
}

func joinGroup(fd *netFD, at *Interface, group IP) error {
	var onLoopback int32
	if at != nil && at.Flags&FlagLoopback != 0 {
		onLoopback = 1
	}
	ip := group.String()
	return fd.call("setsockopt", func(n int32) syscall.Errno { return hostJoin(n, bytesOf(ip), int32(len(ip)), onLoopback) })
}
