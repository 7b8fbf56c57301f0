// Package tested has code and tests for the tests of seedbed go test.
package tested

import (
	"sync"
	"time"
)

type Account struct {
	mu      sync.Mutex
	balance int
}

func (a *Account) Balance() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.balance
}

// Withdraw checks the balance and changes it under different locks.
func (a *Account) Withdraw(amount int) {
	if a.Balance() < amount {
		return
	}
	a.mu.Lock()
	a.balance -= amount
	a.mu.Unlock()
}

// WithdrawSafely does both under one lock.
func (a *Account) WithdrawSafely(amount int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.balance >= amount {
		a.balance -= amount
	}
}

// Audit reads the balance periodically.
func (a *Account) Audit() {
	for {
		time.Sleep(100 * time.Millisecond)
		a.Balance()
	}
}

// Watchdog barks if it is not fed for 350 ms.
type Watchdog struct {
	mu     sync.Mutex
	fed    time.Time
	Barked bool
}

// Start starts a loop, which starts a goroutine for each meal.
func (w *Watchdog) Start() {
	w.fed = time.Now()
	go func() {
		for {
			w.mu.Lock()
			w.mu.Unlock()
			time.Sleep(100 * time.Millisecond)
			go w.feed()
		}
	}()
}

func (w *Watchdog) feed() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.Barked = w.Barked || time.Since(w.fed) > 350*time.Millisecond
	w.fed = time.Now()
}

// Sender sends its queue every 100 ms. It is correct, but sends an item in a call of its own if no other is waiting.
type Sender struct {
	mu    sync.Mutex
	queue int
	Call  func(items int)
}

func (s *Sender) Start() {
	go func() {
		for {
			time.Sleep(100 * time.Millisecond)
			s.Call(s.take())
		}
	}()
}

func (s *Sender) take() (items int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	items, s.queue = s.queue, 0
	return items
}

func (s *Sender) Add() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue++
	go func() {
		if items := s.take(); items > 0 {
			s.Call(items)
		}
	}()
}
