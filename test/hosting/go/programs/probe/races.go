package main

import (
	"bufio"
	"encoding/json"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

var (
	mutex   sync.Mutex
	shared  sync.RWMutex
	count   int
	number  atomic.Int64
	entries sync.Map
	counts  = make(chan int, 1)
)

// Each of these returns the next number. Tests expect a delay at the line that has the name in a comment.
var counters = map[string]func() int{
	"correct": func() int {
		mutex.Lock()
		defer mutex.Unlock()
		next := <-counts + 1
		counts <- next
		return next
	},
	"mutex": func() int {
		shared.RLock()
		next := count + 1
		shared.RUnlock()
		mutex.Lock() // mutex
		defer mutex.Unlock()
		count = next
		return next
	},
	"channel": func() int {
		next := <-counts + 1
		counts <- next - 1
		<-counts // channel
		counts <- next
		return next
	},
	"atomic": func() int {
		next := number.Load() + 1
		number.Store(next) // atomic
		return int(next)
	},
	"map": func() int {
		value, _ := entries.LoadOrStore("count", 0)
		entries.Store("count", value.(int)+1) // map
		return value.(int)
	},
	"file": func() int {
		content, _ := os.ReadFile("/data/count")
		os.WriteFile("/data/count", append(content, 1), 0o644) // file
		return len(content)
	},
}

// ids answers each request of Maelstrom's workload unique-ids in its own goroutine.
func ids() {
	counts <- 0
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var message struct {
			Src, Dest string
			Body      map[string]any
		}
		json.Unmarshal(lines.Bytes(), &message)
		go func() {
			body := map[string]any{"type": message.Body["type"].(string) + "_ok", "in_reply_to": message.Body["msg_id"], "id": counters[os.Args[2]]()}
			json.NewEncoder(os.Stdout).Encode(map[string]any{"src": message.Dest, "dest": message.Src, "body": body})
		}()
	}
}

// polling waits for other goroutines in loops that never block.
func polling() {
	var done atomic.Bool
	go done.Store(true)
	for !done.Load() {
	}
	time.AfterFunc(time.Millisecond, func() { mutex.Lock(); count++; mutex.Unlock() })
	for seen := 0; seen == 0; mutex.Unlock() {
		mutex.Lock()
		seen = count
	}
	show("done")
}
