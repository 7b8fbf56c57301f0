// Runs the probe that the first argument names, and prints what it sees.
package main

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"

	"example.com/programs/probe/mistakes"
)

var show = fmt.Println

var probes = map[string]func(){
	"files": files, "sockets": sockets, "pressure": pressure, "names": names, "udp": udp, "redis": redis, "spin": spin,
	"panic": mistakes.Index, "deadlock": mistakes.Deadlock, "unlock": mistakes.Unlock, "overflow": mistakes.Overflow,
	"exit": func() { os.Exit(2) },
	"exec": func() { show(exec.Command("ls").Run()) },
	"start": func() {
		name, _ := os.Hostname()
		show(name, os.Args[2:], os.Getenv("GREETING"))
		began := time.Now()
		time.Sleep(90 * time.Minute)
		show(time.Since(began).Round(time.Second), time.Now().Year())
		for began = time.Now(); time.Since(began) < 20*time.Millisecond; {
		}
		fmt.Fprintln(os.Stderr, "größer")
	},
	"random": func() {
		var order []int
		var all sync.WaitGroup
		for i := range 6 {
			all.Add(1)
			go func() { order = append(order, i); all.Done() }()
		}
		all.Wait()
		show(order)
		show(rand.Text())
	},
	"signal": func() {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		syscall.Kill(os.Getpid(), syscall.SIGTERM)
		show(<-signals)
		signal.Stop(signals)
		syscall.Kill(os.Getpid(), syscall.SIGTERM)
		show("survived")
	},
	"deep": func() { show(mistakes.Sum(3000)); runtime.GC(); show(mistakes.Sum(3000)) },
	"echo": func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			var message struct {
				Src, Dest string
				Body      map[string]any
			}
			json.Unmarshal(lines.Bytes(), &message)
			body := map[string]any{"type": message.Body["type"].(string) + "_ok", "in_reply_to": message.Body["msg_id"], "echo": message.Body["echo"]}
			json.NewEncoder(os.Stdout).Encode(map[string]any{"src": message.Dest, "dest": message.Src, "body": body})
		}
	},
}

func main() { probes[os.Args[1]]() }
