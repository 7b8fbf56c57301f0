// The stored plans of the mutants, as the releases had them. See "Plans of mutants" in README.md.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { mutants, scenarios } from 'seedbed/scenarios'
import { upgradePlan } from '../../src/stored/plan.js'
import { type KeptFailure, keptFailures, replayed } from '../families/kept-failures.js'

const LEFT_ITS_PATH = {
  violated: [],
  reason:
    'Multi-Paxos now runs differently, so the plan misses the bug. `replay` finds it nearby: see left-path.test.ts',
}

/** The plans that no longer violate their check, with the checks that they violate now. */
const EXCEPTIONS: Record<string, { violated: string[]; reason: string } | undefined> = {
  '22554bad multi-paxos/new-acceptors-unasked': LEFT_ITS_PATH,
  '22554bad multi-paxos/proposes-beyond-window': LEFT_ITS_PATH,
  '22554bad paxos/forgets-promises': {
    violated: ['agreement'],
    reason:
      '`agreement` now counts a value as chosen once a majority has accepted it, and ends the run before `votes-safe`',
  },
}

const linesOf = (file: string): string[] =>
  readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split(/\r?\n/)
const hashOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 12)
const byHash = (failures: readonly KeptFailure[]) => new Map(failures.map((one) => [hashOf(one), one]))

const current = byHash([...new Set(mutants.map(({ family }) => family))].flatMap(keptFailures))
const replaced = byHash(linesOf('replaced-plans.jsonl').map((line) => JSON.parse(line) as KeptFailure))

const plans = linesOf('plans.txt').map((line) => {
  const [release, path, scenario, check, hash] = line.split('\t')
  const mutant = mutants.find(({ family, name }) => `${family}/${name}` === path)
  return { id: `${release} ${path}`, mutant, scenario, check, hash }
})

/** `familySuite` replays all other plans, with the released scenario and check. */
const changed = plans.filter(
  ({ mutant, scenario, check, hash }) =>
    !current.has(hash) || mutant?.scenario !== scenario || mutant.caughtBy !== check,
)

describe('released: the stored plans of mutants', () => {
  it('have no exception without a changed plan', () => {
    expect(changed.map(({ id }) => id)).toEqual(expect.arrayContaining(Object.keys(EXCEPTIONS)))
  })

  it.each(changed.map((plan) => [plan.id, plan] as const))(
    '%s violates the same check, or is an exception',
    async (id, { mutant, scenario, check, hash }) => {
      const failure = current.get(hash) ?? replaced.get(hash)
      expect(
        failure,
        'a released plan has left failures.jsonl: restore its line, or move it to test/released/replaced-plans.jsonl',
      ).toBeDefined()
      const subject = scenarios.find(({ name }) => name === scenario)
      expect(mutant && subject, `the mutant or its scenario ${scenario} is missing`).toBeDefined()
      const { violated, correct } = await replayed(mutant!, subject!, {
        ...failure!,
        plan: upgradePlan(failure!.plan),
      })
      expect(correct).toEqual([])
      const exception = EXCEPTIONS[id]
      if (exception === undefined) expect(violated).toContain(check)
      else expect(violated, `this exception is out of date: ${exception.reason}`).toEqual(exception.violated)
    },
  )
})
