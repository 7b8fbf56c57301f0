// Log keeps each log as a list in lin-kv, and appends with compare-and-set.
//
// With -bug it appends under a mutex instead, with a read and a write. That is right for one node.
// Two nodes can read the same list, and give the same offset to different messages.
package main

import (
	"flag"
	"sync"

	"glomers/node"
)

var bug = flag.Bool("bug", false, "append under a mutex instead of with compare-and-set")

type offsets struct{ Offsets map[string]int }

func main() {
	flag.Parse()
	n := node.New()
	logs := node.Store[[]int]{Node: n, Service: "lin-kv"}
	commits := node.Store[int]{Node: n, Service: "lin-kv"}
	var mu sync.Mutex

	node.Handle(n, "send", func(_ string, request struct {
		Key string
		Msg int
	}) (node.Fields, error) {
		key := "log " + request.Key
		if *bug {
			mu.Lock()
			defer mu.Unlock()
			list, err := logs.Read(key)
			if err != nil {
				return nil, err
			}
			return node.Fields{"offset": len(list)}, logs.Write(key, append(list, request.Msg))
		}
		list, err := logs.Update(key, func(list []int) []int { return append(list, request.Msg) })
		return node.Fields{"offset": len(list) - 1}, err
	})

	node.Handle(n, "poll", func(_ string, request offsets) (node.Fields, error) {
		messages := map[string][][2]int{}
		for key, from := range request.Offsets {
			list, err := logs.Read("log " + key)
			if err != nil {
				return nil, err
			}
			for offset := from; offset < len(list); offset++ {
				messages[key] = append(messages[key], [2]int{offset, list[offset]})
			}
		}
		return node.Fields{"msgs": messages}, nil
	})

	node.Handle(n, "commit_offsets", func(_ string, request offsets) (node.Fields, error) {
		for key, offset := range request.Offsets {
			if _, err := commits.Update("commit "+key, func(old int) int { return max(old, offset) }); err != nil {
				return nil, err
			}
		}
		return nil, nil
	})

	node.Handle(n, "list_committed_offsets", func(_ string, request struct{ Keys []string }) (node.Fields, error) {
		committed := map[string]int{}
		for _, key := range request.Keys {
			offset, err := commits.Read("commit " + key)
			if err != nil {
				return nil, err
			}
			committed[key] = offset
		}
		return node.Fields{"offsets": committed}, nil
	})

	n.Run()
}
