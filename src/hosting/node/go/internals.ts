/* oxlint-disable max-lines -- most lines are Go, and a new version of Go must need changes in one file only */
/**
 * Everything that depends on undocumented parts of Go: the changes to its standard library, the layout of its modules and stacks, and the text of its
 * tracebacks.
 */
import { type Binary, bodyOf, exportOf, functionNamed, Reader, withExports } from './binary.js'
import type { Calls, Memory } from './memory.js'

/** The versions of Go that pass the tests. */
export const TESTED: readonly string[] = ['1.24', '1.26']

/** The name of the module from which the overlay imports the calls that WASI lacks. */
export const OWN_CALLS = 'seedbed'

const RUNTIME = `package runtime

//go:wasmimport seedbed asked_address
func askedAddress() uint32

// Go polls its descriptors only when no goroutine can run, so a loop around Gosched would never see data.
func pollBeforeYield() {
	sched_yield()
	if netpollinited() && netpollAnyWaiters() {
		systemstack(func() {
			ready, change := netpoll(0)
			netpollAdjustWaiters(change)
			injectglist(&ready)
		})
	}
}

// Moves a random goroutine to the head of the run queue. There is only one thread.
func drawNext(pp *p) {
	if count, size := pp.runqtail-pp.runqhead, uint32(len(pp.runq)); count > 1 {
		head, drawn := pp.runqhead%size, (pp.runqhead+cheaprandn(count))%size
		pp.runq[head], pp.runq[drawn] = pp.runq[drawn], pp.runq[head]
	}
}

// To find the lines of code addresses, the host starts a second instance, which prints them and ends.
func init() {
	pc := askedAddress()
	if pc == 0 {
		return
	}
	for ; pc != 0; pc = askedAddress() {
		if frame, _ := CallersFrames([]uintptr{uintptr(pc)}).Next(); frame.Function != "" {
			print(frame.Function, "()\\n\\t", frame.File, ":", frame.Line, "\\n")
		}
	}
	exit(0)
}
`

const SYSCALL = `package syscall

//go:wasmimport seedbed host_name
func hostName(text *byte, room uint32) uint32

//go:wasmimport seedbed raise
func hostRaise(signal uint32)

//go:wasmimport seedbed refuse_process
func hostRefuseProcess(name string)

func nodeName() string {
	text := make([]byte, 255)
	return string(text[:hostName(&text[0], 255)])
}
`

const EXEC = `package exec

//go:wasmimport seedbed refuse_process
func hostRefuseProcess(name string)
`

const SIGNAL = `package signal

import (
	"os"
	"syscall"
)

//go:wasmimport seedbed signal_open
func hostOpen() int32

//go:wasmimport seedbed signal_action
func hostAction(signal, action uint32)

const (
	byDefault = iota
	delivered
	dropped
)

const numSig = 65

var actions [numSig]uint32

// Signals arrive as bytes of a descriptor, so that Go waits for them as it does for sockets.
func init() {
	watchSignalLoop = func() {
		signals := os.NewFile(uintptr(hostOpen()), "signals")
		for number := make([]byte, 1); ; process(syscall.Signal(number[0])) {
			if _, err := signals.Read(number); err != nil {
				return
			}
		}
	}
}

func setAction(number int, action uint32) {
	actions[number] = action
	hostAction(uint32(number), action)
}

func signum(signal os.Signal) int {
	if number, ok := signal.(syscall.Signal); ok && number < numSig {
		return int(number)
	}
	return -1
}

func enableSignal(number int)       { setAction(number, delivered) }
func disableSignal(number int)      { setAction(number, byDefault) }
func ignoreSignal(number int)       { setAction(number, dropped) }
func signalIgnored(number int) bool { return actions[number] == dropped }
`

const HTTP = `package http

import "net"

//go:wasmimport seedbed serves_http
func hostServesHTTP(port int32)

func announce(listener net.Listener) {
	if address, ok := listener.Addr().(*net.TCPAddr); ok && address != nil {
		hostServesHTTP(int32(address.Port))
	}
}
`

