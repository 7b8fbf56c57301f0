import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  at,
  defineFault,
  ensure,
  type Env,
  type Fault,
  type FaultDefinition,
  nemesis,
  onlyFaults,
  run,
  type RunResult,
  scenario,
  type ScenarioOptions,
  variant,
} from 'seedbed'
import { holds, planFor } from 'seedbed/fast-check'
import { describeFault } from 'seedbed/faults'
import {
  campaign,
  describePlan,
  parseFailure,
  recordFailure,
  replay,
  shrink,
  unreached,
} from 'seedbed/search'
import { buildFaultBars } from '../../../src/tools/report/html/story-events.js'

class Cache {
  keys = 10
  isFrozen = false
  constructor(readonly env: Env) {}
  start(): void {
    this.env.setTimer('tick', 50)
  }
  timeout(): void {
    this.start()
  }
  evict(keys: number): number {
    const evicted = Math.min(keys, this.keys)
    this.keys -= evicted
    this.env.log(`evicted ${evicted}`)
    return evicted
  }
}

const evict = defineFault({
  kind: 'evict',
  fields: { keys: { min: 1, max: 50 }, order: ['oldest', 'newest'] },
  describe: 'evict the {keys} {order} keys of {node}',
  inject: (cache: Cache, { keys }) => cache.evict(keys),
})
const freeze = defineFault({
  kind: 'freeze',
  inject: ({ env }: Cache) => env.log('frozen'),
  end: ({ env }: Cache) => env.log('thawed'),
})
const steal = defineFault({
  kind: 'cpu-steal',
  fields: { share: { min: 0.1, max: 0.9, step: 0.1 } },
  causes: ({ node, share }) => [at(0).slow(node, 10 * share), at(50).pause(node).lasting(500)],
})

const caches = (parts: Partial<ScenarioOptions> = {}) =>
  scenario({
    name: 'caches',
    servers: { count: 3, process: Cache },
    customFaults: [evict, freeze, steal],
    duration: 1000,
    checks: [],
    ...parts,
  })
const traced = (parts: Partial<ScenarioOptions>) => run(caches(parts), { seed: 1, trace: true })
const logOf = ({ trace }: RunResult): string[] =>
  [...trace!]
    .filter(({ kind }) => kind === 'log')
    .map(({ at, node, payload }) => `${at} ${node} ${String(payload)}`)
const evicting = (ms: number, keys = 3) => at(ms).fault(evict, { node: 'n1', keys, order: 'oldest' })
const alone = (definition: FaultDefinition, parts: Partial<ScenarioOptions> = {}) =>
  traced({ customFaults: [definition], faults: [at(100).fault(definition, { node: 'n1' })], ...parts })
const isCustom = (fault: Fault) => fault.fault === 'custom'

