import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect } from 'vitest'
import { run, scenario, seconds } from 'seedbed'
import { programs } from 'seedbed/node'

/**
 * Expects a program to print the same by plain Node, at real sockets of its own, and as a node of a simulation. A busy machine may upset the order
 * in which plain Node does things: then the program gets more time between them, by `PACE`.
 */
export async function expectAlike(name: string): Promise<void> {
  const file = fileURLToPath(new URL(`./programs/${name}.cjs`, import.meta.url))
  const of = scenario({
    name,
    servers: programs({ node: file }, { restartAfter: 600_000 }),
    duration: seconds(30),
    checks: [],
  })
  const { trace, violations } = await run(of, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const said = [...trace!].flatMap(({ kind, payload }) => (kind === 'log' ? [payload as string] : []))
  let plain: string[] = []
  for (const PACE of ['1', '4', '16']) {
    const env = { ...process.env, PACE }
    const { stdout } = await promisify(execFile)(process.execPath, [file], { env })
    plain = stdout.trimEnd().split('\n')
    if (plain.join('\n') === said.join('\n')) return
  }
  expect(said).toEqual(plain)
}
