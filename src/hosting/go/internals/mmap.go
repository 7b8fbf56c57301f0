package syscall

import (
	"runtime"
	"unsafe"
)

// The values of Linux on amd64.
const (
	PROT_NONE  = 0
	PROT_READ  = 1
	PROT_WRITE = 2
	PROT_EXEC  = 4

	MAP_FILE      = 0
	MAP_SHARED    = 1
	MAP_PRIVATE   = 2
	MAP_ANON      = 0x20
	MAP_ANONYMOUS = MAP_ANON
	MAP_NORESERVE = 0x4000
	MAP_POPULATE  = 0x8000

	MADV_NORMAL     = 0
	MADV_RANDOM     = 1
	MADV_SEQUENTIAL = 2
	MADV_WILLNEED   = 3
	MADV_DONTNEED   = 4

	MS_ASYNC      = 1
	MS_INVALIDATE = 2
	MS_SYNC       = 4

	SYS_MSYNC   = 26
	SYS_MADVISE = 28
	SYS_MLOCK   = 149
	SYS_MUNLOCK = 150
)

// Databases map many gigabytes of a small file, and never read beyond its end. Such a mapping gets this much memory, or twice the size of the file.
const roomToGrow = 128 << 20

//go:wasmimport seedbed mapping_add
func hostAddMapping(fd int32, offset, length int64, start unsafe.Pointer, room uint32) Errno

//go:wasmimport seedbed mapping_remove
func hostRemoveMapping(start unsafe.Pointer)

// A region is memory for one mapping at a time. While it is unused, its length is 0 and it contains only zeros.
type region struct {
	start        unsafe.Pointer
	room, length int
	isAnonymous  bool
}

var regions []*region

// Returns the smallest unused region that is large enough, or a new one. Go cannot return memory to WebAssembly.
func regionFor(size int) (best *region) {
	for _, one := range regions {
		if one.length == 0 && one.room >= size && (best == nil || one.room < best.room) {
			best = one
		}
	}
	if best != nil || size >= 1<<31 {
		return best
	}
	// With sizes that double, a file that is mapped again after each write needs few regions.
	room := 64 << 10
	for room < size {
		room += min(room, roomToGrow)
	}
	if best = (&region{start: runtime.SeedbedReserve(uintptr(room)), room: room}); best.start == nil {
		return nil
	}
	// An allocation can let other goroutines run, so the region must look used.
	best.length = size
	regions = append(regions, best)
	return best
}

func refuseMemoryCall(call, reason string) Errno {
	runtime.SeedbedRefuse(call, reason)
	return ENOTSUP
}

func Mmap(fd int, offset int64, length, prot, flags int) ([]byte, error) {
	isAnonymous := flags&MAP_ANON != 0
	switch {
	case length <= 0 || offset < 0 || offset%int64(Getpagesize()) != 0 || flags&(MAP_SHARED|MAP_PRIVATE) == 0:
		return nil, EINVAL
	case prot&PROT_WRITE != 0 && !isAnonymous:
		return nil, refuseMemoryCall("mmap with PROT_WRITE", "a mapping of a file can only be read. Change the file with Write or WriteAt")
	case prot&^PROT_WRITE != PROT_READ && prot != PROT_WRITE:
		return nil, refuseMemoryCall("mmap with PROT_NONE or PROT_EXEC", "WebAssembly cannot protect or execute memory")
	case flags&^(MAP_SHARED|MAP_PRIVATE|MAP_ANON|MAP_NORESERVE|MAP_POPULATE) != 0:
		return nil, refuseMemoryCall("mmap with an unknown flag", "only MAP_SHARED, MAP_PRIVATE, MAP_ANON, MAP_NORESERVE and MAP_POPULATE are simulated")
	}
	size := length
	if !isAnonymous {
		var status Stat_t
		if err := Fstat(fd, &status); err != nil {
			return nil, err
		}
		size = min(length, max(roomToGrow, 2*(int(status.Size)-int(offset))))
	}
	r := regionFor(size)
	if r == nil {
		return nil, ENOMEM
	}
	r.length, r.isAnonymous = length, isAnonymous
	if !isAnonymous {
		if errno := hostAddMapping(int32(fd), offset, int64(length), r.start, uint32(size)); errno != 0 {
			r.length = 0
			return nil, errno
		}
	}
	return unsafe.Slice((*byte)(r.start), length), nil
}

func Munmap(data []byte) error {
	for _, r := range regions {
		if r.start != unsafe.Pointer(unsafe.SliceData(data)) || r.length != len(data) || r.length == 0 {
			continue
		}
		if r.isAnonymous {
			clear(data)
		} else {
			hostRemoveMapping(r.start)
		}
		r.length = 0
		return nil
	}
	return EINVAL
}

func Madvise(data []byte, advice int) error {
	return errnoErr(memoryCall(SYS_MADVISE, uintptr(unsafe.Pointer(unsafe.SliceData(data))), uintptr(advice)))
}

// Memory is never swapped out.
func Mlock(data []byte) error   { return nil }
func Munlock(data []byte) error { return nil }

// Answers Syscall. Libraries use it for the functions that this package lacks on some systems.
func memoryCall(trap, address, how uintptr) Errno {
	switch {
	case trap == SYS_MLOCK || trap == SYS_MUNLOCK:
		return 0
	case trap != SYS_MADVISE && trap != SYS_MSYNC:
		return ENOSYS
	case address%uintptr(Getpagesize()) != 0:
		return EINVAL
	case trap == SYS_MSYNC && how&MS_SYNC != 0:
		return refuseMemoryCall("msync with MS_SYNC", "a part of a file cannot be flushed. Call Sync on the file")
	case trap == SYS_MSYNC || how <= MADV_WILLNEED:
		return 0
	}
	for _, r := range regions {
		if how == MADV_DONTNEED && !r.isAnonymous && r.length > 0 && address-uintptr(r.start) < uintptr(r.room) {
			return 0
		}
	}
	return refuseMemoryCall("madvise", "only advice that cannot change the content of memory is simulated")
}
