/**
 * The changes to Go's standard library for processes, pipes and Unix sockets. Only tests that use them get these changes, because any other code in a
 * module changes its runs, and stored failures would no longer replay.
 */
import { added, type Edit, first, type Overlay, overlay } from '../internals.js'

export const ONLY_OWN_PROGRAMS = 'a test can start only itself and the programs of its module, by their paths'

/** The methods of a status. As in Linux, its upper byte is the exit code, and its lower byte the signal. */
const STATUS = {
  Exited: 'return w&255 == 0',
  ExitStatus: 'if w.Signaled() { return -1 }; return int(w >> 8)',
  Signaled: 'return w&255 != 0',
  Signal: 'return Signal(w & 255)',
}

/** Returns the overlay of tests with these changes. */
export function overlayWithProcesses(): Overlay {
  const usual = overlay(true)
  const further = (name: string, ...edits: Edit[]): Overlay => ({
    [name]: [...(usual[name] as readonly Edit[]), ...edits],
  })
  return {
    ...usual,
    'syscall/seedbed_spawn.go': added('spawn.go'),
    ...further(
      'syscall/syscall_wasip1.go',
      [/^func StartProcess\(argv0 .*?\{/m, '$& return spawn(argv0, argv, attr);'],
      first(/Kill\(pid int, signum /, 'return errnoErr(hostSignal(int32(pid), uint32(signum)))'),
      first(/Getppid\(/, 'return int(hostParentID())'),
      ...Object.entries(STATUS).map(([name, body]): Edit => [
        new RegExp(`(?<=^func \\(w WaitStatus\\) ${name}\\(.*\\{ )return \\w+`, 'm'),
        body,
      ]),
    ),
    'os/seedbed.go': added('processes.go'),
    'os/pipe_wasm.go': [first(/Pipe\(/, 'return openPipe()')],
    'os/executable.go': [first(/Executable\(/, 'return processFile(), nil')],
    'os/exec_unix.go': [[/syscall\.Wait4\(/, 'waitForChild(']],
    // A name without a path has not been found.
    'os/exec/exec.go': [
      first(
        /\(c \*Cmd\) Start\(/,
        `if c.Err != nil { runtime.SeedbedRefuse(\`os/exec with "\`+c.Path+\`"\`, "${ONLY_OWN_PROGRAMS}") }`,
      ),
    ],
    'net/seedbed_unix_sockets.go': added('unix_sockets.go'),
    'net/net_fake.go': added('sockets.go')
      .replace(/^func socket\(.*/m, '$& if network == "unix" { return unixStream(local, remote) };')
      .replace('"a Unix socket"', '"a Unix socket for messages"')
      .replace('only TCP and UDP', 'only Unix streams, TCP and UDP'),
    ...further('net/fd_fake.go', [/(?<=netfd = )\w+\(.*d\)/, 'acceptedBy(fd, d)']),
    'net/unixsock_posix.go': [first(/\(c \*UnixConn\) (read|write)(From|To|Msg)\(/, 'refuseMessages()')],
  }
}
