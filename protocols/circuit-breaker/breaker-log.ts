import type { Outcome } from './circuit-breaker.js'
import type { BreakerNote, NoteDetails } from './note.js'
import type { CircuitBreakerOptions } from './presets.js'
import { CallWindow } from './transitions.js'

/** A breaker event, with the options and the outcome that a check uses to evaluate it. */
export interface Observation {
  readonly note: BreakerNote
  readonly details: NoteDetails | undefined
  readonly options: CircuitBreakerOptions
  /** Undefined unless the note reports a result. */
  readonly outcome: Outcome | undefined
}

/** Reconstructs the counters of one breaker from its notes. A rule reads it after `count` and before `advance`. */
export class BreakerLog {
  state: BreakerNote['state'] = 'closed'
  era = 0
  /** The uptime at the last state change, ms. */
  since = 0
  /** The number of pending probes since the last state change. */
  activeProbes = 0
  /** The number of probes since the last state change, except those with an ignored result. */
  sentProbes = 0
  /** The violation message for the first needless rejection since the last state change. */
  needlessRejection: string | undefined
  window: CallWindow
  probeResults = createUnlimitedWindow()

  constructor(options: CircuitBreakerOptions) {
    this.window = new CallWindow(options.window)
  }

  /** Returns whether the note reports a state change. */
  isChangedBy({ era, state }: BreakerNote): boolean {
    return era !== this.era || state !== this.state
  }

  /**
   * Returns whether the note reports a result that `lateAnswers` excludes, because its call began before the last state
   * change.
   */
  isStale({ note, outcome, options: { lateAnswers } }: Observation): boolean {
    if (outcome === undefined || note.of === this.era) return false
    if (lateAnswers === 'counted' || lateAnswers === 'decisive') return false
    return lateAnswers !== 'failures-counted' || outcome !== 'failure'
  }

  /** Returns whether the note reports a success or a failure that counts. */
  isCounted(seen: Observation): boolean {
    return seen.outcome !== undefined && seen.outcome !== 'ignored' && !this.isStale(seen)
  }

  /** Returns whether the note reports a result that an open breaker counts. */
  countsWhileOpen(seen: Observation): boolean {
    return this.state === 'open' && seen.options.lateAnswers === 'decisive' && this.isCounted(seen)
  }

  /** Adds a call or a result to the windows. */
  count(seen: Observation): void {
    const { event, at } = seen.note
    if (event === 'admit' || event === 'probe' || event === 'reject') this.window.asked(at)
    if (!this.isCounted(seen)) return
    const isProbing = this.state === 'half-open'
    const isFailure = seen.outcome === 'failure'
    const isSlow = seen.details?.isSlow === true
    if (isProbing) this.probeResults.answered(at, isFailure, isSlow)
    if (this.state === 'closed' || (isProbing && seen.options.keepsWindow) || this.countsWhileOpen(seen))
      this.window.answered(at, isFailure, isSlow)
  }

  /** Moves to the state that the note reports. */
  advance({ note, outcome, options }: Observation): void {
    const closes = note.state === 'closed' && this.isChangedBy(note)
    if (note.event === 'reset' || (closes && !options.keepsWindow))
      this.window = new CallWindow(options.window)
    if (this.isChangedBy(note)) {
      this.state = note.state
      this.era = note.era
      this.since = note.at
      this.activeProbes = this.sentProbes = 0
      this.needlessRejection = undefined
      this.probeResults = createUnlimitedWindow()
    } else if (this.state === 'half-open' && note.of === this.era) {
      this.activeProbes--
      if (outcome === 'ignored') this.sentProbes--
    }
    if (note.event === 'probe') {
      this.activeProbes++
      this.sentProbes++
    }
  }
}

const createUnlimitedWindow = (): CallWindow => new CallWindow({ kind: 'count', size: Infinity })
