package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

func text(name string) string {
	content, err := os.ReadFile(name)
	return fmt.Sprintf("%q %v", content, err)
}

func files() {
	show(text("given.txt"), text("/data/missing"))
	show(os.MkdirAll("/data/a/b", 0o755), os.Mkdir("/data/a", 0o755))
	file, _ := os.Create("/data/a/b/f")
	file.WriteString("hello world")
	file.Seek(-5, io.SeekEnd)
	file.WriteString("W")
	file.WriteAt([]byte("J"), 0)
	part := make([]byte, 4)
	file.ReadAt(part, 6)
	show(string(part), file.Truncate(7), file.Sync(), file.Close())
	show(os.Rename("/data/a/b", "/data/a/c"), text("/data/a/c/f"))
	file, _ = os.OpenFile("/data/a/c/f", os.O_WRONLY|os.O_APPEND, 0)
	file.WriteString("!")
	show(file.Read(part))
	_, err := os.OpenFile("/data/a/c/f", os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o644)
	show(os.IsExist(err), os.Remove("/data/a"))
	os.Symlink("c/f", "/data/a/link")
	os.Chtimes("/data/a/link", time.Unix(5, 0), time.Unix(7, 0))
	info, _ := os.Stat("/data/a/link")
	target, _ := os.Readlink("/data/a/link")
	show(info.Size(), info.ModTime().Unix(), target, text("/data/a/link"))
	for i := range 400 {
		os.WriteFile(fmt.Sprint("/data/a/file-", i), nil, 0o644)
	}
	entries, _ := os.ReadDir("/data/a")
	show(len(entries), entries[0], os.RemoveAll("/data/a"), text("/data/a/file-1"))
}

func modes() {
	mode := func(name string) os.FileMode {
		info, _ := os.Stat(name)
		return info.Mode()
	}
	os.Mkdir("/tmp/keys", 0o750)
	os.WriteFile("/tmp/keys/a", nil, 0o640)
	file, _ := os.Create("/tmp/keys/b")
	show(mode("/tmp/keys"), mode("/tmp/keys/a"), mode("/tmp/keys/b"))
	show(os.Chmod("/tmp/keys/a", 0o400), file.Chmod(0o755), mode("/tmp/keys/a"), mode("/tmp/keys/b"))
	show(os.WriteFile("/tmp/keys/a", nil, 0o640), os.Chown("/tmp/keys/a", 0, 0))
	show(text("/etc/passwd"))
}

// Writes files with and without synchronous flags, and shows them after a restart.
func openFlags() {
	if _, err := os.Stat("/data/0"); err == nil {
		show(text("/data/0"), text("/data/1"), text("/data/2"))
	} else {
		for i, flag := range []int{0, os.O_SYNC, syscall.O_DSYNC} {
			file, _ := os.OpenFile(fmt.Sprint("/data/", i), os.O_CREATE|os.O_WRONLY|flag, 0o644)
			file.WriteString("x")
		}
	}
	time.Sleep(time.Hour)
}

func locks() {
	one, _ := os.Create("/data/lock")
	other, _ := os.Open("/data/lock")
	lock := func(file *os.File, how int) error { return syscall.Flock(int(file.Fd()), how) }
	show(lock(one, syscall.LOCK_SH), lock(other, syscall.LOCK_SH), lock(other, syscall.LOCK_UN))
	show(lock(one, syscall.LOCK_EX), lock(other, syscall.LOCK_SH|syscall.LOCK_NB) == syscall.EWOULDBLOCK)
	time.AfterFunc(5*time.Millisecond, func() { show("closing"); one.Close() })
	show(lock(other, syscall.LOCK_EX))
}

func paths() {
	_, err := os.Stat("")
	show(text(""), os.IsNotExist(err))
	for _, name := range []string{"a\x00", "a\xff", string(bytes.Repeat([]byte("a"), 256))} {
		show(errors.Unwrap(os.WriteFile("/data/"+name, nil, 0o644)))
	}
	device, _ := os.Open("/dev/urandom")
	random := make([]byte, 16)
	_, err = io.ReadFull(device, random)
	info, _ := os.Stdout.Stat()
	show(err, bytes.Count(random, []byte{0}) < 4, info.Mode()&os.ModeCharDevice != 0)
	show(os.UserHomeDir())
}