/** Sockets are descriptors of the host. Reads, writes and deadlines are Go's own code for descriptors. */
const NET = `package net

import (
	"context"
	"errors"
	"os"
	"syscall"
	"time"
)

//go:wasmimport seedbed listen
func hostListen(ip string, port int32, fd *int32) syscall.Errno

//go:wasmimport seedbed connect
func hostConnect(ip string, port, localPort int32, fd *int32) syscall.Errno

//go:wasmimport seedbed connected
func hostConnected(fd int32) syscall.Errno

//go:wasmimport seedbed address
func hostAddress(fd, ofPeer int32, ip *byte, port *int32) syscall.Errno

//go:wasmimport seedbed set_option
func hostSetOption(fd, option, value int32) syscall.Errno

//go:wasmimport seedbed resolve
func hostResolve(name string, ip *byte) syscall.Errno

//go:wasmimport seedbed refuse_socket
func hostRefuseSocket(network string)

func (*Resolver) lookupIP(_ context.Context, network, name string) ([]IPAddr, error) {
	var ip [4]byte
	errno := hostResolve(name, &ip[0])
	if errno == syscall.EAGAIN {
		return nil, &DNSError{Err: "server misbehaving", Name: name, IsTemporary: true}
	}
	if errno != 0 || ipVersion(network) == '6' {
		return nil, &DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}
	return []IPAddr{{IP: IPv4(ip[0], ip[1], ip[2], ip[3])}}, nil
}

func (r *Resolver) lookupHost(ctx context.Context, name string) ([]string, error) {
	found, err := r.lookupIP(ctx, "ip", name)
	if err != nil {
		return nil, err
	}
	return []string{found[0].String()}, nil
}

func addressOf(fd *netFD, ofPeer int32) *TCPAddr {
	var ip [4]byte
	var port int32
	hostAddress(int32(fd.pfd.Sysfd), ofPeer, &ip[0], &port)
	return &TCPAddr{IP: IPv4(ip[0], ip[1], ip[2], ip[3]), Port: int(port)}
}

func ofDescriptor(number int) *netFD {
	fd := newFD("tcp", number)
	fd.family, fd.sotype = syscall.AF_INET, syscall.SOCK_STREAM
	fd.setAddr(addressOf(fd, 0), addressOf(fd, 1))
	return fd
}

func textOf(address *TCPAddr) string {
	if address.isWildcard() {
		return "0.0.0.0"
	}
	return address.IP.String()
}

func socket(ctx context.Context, network string, _, _, _ int, _ bool, local, remote sockaddr, _ func(context.Context, string, string, syscall.RawConn) error) (*netFD, error) {
	from, _ := local.(*TCPAddr)
	to, _ := remote.(*TCPAddr)
	if from == nil && to == nil {
		hostRefuseSocket(network)
		return nil, errors.New("not simulated by seedbed")
	}
	if from == nil {
		from = &TCPAddr{}
	}
	var number int32
	if to == nil {
		if errno := hostListen(textOf(from), int32(from.Port), &number); errno != 0 {
			return nil, os.NewSyscallError("bind", errno)
		}
	} else if errno := hostConnect(textOf(to), int32(to.Port), int32(from.Port), &number); errno != 0 {
		return nil, os.NewSyscallError("connect", errno)
	}
	fd := ofDescriptor(int(number))
	err := fd.init()
	if err == nil && to != nil {
		err = awaitConnection(ctx, fd)
	}
	if err != nil {
		fd.Close()
		return nil, err
	}
	return fd, nil
}

func awaitConnection(ctx context.Context, fd *netFD) error {
	stop := context.AfterFunc(ctx, func() { fd.SetWriteDeadline(time.Unix(1, 0)) })
	errno := syscall.EAGAIN
	for errno == syscall.EAGAIN && fd.pfd.WaitWrite() == nil {
		errno = hostConnected(int32(fd.pfd.Sysfd))
	}
	if !stop() {
		return mapErr(ctx.Err())
	}
	if errno != 0 {
		return os.NewSyscallError("connect", errno)
	}
	return nil
}

// The numbers of the options are those of SocketOption in the host.
func setOption(fd *netFD, option int32, value, ifZero int) error {
	if value == 0 {
		value = ifZero
	}
	if errno := hostSetOption(int32(fd.pfd.Sysfd), option, int32(value)); errno != 0 {
		return os.NewSyscallError("setsockopt", errno)
	}
	return nil
}

func setKeepAlive(fd *netFD, on bool) error {
	if on {
		return setOption(fd, 0, 1, 0)
	}
	return setOption(fd, 0, 0, 0)
}

func wholeSeconds(d time.Duration) int {
	if d < 0 {
		return -1
	}
	return int((d + time.Second - 1) / time.Second)
}

func setKeepAliveIdle(fd *netFD, d time.Duration) error     { return setOption(fd, 1, wholeSeconds(d), 15) }
func setKeepAliveInterval(fd *netFD, d time.Duration) error { return setOption(fd, 2, wholeSeconds(d), 15) }
func setKeepAliveCount(fd *netFD, count int) error          { return setOption(fd, 3, count, 9) }
func setLinger(fd *netFD, seconds int) error                { return setOption(fd, 4, seconds, 0) }
func setNoDelay(*netFD, bool) error                         { return nil }
func setReadBuffer(*netFD, int) error                       { return nil }
func setWriteBuffer(*netFD, int) error                      { return nil }
func sysSocket(_, _, _ int) (int, error)                    { return 0, syscall.ENOSYS }
func (*netFD) dup() (*os.File, error)                       { return nil, syscall.ENOSYS }

// No socket has a fakeNetFD. The rest of the package only has to compile.
type fakeNetFD struct{ neverCalled }

type (
	anyAddress = syscall.Sockaddr
	address4   = *syscall.SockaddrInet4
	address6   = *syscall.SockaddrInet6
)

type neverCalled interface {
	Conn
	accept(Addr) (*netFD, error)
	closeRead() error
	closeWrite() error
	readFrom([]byte) (int, anyAddress, error)
	readFromInet4([]byte, address4) (int, error)
	readFromInet6([]byte, address6) (int, error)
	readMsg([]byte, []byte, int) (int, int, int, anyAddress, error)
	readMsgInet4([]byte, []byte, int, address4) (int, int, int, error)
	readMsgInet6([]byte, []byte, int, address6) (int, int, int, error)
	writeMsg([]byte, []byte, anyAddress) (int, int, error)
	writeMsgInet4([]byte, []byte, address4) (int, int, error)
	writeMsgInet6([]byte, []byte, address6) (int, int, error)
	writeTo([]byte, anyAddress) (int, error)
	writeToInet4([]byte, address4) (int, error)
	writeToInet6([]byte, address6) (int, error)
}
`

