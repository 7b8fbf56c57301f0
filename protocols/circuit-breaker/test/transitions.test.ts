import { describe, expect, it } from 'vitest'
import { standard, transitions, type CircuitBreakerOptions } from 'seedbed/protocols/circuit-breaker'
import { CallWindow, step, type BreakerEvent, type BreakerState } from '../transitions.js'

const options: CircuitBreakerOptions = {
  ...standard,
  window: { kind: 'count', size: 4 },
  minimumCalls: 2,
  openFor: 100,
  probes: 2,
  halfOpenFor: 500,
  slow: { ms: 50, rate: 0.75 },
}

/** A window in which these calls were answered. */
const windowOf = (...failed: boolean[]) => {
  const window = new CallWindow(options.window)
  for (const one of failed) window.answered(0, one, false)
  return window
}

const closed = (...failed: boolean[]): BreakerState => ({
  name: 'closed',
  era: 4,
  window: windowOf(...failed),
})
const open: BreakerState = { name: 'open', era: 4, window: windowOf(), since: 1_000 }
const halfOpen = (admitted: number, ...failed: boolean[]): BreakerState => ({
  name: 'half-open',
  era: 4,
  window: windowOf(),
  since: 1_000,
  admitted,
  probes: windowOf(...failed),
})
const forcedOpen: BreakerState = { name: 'forced-open', era: 4, window: windowOf() }
const disabled: BreakerState = { name: 'disabled', era: 4, window: windowOf() }

const ask = (at = 1_050): BreakerEvent => ({ type: 'ask', at })
const success = (era = 4, slow = false): BreakerEvent => ({ type: 'success', at: 1_050, era, slow })
const failure = (era = 4): BreakerEvent => ({ type: 'failure', at: 1_050, era, slow: false })
const ignored = (era = 4): BreakerEvent => ({ type: 'ignored', at: 1_050, era })
const byHand = (type: 'force-open' | 'disable' | 'reset'): BreakerEvent => ({ type, at: 1_050 })

type Row = [what: string, state: BreakerState, event: BreakerEvent, after: string, effect: string]

/** One case for each pair of state and event, and for each branch within a pair. */
const cells: Row[] = [
  ['a call', closed(), ask(), 'closed', 'admit'],
  ['a success', closed(false), success(), 'closed', 'none'],
  ['a failure below minimumCalls', closed(), failure(), 'closed', 'none'],
  ['a failure below failureRate', closed(false, false), failure(), 'closed', 'none'],
  ['a failure that reaches failureRate', closed(false), failure(), 'open', 'none'],
  ['a success that reaches minimumCalls at failureRate', closed(true), success(), 'open', 'none'],
  ['a failure from an earlier state', closed(true), failure(3), 'closed', 'none'],
  ['a success from an earlier state', closed(true), success(3), 'closed', 'none'],
  ['a cancelled call', closed(true), ignored(), 'closed', 'none'],
  ['forceOpen()', closed(), byHand('force-open'), 'forced-open', 'none'],
  ['disable()', closed(), byHand('disable'), 'disabled', 'none'],
  ['reset()', closed(), byHand('reset'), 'closed', 'none'],
  ['a call', open, ask(), 'open', 'reject'],
  ['a call after openFor', open, ask(1_100), 'half-open', 'probe'],
  ['a late success', open, success(3), 'open', 'none'],
  ['a late failure', open, failure(3), 'open', 'none'],
  ['a cancelled call', open, ignored(3), 'open', 'none'],
  ['forceOpen()', open, byHand('force-open'), 'forced-open', 'none'],
  ['disable()', open, byHand('disable'), 'disabled', 'none'],
  ['reset()', open, byHand('reset'), 'closed', 'none'],
  ['a call below the probe limit', halfOpen(1), ask(), 'half-open', 'probe'],
  ['a call at the probe limit', halfOpen(2), ask(), 'half-open', 'reject'],
  ['a call after halfOpenFor', halfOpen(2), ask(1_500), 'open', 'reject'],
  ['the first of two successful probes', halfOpen(2), success(), 'half-open', 'none'],
  ['the last successful probe', halfOpen(2, false), success(), 'closed', 'none'],
  ['a failure', halfOpen(2), failure(), 'open', 'none'],
  ['a success from an earlier state', halfOpen(2, false), success(2), 'half-open', 'none'],
  ['a failure from an earlier state', halfOpen(2), failure(2), 'half-open', 'none'],
  ['a cancelled probe', halfOpen(2), ignored(), 'half-open', 'none'],
  ['forceOpen()', halfOpen(1), byHand('force-open'), 'forced-open', 'none'],
  ['disable()', halfOpen(1), byHand('disable'), 'disabled', 'none'],
  ['reset()', halfOpen(1), byHand('reset'), 'closed', 'none'],
  ['a call', forcedOpen, ask(1e9), 'forced-open', 'reject'],
  ['a success', forcedOpen, success(), 'forced-open', 'none'],
  ['a failure', forcedOpen, failure(), 'forced-open', 'none'],
  ['a cancelled call', forcedOpen, ignored(), 'forced-open', 'none'],
  ['forceOpen()', forcedOpen, byHand('force-open'), 'forced-open', 'none'],
  ['disable()', forcedOpen, byHand('disable'), 'disabled', 'none'],
  ['reset()', forcedOpen, byHand('reset'), 'closed', 'none'],
  ['a call', disabled, ask(), 'disabled', 'admit'],
  ['a success', disabled, success(), 'disabled', 'none'],
  ['a failure', disabled, failure(), 'disabled', 'none'],
  ['a cancelled call', disabled, ignored(), 'disabled', 'none'],
  ['forceOpen()', disabled, byHand('force-open'), 'forced-open', 'none'],
  ['disable()', disabled, byHand('disable'), 'disabled', 'none'],
  ['reset()', disabled, byHand('reset'), 'closed', 'none'],
]

