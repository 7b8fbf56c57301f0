package main

import (
	"fmt"
	"io"
	"os"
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