/** A replacement of text in a file of Go. */
export type Edit = readonly [found: RegExp, by: (found: string) => string]

/** The changes to the files in `GOROOT/src` during a build: a new text, edits of the installed text, or null to leave a file out. */
export const OVERLAY: Readonly<Record<string, string | readonly Edit[] | null>> = {
  'runtime/seedbed.go': RUNTIME,
  'runtime/proc.go': [
    [/func runqget\(pp \*p\) .*\{/, (head) => `${head} drawNext(pp);`],
    [/func Gosched\(\) \{/, (head) => `${head} pollBeforeYield();`],
  ],
  'syscall/seedbed.go': SYSCALL,
  'syscall/syscall_wasip1.go': [
    [/(?<=return )"wasip1"(?=, nil)/, () => 'nodeName()'],
    [/ProcExit\(128 \+ int32\(signum\)\)/, () => 'hostRaise(uint32(signum))'],
    [/func StartProcess\(argv0 .*\{/, (head) => `${head} hostRefuseProcess(argv0);`],
  ],
  // Libraries look for the texts of Linux, such as "connection refused".
  'syscall/tables_wasip1.go': [[/(?<=\bE\w+: +")[A-Z](?=[a-z])/g, (letter) => letter.toLowerCase()]],
  'os/exec/seedbed.go': EXEC,
  'os/exec/exec.go': [
    [/func \(c \*Cmd\) Start\(\) error \{/, (head) => `${head} hostRefuseProcess(c.Path);`],
  ],
  'os/signal/signal_unix.go': SIGNAL,
  // `Stop` would wait for ever for the runtime's own receiver of signals, which never starts.
  'os/signal/signal.go': [[/(?<=\t)signalWaitUntilIdle\(\)/, () => '']],
  'net/net_fake.go': NET,
  'net/sockopt_fake.go': null,
  'net/tcpsockopt_stub.go': null,
  'net/fd_fake.go': [
    [/newFD\("tcp", d\)/, () => 'ofDescriptor(d)'],
    [/(?<=SyscallName += ")fd_/g, () => ''],
  ],
  'net/lookup_unix.go': [[/(?<=func \(r \*Resolver\) )lookup(Host|IP)(?=\()/g, (name) => `${name}ByDNS`]],
  'net/http/seedbed.go': HTTP,
  'net/http/server.go': [
    [/func \(\w+ \*Server\) Serve\(l net\.Listener\) error \{/, (head) => `${head} announce(l);`],
  ],
  // Without its dialer, the default transport has no time limit for connecting.
  'net/http/transport_default_wasm.go': [[/(?<=return )nil/, () => 'dialer.DialContext']],
}

/** Returns the version of Go that built a module, such as `go1.26.3`; undefined if Go did not. */
export function versionOf({ bytes, sections }: Binary): string | undefined {
  const producers = sections.get('producers')
  const text = producers && bytes.toString('latin1', producers.start, producers.end)
  return /language..Go.(?:devel )?(go1\.\d+(?:\.\d+|[a-z]+\d+)?)/s.exec(text ?? '')?.[1]
}

/** The functions of a module without the overlay that cannot work: Go's network inside the process, and its endless loop that waits for signals. */
const NEED_OVERLAY = ['net.socket', 'os_signal.loop']

/** Makes these functions trap. Returns false if the module has one of them, but no table of names to find it. */
export function trapWithoutOverlay(binary: Binary): boolean {
  if (!binary.sections.has('name'))
    return !['net.socket\0', 'os/signal.loop\0'].some((name) => binary.bytes.includes(name))
  for (const index of NEED_OVERLAY.flatMap((name) => functionNamed(binary, name) ?? [])) {
    const { start, end } = bodyOf(binary, index)
    // Zero is both "no local variables" and the instruction `unreachable`.
    binary.bytes.fill(0, start, end - 1)
  }
  return true
}

const [CALL, RETURN] = [0x10, 0x0f]

/** Returns the module with two more exports: the stack pointer (global 0) and the dispatch loop (the last call of `_start`). Undefined for another layout. */
export function resumable(binary: Binary): Buffer | undefined {
  const { bytes } = binary
  const { end } = bodyOf(binary, exportOf(binary, '_start')!)
  // The body ends with: call N, return, unreachable, end.
  let at = end - 4
  while (bytes[at - 1] >= 0x80) at--
  if (bytes[at - 1] !== CALL || bytes[end - 3] !== RETURN) return undefined
  return withExports(binary, [
    { name: 'stackPointer', kind: 'global', index: 0 },
    { name: 'dispatch', kind: 'function', index: new Reader(bytes, at).number() },
  ])
}

/** The exports of such a module. */
export interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  readonly stackPointer: { value: number }
  _start(): void
  dispatch(): void
}

/** The calls in which a program can wait, with the number of their arguments. The last argument is an address. */
const ARGUMENTS = { sched_yield: 0, clock_time_get: 3, poll_oneoff: 4 } satisfies Partial<
  Record<keyof Calls, number>
>

export type WaitingCall = keyof typeof ARGUMENTS

/**
 * Continues a program after the host has left a call by an exception. Go keeps all frames in linear memory, because it unwinds the stack of WebAssembly at
 * each switch of goroutines. So the host stores the result "success" in the frame of the call, and enters the dispatch loop again.
 *
 * @param last - the last argument of the call, to check the layout of its frame
 */
export function resume(exports: Exports, memory: Memory, call: WaitingCall, last: number): void {
  const frame = exports.stackPointer.value >>> 0
  const end = frame + 8 * ARGUMENTS[call]
  if (end > frame && memory.view.getInt32(end, true) !== last)
    throw new Error('this version of Go has a layout of stacks that seedbed does not know')
  memory.setU32(end + 8, 0)
  // The loop reads the return address below the stack pointer.
  exports.stackPointer.value = frame + 8
  exports.dispatch()
}

/** The range of code addresses: the number of a function from 4096 on, and 16 bits for the place in it. */
const CODE = { from: 0x1000_0000, to: 0x4000_0000 }

/** Returns the return addresses that occur again and again at the top of the stack, in ascending order. They do not depend on where a recursion was stopped. */
export function recursiveAddresses(exports: Exports, { view }: Memory): number[] {
  const top = exports.stackPointer.value >>> 0
  const counts = new Map<number, number>()
  for (let at = top; at < Math.min(top + 32_768, view.byteLength - 8); at += 8) {
    const word = view.getUint32(at, true)
    if (word >= CODE.from && word < CODE.to && view.getUint32(at + 4, true) === 0)
      counts.set(word, (counts.get(word) ?? 0) + 1)
  }
  return [...counts].flatMap(([word, count]) => (count >= 8 ? [word] : [])).sort((a, b) => a - b)
}

/** Returns whether one write to standard error begins the report of a panic or a fatal error. */
export const beginsReport = (text: string): boolean => text === 'panic: ' || text === 'fatal error: '

/** The exit code after such a report. */
export const EXIT_OF_PANIC = 2

/** A function call in a traceback. */
export interface Frame {
  readonly name: string
  /** The import path of the package and the name of the file. In modules that seedbed has not built, it may be an absolute path. */
  readonly file: string
  readonly line: number
}

/** Returns the message of a report, and the frames of all its goroutines, innermost first. */
export function parseReport(report: string): { readonly message: string; readonly frames: Frame[] } {
  const [message] = report.split(/\n(?:\[signal |\ngoroutine \d|\nruntime stack:)/)
  const frames = [...report.matchAll(/^(?:created by (\S+).*|(\S+)\(.*\))\n\t(.+):(\d+)(?: .*)?$/gm)].map(
    ([, creator, name = creator, file, line]) => ({ name, file, line: Number(line) }),
  )
  return { message: message.trim(), frames }
}
