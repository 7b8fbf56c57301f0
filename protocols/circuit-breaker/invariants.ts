import { type Check, sometimes } from 'seedbed'
import { PASS } from 'seedbed/check'
import { guarantee } from '../common/kinds.js'
import { perIncarnation } from '../common/per-incarnation.js'
import { BreakerLog } from './breaker-log.js'
import type { Outcome } from './circuit-breaker.js'
import { type BreakerNote, type NoteDetails, noteDetails } from './note.js'
import type { CircuitBreakerOptions } from './presets.js'
import * as rules from './rules.js'

/** How a check interprets the notes of breakers. */
export interface Interpretation {
  /** Returns the options that apply, or undefined to skip the note. Only a `CircuitBreaker` has `own` options. */
  readonly getOptions: (own: CircuitBreakerOptions | undefined) => CircuitBreakerOptions | undefined
  readonly classify: (note: BreakerNote, details: NoteDetails | undefined) => Outcome
  /** Whether messages include the name that the user gave to the breaker. */
  readonly showsName?: boolean
}

/** Creates a check that applies a rule to each breaker separately. */
export function createBreakerCheck(
  name: string,
  rule: rules.BreakerRule,
  { getOptions, classify, showsName }: Interpretation,
): Check {
  const createLogs = (): Map<object | string, BreakerLog> => new Map()
  return perIncarnation(name, 'circuit-breaker', createLogs, (note: BreakerNote, logs) => {
    const details = noteDetails.get(note)
    const options = getOptions(details?.options)
    if (options === undefined) return undefined
    const key = details?.breaker ?? note.breaker
    let log = logs.get(key)
    if (log === undefined) logs.set(key, (log = new BreakerLog(options)))
    const seen = {
      note,
      details,
      options,
      outcome: note.of === undefined ? undefined : classify(note, details),
    }
    log.count(seen)
    const message = rule(seen, log)
    log.advance(seen)
    return message && showsName && note.breaker !== 'breaker'
      ? `breaker "${note.breaker}": ${message}`
      : message
  })
}

const DEFAULT_INTERPRETATION: Interpretation = {
  getOptions: (own) => own,
  // Timeouts and `unavailable` are always failures. If a subclass could reclassify them, a breaker that never opens would
  // pass.
  classify: ({ code, event }, details) =>
    code === 'deadline-exceeded' || code === 'unavailable' || details?.threwTimeout
      ? 'failure'
      : (event as Outcome),
  showsName: true,
}

const RULES = {
  'bounded-probes': rules.boundedProbes,
  'open-rejects': rules.openRejects,
  'late-answers-change-nothing': rules.lateAnswersChangeNothing,
  'opens-by-its-rate': rules.opensByItsRate,
  'closes-by-its-probes': rules.closesByItsProbes,
  'breaker-rejects-only-for-cause': rules.rejectsOnlyForCause,
  'probes-decide': rules.probesDecide,
  'waits-only-for-probes': rules.waitsOnlyForProbes,
  'breaker-obeys-commands': rules.obeysCommands,
}

const breakerOpens = sometimes('a breaker is open', () => ({
  kinds: ['circuit-breaker'],
  noted: (_node, _kind, note?: BreakerNote) => note?.state === 'open',
}))

/**
 * Makes a run undecided if no breaker handled a call. It has no `kind`, because that would suppress the warning that no
 * breaker opened.
 */
const breakerIsUsed: Check = {
  name: 'breaker-is-used',
  reaches: [{ ...breakerOpens, isOptional: true }],
  monitor() {
    let isUsed = false
    const reason =
      'breakerInvariants had nothing to check: no CircuitBreaker handled a call. Send calls through its policy. A subclass that overrides execute must call super.execute.'
    return {
      kinds: ['circuit-breaker'],
      noted(_node, _kind, note: BreakerNote) {
        isUsed ||= noteDetails.has(note)
      },
      end: () =>
        isUsed ? PASS : { verdict: 'undecided', reason, isVacuous: true, speaksFor: Object.keys(RULES) },
    }
  },
}

/**
 * Checks that each `CircuitBreaker` in any server or client opens, probes and closes as its own options require. A run in which no breaker
 * is used is undecided.
 *
 * A subclass may classify results with `outcomeOf`, but must count timeouts and `unavailable` as failures.
 * @public
 */
export const breakerInvariants: readonly Check[] = [
  ...Object.entries(RULES).map(([name, rule]) =>
    guarantee(createBreakerCheck(name, rule, DEFAULT_INTERPRETATION)),
  ),
  breakerIsUsed,
]
