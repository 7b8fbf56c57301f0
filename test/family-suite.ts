import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { adapted, type Mutant, type Parameters, type Scenario } from 'seedbed'
import type { Family } from '../protocols/family.js'
import { root } from '../scripts/entries.mjs'
import { huntOf, keptFailures, replayed } from './families/kept-failures.js'
import { promises } from './families/promises.js'
import { pathsBelow } from './host.js'

/** The fields that `adaptable` adds to a factory. */
interface Made {
  readonly madeBy?: string
  readonly options?: Readonly<Record<string, unknown>>
}

/** By mutant: the options that belong to the mistake. All others must be those of the scenario. */
const ownOptions: Readonly<Record<string, readonly string[]>> = {
  'removed-never-lead': ['membership'],
  'several-changes-at-once': ['membership'],
  'timeout-too-short': ['bound', 'inquiry', 'patience', 'workTimeout'],
  'overload-outlives-its-trigger': ['budget', 'shedding'],
  'in-doubt-unlocked-at-restart': ['resource'],
  'one-lock-for-all-records': ['resource'],
  'xa-recovered-unlocked': ['resource'],
  'bank-one-lock-for-all': ['resource'],
  'bank-unlocks-early': ['resource'],
  'bank-reads-without-locks': ['resource'],
  'last-outcome-counts': ['stateMachine'],
  'bank-settles-twice': ['resource'],
  'bank-overdraws': ['resource'],
  'bank-keeps-accounts-open': ['resource'],
  'bank-redoes-twice': ['resource'],
}

/** Returns a different value. A fraction stays a fraction. */
const another = (value: number): number => (Number.isInteger(value) ? value + 1 : value / 2)

const varied = ({ parameters }: Scenario): Parameters =>
  Object.fromEntries(
    Object.entries(parameters).map(([key, value]) => [
      key,
      typeof value === 'number' ? another(value) : value,
    ]),
  )

/**
 * Tests a protocol or example system: its scenarios pass and reach their required states, each mutant is caught by its check, and
 * its pages name all mutants.
 *
 * @param folder - the family's folder, relative to the root
 */
export function familySuite(folder: string, { scenarios, mutants }: Family): void {
  const readme = `${root}${folder}/README.md`
  const scenarioOf = (mutant: Mutant): Scenario => {
    const found = scenarios.find(({ name }) => name === mutant.scenario)
    expect(found, `${mutant.name} shows in ${mutant.scenario}`).toBeDefined()
    return found!
  }

  promises(folder, scenarios)

  describe.skipIf(mutants.length === 0)('mutants', () => {
    it('have unique names', () => {
      const names = mutants.map(({ family, name }) => `${family}/${name}`)
      expect(new Set(names).size).toBe(names.length)
    })

    it.each(mutants.map((mutant) => [`${mutant.family}/${mutant.name}`, mutant] as const))(
      '%s is detected by its expected check, and the correct protocol passes under the same faults',
      async (_name, mutant) => {
        const failure = keptFailures(mutant.family).find((kept) => kept.mutant === mutant.name)
        if (failure === undefined)
          throw new Error(`no failure of ${mutant.name} is kept; this finds one: ${huntOf(mutant)}`)
        const { violated, correct } = await replayed(mutant, scenarioOf(mutant), failure)
        expect(correct).toEqual([])
        expect(violated, `this finds another failure: ${huntOf(mutant)}`).toContain(mutant.caughtBy)
      },
    )

    it('inherit the server options of their scenario, also with changed parameters', () => {
      for (const mutant of mutants) {
        const where = scenarioOf(mutant)
        for (const parameters of [where.parameters, varied(where)]) {
          const own = where.options(parameters).servers.process as Made
          const changed = adapted(own as never, mutant.server) as Made
          expect(changed.madeBy).toBe(own.madeBy)
          const keys = Object.keys({ ...own.options, ...changed.options })
          const differing = keys.filter((key) => own.options?.[key] !== changed.options?.[key])
          expect(differing, mutant.name).toEqual(ownOptions[mutant.name] ?? [])
        }
      }
    })
  })

  describe.skipIf(!existsSync(readme))('the documentation', () => {
    const text = pathsBelow(root + folder)
      .filter((path) => /^[\w-]+\.md$/.test(path))
      .map((page) => readFileSync(`${root}${folder}/${page}`, 'utf8'))
      .join('\n')

    it('mentions every mutant', () => {
      const told = (one: Mutant): boolean => {
        const own = `${root}protocols/${one.family}/README.md`
        return (
          text.includes(`\`${one.name}\``) ||
          (existsSync(own) && readFileSync(own, 'utf8').includes(`\`${one.name}\``))
        )
      }
      expect(mutants.filter((one) => !told(one)).map(({ name }) => name)).toEqual([])
    })

    it('mentions only source files that exist', () => {
      const named = [...text.matchAll(/`([a-z/-]+\.ts)`/g)].map(([, file]) => file)
      const files = pathsBelow(root + folder)
      const there = (file: string): boolean =>
        files.some((path) => path === file || path.endsWith(`/${file}`)) || existsSync(root + file)
      expect(named.filter((file) => !there(file))).toEqual([])
    })
  })
}
