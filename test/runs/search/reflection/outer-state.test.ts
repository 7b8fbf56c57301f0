import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { never, scenario, type Check, type Env, type Scenario } from 'seedbed'
import { holds, planFor } from 'seedbed/fast-check'
import { campaign, runAlone } from 'seedbed/search'

/** Elects itself, or the other, as the seed has it. */
class Voter {
  constructor(private readonly env: Env) {}

  start(): void {
    if (this.env.id === 'n1' && this.env.random('vote').chance(0.5)) this.env.note('elected', { node: 'n1' })
    if (this.env.id === 'n2') this.env.setTimer('late', 10)
  }

  timeout(): void {
    this.env.note('elected', { node: 'n2' })
  }
}

const voting = (...checks: Check[]): Scenario =>
  scenario({ name: 'voting', servers: { count: 2, process: Voter }, duration: 100, checks })

const elected = (judge: (node: string) => boolean): Check =>
  never('two-leaders', ({ notes }) => notes.some(({ data }) => judge((data as { node: string }).node)))

const seen = new Set<string>()

let last: string | undefined

/** Each blames a run for what an earlier one has left behind; no run elects the same node twice. */
const misled: [name: string, scenario: Scenario][] = [
  ['seen', voting(elected((node) => seen.size === seen.add(node).size))],
  [
    'last',
    voting(
      elected((node) => {
        const again = last === node
        last = node
        return again
      }),
    ),
  ],
]

describe('a variable that leaks state between runs', () => {
  it.each(misled)(
    'makes the affected runs undecided instead of failed, and is named (variable `%s`)',
    async (name, blamed) => {
      const { failed, undecided, failures } = await campaign(blamed, { seeds: 12 })
      expect(failed).toBe(0)
      expect(undecided).toBeGreaterThan(0)
      expect(failures[0].undecided[0]).toMatch(
        new RegExp(
          `^two-leaders failed after other runs, .*: ${name} \\(.*outer-state\\.test\\.ts\\) outlives a run`,
        ),
      )
    },
  )

  it('does not mask a real failure, and keeps its collected values', async () => {
    const all: string[] = []
    const twice = voting(elected((node) => all.push(node) > 0 && node === 'n2'))
    const { failed, undecided } = await campaign(twice, { seeds: 5 })
    expect({ failed, undecided }).toEqual({ failed: 5, undecided: 0 })
    expect(all.filter((node) => node === 'n2')).toHaveLength(5)
  })

  it('is also detected in fast-check properties', async () => {
    const before = new Set<string>()
    const blamed = voting(elected((node) => before.size === before.add(node).size))
    const property = fc.asyncProperty(planFor(blamed), holds)
    const { failed, errorInstance } = await fc.check(property, { numRuns: 10, seed: 1 })
    expect(failed).toBe(true)
    expect(String(errorInstance)).toContain('undecided: two-leaders failed after other runs')
  })

  it('is reported by runAlone, whose run is unaffected by earlier runs', async () => {
    const own = new Map<string, number>()
    const counting = voting(
      elected((node) => {
        own.set(node, (own.get(node) ?? 0) + 1)
        return own.get(node)! > 1
      }),
    )
    for (const seed of [1, 1, 2]) {
      const { result, outliving } = await runAlone(counting, { seed })
      expect(result.verdict).toBe('pass')
      expect(outliving.map(({ name }) => name)).toEqual(['own'])
    }
  })
})
