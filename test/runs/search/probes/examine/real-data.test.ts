import assert from 'node:assert'
import { isProxy } from 'node:util/types'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type Check, ensure, type Env, nemesis, scenario } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { holds, planFor } from 'seedbed/fast-check'
import { CheckExamination } from '../../../../../src/runs/search/probes/examine/examination.js'
import { SystemFields } from '../../../../../src/runs/search/probes/examine/system-fields.js'

const SETTINGS = Object.freeze({ limit: 3 })

/** Returns a server whose `item` is `bad` in the runs that `isBad` selects. Its events are the same in all runs. */
function systemOf(
  checks: Check[],
  isBad: (run: number, chance: number) => boolean,
  bad: unknown = { ok: false },
) {
  // A reassigned variable, which seedbed cannot restore.
  let runs = 0
  const process = (env: Env) => ({
    settings: SETTINGS,
    limits: new Map([['n1', 3]]),
    item: { ok: true } as unknown,
    ticks: 0,
    start() {
      if (isBad(runs++, env.random('bug').next())) this.item = bad
      env.setTimer('tick', 1)
    },
    timeout() {
      if (++this.ticks < 3) env.setTimer('tick', 1)
    },
  })
  const faults = nemesis({ only: ['latency'] })
  // One server has no messages to delay.
  const untested = ['unreached-state:a fault that touched something']
  const system = scenario({
    name: 'item',
    servers: { count: 1, process },
    faults,
    duration: 20,
    checks,
    untested,
  })
  return { system, countRuns: () => runs }
}

const monitoring = (name: string, monitor: Check['monitor']): Check => ({ name, monitor })
const itemOf = (node: any) => node.process.item

const isOk = monitoring('is-ok', () => ({
  changed: (node) => (!itemOf(node).ok ? 'the item is bad' : undefined),
}))
const endsOk = monitoring('is-ok', ({ nodes }) => ({
  end: () => (itemOf(nodes[0]).ok ? { verdict: 'pass' } : { verdict: 'fail', message: 'the item is bad' }),
}))

/** Crashes at the end if its data is a proxy, which cannot be cloned. */
const clonesAtEnd = monitoring('is-ok', (run) => ({
  ...isOk.monitor(run),
  end: () => (structuredClone(itemOf(run.nodes[0])), { verdict: 'pass' }),
}))

/** Fails at each event behind a proxy, with the same message for good and bad data. */
const equalsMap = monitoring('is-ok', () => ({
  changed(node: any) {
    assert.deepStrictEqual(node.process.limits, new Map([['n1', 3]]), 'the item is bad')
    assert(itemOf(node).ok, 'the item is bad')
  },
}))

const failsAtStart = monitoring('is-ok', (run) => {
  assert(!isProxy(run.nodes[0]))
  return isOk.monitor(run)
})

const endsWithClone = monitoring('is-ok', ({ nodes }) => ({
  end: () =>
    structuredClone(itemOf(nodes[0])).ok
      ? { verdict: 'pass' }
      : { verdict: 'fail', message: 'the item is bad' },
}))

/** Fails only behind a proxy, which is not identical to its target. */
const isShared = ensure('is-shared', ({ n1 }: any) => n1.settings === SETTINGS)

const OPTIONS = { from: 1000, seeds: 2, shrink: 0, workers: 1 }

const TESTS = {
  async campaign(system: any) {
    const { verdict, reasons, warnings } = await judgeCampaign(system, OPTIONS)
    return { passes: verdict === 'pass', text: JSON.stringify([reasons, warnings]) }
  },
  async property(system: any) {
    const options = { seed: 1, numRuns: 2, endOnFailure: true }
    const { failed, errorInstance } = await fc.check(fc.asyncProperty(planFor(system), holds), options)
    return { passes: !failed, text: String(errorInstance) }
  },
}

describe.each(Object.entries(TESTS))('a %s', (_, test) => {
  it.each([
    ['a violation', [isOk], undefined, 'the item is bad'],
    ['a violation at the end', [endsOk], undefined, 'the item is bad'],
    // The two examinations differ, and do not show which of the two failures the proxies have caused.
    ['a violation of a check that also fails behind proxies', [clonesAtEnd], undefined, /is bad|cloned/],
    ['a violation that proxies hide at each event', [equalsMap], undefined, 'the item is bad'],
    ['a violation that proxies hide from the start', [failsAtStart], undefined, 'the item is bad'],
    ['a violation that proxies hide at the end', [endsWithClone], undefined, 'the item is bad'],
    ['a crash of a check', [isOk], null, 'Cannot read properties of null'],
    ['a violation beside such a check', [isShared, isOk], undefined, 'the item is bad'],
  ])('reports a failure that occurs in only one run, in whichever: %s', async (_, checks, bad, message) => {
    let judged = 0
    for (let failing = 0, total = 1; failing < total; failing++) {
      let hasSeen = false
      const watch = (check: Check) =>
        monitoring(check.name, (run) => {
          if (countRuns() >= failing && countRuns() <= failing) hasSeen = true
          return check.monitor(run)
        })
      const watched = checks.map((check) => (check === isShared ? check : watch(check)))
      const { system, countRuns } = systemOf(watched, (run) => run === failing, bad)
      const { passes, text } = await test(system)
      total = Math.max(total, countRuns())
      // Some runs have no checks, and some are made only after a failure.
      if (!hasSeen || countRuns() <= failing) continue
      judged++
      expect(passes, `run ${failing}`).toBe(false)
      if (text.includes('an extra run')) expect(text).toMatch(message)
    }
    expect(judged).toBeGreaterThan(2)
  })

  it.each<[string, () => Check]>([
    ['compares objects by identity', () => isShared],
    ['clones its data', () => ensure('clones', ({ n1 }: any) => structuredClone(n1.item).ok)],
    ['compares maps with node:assert', () => equalsMap],
    [
      'needs all events, and clones its data in a later one',
      () =>
        monitoring('counts', () => {
          let previous = 0
          return {
            changed({ process }: any) {
              if (process.ticks === 2) structuredClone(process.item)
              const hasSkipped = process.ticks > previous + 1
              previous = process.ticks
              return hasSkipped ? 'a tick was skipped' : undefined
            },
          }
        }),
    ],
    [
      'remembers an object in a map',
      () => {
        const latest = new Map()
        return monitoring('is-kept', () => ({
          changed({ id, process }: any) {
            const before = latest.get(id) ?? process.settings
            latest.set(id, process.settings)
            return before !== process.settings ? 'the settings were replaced' : undefined
          },
        }))
      },
    ],
    [
      'remembers an object in a variable',
      () => {
        let before: unknown
        return monitoring('is-kept', () => {
          before = undefined
          return {
            changed: ({ process }: any) =>
              (before ??= SETTINGS) !== process.settings ? 'replaced' : undefined,
          }
        })
      },
    ],
  ])('accepts a correct system whose check %s, and so fails behind proxies', async (_, create) => {
    const { passes, text } = await test(systemOf([create()], () => false).system)
    expect([passes, text]).toEqual([true, expect.not.stringContaining('extra run')])
  })
})

it('an examination keeps the violation of an earlier simulation of the same plan', () => {
  const examination = new CheckExamination(isOk, undefined, new SystemFields(), 1, false)
  for (const ok of [false, true]) {
    const node: any = { id: 'n1', process: { item: { ok } } }
    examination.monitor(isOk, { nodes: [node], now: () => 0 }).changed!(node)
  }
  const violation = { check: 'is-ok', message: 'the item is bad' }
  expect(examination.takeViolations()).toEqual([violation, violation])
  expect(examination.takeViolations()).toEqual([])
})
