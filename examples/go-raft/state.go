package main

import (
	"encoding/json"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// command is an entry of the log: it sets one key.
type command struct{ Key, Value string }

// state is the state machine that Raft replicates.
type state struct {
	mu     sync.Mutex
	values map[string]string
}

func (s *state) get(key string) (value string, exists bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	value, exists = s.values[key]
	return
}

func (s *state) Apply(entry *raft.Log) any {
	var c command
	must(json.Unmarshal(entry.Data, &c))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[c.Key] = c.Value
	return nil
}

func (s *state) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

func (s *state) Restore(from io.ReadCloser) error {
	defer from.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.values)
	return json.NewDecoder(from).Decode(&s.values)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (s snapshot) Release() {}
