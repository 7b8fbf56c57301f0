// Runs the function that its argument names. Tests expect the line that has the name in a comment, or the next one.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"runtime"
	"sort"
	"time"
)

var total int

func sum(n int) (result int) {
	for _, digit := range fmt.Sprint(n) {
		result += int(digit)
	}
	return result
}

type zeros struct{}

//go:noinline
func (zeros) Read([]byte) (int, error) { // library
	return sum(1) * 0, nil
}

var kinds = map[string]func(){
	"empty": func() {
		for { // empty
		}
	},
	"outer": func() {
		for i := 0; i != -1; i = (i + 1) % 10 { // outer
			total += sum(i)
		}
	},
	"calls": func() {
		for total >= 0 { // calls
			os.Stat("/missing")
		}
	},
	"yields": func() {
		for total >= 0 { // yields
			runtime.Gosched()
		}
	},
	"ping-pong": func() {
		ball := make(chan int)
		play := func() {
			for n := range ball { // ping-pong
				ball <- n + 1
			}
		}
		go play()
		go play()
		ball <- 0
		time.Sleep(time.Hour)
	},
	"recovers": func() {
		defer func() { recover() }()
		for total >= 0 { // recovers
			total = len(make([]byte, 1000+total%2))
		}
	},
	"polls": func() {
		for next := time.Now(); ; {
			if time.Now().After(next) {
				time.Sleep(time.Millisecond)
				next = time.Now().Add(10 * time.Millisecond)
			}
		}
	},
	"retries": func() {
		for { // retries
			if _, err := json.Marshal(map[float64]int{1: 1}); err == nil {
				return
			}
			if total++; total%100 == 0 {
				fmt.Println("tried")
			}
		}
	},
	"prints": func() {
		for i := 0; ; i++ { // prints
			fmt.Fprintln(os.Stderr, "try", i)
		}
	},
	"library": func() { io.Copy(io.Discard, zeros{}) },
	// Each round takes a part of the limit, and all together take more.
	"finite": func() {
		for round := 0; round < 8; round++ {
			var rows []map[string]int
			for i := 0; i < 1000; i++ {
				rows = append(rows, map[string]int{"key": i * 7919 % 1000})
			}
			sort.Slice(rows, func(a, b int) bool { return rows[a]["key"] < rows[b]["key"] })
			text, _ := json.Marshal(rows)
			total += int(sha256.Sum256(text)[0])
			runtime.GC()
			time.Sleep(time.Millisecond)
		}
		fmt.Println("done")
	},
}

func main() {
	time.Sleep(10 * time.Millisecond)
	kinds[os.Args[1]]()
}
