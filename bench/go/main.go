// Without arguments, this program answers each message at port 7000. With a host and a number, it exchanges so many messages with this host.
package main

import (
	"io"
	"log"
	"net"
	"os"
	"strconv"
	"time"
)

func main() {
	message := make([]byte, 100)
	if len(os.Args) == 1 {
		for peer := must(must(net.Listen("tcp", ":7000")).Accept()); ; {
			must(io.ReadFull(peer, message))
			must(peer.Write(message))
		}
	}
	peer := must(net.Dial("tcp", os.Args[1]+":7000"))
	for range must(strconv.Atoi(os.Args[2])) / 2 {
		must(peer.Write(message))
		must(io.ReadFull(peer, message))
	}
	log.Print("done")
	time.Sleep(time.Hour)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}
