package runtime

import "unsafe"

//go:wasmimport seedbed points_to_examine
func hostPointsToExamine() uint32

//go:wasmimport seedbed delay_at
func hostDelayAt(address uint32) int32

//go:wasmimport seedbed describe_point
func hostDescribePoint(address uint32, frame unsafe.Pointer, size uint32)

// A goroutine that passes so many points in a row yields, because it may wait for another one in a loop.
const pointsInARow = 256

// The points that the running goroutine has passed, and the number of points at which the host may still ask for a delay.
var pointsPassed, pointsToExamine uint32

func init() { pointsToExamine = hostPointsToExamine() }

// SeedbedPoint begins each operation of the standard library before which another goroutine may run, such as Lock.
func SeedbedPoint() {
	if pointsPassed++; pointsPassed >= pointsInARow || pointsToExamine > 0 {
		switchAtPoint()
	}
}

func switchAtPoint() {
	if !maySwitch() {
		return
	}
	if pointsPassed >= pointsInARow {
		pointsPassed = 0
		Gosched()
		return
	}
	pointsToExamine--
	// The skipped frames are this function, SeedbedPoint and the operation.
	var caller [1]uintptr
	if callers(3, caller[:]) == 0 {
		return
	}
	ms := hostDelayAt(uint32(caller[0]))
	if ms < 0 {
		describePoint(caller[0])
		ms = hostDelayAt(uint32(caller[0]))
	}
	if ms > 0 {
		pointsToExamine = 0
		timeSleep(int64(ms) * 1e6)
	}
}

// Gives the host the line of an address, in the form of a traceback.
func describePoint(address uintptr) {
	frame, _ := CallersFrames([]uintptr{address}).Next()
	text := frame.Function + "()\n\t" + frame.File + ":" + string(itoa(make([]byte, 20), uint64(frame.Line)))
	hostDescribePoint(uint32(address), unsafe.Pointer(unsafe.StringData(text)), uint32(len(text)))
}
