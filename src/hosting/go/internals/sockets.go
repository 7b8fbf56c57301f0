// Sockets are descriptors of the host. Reads, writes and deadlines are Go's own code for descriptors.

package net

import (
	"context"
	"errors"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

//go:wasmimport seedbed listen
func hostListen(ip unsafe.Pointer, size, port int32, fd unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed connect
func hostConnect(ip unsafe.Pointer, size, port int32, localIP unsafe.Pointer, localSize, localPort int32, fd unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed connected
func hostConnected(fd int32) syscall.Errno

//go:wasmimport seedbed address
func hostAddress(fd, ofPeer int32, ip, port unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed set_option
func hostSetOption(fd, option, value int32) syscall.Errno

// Before Go 1.24, the host cannot be given strings.
func bytesOf(text string) unsafe.Pointer { return unsafe.Pointer(unsafe.StringData(text)) }

func addressOf(fd *netFD, ofPeer int32) *TCPAddr {
	ip := make(IP, IPv6len)
	var port int32
	hostAddress(int32(fd.pfd.Sysfd), ofPeer, unsafe.Pointer(&ip[0]), unsafe.Pointer(&port))
	return &TCPAddr{IP: ip, Port: int(port)}
}

func ofDescriptor(number int) *netFD {
	fd := newFD("tcp", number)
	fd.family, fd.sotype = syscall.AF_INET, syscall.SOCK_STREAM
	fd.setAddr(addressOf(fd, 0), addressOf(fd, 1))
	return fd
}

func textOf(address *TCPAddr) string {
	if len(address.IP) == 0 {
		return "0.0.0.0"
	}
	return address.IP.String()
}

// A node has no other address of IPv6 than ::1.
func boundText(address *TCPAddr, family int, only6 bool) string {
	if !address.isWildcard() {
		return textOf(address)
	}
	if family == syscall.AF_INET {
		return "0.0.0.0"
	}
	if only6 {
		return "::1"
	}
	return "::"
}

func endpointOf(address sockaddr) *TCPAddr {
	if ofUDP, ok := address.(*UDPAddr); ok {
		return (*TCPAddr)(ofUDP)
	}
	ofTCP, _ := address.(*TCPAddr)
	return ofTCP
}

func refuseNetwork(network string) error {
	name := map[string]string{"un": "a Unix socket", "ip": "raw IP"}[network[:2]]
	runtime.SeedbedRefuse(`net with "`+network+`"`, name+" is not simulated, only TCP and UDP")
	return errors.New(name + " is not simulated by seedbed")
}

// The argument of the Control function of a dialer or listener, which runs before the descriptor exists.
type noSocket struct{}

func (noSocket) Control(use func(uintptr)) error { use(^uintptr(0)); return nil }
func (noSocket) Read(func(uintptr) bool) error   { return syscall.ENOTCONN }
func (noSocket) Write(func(uintptr) bool) error  { return syscall.ENOTCONN }

func socket(ctx context.Context, network string, family, _, _ int, only6 bool, local, remote sockaddr, control func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	if network[:2] != "tc" && network[:2] != "ud" {
		return nil, refuseNetwork(network)
	}
	from, to := endpointOf(local), endpointOf(remote)
	if from == nil {
		from = &TCPAddr{}
	}
	address := to
	if to == nil {
		address = from
	}
	if control != nil {
		name := "tcp4"
		if network[0] == 'u' {
			name = "udp4"
		}
		if err := control(ctx, name, address.String(), noSocket{}); err != nil {
			return nil, err
		}
	}
	if network[0] == 'u' {
		return datagramSocket(network, family, only6, from, to)
	}
	var number int32
	own := boundText(from, family, only6)
	if to == nil {
		if errno := hostListen(bytesOf(own), int32(len(own)), int32(from.Port), unsafe.Pointer(&number)); errno != 0 {
			return nil, os.NewSyscallError("bind", errno)
		}
	} else {
		ip := textOf(to)
		errno := hostConnect(bytesOf(ip), int32(len(ip)), int32(to.Port), bytesOf(own), int32(len(own)), int32(from.Port), unsafe.Pointer(&number))
		if errno == syscall.EADDRNOTAVAIL {
			return nil, os.NewSyscallError("bind", errno)
		} else if errno != 0 {
			return nil, os.NewSyscallError("connect", errno)
		}
	}
	fd := ofDescriptor(int(number))
	err := fd.init()
	if err == nil && to != nil {
		err = awaitConnection(ctx, fd)
	}
	if err != nil {
		fd.Close()
		return nil, err
	}
	return fd, nil
}

func awaitConnection(ctx context.Context, fd *netFD) error {
	stop := context.AfterFunc(ctx, func() { fd.SetWriteDeadline(time.Unix(1, 0)) })
	errno := syscall.EAGAIN
	for errno == syscall.EAGAIN && fd.pfd.WaitWrite() == nil {
		errno = hostConnected(int32(fd.pfd.Sysfd))
	}
	if !stop() {
		return mapErr(ctx.Err())
	}
	if errno != 0 {
		return os.NewSyscallError("connect", errno)
	}
	return nil
}

// The numbers of the options are those of SocketOption in the host.
func setOption(fd *netFD, option int32, value, ifZero int) error {
	if value == 0 {
		value = ifZero
	}
	return fd.call("setsockopt", func(n int32) syscall.Errno { return hostSetOption(n, option, int32(value)) })
}

// After Close, the number of the descriptor may belong to another socket.
func (fd *netFD) call(name string, act func(number int32) syscall.Errno) error {
	var errno syscall.Errno
	err := fd.pfd.RawControl(func(number uintptr) { errno = act(int32(number)) })
	return errorOfCall(name, err, errno)
}

func errorOfCall(name string, err error, errno syscall.Errno) error {
	if err == nil && errno != 0 {
		return os.NewSyscallError(name, errno)
	}
	return err
}

func setKeepAlive(fd *netFD, on bool) error {
	if on {
		return setOption(fd, 0, 1, 0)
	}
	return setOption(fd, 0, 0, 0)
}

func wholeSeconds(d time.Duration) int {
	if d < 0 {
		return -1
	}
	return int((d + time.Second - 1) / time.Second)
}

// Go 1.22 has this function instead of the next three.
func setKeepAlivePeriod(fd *netFD, d time.Duration) error {
	return errors.Join(setKeepAliveInterval(fd, d), setKeepAliveIdle(fd, d))
}

func setKeepAliveIdle(fd *netFD, d time.Duration) error { return setOption(fd, 1, wholeSeconds(d), 15) }
func setKeepAliveInterval(fd *netFD, d time.Duration) error {
	return setOption(fd, 2, wholeSeconds(d), 15)
}
func setKeepAliveCount(fd *netFD, count int) error { return setOption(fd, 3, count, 9) }
func setLinger(fd *netFD, seconds int) error       { return setOption(fd, 4, seconds, 0) }
func setNoDelay(fd *netFD, _ bool) error           { return ignoreOption(fd) }
func setWriteBuffer(fd *netFD, _ int) error        { return ignoreOption(fd) }
func ignoreOption(fd *netFD) error                 { return fd.pfd.RawControl(func(uintptr) {}) }
func sysSocket(_, _, _ int) (int, error)           { return 0, syscall.ENOSYS }
func (*netFD) dup() (*os.File, error)              { return nil, syscall.ENOSYS }

// No socket has a fakeNetFD. The rest of the package only has to compile.
type fakeNetFD struct{ neverCalled }

type neverCalled interface {
	Conn
	accept(Addr) (*netFD, error)
	closeRead() error
	closeWrite() error
	readFrom([]byte) (int, syscall.Sockaddr, error)
	readMsg([]byte, []byte, int) (int, int, int, syscall.Sockaddr, error)
	writeTo([]byte, syscall.Sockaddr) (int, error)
}