describe('the circuit breaker state machine', () => {
  const titled = cells.map(([what, state, event, after, effect]) => {
    const change = after === state.name ? `stays ${after}` : `goes from ${state.name} to ${after}`
    const title = `${change} on ${what}${effect === 'none' ? '' : `, with the decision "${effect}"`}`
    return [title, state, event, after, effect] as const
  })

  it.each(titled)('%s', (_title, state, event, after, effect) => {
    const next = step(state, event, options)
    expect([next.state.name, next.effect]).toEqual([after, effect])
    // Each state change and each manual command starts a new era, which identifies late responses.
    const changes = after !== state.name || ['force-open', 'disable', 'reset'].includes(event.type)
    expect(next.state.era).toBe(changes ? 5 : 4)
  })

  it('has a test case for every pair of state and event', () => {
    const tested = new Set(cells.map(([, state, event]) => `${state.name} ${event.type}`))
    const all = Object.entries(transitions).flatMap(([state, row]) =>
      Object.keys(row).map((event) => `${state} ${event}`),
    )
    expect(all).toHaveLength(35)
    expect([...tested].sort()).toEqual(all.sort())
  })

  it('frees the slot of a cancelled probe, unless the probe started before the last state change', () => {
    expect(step(halfOpen(2), ignored(), options).state).toMatchObject({ admitted: 1 })
    expect(step(halfOpen(2), ignored(3), options).state).toMatchObject({ admitted: 2 })
  })

  it('opens after enough slow successes, unless judgesSuccesses is false', () => {
    let state = closed()
    for (let n = 0; n < 3; n++) state = step(state, success(4, true), options).state
    expect(state.name).toBe('open')
    const strict = { ...options, judgesSuccesses: false }
    state = closed()
    for (let n = 0; n < 3; n++) state = step(state, success(4, true), strict).state
    expect(state.name).toBe('closed')
  })

  it('empties its window when it closes, unless `keepsWindow` is set', () => {
    const after = (keepsWindow: boolean) =>
      step(halfOpen(2, false), success(), { ...options, keepsWindow }).state
    expect(after(false).window.counts(1_050)).toMatchObject({ answered: 0 })
    expect(after(true).window.counts(1_050)).toMatchObject({ answered: 1 })
  })

  it('keeps no more buckets than its window has, however many calls arrive', () => {
    const window = new CallWindow({ kind: 'time', ms: 1_000, buckets: 10 })
    for (let at = 0; at < 5_000; at += 10) window.asked(at)
    expect(window).toHaveProperty('buckets.length', 10)
  })

  it('evicts old calls from a time-based window, bucket by bucket', () => {
    const window = new CallWindow({ kind: 'time', ms: 1_000, buckets: 10 })
    for (const at of [50, 150, 1_049]) window.answered(at, true, false)
    expect(window.counts(1_049)).toMatchObject({ answered: 2 })
    expect(window.counts(1_100)).toMatchObject({ answered: 1 })
    expect(window.counts(2_100)).toMatchObject({ answered: 0 })
  })
})
