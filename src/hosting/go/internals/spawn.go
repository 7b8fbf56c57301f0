package syscall

import (
	"runtime"
	"unsafe"
)

//go:wasmimport seedbed process_start
func hostStart(texts unsafe.Pointer, size, arguments uint32, stdin, stdout, stderr int32, pid unsafe.Pointer) Errno

//go:wasmimport seedbed process_signal
func hostSignal(pid int32, signal uint32) Errno

//go:wasmimport seedbed process_parent
func hostParentID() int32

func spawn(name string, args []string, attr *ProcAttr) (int, uintptr, error) {
	if len(attr.Files) > 3 {
		runtime.SeedbedRefuse(`os/exec with "`+name+`"`, "a process inherits only its three standard streams, and no ExtraFiles")
		return 0, 0, ENOSYS
	}
	streams := [3]int32{-1, -1, -1}
	for i, fd := range attr.Files {
		streams[i] = int32(fd)
	}
	var texts []byte
	for _, text := range append(append([]string{name, cwd, attr.Dir}, args...), attr.Env...) {
		bytes, err := ByteSliceFromString(text)
		if err != nil {
			return 0, 0, err
		}
		texts = append(texts, bytes...)
	}
	var pid int32
	errno := hostStart(unsafe.Pointer(&texts[0]), uint32(len(texts)-1), uint32(len(args)), streams[0], streams[1], streams[2], unsafe.Pointer(&pid))
	return int(pid), 0, errnoErr(errno)
}
