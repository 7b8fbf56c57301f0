package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strconv"
	"sync"

	"github.com/hashicorp/raft"
)

// store is a raft.LogStore and a raft.StableStore. It appends a line to one file for each change, and never compacts this file.
type store struct {
	mu      sync.Mutex
	file    *os.File
	entries map[uint64]*raft.Log
	values  map[string][]byte
}

// change is a line of the file.
type change struct {
	Append []*raft.Log       `json:",omitempty"`
	Delete *[2]uint64        `json:",omitempty"` // the first and the last index
	Set    map[string][]byte `json:",omitempty"`
}

func openStore(path string) (*store, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(file)
	if err != nil {
		return nil, err
	}
	// A crash can leave half a line at the end.
	data = data[:bytes.LastIndexByte(data, '\n')+1]
	if err := file.Truncate(int64(len(data))); err != nil {
		return nil, err
	}
	s := &store{file: file, entries: map[uint64]*raft.Log{}, values: map[string][]byte{}}
	for lines := json.NewDecoder(bytes.NewReader(data)); lines.More(); {
		var c change
		if err := lines.Decode(&c); err != nil {
			return nil, err
		}
		s.apply(c)
	}
	// The previous process may have ended between a write and its flush.
	return s, s.flush()
}

func (s *store) flush() error {
	if os.Getenv("FSYNC") == "no" {
		return nil
	}
	return s.file.Sync()
}

// write panics if the disk fails, because the content of the file is then unknown.
func (s *store) write(c change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	must(json.NewEncoder(s.file).Encode(c))
	must(s.flush())
	s.apply(c)
	return nil
}

func (s *store) apply(c change) {
	for _, entry := range c.Append {
		copied := *entry
		s.entries[entry.Index] = &copied
	}
	for index := range s.entries {
		if c.Delete != nil && c.Delete[0] <= index && index <= c.Delete[1] {
			delete(s.entries, index)
		}
	}
	for key, value := range c.Set {
		s.values[key] = value
	}
}

func (s *store) bounds() (first, last uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for index := range s.entries {
		if first == 0 || index < first {
			first = index
		}
		last = max(last, index)
	}
	return
}

func (s *store) FirstIndex() (uint64, error) {
	first, _ := s.bounds()
	return first, nil
}

func (s *store) LastIndex() (uint64, error) {
	_, last := s.bounds()
	return last, nil
}

func (s *store) GetLog(index uint64, into *raft.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	entry, exists := s.entries[index]
	if !exists {
		return raft.ErrLogNotFound
	}
	*into = *entry
	return nil
}

func (s *store) StoreLog(entry *raft.Log) error {
	return s.StoreLogs([]*raft.Log{entry})
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	return s.write(change{Append: entries})
}

func (s *store) DeleteRange(first, last uint64) error {
	return s.write(change{Delete: &[2]uint64{first, last}})
}

func (s *store) Get(key []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[string(key)], nil
}

func (s *store) Set(key, value []byte) error {
	return s.write(change{Set: map[string][]byte{string(key): value}})
}

func (s *store) GetUint64(key []byte) (uint64, error) {
	value, _ := s.Get(key)
	if value == nil {
		return 0, nil
	}
	return strconv.ParseUint(string(value), 10, 64)
}

func (s *store) SetUint64(key []byte, n uint64) error {
	return s.Set(key, strconv.AppendUint(nil, n, 10))
}
