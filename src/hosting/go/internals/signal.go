package signal

import (
	"os"
	"syscall"
)

//go:wasmimport seedbed signal_open
func hostOpen() int32

//go:wasmimport seedbed signal_action
func hostAction(signal, action uint32)

const (
	byDefault = iota
	delivered
	dropped
)

const numSig = 65

var actions [numSig]uint32

// Signals arrive as bytes of a descriptor, so that Go waits for them as it does for sockets.
func init() {
	watchSignalLoop = func() {
		signals := os.NewFile(uintptr(hostOpen()), "signals")
		for number := make([]byte, 1); ; process(syscall.Signal(number[0])) {
			if _, err := signals.Read(number); err != nil {
				return
			}
		}
	}
}

func setAction(number int, action uint32) {
	actions[number] = action
	hostAction(uint32(number), action)
}

func signum(signal os.Signal) int {
	if number, ok := signal.(syscall.Signal); ok && number < numSig {
		return int(number)
	}
	return -1
}

func enableSignal(number int)       { setAction(number, delivered) }
func disableSignal(number int)      { setAction(number, byDefault) }
func ignoreSignal(number int)       { setAction(number, dropped) }
func signalIgnored(number int) bool { return actions[number] == dropped }
