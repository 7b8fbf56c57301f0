package tested

import (
	"flag"
	"os"
	"sync"
	"testing"
	"time"
)

var greeting = flag.String("greeting", "", "a flag of the tests")

// The second withdrawal of each round begins later than the first by this gap.
func withdrawTwice(t *testing.T, gap time.Duration, withdraw func(*Account, int)) {
	go new(Account).Audit()
	for round := 0; round < 10; round++ {
		account := &Account{balance: 10}
		var done sync.WaitGroup
		done.Add(2)
		go func() { withdraw(account, 10); done.Done() }()
		go func() { time.Sleep(gap); withdraw(account, 10); done.Done() }()
		done.Wait()
		if account.balance != 0 {
			t.Fatalf("the balance is %d", account.balance)
		}
		time.Sleep(time.Second)
	}
}

func TestRace(t *testing.T)     { withdrawTwice(t, time.Millisecond, (*Account).Withdraw) }
func TestSlowRace(t *testing.T) { withdrawTwice(t, 50*time.Millisecond, (*Account).Withdraw) }
func TestSafe(t *testing.T)     { withdrawTwice(t, time.Millisecond, (*Account).WithdrawSafely) }

func TestSkipped(t *testing.T) { t.Skip("not <today>") }

func TestTable(t *testing.T) {
	t.Run("good", func(t *testing.T) {})
	t.Run("skipped", func(t *testing.T) { t.Skip("later") })
	t.Run("bad", func(t *testing.T) { t.Error("always wrong") })
}

func TestPanic(t *testing.T) {
	var account *Account
	go account.Balance()
	time.Sleep(time.Second)
}

func TestBlocked(t *testing.T) { select {} }

func TestBusy(t *testing.T) {
	for account := new(Account); ; account.balance++ {
	}
}

func TestOptions(t *testing.T) {
	t.Logf("short=%v greeting=%s MODE=%s", testing.Short(), *greeting, os.Getenv("MODE"))
}

func TestWatchdog(t *testing.T) {
	var dog Watchdog
	// The test passes a point at the instant at which the loop starts.
	var mu sync.Mutex
	dog.Start()
	mu.Lock()
	time.Sleep(3 * time.Second)
	if dog.Barked {
		t.Error("the dog has barked")
	}
}

// Code that only does much work must not let virtual time jump.
func TestMuchWork(t *testing.T) {
	begun := time.Now()
	for i := 0; i < 250_000; i++ {
		if time.Since(begun) > 250*time.Millisecond {
			t.Fatal("too slow")
		}
	}
}
