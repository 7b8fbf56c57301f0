/**
 * Node has no locks of files. So each process announces itself with a file, and then looks for others that still run. It cannot see a process
 * in another container, so each also renews its file.
 */
import fs from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { threadId } from 'node:worker_threads'
import { InputError } from '../../engine/input/input-error.js'

/** The times between two renewals of a lock and between two looks at it, and the silence after which it counts as free, ms. */
const [BEAT, LOOK, SILENCE] = [1000, 100, 5000]
const LOCK = /^lock-(\d+)-(\d*)-\d+-([^@]+)(?:@(.*))?$/

/** The lock files of this thread. It is global, because a program may load this module twice. It is assigned, so each simulated program has its own. */
const held = ((globalThis as Record<symbol, Set<string> | undefined>)[Symbol.for('seedbed.locks')] ??=
  new Set())

/** Returns the time at which Linux has started a process. It tells a process from a later one with the same id. */
function startOf(pid: number): string {
  try {
    const fields = fs.readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ').at(-1)!.split(' ')
    return fields[0] === 'Z' ? 'ended' : fields[19]
  } catch {
    return ''
  }
}

function isRunning(pid: number, start: string): boolean {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false
  }
  return [start, ''].includes(startOf(pid))
}

/** Returns a name for the processes whose ids this one can see. On Linux, each container and each boot has its own. */
function spaceOfIds(): string {
  try {
    const boot = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'latin1').slice(0, 8)
    return `${boot}.${fs.readlinkSync('/proc/self/ns/pid').replace(/\D/g, '')}`
  } catch {
    return ''
  }
}

const isMissing = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'ENOENT'

/** The lock of a folder. */
export class FolderLock {
  private readonly own: string
  private readonly heart: NodeJS.Timeout
  /** The locks of processes in other containers or on other machines, and their description. */
  private readonly doubtful = new Map<string, string>()
  private beats = 0
  private renewedAt = performance.now()

  /**
   * @param lost - is called if another process takes the lock
   * @throws InputError if another node certainly uses the folder
   */
  constructor(
    readonly folder: string,
    lost: (error: unknown) => void,
  ) {
    const machine = encodeURIComponent(hostname())
    const space = spaceOfIds()
    this.own = join(folder, `lock-${process.pid}-${startOf(process.pid)}-${threadId}-${machine}@${space}`)
    if (held.has(this.own)) throw this.refusal('another node of this process')
    fs.writeFileSync(this.own, '')
    held.add(this.own)
    this.heart = setInterval(() => this.beat(lost), BEAT).unref()
    try {
      for (const name of fs.readdirSync(folder)) this.examine(name, machine, space)
    } catch (error) {
      this.release()
      throw error
    }
  }

  /** Watches the locks whose process cannot be seen, and deletes those that stay silent. @throws InputError if one is in use */
  async takeOver(log: (text: string) => void): Promise<void> {
    const first = new Map([...this.doubtful.keys()].map((path) => [path, this.beatsIn(path)]))
    for (let waited = 0; waited < SILENCE && this.doubtful.size > 0; waited += LOOK) {
      await new Promise((resolve) => setTimeout(resolve, LOOK))
      for (const [path, user] of this.doubtful) {
        const beats = this.beatsIn(path)
        if (beats === undefined) this.doubtful.delete(path)
        else if (beats !== first.get(path)) throw this.refusal(user)
      }
    }
    for (const [path, user] of this.doubtful) {
      log(`takes ${this.folder} from ${user}, which has been silent for ${SILENCE / 1000} s`)
      fs.rmSync(path, { force: true })
    }
  }

  /** Whether this process has been silent for so long that another may have taken the lock. */
  get mayBeTaken(): boolean {
    return performance.now() - this.renewedAt > SILENCE / 2
  }

  /** @throws Error if this process has lost the lock. It may have been paused, and not have ended as the other one believes */
  check(): void {
    if (!fs.existsSync(this.own)) throw this.loss()
  }

  release(): void {
    clearInterval(this.heart)
    held.delete(this.own)
    fs.rmSync(this.own, { force: true })
  }

  private examine(name: string, machine: string, ownSpace: string): void {
    const path = join(this.folder, name)
    const [, pid, start, host, space] = LOCK.exec(name) ?? []
    if (pid === undefined || path === this.own) return
    const user = `the process ${pid} on ${host}`
    // A lock without a space is never renewed.
    if (space !== undefined && (space !== ownSpace || host !== machine)) this.doubtful.set(path, user)
    else if (host !== machine || isRunning(Number(pid), start))
      throw this.refusal(`${user}. If that has ended, delete ${name}`)
    else fs.rmSync(path, { force: true })
  }

  private beat(lost: (error: unknown) => void): void {
    try {
      fs.writeFileSync(this.own, String(++this.beats), { flag: 'r+' })
      this.renewedAt = performance.now()
    } catch (error) {
      if (isMissing(error)) lost(this.loss())
    }
  }

  private beatsIn(path: string): string | undefined {
    try {
      return fs.readFileSync(path, 'latin1')
    } catch (error) {
      if (isMissing(error)) return undefined
      throw error
    }
  }

  private refusal(user: string): Error {
    return new InputError('startNode.folder', `${this.folder} is used by ${user}`)
  }

  private loss(): Error {
    return new Error(`another process has taken ${this.folder}, or its lock was deleted`)
  }
}
