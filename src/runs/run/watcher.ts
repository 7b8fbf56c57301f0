import { isWrongAnswer, refusal, UnusableCheck } from '../../checks/check/answers.js'
import { Findings } from '../../checks/check/finding.js'
import { type Judge, lacksReturn } from '../../checks/check/function-source.js'
import { checkedMonitor, JUDGING_HOOKS, uncalledMethods } from '../../checks/check/hooks.js'
import type { Check, Monitor, RunView, Sometimes, SometimesMonitor } from '../../checks/check/index.js'
import { InputError, thrownAt, withPlace } from '../../engine/input/index.js'
import { errorText } from './violations.js'
import type { Origin } from '../../checks/check/origin.js'

/** A check or a state with its monitor for one run. */
export class Watcher<M extends Monitor | SometimesMonitor> {
  readonly name: string
  readonly monitor: M
  readonly findings = new Findings()
  private readonly origin: Origin | undefined

  /**
   * @param field - the part of the scenario that lists it
   * @param listedAt - the line of the scenario
   * @throws InputError if it throws, or can never give an answer
   */
  constructor(
    private readonly field: 'checks' | 'sometimes',
    private readonly given: (Check | Sometimes) & { monitor(run: RunView): M },
    run: RunView,
    listedAt: Origin | undefined,
  ) {
    this.name = given.name
    this.origin = given.origin ?? listedAt
    try {
      this.monitor = checkedMonitor(given.monitor(run) as M)
      this.expectAnswer()
    } catch (cause) {
      if (isWrongAnswer(cause)) throw this.refusal(cause)
      const problem = withPlace(
        `${this.name} threw before the run began: ${errorText(cause)}`,
        thrownAt(cause),
      )
      throw Object.assign(new InputError(field, problem), { cause })
    }
  }

  /** Returns the error that the user sees for a wrong answer. */
  refusal(error: Error, when = ''): InputError {
    const placed = Object.assign(new UnusableCheck(error.message + when), { stack: error.stack })
    return refusal(placed, this.field, `the check ${this.name}`, this.origin) as InputError
  }

  /**
   * Returns what may be a mistake in the check, as sentences.
   *
   * @param noted - the kinds of the notes of the run
   * @param isMissing - returns whether the run has looked for a state in vain
   */
  doubts(noted: ReadonlySet<string>, isMissing: (state: string) => boolean): string[] {
    const monitor = this.monitor as Monitor
    const { kinds } = monitor
    const doubts = monitor.doubts?.()
    const { kind, reaches } = this.given as Check
    // Ready checks list the states that they need, and those of protocols have a kind.
    const isUnheard =
      (kind ?? reaches ?? doubts) === undefined &&
      kinds?.length &&
      ![kinds].flat().some((one) => noted.has(one))
    const found = [
      ...this.findings.doubts(),
      ...(doubts ?? []),
      ...uncalledMethods(this.monitor).map((name) => `has the function ${name}, which nothing calls`),
      ...(isUnheard ? [`has got no note: no process has noted ${[kinds].flat().join(' or ')}`] : []),
      ...(kind === undefined ? (reaches ?? []) : []).flatMap(({ name }) =>
        isMissing(name) ? `has judged nothing: no run has reached the state "${name}"` : [],
      ),
    ]
    if (found.length === 0) return found
    const place = this.origin?.place
    return found.map((text) => `the check ${this.name} ${text}${place === undefined ? '' : `. See ${place}`}`)
  }

  private expectAnswer(): void {
    // Such a monitor examines the function of the user itself.
    if ('doubts' in this.monitor && Object.hasOwn(this.given, 'origin')) return
    const hooks = JUDGING_HOOKS.flatMap((hook) => (this.monitor[hook] as Judge | undefined) || [])
    if (this.field === 'sometimes') {
      if (hooks.length > 0 && hooks.every(lacksReturn))
        throw new UnusableCheck(
          'can never be reached, because its function has no return; expected true or false',
        )
      return
    }
    // A check may only keep the fair phase going.
    const onlyWaits = 'waits' in this.monitor || (hooks.length === 0 && (this.given as Check).fairPhase)
    if (!onlyWaits) this.findings.expectAnswer(hooks)
  }
}
