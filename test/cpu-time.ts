// A setup file that measures the CPU time of each test file, for `RecordingReporter`.
import { readdirSync, readFileSync } from 'node:fs'
import { afterAll } from 'vitest'

declare module 'vitest' {
  interface TaskMeta {
    cpuSeconds?: number
  }
}

/** The unit of times in /proc. */
const TICKS_PER_SECOND = 100

/** Returns the parent of a process, and its ticks with those of its ended children: see proc(5). */
function statusOf(id: string): { id: number; parent: number; ticks: number }[] {
  try {
    const fields = readFileSync(`/proc/${id}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
      .map(Number)
    return [{ id: Number(id), parent: fields[1], ticks: fields[11] + fields[12] + fields[13] + fields[14] }]
  } catch {
    // The process has just ended.
    return []
  }
}

/** Returns the CPU time of this process. On Linux, it includes all descendants. */
function cpuSeconds(): number {
  if (process.platform !== 'linux') {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1e6
  }
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(statusOf)
  const family = all.filter(({ id }) => id === process.pid)
  // The loop also visits the processes that it adds.
  for (const { id } of family) family.push(...all.filter(({ parent }) => parent === id))
  return family.reduce((sum, { ticks }) => sum + ticks, 0) / TICKS_PER_SECOND
}

const before = cpuSeconds()

// oxlint-disable-next-line no-empty-pattern -- vitest requires a pattern here
afterAll(({}, file) => {
  file.meta.cpuSeconds = Math.max(0, cpuSeconds() - before)
})
