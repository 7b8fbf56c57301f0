/**
 * Everything that depends on undocumented parts of Go: the changes to its standard library, the layout of its modules and stacks, and the text of its
 * tracebacks. The code that is added to the standard library is in the folder `internals`, and `processes/overlay.ts` has further changes.
 * `test/hosting/go/internals.test.ts` shows what a new version has changed.
 */
import { existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { packedFile } from '../../tools/system/own-package.js'
import {
  type Binary,
  bodyOf,
  exportOf,
  functionNamed,
  positionOf,
  signed,
  Reader,
  withCountdown,
  withExports,
} from './binary.js'
import type { Calls, Memory } from './memory.js'

/** The versions of Go that pass the tests, without gaps. */
export const TESTED: readonly string[] = ['1.22', '1.23', '1.24', '1.25', '1.26']
export const TESTED_RANGE = `Go ${TESTED[0]} to ${TESTED.at(-1)}`

/** The name of the module from which the overlay imports the calls that WASI lacks. */
export const OWN_CALLS = 'seedbed'

/** A replacement of text in a file of Go. */
export type Edit = readonly [found: RegExp, by: string | ((found: string) => string)]

/** The changes to the files in `GOROOT/src` during a build: a new text, edits of the installed text, or null to leave a file out. */
export type Overlay = Readonly<Record<string, string | readonly Edit[] | null>>

/** Returns a file of the folder `internals`. */
export const added = (name: string): string =>
  readFileSync(packedFile(`src/hosting/go/internals/${name}`), 'utf8').replaceAll('\r', '')

/** Adds a statement at the beginning of each function whose head begins like this. Line numbers stay the same. */
export const first = (head: RegExp, statement: string): Edit => [
  new RegExp(`^func ${head.source}.*\\{$`, 'gm'),
  `$& ${statement};`,
]

/** The texts of errors that differ from Go's for WASI in more than their first letter. */
const TEXTS_OF_LINUX = {
  EADDRNOTAVAIL: 'cannot assign requested address',
  EAGAIN: 'resource temporarily unavailable',
  EBADF: 'bad file descriptor',
  EHOSTUNREACH: 'no route to host',
  EILSEQ: 'invalid or incomplete multibyte or wide character',
  EIO: 'input/output error',
  ELOOP: 'too many levels of symbolic links',
}

/** In Linux, an empty path is a file that does not exist. */
const EMPTY_PATH: Edit = [/(?<=if (path|filePath) == "" \{\s+return .*)EINVAL/g, 'ENOENT']

const OWN_GENERATOR: Edit = [/(?<!func )runtime_rand\(\)/g, 'programRand()']

/** Returns the edits that let other goroutines run before these functions. */
const pointsBefore = (head: RegExp): Edit[] => [
  [/^package \w+$/m, '$&; import seedbed "runtime"'],
  [new RegExp(`^func ${head.source}\\(.*? \\{`, 'gm'), '$& seedbed.SeedbedPoint();'],
]

/** Returns the path of a file of the overlay. Go 1.24 and 1.25 keep `sync.Map` in another file. */
export function fileIn(root: string, name: string): string {
  const other = path.resolve(root, 'src/sync/hashtriemap.go')
  return name === 'sync/map.go' && existsSync(other) ? other : path.resolve(root, 'src', name)
}

/** Returns the overlay for a program or for tests. Files that are not named `seedbed…` replace a file of Go. */
export const overlay = (isForTests = false): Overlay => ({ ...ofPrograms(), ...(isForTests && ofTests()) })

/** Returns the edits that count the locks of a goroutine, and let others run after it has released one. */
const countedLock = (type: string, lock: string, unlock: string): Edit[] => [
  [new RegExp(`^func \\(\\w+ \\*${type}\\) ${lock}\\(.*`, 'm'), '$& seedbed.SeedbedLocks();'],
  [
    new RegExp(`^func \\((\\w+) \\*${type}\\) ${unlock}\\(\\) \\{`, 'm'),
    `$& $1.seedbedUnlock(); seedbed.SeedbedUnlocked() }; func ($1 *${type}) seedbedUnlock() {`,
  ],
]

const OF_SCHEDULER: readonly Edit[] = [
  first(/runqget\(pp /, 'drawNext(pp)'),
  first(/Gosched\(/, 'pollBeforeYield()'),
  // A panic would sleep for other threads to stop, and end the program in a later event than its cause.
  first(/freezetheworld\(/, 'return'),
]

const ofTests = (): Overlay => ({
  'runtime/seedbed_switches.go': added('tests.go'),
  'runtime/netpoll_wasip1.go': [],
  'runtime/proc.go': [...OF_SCHEDULER, first(/goexit1\(/, 'seedbedEnds()')],
  'runtime/runtime2.go': [[/^\tgoid +uint64/m, '\tseedbed seedbedGoroutine; $&']],
  'sync/mutex.go': [...pointsBefore(/\(m \*Mutex\) Lock/), ...countedLock('Mutex', 'Lock', 'Unlock')],
  // A writer locks a Mutex.
  'sync/rwmutex.go': [
    ...pointsBefore(/\(rw \*RWMutex\) R?Lock/),
    ...countedLock('RWMutex', 'RLock', 'RUnlock'),
  ],
  'testing/testing.go': [first(/\(c \*common\) Fail\(/, 'runtime.SeedbedTestFails()')],
})

const ofPrograms = (): Overlay => ({
  'runtime/seedbed.go': added('runtime.go'),
  'runtime/proc.go': OF_SCHEDULER,
  'runtime/seedbed_switches.go': added('switches.go'),
  'runtime/chan.go': [first(/(chansend1|chanrecv[12]|selectnb(send|recv)|closechan)\(/, 'SeedbedPoint()')],
  'runtime/select.go': [first(/selectgo\(/, 'SeedbedPoint()')],
  'runtime/netpoll_wasip1.go': [
    [/var toRun gList/, 'if delay != 0 { pointsToExamine = hostPointsToExamine() }; $&'],
  ],
  'sync/mutex.go': pointsBefore(/\(m \*Mutex\) Lock/),
  'sync/rwmutex.go': pointsBefore(/\(rw \*RWMutex\) R?Lock/),
  'sync/map.go': pointsBefore(/\(m \*Map\) (Load|Store|Delete)/),
  'sync/atomic/type.go': pointsBefore(/\(x \*(Bool|Int32|Int64|Uint32|Uint64)\) (Load|Store|Add)/),
  'os/file.go': pointsBefore(
    /(Create|Open|OpenFile|ReadFile|Rename|WriteFile|\(f \*File\) Write(At|String)?)/,
  ),
  'runtime/stack.go': [[/newsize := oldsize \* 2/, 'continueIfRoom(gp); $&']],
  'runtime/asm_wasm.s': [
    [/^TEXT wasm_pc_f_loop\(SB\)[^]*?^\s*Loop\n/m, `$&${added('dispatch.s').replaceAll('$', '$$$$')}`],
  ],
  'math/rand/seedbed.go': added('rand.go'),
  'math/rand/rand.go': [OWN_GENERATOR],
  'math/rand/v2/seedbed.go': added('rand.go'),
  'math/rand/v2/rand.go': [OWN_GENERATOR],
  'syscall/seedbed.go': added('syscall.go'),
  // Go's linker removes mmap from programs that do not call it.
  'syscall/seedbed_mmap.go': added('mmap.go'),
  'runtime/seedbed_reserve.go': added('reserve.go'),
  // Databases write whole pages. Those of WebAssembly have 64 KiB.
  'runtime/runtime.go': [[/(?<=func syscall_Getpagesize\(\) int \{ return )int\(physPageSize\)/, '4096']],
  'syscall/syscall_wasip1.go': [
    [/(?<=func (Raw)?Syscall6?\(trap, a1, a2, a3\b.*\s+return 0, 0, )ENOSYS/g, 'memoryCall(trap, a1, a3)'],

    [/(?<=return )"wasip1"(?=, nil)/, 'nodeName()'],
    [/ProcExit\(128 \+ int32\(signum\)\)/, 'hostRaise(uint32(signum))'],
    first(/Getpid\(/, 'return int(hostProcessID())'),
    first(/StartProcess\(argv0 /, 'refuseProcess(argv0)'),
  ],
  // Libraries look for the texts of Linux, such as "connection refused".
  'syscall/tables_wasip1.go': [
    [/(?<=\bE\w+: +")[A-Z](?=[a-z])/g, (letter) => letter.toLowerCase()],
    ...Object.entries(TEXTS_OF_LINUX).map(([code, text]): Edit => [
      new RegExp(`(?<=\\b${code}: +")[^"]+`),
      text,
    ]),
  ],
  'syscall/fs_wasip1.go': [
    EMPTY_PATH,
    // WASI has no permissions. The host writes them into the gap after the type of a file.
    [/Filetype +uint8(?=\n\tNlink)/, '$&; Permissions uint16'],
    first(/setDefaultMode\(st /, 'st.Mode = int(st.Permissions); return'),
    first(/(Open|Openat|Mkdir)\(.*perm uint32/, 'hostNextMode(perm)'),
    first(/Chmod\(path string, mode /, 'return setModeOfPath(path, mode)'),
    first(/Fchmod\(fd int, mode /, 'return errnoErr(hostSetMode(int32(fd), mode))'),
  ],
  'os/file_open_wasip1.go': [EMPTY_PATH],
  'os/stat_wasip1.go': [
    first(
      /fillFileStatFromSys\(fs /,
      'defer func() { fs.mode = fs.mode&^ModePerm | FileMode(fs.sys.Permissions)&ModePerm }()',
    ),
  ],
  'os/exec/exec.go': [
    first(
      /\(c \*Cmd\) Start\(/,
      'runtime.SeedbedRefuse(`os/exec with "`+c.Path+`"`, "a simulation has no other processes")',
    ),
  ],
  'os/signal/signal_unix.go': added('signal.go'),
  // `Stop` would wait for ever for the runtime's own receiver of signals, which never starts.
  'os/signal/signal.go': [[/(?<=\t)signalWaitUntilIdle\(\)/, '']],
  'time/seedbed.go': added('time.go'),
  'time/zoneinfo_wasip1.go': [first(/initLocal\(/, 'useZoneOfEnvironment()')],
  'net/net_fake.go': added('sockets.go'),
  'net/seedbed_datagrams.go': added('datagrams.go'),
  'net/udpsock_posix.go': [first(/listenIPv[46]MulticastUDP\(c /, 'return joinGroup(c.fd, ifi, ip)')],
  'net/interface_stub.go': added('names.go'),
  'net/sockopt_fake.go': null,
  'net/tcpsockopt_stub.go': null,
  'net/fd_fake.go': [
    [/newFD\("tcp", d\)/, 'ofDescriptor(d)'],
    [/(?<=SyscallName += ")fd_/g, ''],
  ],
  'net/lookup_unix.go': [[/(?<=func \(r \*Resolver\) )lookup(?!Port)\w+(?=\()/g, '$&ByDNS']],
  'net/http/seedbed.go': added('http.go'),
  'net/http/server.go': [
    first(/\(\w+ \*Server\) Serve\(l /, 'announce(l)'),
    [/c\.server\.logf\("http: panic serving .*, err, buf\)/, '$&; reportPanic(err, buf)'],
  ],
  // Without its dialer, the default transport has no time limit for connecting.
  'net/http/transport_default_wasm.go': [[/(?<=return )nil/, 'dialer.DialContext']],
})

/** The position of the permissions in the status of a file. */
export const PERMISSIONS_AT = 18

/** Returns the version of Go that built a module, such as `go1.26.3`; undefined if Go did not. */
export function versionOf({ bytes, sections }: Binary): string | undefined {
  const producers = sections.get('producers')
  const text = producers && bytes.toString('latin1', producers.start, producers.end)
  return /language..Go.(?:devel )?(go1\.\d+(?:\.\d+|[a-z]+\d+)?)/s.exec(text ?? '')?.[1]
}

/** Returns a module without its build ID, which also changes with comments and with the ends of lines. */
export function hashedParts({ bytes, sections }: Binary): Buffer[] {
  const id = sections.get('go:buildid')
  return id === undefined ? [bytes] : [bytes.subarray(0, id.head), bytes.subarray(id.end)]
}

/** The functions of a module without the overlay that cannot work: Go's network inside the process, and its endless loop that waits for signals. */
export const NEED_OVERLAY = ['net.socket', 'os_signal.loop']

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

const CALL = 0x10
const RETURN = 0x0f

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
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number }
  readonly stackPointer: { value: number }
  _start(): void
  dispatch(): void
}

/** Returns the return address of a function that has just been called. The stack pointer points to it. */
export const returnAddress = ({ stackPointer }: Exports, { view }: Memory): number =>
  view.getUint32(stackPointer.value >>> 0, true)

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

/** A call with two arguments that every module imports. With a negative first argument, it asks for more steps. */
export const STEP_CALL = 'args_sizes_get'

/** The beginning of a function with jumps: it may copy the stack pointer and open a block, and then opens a loop. */
const BEFORE_JUMPS = /^(?:\x23\0\x21\x01)?(?:\x02\x40)?\x03\x40(?=\x02\x40)/ // oxlint-disable-line no-control-regex -- it matches instructions

const constant = (n: number): number[] => [0x41, ...signed(n)]
/** Computes 1 for each 16 bytes of the first argument, which is 8 bytes above the stack pointer: global.get 0, i32.load 8, i32.const 4, i32.shr_u. */
const SIZE = [0x23, 0, 0x28, 2, 8, 0x41, 4, 0x76]
/**
 * The instructions that compute the steps of a call of these functions. Code that allocates takes several times as long for a step as code that only
 * computes. Failures cost more than their time: a loop that retries fails in each round, and correct work rarely does.
 */
const COSTLY: Readonly<Record<string, readonly number[]>> = {
  'runtime.mallocgc': [...SIZE, ...constant(200), 0x6a],
  'fmt.Errorf': constant(2_000),
  'runtime.gopanic': constant(20_000),
}

/**
 * Returns a module that counts calls and jumps. Go compiles a function to one loop, at whose head a table selects the place in local variable 0. Each
 * call begins at place 0, and each jump returns to the head.
 *
 * @param call - the index of `STEP_CALL` among the imports
 */
export function withSteps(binary: Binary, call: number): Buffer {
  const pointIn = (code: number): number | undefined => {
    const head = BEFORE_JUMPS.exec(binary.bytes.toString('latin1', code, code + 10))
    return head === null ? undefined : code + head[0].length
  }
  const costs = new Map<number, number[]>()
  for (const [name, cost] of binary.sections.has('name') ? Object.entries(COSTLY) : []) {
    const index = functionNamed(binary, name)
    // A jump still costs 1: local.get 0, select.
    if (index !== undefined) costs.set(positionOf(binary, index), [...constant(1), ...cost, 0x20, 0, 0x1b])
  }
  return withCountdown(binary, call, pointIn, (position) => costs.get(position) ?? constant(1))
}

/** A code address is the number of a function from 4096 on, and 16 bits for the place in it. */
const FIRST_ADDRESS = 0x1000_0000

/** Returns the address whose line is that of a place in a function. Go takes addresses for return addresses, and subtracts 1. */
export const addressOf = (position: number, place: number): number =>
  FIRST_ADDRESS + position * 0x1_0000 + place + 1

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
