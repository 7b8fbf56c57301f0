// The tests whose names begin with TestLikeLinux also pass with go test.
package processes

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

var roles = map[string]func(){
	"cat": func() {
		io.Copy(os.Stdout, os.Stdin)
		fmt.Fprint(os.Stderr, os.Args[1:], must(os.Getwd()), os.Getppid())
		os.Exit(3)
	},
	"echo": func() {
		listener := must(net.Listen("unix", os.Args[1]))
		must(0, lock(os.Args[1]))
		fmt.Println()
		connection := must(listener.Accept())
		io.Copy(connection, connection)
	},
	"trap": func() {
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		fmt.Println()
		<-signals
		syscall.Kill(os.Getpid(), syscall.SIGKILL)
	},
	"panic": func() { panic("on purpose") },
	"loop": func() {
		for {
		}
	},
}

func TestMain(m *testing.M) {
	if role := roles[os.Getenv("ROLE")]; role != nil {
		role()
	} else {
		m.Run()
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func expect(t *testing.T, got, wanted any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(wanted) {
		t.Fatalf("got %v, wanted %v", got, wanted)
	}
}

func lock(name string) error {
	return syscall.Flock(must(syscall.Open(name+".lock", syscall.O_CREAT|syscall.O_RDWR, 0o600)), syscall.LOCK_EX|syscall.LOCK_NB)
}

func command(role string, args ...string) *exec.Cmd {
	child := exec.Command(must(os.Executable()), args...)
	child.Env = []string{"ROLE=" + role}
	return child
}

// Starts a process, and waits for its first output.
func ready(role string, args ...string) *exec.Cmd {
	child := command(role, args...)
	output := must(child.StdoutPipe())
	must(0, child.Start())
	must(output.Read(make([]byte, 1)))
	return child
}

func TestLikeLinuxStreams(t *testing.T) {
	child, text := command("cat", "a", "", "b"), strings.Repeat("ä\xff", 300_000)
	child.Stdin, child.Dir = strings.NewReader(text), t.TempDir()
	output, err := child.Output()
	expect(t, string(output) == text, true)
	expect(t, err, "exit status 3")
	expect(t, string(err.(*exec.ExitError).Stderr), fmt.Sprint("[a  b]", child.Dir, os.Getpid()))
	expect(t, command("panic").Run(), "exit status 2")
}

func TestLikeLinuxSignals(t *testing.T) {
	child := ready("trap")
	child.Process.Signal(syscall.SIGTERM)
	expect(t, child.Wait(), "signal: killed")
	expect(t, child.Process.Kill(), os.ErrProcessDone)
	child = command("loop")
	child.Stdout = new(strings.Builder)
	child.Start()
	child.Process.Signal(syscall.SIGTERM)
	expect(t, child.Wait(), "signal: terminated")
	expect(t, child.ProcessState.ExitCode(), -1)
}

func TestLikeLinuxSockets(t *testing.T) {
	name, one := filepath.Join(t.TempDir(), "s"), make([]byte, 1)
	cause := func(_ any, err error) error { return errors.Unwrap(err) }
	expect(t, cause(net.Dial("unix", name)), "connect: no such file or directory")
	child := ready("echo", name)
	expect(t, lock(name), syscall.EAGAIN)
	connection := must(net.Dial("unix", name))
	for end := time.Now().Add(5 * time.Millisecond); time.Now().Before(end); {
		must(connection.Write(one))
		must(connection.Read(one))
	}
	child.Process.Kill()
	child.Wait()
	expect(t, must(io.ReadAll(connection)), "[]")
	expect(t, cause(connection.Write(one)), "write: broken pipe")
	expect(t, cause(net.Dial("unix", name)), "connect: connection refused")
	expect(t, cause(net.Listen("unix", name)), "bind: address already in use")
	os.Remove(name)
	child = ready("echo", name)
	must(net.Dial("unix", name)).(*net.UnixConn).CloseWrite()
	expect(t, child.Wait(), nil)
}

func TestCommand(t *testing.T) {
	expect(t, exec.Command(os.Getenv("COMMAND")).Run(), nil)
}

func TestBank(t *testing.T) {
	cwd := must(os.Getwd())
	child := exec.Command(cwd[:strings.LastIndex(cwd, "src")] + "src/processes/main/bank")
	child.Stderr = os.Stderr
	output := must(child.StdoutPipe())
	begun := time.Now()
	must(0, child.Start())
	io.ReadAll(output)
	expect(t, time.Since(begun) > 2*time.Second, true)
}

func TestExpectedPanic(t *testing.T) {
	command("panic").Run()
	t.Fatal("another reason")
}

func TestBlocked(t *testing.T) { ready("echo", filepath.Join(t.TempDir(), "s")).Wait() }

func TestLoop(t *testing.T) { command("loop").Run() }
