package tested

import (
	"runtime"
	"testing"
	"time"
)

// The code is correct, but the test allows it only 50 ms.
func TestHurried(t *testing.T) {
	account := new(Account)
	go account.Audit()
	for round := 0; round < 5; round++ {
		time.Sleep(time.Second)
		account.Balance()
		begun, answer := time.Now(), make(chan int)
		go func() { answer <- account.Balance() }()
		if balance := <-answer; time.Since(begun) > 50*time.Millisecond {
			// The words are those of a true bug.
			t.Fatalf("the balance is %d", balance)
		}
	}
}

var owner string

func own(t *testing.T) {
	t.Parallel()
	owner = t.Name()
	time.Sleep(time.Second)
	if owner != t.Name() {
		t.Fatal("another test has changed the owner")
	}
}

func TestOwnerOne(t *testing.T) { own(t) }
func TestOwnerTwo(t *testing.T) { own(t) }

var garbage []byte

// The first collection uses a channel while it starts. If this point allocates a new span, it waits for the same start.
func TestCollector(t *testing.T) {
	var stats runtime.MemStats
	// This call gives all spans back.
	runtime.ReadMemStats(&stats)
	if stats.NumGC > 0 {
		t.Fatal("the first collection is over")
	}
	garbage = make([]byte, stats.NextGC)
}