describe('a custom fault', () => {
  it('runs on its target node, and counts as effective depending on what inject() returns', async () => {
    const result = await traced({ faults: [evicting(100, 50), evicting(200)] })
    expect(logOf(result)).toEqual(['100 n1 evicted 10', '200 n1 evicted 0'])
    expect(result.faults).toEqual({ evict: { injected: 2, effective: 1 } })
  })

  it('is deferred while its node is paused, and skipped while the node is down', async () => {
    const faults = [
      at(50).pause('n1').until(150),
      evicting(100),
      at(200).crash('n1').until(300),
      evicting(250),
    ]
    const result = await traced({ faults })
    expect(logOf(result)).toEqual(['150 n1 evicted 3'])
    expect(result.faults.evict).toEqual({ injected: 2, effective: 1 })
  })

  it('has end() called at its end time or when recovery begins, but not on a restarted process', async () => {
    const faults = [
      at(100).fault(freeze, { node: 'n1' }).until(200),
      at(300).fault(freeze, { node: 'n1' }).until(600),
      at(400).crash('n1').until(500),
      at(700).fault(freeze, { node: 'n1' }),
    ]
    const servers = { count: 1, process: Cache }
    const result = await traced({
      servers,
      faults,
      checks: [{ name: 'waits', fairPhase: 100, monitor: () => ({}) }],
    })
    expect(logOf(result)).toEqual([
      '100 n1 frozen',
      '200 n1 thawed',
      '300 n1 frozen',
      '700 n1 frozen',
      '1000 n1 thawed',
    ])
  })

  it('is dropped if a pause defers it into the recovery phase', async () => {
    const servers = { count: 1, process: Cache }
    const checks = [{ name: 'waits', fairPhase: 100, monitor: () => ({}) }]
    expect(logOf(await traced({ servers, checks, faults: [at(50).pause('n1'), evicting(100)] }))).toEqual([])
  })

  it('can cause built-in faults, which end with it and are counted under its kind', async () => {
    const result = await traced({
      faults: [at(100).fault(steal, { node: 'n2', share: 0.5 }).until(300), evicting(400)],
    })
    expect(buildFaultBars([...result.trace!], 1000).map(({ from, to, text }) => [from, to, text])).toEqual([
      [100, 300, 'cpu-steal at n2 (share 0.5)'],
      [100, 300, 'slow n2 by 5 ms an event'],
      [150, 300, 'pause n2'],
      [400, 400, 'evict the 3 oldest keys of n1'],
    ])
    expect(Object.keys(result.faults)).toEqual(['cpu-steal', 'evict'])
    expect(result.faults['cpu-steal'].effective).toBe(1)
  })

  it('is injected into each node of a group', async () => {
    const servers = { count: 3, process: Cache, groups: { edge: ['n2', 'n3'] } }
    const edge = defineFault({ ...evict, nodes: ['edge'] })
    const faults = [at(100).fault(edge, { node: 'edge', keys: 1, order: 'newest' })]
    expect(logOf(await traced({ servers, customFaults: [edge], faults }))).toEqual([
      '100 n2 evicted 1',
      '100 n3 evicted 1',
    ])
  })

  it('gives the same run digest if only its description changes', async () => {
    const reworded = defineFault({ ...evict, describe: 'lose {keys} keys' })
    const [first, second] = [
      await traced({ faults: [evicting(100)] }),
      await traced({ faults: [evicting(100)], customFaults: [reworded] }),
    ]
    expect(second.digest).toBe(first.digest)
    expect(describeFault(at(1).fault(reworded, { node: 'n1', keys: 2, order: 'newest' }))).toBe(
      'at 1 ms lose 2 keys at n1',
    )
  })
})

describe('a nemesis with custom faults', () => {
  const plans = async (parts: Partial<ScenarioOptions>, strategy = 'swarm') => {
    const all = []
    for (let seed = 0; seed < 12; seed++) all.push((await run(caches(parts), { seed, strategy })).plan.faults)
    return all
  }

  it('generates them without changing the built-in faults of a seed', async () => {
    const [without, mixed] = [
      await plans({ faults: nemesis(), customFaults: [] }),
      await plans({ faults: nemesis() }),
    ]
    expect(mixed.map((faults) => faults.filter((fault) => !isCustom(fault)))).toEqual(without)
    const evictions = (all: (readonly Fault[])[]) =>
      all
        .flat()
        .filter(isCustom)
        .filter(({ kind }) => kind === 'evict')
    expect(evictions(mixed).length).toBeGreaterThan(5)
    expect(evictions(await plans({ faults: nemesis({ only: [evict] }) }))).toEqual(evictions(mixed))
    expect(evictions(await plans({ faults: nemesis() }, 'storm'))).toEqual(evictions(mixed))
  })

  it('respects the options `only`, `spare` and `most`, and the `nodes` of the fault definition', async () => {
    const customFaults = [defineFault({ ...freeze, nodes: ['n1', 'n2'] }), evict]
    const drawn = await plans({ customFaults, faults: nemesis({ only: [freeze], spare: ['n1'], most: 1 }) })
    expect(new Set(drawn.flat().map((fault) => isCustom(fault) && `${fault.kind} ${fault.node}`))).toEqual(
      new Set(['freeze n2']),
    )
    expect(Math.max(...drawn.map(({ length }) => length))).toBe(1)
    expect((await plans({ faults: nemesis({ only: ['crash'] }) })).flat().some(isCustom)).toBe(false)
  })

  it('generates fractional field values without floating-point noise', async () => {
    const drawn = (await plans({ faults: nemesis({ only: [steal] }) })).flat().filter(isCustom)
    expect(drawn.map(({ fields }) => fields!.share).join(' ')).toMatch(/^0\.\d( 0\.\d)+$/)
  })
})

