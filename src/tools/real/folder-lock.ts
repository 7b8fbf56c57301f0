/** Node has no locks of files. So each process announces itself with a file, and then looks for others that still run. */
import fs from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { threadId } from 'node:worker_threads'
import { InputError } from '../../engine/input/input-error.js'

/** The lock files of this thread. It is global, because a program may load this module twice. */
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

/** Returns a function that releases the lock. @throws InputError if another node uses the folder */
export function lock(folder: string): () => void {
  const machine = encodeURIComponent(hostname())
  const own = join(folder, `lock-${process.pid}-${startOf(process.pid)}-${threadId}-${machine}`)
  const refusal = (user: string): Error => new InputError('startNode.folder', `${folder} is used by ${user}`)
  if (held.has(own)) throw refusal('another node of this process')
  fs.writeFileSync(own, '')
  held.add(own)
  const release = (): void => {
    held.delete(own)
    fs.rmSync(own, { force: true })
  }
  for (const name of fs.readdirSync(folder)) {
    const [, pid, start, host] = /^lock-(\d+)-(\d*)-\d+-(.+)$/.exec(name) ?? []
    if (pid === undefined || join(folder, name) === own) continue
    if (host !== machine || isRunning(Number(pid), start)) {
      release()
      throw refusal(`the process ${pid} on ${host}. If that has ended, delete ${name}`)
    }
    fs.rmSync(join(folder, name), { force: true })
  }
  return release
}
