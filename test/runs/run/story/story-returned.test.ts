import { describe, expect, it } from 'vitest'
import { run, type RunResult, type Sim, story, variant } from 'seedbed'
import { raftKv } from 'seedbed/scenarios'
import { failureOf, summarize } from 'seedbed/search'

const small = variant(raftKv, { parameters: { servers: 3, operations: 4, seconds: 1 } })
type Script = (sim: Sim<typeof small>) => unknown
const play = (script: Script): Promise<RunResult> => run(story(small, script), { seed: 1 })
const elect = (sim: Sim<typeof small>) =>
  sim.until(() => sim.servers.find((node) => node.process?.role === 'leader'))

describe('the return value of a story', () => {
  it.each<[unknown]>([
    [0],
    [NaN],
    [null],
    [true],
    [10n],
    [[1, undefined, [2]]],
    [Object.freeze([1, 2])],
    [{ won: false, text: 'two words', none: undefined }],
    [new Map([[{ id: 1 }, new Set([1])]])],
    [Uint8Array.of(1, 2)],
  ])('is in the result: %o', async (value) => {
    const result = await play(() => value)
    expect(result.verdict).toBe('pass')
    expect(result.returned).toStrictEqual(value)
    expect(result.doubts).toBeUndefined()
  })

  it('is absent if the story returns nothing or throws', async () => {
    expect(await play(() => undefined)).not.toHaveProperty('returned')
    expect(await play(() => expect(1).toBe(2))).not.toHaveProperty('returned')
  })

  it('shows the moment of the return, although the run goes on', async () => {
    let entries: readonly unknown[] = []
    const { returned } = await play(async (sim) => {
      entries = (await elect(sim)).process!.log.entries
      return { length: entries.length, logs: new Map([['leader', entries]]) }
    })
    expect(entries.length).toBeGreaterThan(returned.length)
    expect(returned.logs.get('leader')).toHaveLength(returned.length)
  })

  it('may be circular or deep', async () => {
    const first: { next?: object } = {}
    let last = first
    for (let i = 0; i < 20_000; i++) last = last.next = {}
    last.next = first
    const { returned } = await play(() => first)
    let length = 1
    for (let link = returned.next; link !== returned; link = link.next) length++
    expect(length).toBe(20_001)
  })

  it('keeps instances, and calls no getter', async () => {
    class Samples extends Array<number> {}
    const samples = Samples.of(1)
    const { returned } = await play(() => ({
      inner: {
        samples,
        get broken(): never {
          throw new Error('read')
        },
      },
    }))
    expect(returned.inner.samples).toBe(samples)
    expect(() => returned.inner.broken).toThrow('read')
  })

  it.each([0, 1] as const)('may be a node by accident, with %i further faults', async (furtherFaults) => {
    const accident = story(small, (sim) => sim.advance(1).then(() => sim.node('n2')), { furtherFaults })
    const result = await run(accident, { seed: 1 })
    expect(result.returned.id).toBe('n2')
    expect(JSON.parse(JSON.stringify(result))).not.toHaveProperty('returned')
    expect(result).toEqual(await run(accident, { seed: 1 }))
  })

  it('does not change how a result is serialised, compared or extended', async () => {
    const plain = await play(() => undefined)
    const circle: object[] = []
    circle.push(circle)
    for (const value of [1, { total: 1n }, { id: Symbol('id') }, circle]) {
      const result = await play(() => value)
      expect(JSON.stringify(result)).toBe(JSON.stringify(plain))
      expect(structuredClone(result)).toEqual(plain)
      expect(Object.assign(result, { returned: 'own' }).returned).toBe('own')
    }
  })

  it('stays out of summaries and failure files', async () => {
    const result = await run(
      story(small, () => ['sample-17', false]),
      { seed: 1, trace: true },
    )
    expect([result.verdict, result.returned]).toEqual(['fail', ['sample-17', false]])
    expect(JSON.stringify([summarize(result), failureOf(result, 'raft-kv')])).not.toContain('"returned"')
  })

  it('is kept by a variant, and has the type that the story returns', async () => {
    const timed = story(small, async (sim) => ({ ms: sim.now }))
    const counted = story(small, () => 1)
    const { returned } = await run(variant(timed, { parameters: { servers: 5 } }), { seed: 1 })
    // @ts-expect-error the story returns no such field
    expect([returned?.ms, returned?.seconds]).toEqual([0, undefined])
    expect((await run(counted, { seed: 1 })).returned?.toFixed()).toBe('1')
  })
})

it('run plays a story once for each seed, and only the guided seeds differ from portfolio-7', async () => {
  let plays = 0
  const counted = story(small, async (sim) => void (plays++, await elect(sim)))
  const digestsOf = async (strategy: string): Promise<string[]> => {
    const digests: string[] = []
    for (let seed = 0; seed < 30; seed++) digests.push((await run(counted, { seed, strategy })).digest)
    return digests
  }
  const now = await digestsOf('portfolio')
  expect([plays, new Set(now).size]).toEqual([30, 30])
  // Stored strategies keep their former digests.
  const [later, before] = [await digestsOf('portfolio-9'), await digestsOf('portfolio-7')]
  expect(later.flatMap((digest, seed) => (digest === before[seed] ? [] : seed))).toEqual([9, 19, 29])
})
