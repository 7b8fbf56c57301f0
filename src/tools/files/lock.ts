import { closeSync, mkdirSync, openSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { statOf } from './write-whole.js'

const PAUSE_MS = 10
/** A lock is held for a few ms. After so many pauses, its owner has been killed. Pauses are counted, because tests may replace the clock. */
const MAX_PAUSES = 500

/** Does some work on a file while no other process or thread does. */
export function withLock(file: string, work: () => void): void {
  const lock = join(dirname(file), `.${basename(file)}.lock`)
  mkdirSync(dirname(file), { recursive: true })
  let since: number | undefined
  for (let pauses = 0; !take(lock); pauses++) {
    const taken = statOf(lock)?.mtimeMs
    if (taken !== since) [since, pauses] = [taken, 0]
    if (pauses === MAX_PAUSES) rmSync(lock, { force: true })
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS)
  }
  try {
    work()
  } finally {
    rmSync(lock, { force: true })
  }
}

function take(lock: string): boolean {
  try {
    closeSync(openSync(lock, 'wx'))
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}