describe('a campaign with custom faults', () => {
  const idle = defineFault({ kind: 'idle', inject: () => false })
  const quick = { duration: 200, faults: nemesis({ only: ['pause', idle] }) }

  it('reports a fault kind that never had an effect', async () => {
    const result = await campaign(caches({ ...quick, customFaults: [idle] }), { seeds: 100 })
    expect(unreached(result)).toEqual(['a fault "idle" that had an effect'])
    expect(result.faults.idle.effective).toBe(0)
  })

  it('requires effects only of the fault kinds that a derived scenario still uses', () => {
    const states = (replacement: Parameters<typeof variant>[1]) =>
      variant(caches(), replacement)
        .options({})
        .sometimes!.map(({ name }) => name)
    expect(states({ customFaults: [idle] })).toEqual(['a fault "idle" that had an effect'])
    expect(states({ faults: nemesis({ only: ['crash'] }) })).toEqual(['a fault that touched something'])
  })
})

describe('a failure with a custom fault', () => {
  const checks = [ensure('keeps-keys', ({ n1 }) => (n1 as Cache).keys > 3)]
  const faults = [
    at(20).pause('n2'),
    at(150).fault(steal, { node: 'n3', share: 0.3 }),
    at(333).fault(evict, { node: 'n1', keys: 41, order: 'newest' }),
  ]
  const failing = caches({ faults, checks })
  const stored = async (change = (text: string) => text) =>
    parseFailure(change(JSON.stringify(await recordFailure(failing, { seed: 1 }))))

  it('replays from its file, and shrinks to the simplest values', async () => {
    const failure = await stored()
    expect(await replay(failure, failing)).toMatchObject({ reproduced: true, sameDigest: true })
    const { plan } = (await shrink(failure, failing))!.failure
    expect(describePlan(plan)[0]).toMatch(/^at \d+ ms evict the 7 oldest keys of n1$/)
    expect(plan.faults).toHaveLength(1)
  })

  it('is found and shrunk by fast-check', async () => {
    const drawn = caches({ checks, faults: nemesis({ only: [evict, freeze] }) })
    const { counterexample } = await fc.check(fc.asyncProperty(planFor(drawn), holds), { seed: 1 })
    expect(counterexample![0].plan.faults).toMatchObject([
      { kind: 'evict', fields: { keys: 7, order: 'oldest' } },
    ])
  })

  it.each([
    [
      '"kind":"evict"',
      '"kind":"evicts"',
      'plan.faults[2].kind: "evicts" is not among the customFaults of this scenario (it has evict, freeze, cpu-steal)',
    ],
    ['"keys":41', '"keys":51', 'plan.faults[2].fields.keys must be an integer from 1 to 50, but got 51'],
    ['"keys":41,', '', 'plan.faults[2].fields.keys is required'],
    ['"keys":41', '"key":41', '"key" is not a field of the fault "evict"; did you mean "keys"?'],
    ['"newest"', '"any"', 'must be one of "oldest", "newest", but got "any"'],
    ['"at":333,"fault"', '"at":333,"until":400,"fault"', '"evict" has no duration'],
    ['"custom","kind":"evict"', '"evict"', 'plan.faults[2].fault: "evict" is not a fault'],
  ])('is rejected on replay if %s in its file is changed to %s', async (from, to, message) => {
    const replaying = stored((text) => text.replace(from, to)).then((failure) => replay(failure, failing))
    await expect(replaying).rejects.toThrow(message)
  })
})

