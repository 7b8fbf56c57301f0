package tested

import (
	"sync"
	"testing"
	"time"
)

// The code is correct, but the test allows it only a few calls.
func TestFewCalls(t *testing.T) {
	var mu sync.Mutex
	calls := 0
	count := func(more int) int {
		mu.Lock()
		defer mu.Unlock()
		calls += more
		return calls
	}
	sender := &Sender{Call: func(int) { count(1) }}
	sender.Start()
	for round := 0; round < 10; round++ {
		time.Sleep(520 * time.Millisecond)
		before := count(0)
		for item := 0; item < 10; item++ {
			sender.Add()
		}
		time.Sleep(time.Millisecond)
		if used := count(0) - before; used > 2 {
			t.Fatalf("the balance is %d", used)
		}
	}
}

// The code is correct, but the test expects the end of a withdrawal after 50 ms.
func TestEarlyLook(t *testing.T) {
	go new(Account).Audit()
	for round := 0; round < 5; round++ {
		time.Sleep(time.Second)
		account, begun := &Account{balance: 10}, make(chan int)
		go func() { begun <- 0; account.WithdrawSafely(10) }()
		<-begun
		time.Sleep(50 * time.Millisecond)
		if balance := account.Balance(); balance != 0 {
			t.Fatalf("the balance is %d", balance)
		}
	}
}
