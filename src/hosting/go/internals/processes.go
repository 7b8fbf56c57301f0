package os

import (
	"syscall"
	"unsafe"
)

//go:wasmimport seedbed pipe_open
func hostPipe(ends unsafe.Pointer)

//go:wasmimport seedbed process_wait
func hostWait(pid int32, fd unsafe.Pointer) syscall.Errno

//go:wasmimport seedbed process_file
func hostProcessFile(text unsafe.Pointer, room uint32) uint32

func openPipe() (r, w *File, err error) {
	var ends [2]int32
	hostPipe(unsafe.Pointer(&ends))
	return NewFile(uintptr(ends[0]), "|0"), NewFile(uintptr(ends[1]), "|1"), nil
}

func processFile() string {
	text := make([]byte, 4096)
	return string(text[:hostProcessFile(unsafe.Pointer(&text[0]), 4096)])
}

// The status arrives as two bytes of a descriptor, so that other goroutines can run until then.
func waitForChild(pid int, status *syscall.WaitStatus, _ int, _ *syscall.Rusage) (int, error) {
	var fd int32
	if errno := hostWait(int32(pid), unsafe.Pointer(&fd)); errno != 0 {
		return 0, errno
	}
	file := NewFile(uintptr(fd), "status")
	defer file.Close()
	var bytes [2]byte
	if _, err := file.Read(bytes[:]); err != nil {
		return 0, syscall.ECHILD
	}
	*status = syscall.WaitStatus(bytes[0])<<8 | syscall.WaitStatus(bytes[1])
	return pid, nil
}
