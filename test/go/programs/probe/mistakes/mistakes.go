// Package mistakes has ways to end a program. The tests know the lines by their comments.
package mistakes

import (
	"sync"
)

func Index() {
	var none []int
	none[len(none)]++ // panic
}

func Deadlock() {
	<-make(chan int) // deadlock
}

func Unlock() {
	new(sync.Mutex).Unlock() // unlock
}

func Overflow() { Sum(-1) }

func Sum(n int) int {
	if n == 0 {
		return 0
	}
	return n + Sum(n-1) // overflow
}
