import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { ProcessFactory } from 'seedbed'
import { judge, propertiesOf, type Lab, type Part, type Property } from 'seedbed/lab'
import { describe, expect, it } from 'vitest'
import elections from '../labs/raft-elections/lab.js'
import broadcast from '../labs/broadcast/lab.js'
import breaker from '../labs/circuit-breaker/lab.js'
import commit from '../labs/two-phase-commit/lab.js'
import deliver from '../labs/deliver-once/lab.js'
import backup from '../labs/primary-backup/lab.js'
import paxos from '../labs/paxos/lab.js'
import log from '../labs/raft-log/lab.js'
import store from '../labs/raft-store/lab.js'
import snapshots from '../labs/raft-snapshots/lab.js'
import shards from '../labs/shards/lab.js'
import hunt from '../labs/bug-hunt/lab.js'
import { Check as FirstCheck } from '../labs/bug-hunt/check.js'
import { waits } from './tools/lab/fixtures/rules/mutants.js'

/** `seedbed lab NAME --self-test` also judges all servers together and the rules of earlier labs, and checks that mistakes keep the other points. */
const quickOf = (lab: Lab): Property[] =>
  propertiesOf({ stages: lab.stages.filter(({ name }) => name !== 'all servers' && name !== 'both') }).filter(
    ({ seeds }) => seeds !== 1,
  )

/** Returns a property or a part with one seed for each test. */
const once = <P extends Part>(part: P): P => ({
  ...part,
  seeds: 1,
  test: typeof part.test === 'function' ? part.test : part.test.map(once),
})

const verdictOf = async (property: Property, server: ProcessFactory) =>
  (await judge(once(property), server, { explain: false })).verdict

const labs = [deliver, breaker, broadcast, backup, paxos, elections, log, store, snapshots, commit, shards]

it.each([...labs, hunt])('the points of the lab $name add up to 100', (lab) => {
  expect(propertiesOf(lab).reduce((sum, { points }) => sum + points, 0)).toBe(100)
})

const folder = join(import.meta.dirname, '../labs')

/** Returns a file and all that it imports statically. Packages have their names. */
function reachedFrom(file: string, reached = new Set<string>()): Set<string> {
  if (reached.has(file)) return reached
  reached.add(file)
  for (const [, name] of readFileSync(file, 'utf8').matchAll(
    /^(?:import|(?:import|export|\}).* from) '(.+)'$/gm,
  ))
    if (name.startsWith('.')) reachedFrom(join(file, '..', `${name}.ts`), reached)
    else reached.add(name)
  return reached
}

it.each(
  readdirSync(folder).filter((name) => !['common', 'readings'].includes(name) && !name.endsWith('.md')),
)('the lab %s can be published on the web without Node imports or staff solutions', (name) => {
  const reached = [...reachedFrom(join(folder, name, 'lab.ts'))]
  const files = reached
    .filter((one) => one.startsWith(folder))
    .map((one) => relative(folder, one).replaceAll('\\', '/'))
  expect(reached.filter((one) => !one.startsWith(folder) && !one.startsWith('seedbed'))).toEqual([])
  // The first solution of a Raft lab solves the earlier ones. The bug hunt runs one as its correct Raft.
  const solutions = files.filter((file) => /\/staff\/|^raft-.*\/raft\.ts$/.test(file))
  expect(solutions).toEqual(['bug-hunt', 'raft-snapshots'].includes(name) ? ['raft-snapshots/raft.ts'] : [])
  for (const page of [`${name}/README.md`, 'GUIDE.md']) {
    const [task, terminal] = readFileSync(join(folder, page), 'utf8').split('\n## In a terminal\n')
    expect(task).not.toMatch(/npx |`--\w/)
    expect(terminal).not.toMatch(/^#/m)
  }
})

describe.each(labs)('the lab $name', (lab) => {
  const quick = quickOf(lab)

  it('passes the reference solution and fails a server that does nothing', async () => {
    const { solution } = await lab.staff!()
    for (const property of quick) {
      const { name } = property
      expect({ name, verdict: await verdictOf(property, solution) }).toEqual({ name, verdict: 'pass' })
      expect({ name, verdict: await verdictOf(property, () => ({})) }).toEqual({ name, verdict: 'fail' })
    }
  })

  it('fails each faulty sample solution', async () => {
    const { mistakes } = await lab.staff!()
    for (const [mistake, { server, loses }] of Object.entries(mistakes)) {
      const property = [...quick, ...propertiesOf(lab)].find(({ name }) => loses.includes(name))!
      expect({ mistake, verdict: await verdictOf(property, server) }).toEqual({ mistake, verdict: 'fail' })
    }
  })
})

it.each([
  ['goes back to the last common entry', log],
  ['sends commands to the followers', log],
  ['carries out commands', store],
  ['sends a snapshot instead of old entries', snapshots],
])('the property "%s" accepts a heartbeat in each millisecond', async (name, lab) => {
  const { solution } = await lab.staff!()
  const quick = waits((timer, ms) => (timer === 'heartbeat' ? 1 : ms))(solution as never)
  const property = propertiesOf(lab).find((one) => one.name === name)!
  expect(await verdictOf(property, quick)).toBe('pass')
})

it('the bug-hunt lab requires a check that reports the faulty Raft but not the correct one', async () => {
  const parts = propertiesOf(hunt)[3].test as Part[]
  const [acquits, convicts] = [parts[0], parts.at(-1)!]
  const part = (one: Part): Property => ({ name: 'part', points: 1, rule: '', ...one })
  const { solution } = await hunt.staff!()
  expect(await verdictOf(part(acquits), solution)).toBe('pass')
  expect((await judge(part(acquits), FirstCheck as never, { explain: false })).verdict).toBe('fail')
  expect((await judge(part(convicts), solution)).verdict).toBe('pass')
  expect(await verdictOf(part(convicts), () => ({ receive: () => undefined }))).toBe('fail')
})

it('the feedback for a failed lab property includes the violation, the method and the exchanged messages', async () => {
  const { mistakes } = await elections.staff!()
  const property = propertiesOf(elections).find(({ name }) => name === 'remembers its vote')!
  const { server } = mistakes['forgets its vote']
  const { message, method, helpers, heard } = await judge(property, server)
  expect(message).toMatch(/^n1 votes for n2, restarts, and votes for n3 in the same term \d+$/)
  expect(method).toBe('onRequestVote')
  expect(helpers).toContain('persist')
  expect(heard!.map(({ from, to = 'crash' }) => `${from} → ${to}`)).toEqual([
    'n2 → n1',
    'n1 → n2',
    'n1 → crash',
    'n3 → n1',
    'n1 → n3',
  ])
})
