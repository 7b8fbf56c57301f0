package runtime

import "unsafe"

// SeedbedReserve returns zeroed memory outside the heap, or nil. It costs no real memory until it is used, and does not change when the collector runs.
func SeedbedReserve(size uintptr) (start unsafe.Pointer) {
	systemstack(func() { start = sbrk(size) })
	return
}
