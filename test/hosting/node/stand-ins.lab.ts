import { fileURLToPath } from 'node:url'
import { callers, run, scenario } from 'seedbed'
import { client, programs, type ProgramOptions } from 'seedbed/node'

/** What a program has written, line by line, and what was wrong with its run. */
export interface Written {
  readonly lines: readonly string[]
  readonly violations: readonly string[]
  readonly digest: string
}

/** Runs one of the programs for tests, or the program at a URL, as the only node `shop`. */
export async function written(name: string | URL, options: ProgramOptions = {}): Promise<Written> {
  const file = fileURLToPath(new URL(name, new URL('programs/', import.meta.url)))
  const shop = scenario({
    name: 'one-program',
    servers: programs({ shop: file }, { restartAfter: 60_000, ...options }),
    duration: 1000,
    checks: [],
  })
  const { trace, violations, digest } = await run(shop, { seed: 1, trace: true })
  const lines = [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
  return { lines, violations: violations.map(({ message }) => message), digest }
}

/** What `operation` gives when the code of a simulated program does it, with what was wrong with its run. */
export async function inProgram<T>(
  operation: () => T | Promise<T>,
  seed = 1,
): Promise<{ readonly output: T; readonly violations: readonly string[] }> {
  const alone = scenario({
    name: 'alone',
    servers: programs({ shop: fileURLToPath(new URL('programs/uses-nothing.cjs', import.meta.url)) }),
    clients: callers(client(operation), { count: 1, requests: 1, request: () => null }),
    duration: 1000,
    checks: [],
  })
  const { history, violations } = await run(alone, { seed })
  return { output: history[0].output as T, violations: violations.map(({ message }) => message) }
}
