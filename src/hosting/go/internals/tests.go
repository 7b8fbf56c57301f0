package runtime

// This file replaces switches.go in the programs that run tests.

import "unsafe"

//go:wasmimport seedbed line_of_point
func hostLineOfPoint(kind uint32, frame unsafe.Pointer, size uint32) int32

//go:wasmimport seedbed delay_at_line
func hostDelayAtLine(line int32, goroutine, locks, points uint32, creator int32) uint32

//go:wasmimport seedbed goroutine_ends
func hostGoroutineEnds(goroutine uint32)

//go:wasmimport seedbed test_fails
func hostTestFails()

func SeedbedTestFails() { hostTestFails() }

// A goroutine that passes so many points in a row yields, because it may wait for another one in a loop.
const pointsInARow = 256

var pointsPassed uint32

// The locks that a goroutine holds, and the points that it has passed in the tested code. Go reuses the record of a goroutine that has ended.
type seedbedGoroutine struct {
	id            uint64
	locks, points uint32
	// The host's answer for the line that has started it.
	creator int32
}

func ofGoroutine() *seedbedGoroutine {
	gp := getg()
	if gp.seedbed.id != gp.goid {
		gp.seedbed = seedbedGoroutine{id: gp.goid}
	}
	return &gp.seedbed
}

func seedbedEnds() {
	if own := ofGoroutine(); own.points > 0 && own.creator >= 0 {
		hostGoroutineEnds(uint32(own.id))
	}
}

// SeedbedPoint begins each operation of the standard library before which another goroutine may run, such as Lock.
func SeedbedPoint() { switchAtPoint(0) }

func SeedbedLocks() { ofGoroutine().locks++ }

// SeedbedUnlocked ends Unlock. Another goroutine may have taken the lock.
func SeedbedUnlocked() {
	if own := ofGoroutine(); own.locks > 0 {
		own.locks--
	}
	switchAtPoint(1)
}

// Instead of the number of a line, the host may answer that a point is of no interest, or belongs to the caller of its function.
const noLine, lineOfCaller = -1, -2

// The kind of a line that starts a goroutine. Points have the kinds 0 and 1.
const goStatement = 2

// Recent results by a hash of their key. A traceback at each point would take a third of a run.
type seedbedCache [8192]struct {
	key   uint64
	value int32
}

var linesOfStacks, linesOfAddresses, frameSizes seedbedCache

const hashFactor = 0x9e3779b97f4a7c15

func placeInCache(key uint64) uint64 { return key * hashFactor >> 51 }

//go:noinline
func switchAtPoint(isAfter uint32) {
	if !maySwitch() {
		return
	}
	if pointsPassed++; pointsPassed >= pointsInARow {
		pointsPassed = 0
		Gosched()
	}
	// Arguments are on the stack, just above the return address.
	key := hashOfCallers(getg().stack.hi - uintptr(unsafe.Pointer(&isAfter)))
	known := &linesOfStacks[placeInCache(key)]
	if known.key != key {
		line := lineOfPoint(isAfter)
		known.key, known.value = key, line
	}
	line := known.value
	if line == noLine {
		return
	}
	own := ofGoroutine()
	if line >= 0 {
		if own.points++; own.points == 1 {
			own.creator = lineAt(getg().gopc, goStatement)
		}
	}
	if ms := hostDelayAtLine(line, uint32(own.id), own.locks, own.points, own.creator); ms > 0 {
		timeSleep(int64(ms) * 1e6)
	}
}

// Returns a hash of the return addresses from this depth of the stack on. Five of them lead from each point to the user's line. Each call may move the stack.
func hashOfCallers(depth uintptr) (hash uint64) {
	for left := 5; left > 0; left-- {
		address := *(*uint64)(unsafe.Pointer(getg().stack.hi - depth - 8))
		hash = (hash ^ address) * hashFactor
		hash ^= hash >> 32
		// The upper bits of an address name its function.
		size := &frameSizes[placeInCache(address>>16)]
		if size.key != address>>16 {
			size.key, size.value = address>>16, frameSize(uintptr(address))
		}
		if size.value < 0 {
			break
		}
		depth -= uintptr(size.value) + 8
	}
	return hash
}

// Returns -1 for the outermost frame of a goroutine.
func frameSize(address uintptr) int32 {
	if f := findfunc(address); f.valid() && funcname(f) != "runtime.goexit" {
		return funcMaxSPDelta(f)
	}
	return -1
}

func lineOfPoint(isAfter uint32) int32 {
	// The first skipped frames are this function, switchAtPoint, its caller and the operation.
	for skipped := 4; ; skipped++ {
		var caller [1]uintptr
		if callers(skipped, caller[:]) == 0 {
			return noLine
		}
		if line := lineAt(caller[0], isAfter); line != lineOfCaller {
			return line
		}
	}
}

func lineAt(address uintptr, kind uint32) int32 {
	key := 4*uint64(address) + uint64(kind)
	known := &linesOfAddresses[placeInCache(key)]
	if known.key != key {
		frame, _ := CallersFrames([]uintptr{address}).Next()
		text := frame.Function + "()\n\t" + frame.File + ":" + string(itoa(make([]byte, 20), uint64(frame.Line)))
		known.key, known.value = key, hostLineOfPoint(kind, unsafe.Pointer(unsafe.StringData(text)), uint32(len(text)))
	}
	return known.value
}
