import type { CircuitBreakerOptions } from './presets.js'
import { CallTimeoutError, type Env, type View } from 'seedbed'
import { type Context, failure, type Operation, type Policy, type Result } from 'seedbed/protocols/service'
import { SHOWN_AS } from '../common/shown-as.js'
import {
  type BreakerEvent,
  type BreakerState,
  CallWindow,
  type Step,
  step,
  transitions,
  type Transitions,
} from './transitions.js'
import { type BreakerNote, type NoteDetails, noteDetails } from './note.js'
import { readBreakerOptions } from './options.js'

/** How a breaker counts the result of a call. @internal */
export type Outcome = 'success' | 'failure' | 'ignored'

const THROWN_ERROR_RESULT = failure('internal')

/**
 * Stops calls to a failing service, and probes it periodically for recovery (Nygard, Release It!, "Circuit Breaker").
 * The table `transitions` contains the rules; this class applies them. An application error (the code `failed`) counts
 * as a success. The README of `protocols/circuit-breaker` has the contract.
 * @public
 */
export class CircuitBreaker {
  protected readonly options: CircuitBreakerOptions
  /** The current state, for reading. `state.name` is `closed`, `open`, `half-open`, `forced-open` or `disabled`. */
  state: BreakerState
  private turns: (() => void)[] = []

  /**
   * @param options - missing options default to those of `standard`
   * @param table - the transition table. Replace a cell to try other rules
   * @throws InputError for an option that cannot work
   */
  constructor(
    protected readonly env: Env,
    options?: Partial<CircuitBreakerOptions>,
    /** The name in notes and violations. Default: `breaker`. */
    readonly name = 'breaker',
    protected readonly table: Transitions = transitions,
  ) {
    this.options = readBreakerOptions(options, new.target !== CircuitBreaker || table !== transitions)
    this.state = { name: 'closed', era: 0, window: new CallWindow(this.options.window) }
  }

  /** Wraps an operation in the breaker. Pass it as `through` to `remote`, or call `policy(operation)(context)`. */
  readonly policy: Policy = (next) => (context) => this.execute(next, context)

  /** Keeps the breaker open until `reset`. */
  forceOpen(): void {
    this.moveByHand('force-open')
  }

  /** Lets all calls through until `reset`. */
  disable(): void {
    this.moveByHand('disable')
  }

  /** Closes the breaker and empties its window. */
  reset(): void {
    this.moveByHand('reset')
  }

  /** Returns the state for the method `toView` of its process. */
  toView(): View {
    const { name: state } = this.state
    return {
      role: `breaker ${state}`,
      breaker: { state, of: [...new Set(['closed', 'open', 'half-open', state])] },
    }
  }

  /** @internal */
  [SHOWN_AS](): object {
    return { state: this.state.name, window: this.state.window }
  }

  private moveByHand(type: 'force-open' | 'disable' | 'reset'): void {
    this.move({ type, at: this.clock() })
    this.note(type)
  }

  /** Runs or rejects one call. An override must call this method, or the call is neither counted nor checked. */
  protected async execute<T>(next: Operation<T>, context: Context): Promise<Result<T>> {
    let effect = this.ask()
    while (effect === 'wait') {
      await new Promise<void>((resolve) => this.turns.push(resolve))
      if (context.ended !== undefined) return context.ended
      effect = this.ask()
    }
    if (effect === 'reject') return failure('rejected', 'circuit-open')
    const { era } = this.state
    const began = this.clock()
    // A call that throws counts as a failure. Otherwise, a probe would occupy its slot forever.
    let result: Result<T> = THROWN_ERROR_RESULT
    let threwTimeout = false
    try {
      return (result = await next(context))
    } catch (error) {
      threwTimeout = error instanceof CallTimeoutError
      throw error
    } finally {
      this.answered(result, era, this.clock() - began, threwTimeout)
    }
  }

  /** Classifies a result as `success`, `failure` or `ignored`. By default, `ok` and `failed` are successes, and `cancelled` is ignored. */
  protected outcomeOf(result: Result<unknown>): Outcome {
    if (result.ok || result.code === 'failed') return 'success'
    return result.code === 'cancelled' ? 'ignored' : 'failure'
  }

  /** Returns the node's monotonic time, ms. */
  protected clock(): number {
    return this.env.uptime()
  }

  private ask(): Step['effect'] {
    const effect = this.move({ type: 'ask', at: this.clock() })
    this.note(effect as BreakerNote['event'])
    return effect
  }

  private answered(result: Result<unknown>, era: number, took: number, threwTimeout: boolean): void {
    const slow = this.options.slow !== undefined && took > this.options.slow.ms
    const type = this.outcomeOf(result)
    this.move({ type, at: this.clock(), era, slow })
    this.note(type, { of: era, code: result.ok ? 'ok' : result.code }, { isSlow: slow, threwTimeout })
  }

  private move(event: BreakerEvent): Step['effect'] {
    const before = this.state
    const { state, effect } = step(before, event, this.options, this.table)
    this.state = state
    if (state !== before) this.wakeWaiting()
    return effect
  }

  /** Wakes the calls that wait for a probe, so that they request admission again. */
  protected wakeWaiting(): void {
    for (const turn of this.turns.splice(0)) turn()
  }

  private note(
    event: BreakerNote['event'],
    answer: Pick<BreakerNote, 'of' | 'code'> = {},
    details?: Pick<NoteDetails, 'isSlow' | 'threwTimeout'>,
  ): void {
    const { name, era } = this.state
    const note: BreakerNote = {
      breaker: this.name,
      event,
      state: name,
      era,
      at: this.env.uptime(),
      ...answer,
    }
    noteDetails.set(note, { breaker: this, options: this.options, waiting: this.turns.length, ...details })
    this.env.note('circuit-breaker', note)
  }
}

/**
 * Returns a circuit breaker as a policy. Missing options default to those of `standard`.
 *
 * @throws InputError for an option that cannot work
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { circuitBreaker } from 'seedbed/protocols/circuit-breaker'
 * const careful = (env: Env) => circuitBreaker(env, { openFor: 1_000 })
 * ```
 * @public
 */
export function circuitBreaker(
  env: Omit<Env, 'send' | 'call'>,
  options?: Partial<CircuitBreakerOptions>,
  name?: string,
): Policy {
  return new CircuitBreaker(env as Env, options, name).policy
}
