import { describe, expect, it } from 'vitest'
import { variant, type Check, type Parameters, type Scenario, type ScenarioOptions } from 'seedbed'
import { scenarios } from 'seedbed/scenarios'
import { entries } from '../../scripts/entries.mjs'

/** The names of ready-made checks of `seedbed/check`. They are guarantees without a mark. */
const READY_MADE =
  /^(linearizable|recovers|bank|set-full|log-offsets|fencing|no-stale-read|[\w-]+-recorded-once|[\w-]+-leads-to-[\w-]+)$/

const unmarked = (checks: readonly Check[]): string[] =>
  checks.filter(({ name, kind }) => kind === undefined && !READY_MADE.test(name)).map(({ name }) => name)

/** Returns the default parameters, and each other value of a parameter that takes only some values. */
function settingsOf({ parameters, choices = {} }: Scenario): Parameters[] {
  const others = Object.entries(parameters).flatMap(([key, value]) =>
    (choices[key] ?? (typeof value === 'boolean' ? [!value] : [])).map((other) => ({ [key]: other })),
  )
  return [{}, ...others]
}

const partsOf = (scenario: Scenario): ScenarioOptions[] =>
  settingsOf(scenario).map((parameters) => scenario.options(parameters))

const foreign = (scenario: Scenario): Scenario => variant(scenario, { server: () => ({}) })

/** Returns what is wrong with each scenario, by its name. */
const findings = (of: (scenario: Scenario) => string[]): object =>
  Object.fromEntries(
    scenarios
      .map((one) => [one.name, [...new Set(of(one))]] as const)
      .filter(([, found]) => found.length > 0),
  )

describe('each built-in scenario', () => {
  it('marks every check as either a guarantee or a conformance rule', () => {
    expect(findings((one) => partsOf(one).flatMap(({ checks }) => unmarked(checks)))).toEqual({})
  })

  it('skips no conformance rule and no coverage goal with the built-in servers', () => {
    const skipped = ({ skippedRules = [], sometimes = [] }: ScenarioOptions): string[] =>
      [...skippedRules, ...sometimes.filter(({ isOptional }) => isOptional)].map(({ name }) => name)
    expect(findings((one) => partsOf(one).flatMap(skipped))).toEqual({})
  })

  it("applies no conformance rule to a user's servers", () => {
    const rules = ({ checks }: ScenarioOptions): string[] =>
      checks.filter(({ kind }) => kind === 'conformance').map(({ name }) => name)
    expect(findings((one) => partsOf(foreign(one)).flatMap(rules))).toEqual({})
  })

  it("checks more than recovery on a user's servers", () => {
    const isEmpty = (one: Scenario): boolean =>
      foreign(one)
        .options({})
        .checks.every(({ name }) => name === 'recovers')
    expect(scenarios.filter(isEmpty).map(({ name }) => name)).toEqual([])
  })

  it("keeps its liveness checks with a user's servers", () => {
    const waits = (one: Scenario): boolean[] =>
      partsOf(one).map(({ checks }) => checks.some(({ fairPhase }) => fairPhase !== undefined))
    expect(scenarios.map((one) => waits(foreign(one)))).toEqual(scenarios.map(waits))
  })
})

describe('the exports of protocols and scenarios', async () => {
  const names = entries()
    .map(({ specifier }) => specifier)
    .filter((name) => /^seedbed\/(protocols|scenarios)\//.test(name))
  const modules = await Promise.all(names.map((name) => import(name) as Promise<object>))
  const exported = modules.flatMap((module) => Object.entries(module) as [string, unknown][])
  /** States have a `monitor` too, but their names are sentences. */
  const isCheck = (value: unknown): value is Check =>
    typeof (value as Check | undefined)?.monitor === 'function' && !(value as Check).name.includes(' ')

  it('mark every check as either a guarantee or a conformance rule', () => {
    // This check never fails, and a mark would suppress its warning that no breaker opened.
    const exceptions = ['breaker-is-used']
    expect(unmarked(exported.flatMap(([, value]) => value).filter(isCheck))).toEqual(exceptions)
  })

  it("contain no check list that applies conformance rules to a user's servers by default", () => {
    const judges = (value: unknown): boolean =>
      isCheck(value) && value.kind === 'conformance' && value.writtenFor === undefined
    const lists = exported.filter(([, value]) => Array.isArray(value) && value.some(judges))
    expect(lists.map(([name]) => name)).toEqual([])
  })
})
