package net

import (
	"os"
	"runtime"
	"syscall"
	"unsafe"
)

//go:wasmimport seedbed unix_listen
func hostUnixListen(key unsafe.Pointer, size int32, fd unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed unix_connect
func hostUnixConnect(key unsafe.Pointer, size int32, fd unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed stacks_open
func hostOpenStacks() int32

var unnamed = &UnixAddr{Name: "@", Net: "unix"}

func unixStream(local, remote sockaddr) (*netFD, error) {
	here, _ := local.(*UnixAddr)
	there, _ := remote.(*UnixAddr)
	call, open, address := "bind", hostUnixListen, here
	if there != nil {
		call, open, address, here = "connect", hostUnixConnect, there, unnamed
	}
	var number int32
	key, err := keyOfSocket(address.Name, there == nil)
	if err != nil {
		return nil, os.NewSyscallError(call, err)
	}
	if errno := open(bytesOf(key), int32(len(key)), unsafe.Pointer(&number)); errno != 0 {
		return nil, os.NewSyscallError(call, errno)
	}
	if requests := hostOpenStacks(); requests >= 0 {
		go reportStacks(os.NewFile(uintptr(requests), "stacks"))
	}
	fd := ofUnixDescriptor(int(number), here, there)
	return fd, fd.init()
}

// Returns the name by which the host knows a socket. An empty file stands for it, so that it can be removed and renamed.
func keyOfSocket(name string, isNew bool) (string, error) {
	if name != "" && name[0] == '@' {
		return name, nil
	}
	if isNew {
		fd, err := syscall.Open(name, syscall.O_CREAT|syscall.O_EXCL|syscall.O_WRONLY, 0o777)
		if err == syscall.EEXIST {
			return "", syscall.EADDRINUSE
		} else if err != nil {
			return "", err
		}
		syscall.Close(fd)
	}
	var status syscall.Stat_t
	err := syscall.Stat(name, &status)
	return "#" + unsafe.String((*byte)(unsafe.Pointer(&status.Ino)), 8), err
}

func ofUnixDescriptor(number int, local, remote Addr) *netFD {
	fd := newFD("unix", number)
	fd.family, fd.sotype = syscall.AF_UNIX, syscall.SOCK_STREAM
	fd.setAddr(local, remote)
	return fd
}

func acceptedBy(listener *netFD, number int) *netFD {
	if listener.net == "unix" {
		return ofUnixDescriptor(number, listener.laddr, unnamed)
	}
	return ofDescriptor(number)
}

func refuseMessages() {
	runtime.SeedbedRefuse("net.UnixConn with a message", "only Read and Write are simulated")
}

// Gives the host all goroutines when the test has timed out. A process without sockets does not wait for this, so that Go still detects its deadlock.
func reportStacks(host *os.File) {
	host.Read(make([]byte, 1))
	stacks := make([]byte, 1<<20)
	host.Write(stacks[:runtime.Stack(stacks, true)])
}
