import { expect, it } from 'vitest'
import { type Outcome, outcomesIn, verdictOf } from './answers.mjs'

const [one, two] = ['1', '2'].map((answer): Outcome => ({ name: 'probe', answer }))
const sometimes = (outcome: Outcome): Outcome => ({ ...outcome, sometimes: true })
const allowed = (outcome: Outcome, isAllowed: boolean): Outcome => ({ ...outcome, isAllowed })

it.each<[string, Outcome[], string]>([
  ['the recorded answer', [one], 'equal'],
  ['another answer', [two], 'different'],
  ['a refusal', [{ ...two, refusal: '$text is not simulated by seedbed' }], 'refused'],
  ['another allowed answer', [allowed(two, true)], 'equal'],
  ['a forbidden answer in one seed', [allowed(one, true), allowed(two, false)], 'different'],
  ['the recorded answer in one seed', [two, one].map(sometimes), 'equal'],
  ['the recorded answer in no seed', [allowed(two, true)].map(sometimes), 'different'],
])('judges %s', (_, outcomes, kind) => expect(verdictOf(outcomes, '1').kind).toBe(kind))

it('never counts a probe without a recorded answer as equal', () =>
  expect(verdictOf([allowed(one, true)], undefined).kind).toBe('different'))

it('reports probes that ended early', () =>
  expect(() => outcomesIn(['TypeError: x is not a function'])).toThrow(/did not end[^]*TypeError/))
