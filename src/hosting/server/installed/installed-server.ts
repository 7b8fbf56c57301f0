import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import {
  chownSync,
  closeSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import { receivedBy } from './server-channel.js'
import { createFolder, restore, save, type User } from './files.js'
import { troubles } from './give-up.js'
import { holdsWithin } from './wait-until.js'

/** Options of `InstalledServer`. @public */
export interface InstalledServerOptions {
  /** The name of the server in errors, such as `PostgreSQL`. */
  readonly name: string
  /** The name of the file of its unix socket. Default: `socket`. */
  readonly socket?: string
  /** For a server that refuses to run as root: the users to take instead, best first. Default: it runs as the user of this process. */
  readonly users?: readonly string[]
  /** The signal that ends the server at once, like a crash. Default: `SIGKILL`. */
  readonly crashSignal?: NodeJS.Signals
}

/** Options of `InstalledServer.start`. @public */
export interface StartOptions {
  /** Returns whether the server accepts requests. It is called again and again until then. */
  readonly isReady: () => boolean
  /** Environment variables. The server gets only these, and `LC_ALL=C`. */
  readonly env?: Readonly<Record<string, string>>
}

/** The longest path of a socket on all systems, in bytes. */
const LONGEST_PATH = 103

/** The longest real time for the start of a server, for its end, and for a tool, ms. */
const START_MS = 60_000
const END_MS = 15_000
const TOOL_MS = 300_000

/**
 * Waits for the end of its input, which comes when this thread has ended in any way. Then it sends the signal `$2` to the server, waits up to 10 s, and deletes the
 * folder `$1`. It kills the server's children, because stopped ones cannot end when the server asks them to.
 */
const WATCHDOG = `read -r line
  if read -r pid < "$1/pid"; then
    pkill -KILL -P "$pid"; kill -s "$2" "$pid"; kill -s CONT "$pid"
    tries=0
    while kill -0 "$pid" && ! grep -q ') Z' "/proc/$pid/stat"; do
      tries=$((tries + 1))
      if [ "$tries" -gt 100 ]; then kill -s KILL "$pid"; break; fi
      sleep 0.1
    done
  fi
  rm -rf "$1"`

/** The servers of this thread that were started and not stopped, with their processes. */
const running = new Map<InstalledServer, ChildProcess>()

/** Adds the servers that have ended by themselves to `troubles`. They then count as stopped. */
export function noticeLostServers(): void {
  for (const [server, child] of running) if (hasEnded(child)) server.stop()
}

/**
 * The process of a real server, and a private temporary folder for its files. Both are removed when this thread ends, even if it is killed. All methods block until
 * they are done, and may be called in a simulated event.
 * @public
 */
export class InstalledServer {
  /** The private folder. It contains the data folder, the socket, and the server's output in the file `log`. */
  readonly folder: string
  /** The folder for the server's data. It is empty at first. */
  readonly data: string
  /** The path for the server's unix socket. */
  readonly socket: string
  readonly #options: InstalledServerOptions
  readonly #user: User
  readonly #watchdog: ChildProcess
  #process: ChildProcess | undefined
  /** The template that the data folder was copied from. */
  #template: string | undefined
  /** The inode of that folder. It changes when a damaged template is built again. */
  #inode: bigint | undefined

  /** @throws Error when the path of the socket would be too long, or none of the users exists */
  constructor(options: InstalledServerOptions) {
    const { name, socket = 'socket', crashSignal = 'SIGKILL' } = options
    this.#options = options
    this.#user = outsideHandlers(() => userOf(options))
    const prefix = outsideHandlers(() => path.join(tmpdir(), 'seedbed-db-'))
    if (Buffer.byteLength(path.join(`${prefix}XXXXXX`, socket)) > LONGEST_PATH)
      throw new Error(`${name} does not start: the path ${path.dirname(prefix)} is too long for its socket`)
    this.folder = outsideHandlers(() => mkdtempSync(prefix))
    this.data = path.join(this.folder, 'data')
    this.socket = path.join(this.folder, socket)
    this.#watchdog = outsideHandlers(() =>
      detached(
        spawn('/bin/sh', ['-c', WATCHDOG, 'sh', this.folder, crashSignal.slice('SIG'.length)], {
          cwd: '/',
          detached: true,
          stdio: ['pipe', 'ignore', 'ignore'],
        }),
      ),
    )
    this.chown(this.folder)
    outsideHandlers(() => createFolder(this.data, this.#user))
  }

  /** The process id of the server; undefined before `start` and after `stop`. */
  get pid(): number | undefined {
    return this.#process?.pid
  }

  /**
   * Runs a tool of the server to its end, as the server's user.
   *
   * @throws Error when it fails, or takes more than five minutes
   */
  run(program: string, args: readonly string[]): void {
    try {
      outsideHandlers(() =>
        execFileSync(program, args, {
          ...this.#user,
          cwd: this.folder,
          env: { PATH: process.env.PATH, LC_ALL: 'C' },
          stdio: ['ignore', 'ignore', 'pipe'],
          timeout: TOOL_MS,
          killSignal: 'SIGKILL',
        }),
      )
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ETIMEDOUT')
        throw new Error(`${program} did not end within five minutes`, { cause: error })
      throw code === 'EACCES' ? this.#cannotRun(program) : error
    }
  }

  /**
   * Starts the server, and waits until it is ready. A server that is still running is stopped first. The program must stay in the foreground.
   *
   * @throws Error with the end of its output when it exits, or is not ready within a minute
   */
  start(program: string, args: readonly string[], { isReady, env }: StartOptions): void {
    this.stop()
    outsideHandlers(() => {
      const logFile = path.join(this.folder, 'log')
      const log = openSync(logFile, 'w')
      const child = detached(
        spawn(program, args, {
          ...this.#user,
          cwd: this.folder,
          detached: true,
          env: { LC_ALL: 'C', ...env },
          stdio: ['pipe', log, log],
        }),
      )
      if (child.pid !== undefined) writeFileSync(this.#pidFile, `${child.pid}\n`)
      closeSync(log)
      if (child.pid === undefined) throw this.#cannotRun(program)
      this.#process = child
      const isInTime = holdsWithin(START_MS, () => hasEnded(child) || isReady())
      if (isInTime && !hasEnded(child)) return void running.set(this, child)
      this.stop()
      const output = readFileSync(logFile, 'utf8').trim().split('\n').slice(-5).join('\n')
      const message = `${this.#options.name} did not start${isInTime ? '' : ' within a minute'}: ${output}`
      if (!isInTime) troubles.push(message)
      throw new Error(message)
    })
  }

  /**
   * Sends a signal to the server, and waits until it and all its children have ended. After 15 s it is killed. Does nothing if it is not running.
   *
   * @param signal - default: `crashSignal`
   * @returns false if the server had to be killed
   */
  stop(signal: NodeJS.Signals = this.#options.crashSignal ?? 'SIGKILL'): boolean {
    const child = this.#process
    if (child === undefined) return true
    this.#expectEnd()
    const ends = (by: NodeJS.Signals): boolean => {
      // After Node has seen the exit, another process may have this id.
      if (child.exitCode === null && child.signalCode === null) this.signal(child.pid!, by)
      return holdsWithin(END_MS, () => hasEnded(child))
    }
    const hasObeyed = ends(signal)
    if (!hasObeyed) ends('SIGKILL')
    this.#process = undefined
    outsideHandlers(() => {
      child.stdin?.destroy()
      rmSync(this.#pidFile, { force: true })
    })
    return hasObeyed
  }

  /** Sends a signal to a process of the server. Does nothing if that process has ended. */
  signal(pid: number, signal: NodeJS.Signals): void {
    // 0 and negative numbers would mean groups of processes.
    if (!(pid > 0)) throw new RangeError(`${pid} is not the id of a process`)
    if (signal === 'SIGKILL') this.#expectEnd()
    try {
      outsideHandlers(() => process.kill(pid, signal))
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    }
  }

  /** Stops the server, and makes its data folder equal to a template. It copies only files that have changed. */
  restore(template: string): void {
    this.stop()
    outsideHandlers(() => {
      const { ino } = statSync(template, { bigint: true })
      if (this.#template !== template || this.#inode !== ino) {
        rmSync(this.data, { recursive: true })
        createFolder(this.data, this.#user)
        this.#template = template
        this.#inode = ino
      }
      try {
        restore(template, this.data, this.#user)
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
        const message = `${this.#options.name} does not start: ${tmpdir()} has no space for its files`
        throw new Error(message, { cause: error })
      }
    })
  }

  /** Creates a template in an empty folder from the data of the stopped server. */
  saveTo(folder: string): void {
    outsideHandlers(() => save(this.data, folder, this.#template))
  }

  /** Gives a file or folder that this process has created to the server's user. */
  chown(file: string): void {
    outsideHandlers(() => chownSync(file, this.#user.uid, this.#user.gid))
  }

  /** Stops the server and deletes its folder. */
  delete(): void {
    this.stop()
    outsideHandlers(() => {
      rmSync(this.folder, { recursive: true, force: true })
      this.#watchdog.stdin?.destroy()
    })
  }

  /** From now on the server may end. If it has ended already, something outside the simulation has caused this. */
  #expectEnd(): void {
    const child = running.get(this)
    running.delete(this)
    if (child !== undefined && hasEnded(child))
      troubles.push(
        `the process of ${this.#options.name} has ended without a fault: another program may have killed it`,
      )
  }

  get #pidFile(): string {
    return path.join(this.folder, 'pid')
  }

  #cannotRun(program: string): Error {
    return new Error(
      `${this.#options.name} does not start: the user with the id ${this.#user.uid} cannot run ${program}`,
    )
  }
}

/**
 * Returns whether a process and all its children have ended. They share their input, a socket, which closes with the last of them. Node itself would notice the end
 * only after the simulation has returned to the event loop.
 */
const hasEnded = ({ stdin }: ChildProcess): boolean => receivedBy(stdin as Socket) === undefined

/** Lets this process end before its child. */
function detached(child: ChildProcess): ChildProcess {
  child.on('error', () => {})
  child.unref()
  ;(child.stdin as Socket | null)?.unref()
  return child
}

function userOf({ name, users }: InstalledServerOptions): User {
  const uid = process.getuid!()
  const gid = process.getgid!()
  if (uid !== 0 || users === undefined) return { uid, gid }
  const lines = readFileSync('/etc/passwd', 'utf8').split('\n')
  for (const user of users) {
    const found = lines.find((line) => line.startsWith(`${user}:`))?.split(':')
    if (found !== undefined) return { uid: Number(found[2]), gid: Number(found[3]) }
  }
  throw new Error(`${name} does not run as root, and this machine has no user ${users.join(' or ')}`)
}
