import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { holds, planFor } from 'seedbed/fast-check'
import { campaign, compare, hunt, seedRunner } from 'seedbed/search'
import { assertPasses } from 'seedbed/test'
import { readSimTest } from '../../../src/tools/vitest/sim-test-call.js'
import { applySeedEnvVariables } from '../../../src/tools/test/env-variables.js'
import { matchers } from '../../../src/tools/vitest/matchers.js'

const idle = scenario({
  name: 'idle',
  parameters: { servers: 1 },
  build: ({ servers }) => ({ servers: { count: servers, process: class {} }, duration: 10, checks: [] }),
})
const mutant: any = { name: 'same', caughtBy: 'none', server: class {} }

type Entry = (of: any, options: any) => unknown

/** Each entry with valid options. Its fields with the value undefined are optional. */
const entries: [name: string, entry: Entry, valid: Record<string, unknown>][] = [
  ['run', run, { seed: 0 }],
  ['seedRunner', seedRunner, {}],
  ['campaign', campaign, { seeds: 1, concurrency: 1, from: 0, bail: true, signal: undefined }],
  ['hunt', (of, options) => hunt(of, mutant, options), { runs: 1, from: 0, signal: undefined }],
  ['compare', compare, { by: 'servers', values: [1, 2], seeds: 1, from: 0, within: 5, signal: undefined }],
  [
    'judgeCampaign',
    judgeCampaign,
    { seeds: 1, from: 0, workers: 1, shrinkFor: 1, shard: undefined, signal: undefined },
  ],
  ['assertPasses', assertPasses, { seeds: 1, from: 0, workers: 1, shrinkFor: 1, outages: false }],
  ['planFor', (of, options) => planFor(of, {}, options), { workload: undefined }],
]

const errorOf = async (call: () => unknown): Promise<string> => {
  try {
    await call()
    return 'none'
  } catch (error) {
    return (error as Error).name
  }
}

describe.each(entries)('%s()', (_, entry, valid) => {
  it('accepts valid options', async () => {
    expect(await errorOf(() => entry(idle, valid))).toBe('none')
  })

  it('throws an InputError if the scenario or the options object is invalid', async () => {
    for (const wrong of [undefined, 'idle', {}, () => idle, Promise.resolve(idle), { default: idle }])
      expect(await errorOf(() => entry(wrong, valid))).toBe('InputError')
    for (const wrong of [5, [], null, Promise.resolve(valid), { ...valid, numRuns: 1 }])
      expect(await errorOf(() => entry(idle, wrong))).toBe('InputError')
  })

  it('throws an InputError for an invalid value of each option', async () => {
    for (const field of [...Object.keys(valid), 'parameters', 'mutant', 'strategy']) {
      const zero = ['seed', 'from'].includes(field) ? [] : [0]
      for (const value of [NaN, -1, 'many', [], new AbortController(), ...zero]) {
        // Any object may hold parameters.
        if (field === 'parameters' && value instanceof AbortController) continue
        const error = await errorOf(() => entry(idle, { ...valid, [field]: value }))
        expect(`${field}: ${error}`).toBe(`${field}: InputError`)
      }
    }
  })
})

describe('a campaign with zero runs', () => {
  it('is rejected if its options select nothing to run', async () => {
    await expect(campaign(idle, {} as never)).rejects.toThrow('seeds is required')
    await expect(campaign(idle, { seeds: 'auto' as never })).rejects.toThrow('judgeCampaign')
    await expect(hunt(idle, undefined as never, { runs: 1 })).rejects.toThrow('must be a mutant')
    const shard = { index: 1, count: 3 }
    await expect(judgeCampaign(idle, { seeds: 2, shard })).rejects.toThrow('1/3 has none of the 2 seeds')
  })

  it('is undecided if it was aborted before it started', async () => {
    const signal = AbortSignal.abort()
    expect(await judgeCampaign(idle, { seeds: 2, signal })).toMatchObject({ verdict: 'undecided' })
    expect(await campaign(idle, { seeds: 2, signal })).toMatchObject({ runs: 0, interrupted: true })
  })

  it('is avoided by reducing the shard count if a test has fewer seeds than shards', () => {
    const shards = [1, 2, 3].map(
      (index) => applySeedEnvVariables({ seeds: 2 }, { SEEDBED_SHARD: `${index}/3` }).shard,
    )
    expect(shards).toEqual([1, 2, 1].map((index) => ({ index, count: 2 })))
  })
})

it('campaign() still accepts numeric strings, false, null and Infinity as option values', async () => {
  expect(
    await campaign(idle, { seeds: '2', from: '3', mutant: false, parameters: null } as never),
  ).toMatchObject({ from: 3, runs: 2 })
  const signal = { aborted: false }
  const onRun = (): void => void (signal.aborted = true)
  expect(await campaign(idle, { seeds: Infinity, signal, onRun })).toMatchObject({ runs: 1 })
})

it('simTest, the matchers and the fast-check helpers reject invalid arguments', async () => {
  for (const given of [[], ['name'], ['name', idle, 100, () => undefined], [idle, {}, {}]])
    expect(await errorOf(() => readSimTest(given))).toBe('InputError')
  const result = await campaign(idle, { seeds: 1 })
  expect(() => matchers.toPass(run(idle, { seed: 0 }) as never)).toThrow('a promise without await')
  expect(() => matchers.toPass(result as never)).toThrow('must be the result of a run')
  expect(() => matchers.toHaveReached(result, 'a typo')).toThrow('a state of this scenario')
  await expect(holds(idle as never)).rejects.toThrow('must be a trial')
  const [trial] = fc.sample(planFor(idle), { numRuns: 1, seed: 1 })
  await expect(trial.run({ traces: true } as never)).rejects.toThrow('an option of run')
})
