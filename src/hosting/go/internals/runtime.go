package runtime

import "unsafe"

//go:wasmimport seedbed asked_address
func askedAddress() uint32

//go:wasmimport seedbed refuse
func hostRefuse(text unsafe.Pointer, size uint32)

// SeedbedRefuse reports a call that is not simulated. The host finds the user's line in the traceback.
func SeedbedRefuse(call, reason string) {
	traceback := make([]byte, 16<<10)
	text := call + "\x00" + reason + "\x00" + string(traceback[:Stack(traceback, false)])
	hostRefuse(unsafe.Pointer(unsafe.StringData(text)), uint32(len(text)))
}

// Returns whether a point may allocate and let other goroutines run. The collector uses a channel while it starts, and an allocation would wait for this start.
func maySwitch() bool {
	gp := getg()
	return gp == gp.m.curg && canPreemptM(gp.m) && work.startSema != 0
}

// Go polls its descriptors only when no goroutine can run, so a loop around Gosched would never see data.
func pollBeforeYield() {
	sched_yield()
	if netpollinited() && netpollAnyWaiters() {
		systemstack(func() {
			ready, change := netpoll(0)
			netpollAdjustWaiters(change)
			injectglist(&ready)
		})
	}
}

// Draws the goroutine that runs next. Go prefers the one in runnext to the head of the queue. There is only one thread.
func drawNext(pp *p) {
	pointsPassed = 0
	count, size := pp.runqtail-pp.runqhead, uint32(len(pp.runq))
	first := &pp.runq[pp.runqhead%size]
	if pp.runnext != 0 {
		first = &pp.runnext
		count++
	}
	if count < 2 {
		return
	}
	if drawn := cheaprandn(count); drawn < pp.runqtail-pp.runqhead {
		other := &pp.runq[(pp.runqhead+drawn)%size]
		*first, *other = *other, *first
	}
}

// The stack of WebAssembly is small, and its size depends on the thread. Go empties it whenever it checks for more stack. So the dispatch loop sets the
// stack guard at most this many bytes below the stack pointer. The value exceeds the size of the system stack, whose guard must not move.
const guardDistance = 16 << 10

// The size of the frame that the next function needs in addition. The dispatch loop resets it.
var guardExtra uintptr

// Continues a goroutine that has only met such a guard, and needs no larger stack.
func continueIfRoom(gp *g) {
	frame := uintptr(funcMaxSPDelta(findfunc(gp.sched.pc)))
	if gp.sched.sp > gp.stack.lo+2*stackGuard+frame {
		guardExtra = frame
		gogo(&gp.sched)
	}
}

// An endless recursion ends long before it has filled the memory.
func init() { maxstacksize = 32 << 20 }

// A reused goroutine starts with the stack that a typical handler needs. Growing it each time took 9 % of a run with many messages.
func init() { debug.adaptivestackstart, startingStackSize = 0, 8<<10 }

// To find the lines of code addresses, the host starts a second instance, which prints them and ends.
func init() {
	pc := askedAddress()
	if pc == 0 {
		return
	}
	for ; pc != 0; pc = askedAddress() {
		if frame, _ := CallersFrames([]uintptr{uintptr(pc)}).Next(); frame.Function != "" {
			print(frame.Function, "()\n\t", frame.File, ":", frame.Line, "\n")
		}
	}
	exit(0)
}
