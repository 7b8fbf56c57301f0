import { existsSync } from 'node:fs'
import { at, type Plan, run, type RunResult, uniform } from 'seedbed'
import type { PlannedOperation } from 'seedbed/search'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import raft from '../../../examples/go-raft/raft.scenario.js'
import { COLD, go, hasGo, settingOf } from './installed.js'

const DEBIAN = '/usr/share/gocode'
const canBuild =
  hasGo &&
  Number(/go1\.(\d+)/.exec(settingOf(go, 'GOVERSION'))?.[1]) >= 24 &&
  existsSync(`${DEBIAN}/src/github.com/hashicorp/raft-boltdb`)
if (!canBuild)
  console.warn(
    'Tests of examples/go-raft are skipped: they need Go 1.24 or later and golang-github-hashicorp-raft-boltdb-dev.',
  )

const ids = ['n1', 'n2', 'n3']

/** A crash of all servers at once. */
const crashes = ids.map((id) => at(5500).crash(id).lasting(100))

const put = (time: number, value: string) => ({
  at: time,
  client: 'c1',
  input: { f: 'put', key: 'x', value, via: 'n1' },
})

/** Each server has its own client. */
const get = (time: number, via = 'n1') => ({
  at: time,
  client: via.replace('n', 'c'),
  input: { f: 'get', key: 'x', via },
})

/** Runs written faults and requests, because the seeds that find a mistake differ between versions of Go. */
const runWith = (
  faults: Plan['faults'],
  requests: readonly Omit<PlannedOperation, 'id'>[],
  parameters = {},
): Promise<RunResult> =>
  run(raft, {
    seed: 1,
    parameters,
    trace: true,
    plan: { faults, operations: requests.map((one, i) => ({ ...one, id: i + 1 })) },
  })

const checksOf = ({ violations }: RunResult): string[] => violations.map(({ check }) => check)

describe.skipIf(!canBuild)('the store on hashicorp/raft', { timeout: COLD }, () => {
  beforeAll(() => {
    vi.stubEnv('GO111MODULE', 'off')
    vi.stubEnv('GOPATH', DEBIAN)
  })
  afterAll(() => void vi.unstubAllEnvs())

  it('passes under drawn faults, with the same digest each time', async () => {
    const [first, again] = [await run(raft, { seed: 3 }), await run(raft, { seed: 3 })]
    expect([first.verdict, again.digest]).toEqual(['pass', first.digest])
  })

  it('keeps a write through a crash of all servers only with fsync', async () => {
    const requests = [put(5000, 'kept'), get(12_000)]
    const flushed = await runWith(crashes, requests)
    expect([flushed.verdict, flushed.history[1].output]).toEqual(['pass', 'kept'])
    expect(checksOf(await runWith(crashes, requests, { fsync: 'no' }))).toEqual(['linearizable'])
  })

  it('reads no old value at a new leader only with a barrier', async () => {
    // After the restart, slow links keep the new leader from applying its log for half a second.
    const faults = [...crashes, at(5500).latency(uniform(250, 251), { from: ids, to: ids }).until(14_000)]
    const reads = ids.flatMap((id) => Array.from({ length: 30 }, (_, i) => get(6000 + 250 * i, id)))
    const requests = [put(5000, 'kept'), ...reads.sort((a, b) => a.at - b.at)]
    expect((await runWith(faults, requests)).verdict).toBe('pass')
    expect(checksOf(await runWith(faults, requests, { reads: 'local' }))).toEqual(['linearizable'])
  })

  it('sends a snapshot to a server that has missed many writes', async () => {
    const requests = Array.from({ length: 30 }, (_, i) => put(5000 + 100 * i, `v${i}`))
    const { verdict, trace } = await runWith([at(0).crash('n3').until(12_500)], requests)
    const lines = [...trace!].filter(({ kind, node }) => kind === 'log' && node === 'n3')
    expect(verdict).toBe('pass')
    expect(lines.map(({ payload }) => payload).join('\n')).toContain('Installed remote snapshot')
  })
})
