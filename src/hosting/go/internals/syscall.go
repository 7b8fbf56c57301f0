package syscall

import (
	"runtime"
	"unsafe"
)

//go:wasmimport seedbed host_name
func hostName(text unsafe.Pointer, room uint32) uint32

//go:wasmimport seedbed process_id
func hostProcessID() int32

//go:wasmimport seedbed raise
func hostRaise(signal uint32)

//go:wasmimport seedbed next_mode
func hostNextMode(mode uint32)

//go:wasmimport seedbed path_set_mode
func hostSetModeOfPath(folder int32, path unsafe.Pointer, size, mode uint32) Errno

//go:wasmimport seedbed fd_set_mode
func hostSetMode(fd int32, mode uint32) Errno

//go:wasmimport seedbed fd_lock
func hostLock(fd, how int32) Errno

func nodeName() string {
	text := make([]byte, 255)
	return string(text[:hostName(unsafe.Pointer(&text[0]), 255)])
}

func refuseProcess(name string) {
	runtime.SeedbedRefuse(`os.StartProcess with "`+name+`"`, "a simulation has no other processes")
}

func setModeOfPath(path string, mode uint32) error {
	if path == "" {
		return ENOENT
	}
	folder, text, size := preparePath(path)
	return errnoErr(hostSetModeOfPath(folder, unsafe.Pointer(text), uint32(size), mode))
}

// Names that programs for Linux use, and that Go lacks for WASI.
const (
	LOCK_SH     = 1
	LOCK_EX     = 2
	LOCK_NB     = 4
	LOCK_UN     = 8
	EWOULDBLOCK = EAGAIN
)

func Fdatasync(fd int) error { return Fsync(fd) }

func Flock(fd, how int) error {
	for {
		if errno := hostLock(int32(fd), int32(how&^LOCK_NB)); errno != EAGAIN || how&LOCK_NB != 0 {
			return errnoErr(errno)
		}
		runtime.Gosched()
	}
}

// Flags of Linux. The last three change nothing for the files of a simulation.
const (
	O_DSYNC    = O_SYNC
	O_RSYNC    = O_SYNC
	O_NOATIME  = 0
	O_NOCTTY   = 0
	O_NONBLOCK = 0
)
