// Maps files in the folder that the second argument names, and prints what it sees. The probe "linux" prints the same on Linux.
package main

import (
	"fmt"
	"os"
	"syscall"
	"time"
)

const page = 4096

var show = fmt.Println

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func open(name string, flags int) *os.File {
	return must(os.OpenFile(os.Args[2]+"/"+name, flags, 0o644))
}

func create(name, text string) *os.File {
	file := open(name, os.O_RDWR|os.O_CREATE)
	must(file.WriteString(text))
	return file
}

func mmap(file *os.File, offset int64, length int) ([]byte, error) {
	return syscall.Mmap(int(file.Fd()), offset, length, syscall.PROT_READ, syscall.MAP_SHARED)
}

func look(when string, data []byte) { fmt.Printf("%s %q\n", when, data) }

func changes() {
	file := create("changes", "abcdef")
	data := must(mmap(file, 0, 3*page))
	look("mapped", data[:8])
	open("changes", os.O_WRONLY).WriteAt([]byte("XY"), 1)
	look("written by another descriptor", data[:8])
	open("changes", os.O_WRONLY|os.O_APPEND).WriteString("g")
	look("appended", data[:8])
	file.Truncate(2)
	look("truncated", data[:8])
	file.Truncate(4 * page)
	look("extended", data[:8])
	second := must(mmap(file, page, 4))
	file.WriteAt([]byte("12345678"), page-2)
	look("across a page", data[page-3:page+7])
	look("at an offset", second)
	file.WriteAt([]byte("last"), 3*page-2)
	look("across the end", data[3*page-3:])
	open("changes", os.O_WRONLY|os.O_TRUNC).WriteString("n")
	look("opened with O_TRUNC", data[:4])
	file.Truncate(2 * page)
	look("extended again", second)
	show(syscall.Madvise(data, syscall.MADV_RANDOM), syscall.Madvise(data, syscall.MADV_DONTNEED), syscall.Madvise(data[1:], 0), data[0])
	show(syscall.Munmap(data[1:]), syscall.Munmap(data), syscall.Munmap(data), syscall.Munmap(second))
	look("another file", must(mmap(create("other", "o"), 0, 3*page))[:4])
}

func lifetime() {
	file, other := create("lifetime", "old"), open("lifetime", os.O_RDWR)
	lock := func(file *os.File) error { return syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
	data := must(mmap(file, 0, 3))
	show(lock(file), file.Close(), lock(other))
	os.Remove(file.Name())
	create("lifetime", "new")
	other.WriteString("O")
	look("closed and removed", data)
	show(syscall.Munmap(data), lock(other))
}

func sizes() {
	file := create("large", "a")
	// The sum exceeds the memory of a program.
	for range 20 {
		data := must(mmap(file, 0, 10<<30))
		file.WriteAt([]byte{data[0] + 1}, 0)
		syscall.Munmap(data)
	}
	data := must(mmap(file, 0, 10<<30))
	file.WriteAt([]byte("z"), 1<<20)
	show(os.Getpagesize(), len(data), string(data[0]), string(data[1<<20]))
	for range 2 {
		own := must(syscall.Mmap(-1, 0, page, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE))
		own[9]++
		show("anonymous", own[9])
		syscall.Munmap(own)
	}
}

func errors() {
	file := create("errors", "text")
	show(mmap(file, 0, 0))
	show(mmap(file, 1, 4))
	show(mmap(open("errors", os.O_WRONLY), 0, 4))
	show(mmap(open(".", os.O_RDONLY), 0, 4))
	show(syscall.Mmap(int(file.Fd()), 0, 4, syscall.PROT_READ, 0))
	show(syscall.Mmap(999, 0, 4, syscall.PROT_READ, syscall.MAP_SHARED))
}

var probes = map[string]func(){
	"linux": func() { changes(); lifetime(); sizes(); errors() },
	"crash": func() {
		file := open("crash", os.O_RDWR|os.O_CREATE)
		file.Truncate(2)
		data := must(mmap(file, 0, 2))
		look("found", data)
		file.WriteString("a")
		file.Sync()
		file.WriteString("b")
		look("written", data)
		time.Sleep(10 * time.Second)
	},
	"writable": func() {
		time.Sleep(time.Second)
		show(syscall.Mmap(int(create("file", "text").Fd()), 0, 4, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
	},
	"write": func() {
		file := create("file", "text")
		must(mmap(file, 0, 4))[0] = 'n'
		file.WriteAt([]byte("next"), 0)
	},
	"outgrow": func() {
		file := create("file", "text")
		must(mmap(file, 0, 10<<30))
		file.Truncate(129 << 20)
	},
	"memory": func() {
		for file := create("file", "text"); ; {
			if _, err := mmap(file, 0, 10<<30); err != nil {
				show(err)
				return
			}
		}
	},
}

func main() { probes[os.Args[1]]() }