describe('validation of custom faults', () => {
  const inject = () => true

  it.each([
    [{ kind: 'crash', inject }, '"crash" is the name of a built-in kind'],
    [{ kind: 'links', inject }, '"links" is the name of a built-in kind or family'],
    [{ kind: 'Evict', inject }, 'defineFault.kind must be a string of lowercase letters'],
    [{ kind: 'a' }, '"a" would do nothing'],
    [{ kind: 'a', end: inject }, 'it undoes `inject`, which is missing'],
    [{ kind: 'a', injct: inject }, 'did you mean "inject"?'],
    [{ kind: 'a', inject, describe: () => 'a' }, 'must be a single-line string, but got a function'],
    [{ kind: 'a', inject, describe: 'lose {keys}' }, '"keys" is not a field of this fault'],
    [{ kind: 'a', inject, fields: { keys: 3 } }, 'defineFault.fields.keys must be a range, such as'],
    [{ kind: 'a', inject, fields: { keys: { min: 2, max: 1 } } }, 'with min <= max'],
    [{ kind: 'a', inject, fields: { share: { min: 0, max: 0.5 } } }, 'share.step is required'],
    [{ kind: 'a', inject, fields: { keys: [] } }, 'must be a non-empty array'],
    [{ kind: 'a', inject, fields: { node: [1] } }, 'none of node, at, until, but got "node"'],
    [{ kind: 'a', inject, most: 0 }, 'defineFault.most must be an integer from 1 to 1000, but got 0'],
  ])('rejects the definition %j', (definition, message) => {
    expect(() => defineFault(definition as FaultDefinition)).toThrow(message)
  })

  it('rejects a definition that is duplicated, unregistered, in the wrong option or aimed at an invalid node', async () => {
    expect(() => caches({ customFaults: [evict, evict] })).toThrow('two definitions have the kind "evict"')
    expect(() => caches({ customFaults: [defineFault({ ...evict, nodes: ['n4'] })] })).toThrow(
      '"n4" is not a node or group',
    )
    expect(() => caches({ faults: [nemesis(), evict as never] })).toThrow('Move it to customFaults')
    expect(() => onlyFaults(evict as never)).toThrow('list "evict" in the customFaults')
    await expect(traced({ customFaults: [], faults: nemesis({ only: [evict] }) })).rejects.toThrow(
      '(it has none)',
    )
    await expect(alone({ ...freeze, nodes: ['n2'] })).rejects.toThrow(
      '"n1" is not a node that "freeze" can target',
    )
  })

  it.each([
    ['throws', (cache: { clear(): void }) => cache.clear()],
    ['rejects', (cache: { clear(): void }) => Promise.resolve().then(() => cache.clear())],
  ])('fails the run and names the source line if inject() %s', async (_, wrong) => {
    const { violations } = await alone({ kind: 'wrong', inject: wrong })
    expect(violations[0].message).toMatch(
      /^the fault "wrong" at n1 threw TypeError: .* at custom\.test\.ts:\d+/,
    )
  })

  it('reports a determinism violation if inject() calls Math.random', async () => {
    const { violations } = await alone({ kind: 'wrong', inject: () => Math.random() })
    expect(violations[0].check).toBe('determinism')
    expect(violations[0].message).toContain('custom fault')
  })

  let calls = 0
  it.each<[NonNullable<FaultDefinition['causes']>, string]>([
    [({ node }) => [at(0).slow(node, ++calls)], 'two calls for the same fault returned different faults'],
    [() => JSON.parse('{') as never, 'wrong.causes: it threw SyntaxError'],
    [({ node }) => at(0).pause(node) as never, 'the return value must be an array of faults'],
    [() => [at(0).pause('n9')], '"n9" is not a node of this run'],
    [({ node }) => [at(0).kill(node)], 'a custom fault cannot cause "kill"'],
    [({ node }) => [at(0).crash(node)], 'mostDown cannot count'],
  ])('rejects an invalid causes() callback (case %#)', async (causes, message) => {
    const faultModel = { ...onlyFaults('crash'), ...(message.includes('mostDown') && { mostDown: 1 }) }
    await expect(alone({ kind: 'wrong', causes }, { faultModel })).rejects.toThrow(message)
  })
})
