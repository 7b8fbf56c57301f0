// Broadcast passes each new value to its neighbours, and repeats it until they have acknowledged it.
//
// With -bug it gives up after three attempts. A partition that lasts longer loses the value.
package main

import (
	"flag"
	"slices"
	"sync"

	"glomers/node"
)

var bug = flag.Bool("bug", false, "give up after three attempts")

func main() {
	flag.Parse()
	n := node.New()
	var (
		mu         sync.Mutex
		neighbours []string
		values     = []int{}
	)

	node.Handle(n, "topology", func(_ string, request struct{ Topology map[string][]string }) (node.Fields, error) {
		mu.Lock()
		defer mu.Unlock()
		neighbours = request.Topology[n.ID]
		return nil, nil
	})

	node.Handle(n, "broadcast", func(from string, request struct{ Message int }) (node.Fields, error) {
		mu.Lock()
		defer mu.Unlock()
		at, known := slices.BinarySearch(values, request.Message)
		if known {
			return nil, nil
		}
		values = slices.Insert(values, at, request.Message)
		for _, neighbour := range neighbours {
			if neighbour != from {
				go deliver(n, neighbour, request.Message)
			}
		}
		return nil, nil
	})

	node.Handle(n, "read", func(string, struct{}) (node.Fields, error) {
		mu.Lock()
		defer mu.Unlock()
		return node.Fields{"messages": slices.Clone(values)}, nil
	})

	n.Run()
}

func deliver(n *node.Node, to string, value int) {
	for attempt := 1; n.Call(to, node.Fields{"type": "broadcast", "message": value}, nil) != nil; attempt++ {
		if *bug && attempt == 3 {
			return
		}
	}
}
