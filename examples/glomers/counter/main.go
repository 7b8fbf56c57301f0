// Counter keeps its sum in seq-kv, which may answer a read from a past state.
// A write moves the node to the latest state, so each read begins with one.
//
// With -bug it omits that write. A node may then return an old sum at any later time.
package main

import (
	"flag"
	"sync/atomic"

	"glomers/node"
)

var bug = flag.Bool("bug", false, "read without a write before it")

func main() {
	flag.Parse()
	n := node.New()
	store := node.Store[int]{Node: n, Service: "seq-kv"}
	var reads atomic.Int64

	node.Handle(n, "add", func(_ string, request struct{ Delta int }) (node.Fields, error) {
		_, err := store.Update("sum", func(sum int) int { return sum + request.Delta })
		return nil, err
	})

	node.Handle(n, "read", func(string, struct{}) (node.Fields, error) {
		if !*bug {
			// The value must be new: a write that changes nothing can take place in a past state.
			if err := store.Write("reads of "+n.ID, int(reads.Add(1))); err != nil {
				return nil, err
			}
		}
		sum, err := store.Read("sum")
		return node.Fields{"value": sum}, err
	})

	n.Run()
}
