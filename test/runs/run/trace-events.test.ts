import fc from 'fast-check'
import { expect, expectTypeOf, it } from 'vitest'
import { run, story, variant } from 'seedbed'
import { runOf } from 'seedbed/fast-check'
import { decisiveLines, runReport, toSvg } from 'seedbed/report'
import { paxosRegisters, raftKv, twoPhaseCommit } from 'seedbed/scenarios'

const small = variant(raftKv, { parameters: { servers: 3, operations: 4, seconds: 1 } })

it.each([small, paxosRegisters, twoPhaseCommit])(
  "trace: 'events' gives the events and the digest of trace: true for $name",
  async (subject) => {
    const full = await run(subject, { seed: 4, trace: true })
    const light = await run(subject, { seed: 4, trace: 'events' })
    expect(light.trace!.length).toBeGreaterThan(100)
    expect([light.digest, JSON.stringify(light.trace)]).toEqual([full.digest, JSON.stringify(full.trace)])
  },
)

it("trace: 'events' does not read the fields of processes, so reports show only the events", async () => {
  const failing = story(small, async (sim) => {
    await sim.ask('c1', { f: 'put', key: 'x', value: 1 })
    throw new Error('late')
  })
  const result = await run(failing, { seed: 1, trace: 'events' })
  expect(toSvg(await run(failing, { seed: 1, trace: true }))).toContain('leader, term 1')
  expect(toSvg(result)).not.toContain('leader, term 1')
  expect(toSvg(result)).toContain('appendEntries')
  expect(decisiveLines(result)).not.toEqual([])
  expect(runReport(result)).toContain('late')
})

it("a trial of fast-check takes trace: 'events'", async () => {
  const [trial] = fc.sample(runOf(small), { seed: 1, numRuns: 1 })
  expect((await trial.run({ trace: 'events' })).trace!.length).toBeGreaterThan(100)
})

it('rejects another value of trace', async () => {
  await expect(run(small, { seed: 1, trace: 'all' as never })).rejects.toThrow(
    'trace must be true, false or "events", but got "all"',
  )
})

it('has the three values of trace in its options', () => {
  expectTypeOf<Parameters<typeof run>[1]['trace']>().toEqualTypeOf<boolean | 'events' | undefined>()
})
