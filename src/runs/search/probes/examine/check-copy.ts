import { ObjectCopy, ReadInterceptor } from '../../../../checks/check/altered/read-interceptor.js'
import { NODE_PATH_DESCRIPTION, PropertyPath } from '../../../../checks/check/altered/property-path.js'
import { getErrorMessage } from '../../../../engine/kernel/error-message.js'
import { isUnusableCheck } from '../../../../checks/check/return-values.js'
import type { Check, Monitor, NodeView, Note, RunEnd, RunView } from '../../../../checks/check/index.js'

export type EventHookName = 'changed' | 'wrote' | 'noted' | 'sent' | 'received' | 'operates'

/**
 * The starting points of all property paths that a check can read, such as `node` in `node.process.term`. Each event is modelled as a
 * one-element array, so that falsifying the array can drop or duplicate the event.
 */
export class FieldPathRoots {
  readonly node = new PropertyPath('node', undefined, NODE_PATH_DESCRIPTION)
  readonly run = new PropertyPath('run', undefined, 'the run')
  readonly moment = new PropertyPath('moment', undefined, 'the moment')
  readonly end = new PropertyPath('end', undefined, 'the end of the run')
  readonly message = new PropertyPath('message', undefined, 'a message')
  readonly note = new PropertyPath('note', undefined, 'a note')
  readonly step = new PropertyPath('operation')
  readonly events: Readonly<Record<EventHookName, PropertyPath>> = {
    changed: new PropertyPath('events'),
    wrote: new PropertyPath('writes'),
    noted: new PropertyPath('notes'),
    sent: new PropertyPath('sent messages'),
    received: new PropertyPath('received messages'),
    operates: new PropertyPath('operations'),
  }

  /** Returns the paths that the check has read. */
  all(): PropertyPath[] {
    const { events, ...others } = this as FieldPathRoots
    return [...Object.values(events), ...Object.values<PropertyPath>(others).flatMap((root) => root.below())]
  }
}

/** The errors that mean that a check crashed on unexpected data, rather than reporting a violation. */
const CRASH_ERROR_NAMES = new Set(['TypeError', 'RangeError', 'SyntaxError', 'DataCloneError'])

/** A time beyond every deadline of a check, ms. */
const FAR_FUTURE_MS = 1e9

/** Passes data to a check without proxies. */
export class DirectReader extends ReadInterceptor {
  override show = <T>(value: T): T => value
}

/** A copy of a check that reads a run through `lens`, which may alter the data. */
export class CheckCopy {
  /** `objected` if the copy has reported a violation, and `over` if it has ended without one. */
  state: 'watching' | 'objected' | 'over' = 'watching'
  /** The message of the violation, or of the error that the check has thrown. */
  failure: string | undefined
  /** The error message if the check returned an invalid value. */
  wrongAnswer: string | undefined
  /** Whether the check uses an object that other checks may write to. */
  shares = false
  monitor: Monitor = {}
  private delay = 0

  constructor(
    private readonly check: Check,
    private readonly run: RunView,
    private readonly roots: FieldPathRoots,
    readonly lens: ReadInterceptor,
  ) {
    const clock = { path: roots.run.field('now()'), holder: run, key: '', node: undefined }
    // Built-in checks with a deadline get the true time. With a falsified clock, `eventually` could fail even if its predicate were always
    // true.
    const keepsTime = (): boolean => check.origin !== undefined && this.monitor.waits !== undefined
    const view: RunView = {
      nodes: run.nodes.map((node) => lens.show(node, roots.node)),
      now: () =>
        this.delay + (keepsTime() ? run.now() : (lens.read({ ...clock, value: run.now() }) as number)),
      get fairPhase() {
        return run.fairPhase
      },
      examiner: { show: (moment) => lens.show(moment, roots.moment), shares: () => (this.shares = true) },
    }
    this.ask(() => void (this.monitor = check.monitor(view)))
  }

  /** Forwards an event to the check. `given` is the event's node, message or note, or the arguments of `operates`. */
  tell(hook: EventHookName, given: unknown): void {
    if (this.monitor[hook] === undefined) return
    this.ask(() => {
      this.lens.steps++
      const path = this.roots.events[hook]
      const events = this.lens.viewer.read({ path, holder: {}, key: '', value: [given], node: undefined })
      for (const event of events as unknown[]) {
        const answer = this.call(hook, event)
        // In an event hook, true means that the check holds, and false that it does not.
        if (answer !== true && (answer || answer === false)) return answer || true
      }
      return undefined
    })
  }

  waits(): boolean {
    let waits = false
    this.ask(() => void (waits = Boolean(this.monitor.waits?.())))
    return waits
  }

  /** Calls the check's `end` hook. If the check still waits for an event, its clock first jumps past all deadlines. */
  end(end: RunEnd): void {
    const { monitor, run, check } = this
    const waits = this.waits()
    if (waits) this.delay = FAR_FUTURE_MS
    const recovery = end.recovery && { ...end.recovery, until: end.recovery.until + this.delay }
    this.ask(() => {
      const result = monitor.end?.(this.lens.show({ ...end, ...(recovery && { recovery }) }, this.roots.end))
      // Decide whether the verdict "undecided" shows that the check can fail. Built-in checks also return it if they had nothing to evaluate.
      // So for them it counts only if they wait for an event and the run has no recovery phase.
      const counts =
        check.origin === undefined || (monitor.waits !== undefined && run.fairPhase === undefined)
      if (typeof result !== 'object') return typeof result === 'boolean' ? !result : result
      if (result?.verdict === 'fail') return result.message || true
      return result?.verdict === 'undecided' && counts && (result.reason || true)
    })
  }

  private call(hook: EventHookName, event: unknown): unknown {
    const { lens, monitor, roots } = this
    if (hook === 'sent' || hook === 'received')
      return monitor[hook]!(lens.show(event as never, roots.message))
    if (hook === 'changed' || hook === 'wrote')
      return monitor[hook]!(lens.show(event as NodeView, roots.node))
    if (hook === 'operates') {
      const { isBegun, step } = lens.show(event as { isBegun: boolean; step: never }, roots.step)
      return monitor.operates!(isBegun, step)
    }
    // Checks such as `always` only store a note (an event that a node logs for checks) for their predicate to read later. So they get the
    // original note here, not a proxy.
    const note = this.check.readsNodes
      ? ((event instanceof ObjectCopy ? event.of : event) as Note)
      : lens.show(event as Note, roots.note)
    return monitor.kinds?.includes(note.kind) === false || monitor.noted!(note.node, note.kind, note.data)
  }

  private ask(call: () => unknown): void {
    if (this.state !== 'watching') return
    try {
      const answer = call()
      if (!answer) return
      this.state = 'objected'
      this.failure = typeof answer === 'string' ? answer : ''
    } catch (error) {
      if (isUnusableCheck(error)) this.wrongAnswer = error.message
      else if (this.lens.steps <= this.lens.mostSteps) this.failure = getErrorMessage(error)
      this.state =
        isUnusableCheck(error) || CRASH_ERROR_NAMES.has((error as Error | null)?.name ?? '')
          ? 'over'
          : 'objected'
    }
  }
}
