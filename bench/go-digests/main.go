// Nodes that exchange counters over TCP and store them. The output shows the order of goroutines, maps and select, so the digest depends on all of them.
package main

import (
	"encoding/json"
	"log"
	"math/rand"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"
)

type counters map[string]int

func save(all counters) error {
	file, err := os.Create("/data/draft")
	if err != nil {
		return err
	}
	defer file.Close()
	if err := json.NewEncoder(file).Encode(all); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return err
	}
	return os.Rename("/data/draft", "/data/counters")
}

func send(peer string, text []byte, sent chan<- string) {
	connection, err := net.DialTimeout("tcp", peer+":7000", time.Second)
	if err != nil {
		log.Print(err)
		return
	}
	defer connection.Close()
	connection.Write(text)
	sent <- peer
}

func listen(received chan<- counters) {
	listener, err := net.Listen("tcp", ":7000")
	for err == nil {
		var connection net.Conn
		if connection, err = listener.Accept(); err == nil {
			go func() {
				defer connection.Close()
				connection.SetDeadline(time.Now().Add(time.Second))
				var theirs counters
				if json.NewDecoder(connection).Decode(&theirs) == nil {
					received <- theirs
				}
			}()
		}
	}
	panic(err)
}

func main() {
	log.SetFlags(log.Lmicroseconds)
	name, _ := os.Hostname()
	all := counters{}
	if text, err := os.ReadFile("/data/counters"); err == nil {
		log.Print("read ", json.Unmarshal(text, &all))
	}
	received, sent, stop := make(chan counters, 8), make(chan string, 8), make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go listen(received)
	count, gossip := time.Tick(200*time.Millisecond), time.Tick(400*time.Millisecond)
	for {
		select {
		case <-count:
			all[name] += rand.Intn(10)
			log.Print("saved ", save(all))
		case <-gossip:
			text, _ := json.Marshal(all)
			for _, peer := range os.Args[1:] {
				go send(peer, text, sent)
			}
		case theirs := <-received:
			for key, value := range theirs {
				all[key] = max(all[key], value)
				log.Print(key, all[key])
			}
		case peer := <-sent:
			log.Print("sent to ", peer)
		case <-stop:
			log.Print("stopped ", save(all))
			return
		}
	}
}
