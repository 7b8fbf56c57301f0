import { describe, expect, it } from 'vitest'
import {
  adaptable,
  invariant,
  kvWorkload,
  recovers,
  run,
  scenario,
  services,
  sometimes,
  variant,
  type Check,
  type Env,
  type Replacement,
  type Scenario,
} from 'seedbed'
import { campaign, unreached } from 'seedbed/search'
import { checkList, conformance, guarantee } from '../../../protocols/common/kinds.js'
import { ownScenario } from '../../../protocols/common/own-scenario.js'

class Counter {
  count = 0
  constructor(
    _env: Env,
    readonly step = 1,
  ) {}
  start(): void {
    this.count += this.step
  }
}
class CountsTwice extends Counter {
  override start(): void {
    this.count += 2
  }
}
class CountsDown extends Counter {
  override start(): void {
    this.count--
  }
}
const counter = adaptable(
  'counter',
  ({ step }: { step?: number } = {}, Class: typeof Counter = Counter) =>
    (env: Env) =>
      new Class(env, step),
)

const forbids = (name: string, isWrong: (count: number) => boolean): Check =>
  invariant<Counter>(
    name,
    () =>
      ({ process }) =>
        isWrong(process?.count ?? 0) ? name : undefined,
  )
const neverNegative = forbids('never-negative', (count) => count < 0)
const stepsOfOne = conformance(forbids('steps-of-one', (count) => count > 1))
const counterInvariants = checkList([neverNegative, stepsOfOne])

const ours = ownScenario({
  name: 'ours',
  build: () => ({ servers: services({ n1: counter() }), duration: 10, checks: counterInvariants }),
})
const twice = services.with({ n1: counter.with(CountsTwice) })
const mine = { name: 'mine', servers: { count: 1, process: CountsTwice }, duration: 10 }

async function violated(of: Scenario): Promise<string[]> {
  const { violations } = await run(of, { seed: 1 })
  return violations.map(({ check }) => check)
}

const skipped = (of: Scenario): string[] => (of.options({}).skippedRules ?? []).map(({ name }) => name)

describe('a check specific to the built-in server (a conformance rule)', () => {
  it.each<[string, Scenario]>([
    ['a subclass', variant(ours, { server: twice })],
    ['a class of the user', variant(ours, { server: CountsTwice })],
    ['the built-in class with other options', variant(ours, { server: counter({ step: 2 }) })],
    ['a variant of a variant', variant(variant(ours, { server: twice }), { faults: [] })],
    ['a variant with the list of checks', variant(ours, { server: twice, checks: counterInvariants })],
    ['a scenario with the list of checks', scenario({ ...mine, checks: [...counterInvariants] })],
    ['a copy of the built-in scenario with other servers', scenario({ ...ours.options({}), ...mine })],
    ['a scenario that turns it off', scenario({ ...mine, checks: [stepsOfOne], conformance: false })],
  ])('is skipped, and listed as skipped, for %s', async (_what, of) => {
    expect(await violated(of)).toEqual([])
    expect(skipped(of)).toEqual(['steps-of-one'])
  })

  it.each<[string, Scenario]>([
    ['for all rules', variant(ours, { server: twice, conformance: true })],
    ['by name', variant(ours, { server: twice, conformance: ['steps-of-one'] })],
    ['in a later variant', variant(variant(ours, { server: twice }), { conformance: true })],
    ['in an earlier variant', variant(variant(ours, { server: twice, conformance: true }), { faults: [] })],
    ['in the checks of a variant', variant(ours, { server: twice, checks: [stepsOfOne] })],
    ['in the checks of a scenario', scenario({ ...mine, checks: [stepsOfOne] })],
    ['for a list of checks', scenario({ ...mine, checks: counterInvariants, conformance: true })],
  ])('applies to a custom server if it is enabled %s', async (_how, of) => {
    expect(await violated(of)).toEqual(['steps-of-one'])
    expect(skipped(of)).toEqual([])
  })

  it.each<Replacement>([{}, { faults: [] }, { checks: counterInvariants }])(
    'still applies in a derived scenario that keeps the built-in server (case %#)',
    (replacement) => {
      const { checks } = variant(ours, replacement).options({})
      expect(checks.map(({ name }) => name)).toEqual(['never-negative', 'steps-of-one'])
    },
  )

  it('applies to a mutant of the built-in server', async () => {
    const mutant = { name: 'twice', caughtBy: 'steps-of-one', server: twice } as never
    const { violations } = await run(ours, { seed: 1, mutant })
    expect(violations).toMatchObject([{ check: 'steps-of-one', kind: 'conformance' }])
  })

  it('applies to a mutant of a custom server that names it in caughtBy', async () => {
    const mutant = { name: 'twice', caughtBy: 'steps-of-one', server: CountsTwice } as never
    const { violations } = await run(variant(ours, { server: Counter }), { seed: 1, mutant })
    expect(violations).toMatchObject([{ check: 'steps-of-one' }])
  })

  it('is listed in skippedRules of a campaign that skipped it', async () => {
    const { skippedRules } = await campaign(variant(ours, { server: twice }), { seeds: 2 })
    expect(skippedRules).toEqual(['steps-of-one'])
  })

  it('is not reported as skipped if the scenario also lists it alone', () => {
    expect(skipped(scenario({ ...mine, checks: [...counterInvariants, stepsOfOne] }))).toEqual([])
  })

  it('still determines the length of the recovery phase when it is skipped', () => {
    const checks = [recovers({ within: 100 }), { ...stepsOfOne, fairPhase: 500 }]
    const clients = { count: 1, process: Counter, workload: kvWorkload() }
    const of = scenario({ ...mine, clients, checks, conformance: false })
    expect(of.options({}).checks).toMatchObject([{ name: 'recovers', fairPhase: 500 }])
  })
})

it('a check that is not marked as specific to the built-in server also applies to custom servers', async () => {
  expect(await violated(variant(ours, { server: CountsDown }))).toEqual(['never-negative'])
})

it.each([
  [['steps-of-on'], 'did you mean "steps-of-one"?'],
  [['never-negative'], 'variant.conformance: "never-negative" is a guarantee'],
  ['yes', 'variant.conformance must be true, false or an array of conformance rule names, but got "yes"'],
])('the option `conformance` rejects %j', (given, message) => {
  expect(() => variant(ours, { conformance: given as never }).options({})).toThrow(message)
})

it('a custom server must reach only the sometimes() goals that are wrapped in guarantee()', async () => {
  const never = (name: string) => sometimes(name, () => ({ sent: () => true }))
  const states = [never('of our mechanism'), guarantee(never('of every server'))]
  const of = ownScenario({ ...mine, checks: [], sometimes: states })
  const missing = async (one: Scenario): Promise<string[]> => unreached(await campaign(one, { seeds: 100 }))
  expect(await missing(of)).toEqual(['of our mechanism', 'of every server'])
  expect(await missing(variant(of, { server: Counter }))).toEqual(['of every server'])
})
