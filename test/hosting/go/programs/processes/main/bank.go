// Two goroutines withdraw from one account, 1 ms apart. Only a delay between the check and the update overdraws it.
package main

import (
	"sync/atomic"
	"time"
)

var balance atomic.Int32

func withdraw() {
	if balance.Load() > 0 {
		if balance.Add(-1) < 0 {
			panic("overdrawn")
		}
	}
}

func main() {
	for range 20 {
		balance.Store(1)
		go withdraw()
		time.Sleep(time.Millisecond)
		go withdraw()
		time.Sleep(100 * time.Millisecond)
	}
}
