// Package mistakes has ways to end a program. The tests know their lines.
package mistakes

import (
	"sync"
)

func Index() {
	var none []int
	none[len(none)]++
}

func Deadlock() {
	<-make(chan int)
}

func Unlock() {
	new(sync.Mutex).Unlock()
}

func Overflow() { Sum(-1) }

func Sum(n int) int {
	if n == 0 {
		return 0
	}
	return n + Sum(n-1)
}

var kept []byte

func Memory() {
	kept = make([]byte, 1<<30)
}

func Nil() {
	var counts map[string]int
	go func() { counts["a"]++ }()
	select {}
}
