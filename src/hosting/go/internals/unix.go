package unix

import (
	"syscall"
	"unsafe"
)

func Msync(data []byte, flags int) error {
	if len(data) == 0 {
		return nil
	}
	if _, _, errno := syscall.Syscall(SYS_MSYNC, uintptr(unsafe.Pointer(&data[0])), uintptr(len(data)), uintptr(flags)); errno != 0 {
		return errno
	}
	return nil
}
