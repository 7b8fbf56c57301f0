import { findThrowLocation, appendErrorHint, appendLocation } from '../../../engine/input/index.js'
import { DiskError, type Process } from '../../../engine/kernel/index.js'
import { guardProcess } from '../exploration-guard.js'
import { PlainStyleError } from '../plain-style-error.js'
import { EMPTY_DISK, HandlerExecution } from './handler-execution.js'
import type { HandlerDispatcher, LocalEvent, ExploredNode } from './handlers.js'
import type { ValueKeyEncoder } from './keys.js'
import { type LocalStateFields, type NodeEventOutcome, LocalState } from './local-state.js'
import type { IterationOrderDetector } from './order-sensitivity.js'
import type { MessageTable } from './messages.js'
import { PLAIN_STATE_ADVICE, type Snapshots } from './snapshots.js'

/** The limits on how often timers may expire. */
export interface TimerLimits {
  /** For each entry of `budgets.timers`, how often its timers may fire at one node; Infinity if it limits only the total of all nodes. */
  readonly each: readonly number[]
  /** Returns the index of the `budgets.timers` entry that limits this timer; -1 if there is none. */
  of(timer: string): number
}

/** An event in a state, with the values that its random draws get. */
interface Transition {
  readonly local: LocalState
  readonly event: LocalEvent
  readonly choices: readonly number[]
}

/** The result of one handler call. `process` is the object that has handled the event. */
interface HandlerRun {
  readonly outcome: NodeEventOutcome
  readonly taken: readonly number[]
  readonly process: Process | null
}

/** The number of handler calls that are spent on comparing copies of processes with their originals. */
const MAX_CALLS_ON_ORIGINALS = 500
/** How often an original gets an event that seems to leave its state unchanged. */
const IDLE_EVENT_REPEATS = 12

const LOCAL_STATE_BYTES = 2000
const OUTCOME_BYTES = 500

/** Runs handlers once for each combination of a node's state and an event. */
export class NodeTransitions {
  readonly all: LocalState[] = []
  private readonly known = new Map<string, LocalState>()
  /** For the first states of each node, the events since its start. */
  private readonly paths = new Map<LocalState, readonly Transition[]>()
  private callsOnOriginals = 0

  constructor(
    private readonly sites: readonly ExploredNode[],
    private readonly snapshots: Snapshots,
    private readonly keys: ValueKeyEncoder,
    private readonly messages: MessageTable,
    private readonly timers: TimerLimits,
    /** The number of values that are explored for each random number. */
    private readonly choices: number,
    private readonly handlers: HandlerDispatcher,
    private readonly mirror: IterationOrderDetector,
  ) {}

  /** The number of distinct per-node states found so far. */
  get count(): number {
    return this.known.size
  }

  /** Returns the state of a node before its first start. */
  blank(site: ExploredNode): LocalState {
    return this.intern({
      node: site.index,
      process: null,
      timers: [],
      fired: this.timers.each.map(() => 0),
      disk: EMPTY_DISK,
      asked: 0,
      open: false,
      failure: null,
    })
  }

  /** Returns the state after a crash: the process and all unflushed writes are lost. */
  crashed(local: LocalState): LocalState {
    const { safe } = local.disk
    return this.intern({
      ...getLocalStateFields(local),
      process: null,
      timers: [],
      disk: { seen: safe, safe },
    })
  }

  /** Returns all possible results of an event. There are several if the process draws random numbers. */
  outcomes(local: LocalState, event: LocalEvent): readonly NodeEventOutcome[] {
    return this.remembered(local, getEventKey(event), () => this.runAll(local, event, Infinity))
  }

  /** Returns the outcomes of an event if the node crashes in the middle of the handler, after each of its sends, writes or flushes. */
  crashOutcomes(local: LocalState, event: LocalEvent): readonly NodeEventOutcome[] {
    return this.remembered(local, `${getEventKey(event)}!`, () => {
      const found: NodeEventOutcome[] = []
      for (let fuse = 1; ; fuse++) {
        const crashes = this.runAll(local, event, fuse).filter(
          ({ crashedAfter }) => crashedAfter !== undefined,
        )
        if (crashes.length === 0) return found
        found.push(...crashes)
      }
    })
  }

  private remembered(
    local: LocalState,
    key: string,
    work: () => readonly NodeEventOutcome[],
  ): readonly NodeEventOutcome[] {
    let outcomes = local.outcomes.get(key)
    if (outcomes === undefined) {
      local.outcomes.set(key, (outcomes = guardProcess(this.sites[local.node].id, work)))
      this.keys.countEntry(key, outcomes.length * OUTCOME_BYTES)
    }
    return outcomes
  }

  /** Runs a handler once for each combination of random results. */
  private runAll(local: LocalState, event: LocalEvent, fuse: number): NodeEventOutcome[] {
    const outcomes: NodeEventOutcome[] = []
    let choices: number[] | null = []
    while (choices !== null) {
      const { size } = this.known
      const { outcome, taken }: HandlerRun = this.run({ local, event, choices }, fuse)
      const transition = { local, event, choices: taken }
      this.confirm(outcome, (isMirrored) => this.run(transition, fuse, isMirrored).outcome)
      if (fuse === Infinity) this.compareWithOriginal(transition, outcome, outcome.node.index >= size)
      outcomes.push(outcome)
      let last = taken.length - 1
      while (last >= 0 && taken[last] === this.choices - 1) last--
      choices = last < 0 ? null : [...taken.slice(0, last), taken[last] + 1]
    }
    return outcomes
  }

  /** @param original - the process that handles the event. Default: a copy of the state's snapshot */
  private run(
    { local, event, choices }: Transition,
    fuse: number,
    isMirrored = false,
    original?: Process | null,
  ): HandlerRun {
    const site = this.sites[local.node]
    const copy = <T>(value: T): T => (isMirrored ? this.mirror.copy(value) : value)
    const step = new HandlerExecution(new Set(local.timers), copy(local.disk), local.open, choices, fuse)
    const after = { process: null as Process | null, asked: local.asked, failure: null as string | null }
    let down = false
    site.env.begin(step)
    try {
      after.process = original ?? copy(this.snapshots.materialise(local.process) as Process | null)
      this.handlers.handle(site, event, step, after, copy)
    } catch (error) {
      // An error thrown after an injected crash is not a bug of the process. Nor is a `DiskError`, which only takes the server down.
      const excused = step.refusal !== null || step.crashed || error instanceof DiskError
      if (!excused) after.failure = this.uncaught(site, error)
      down = true
    } finally {
      site.env.end()
    }
    if (step.refusal !== null) throw step.refusal
    const { crashed } = step
    down ||= crashed
    const disk = down ? { seen: step.disk.safe, safe: step.disk.safe } : step.disk
    const node = this.intern({
      node: local.node,
      process: down ? null : this.snapshots.take(after.process, site.id),
      timers: down ? [] : this.pending(step.timers, local, event),
      fired: this.fired(local, event),
      disk,
      asked: after.asked,
      open: step.open,
      failure: after.failure,
    })
    const sent = step.sent.map(({ to, message }) =>
      this.messages.number(local.node, this.indexOf(to), message),
    )
    const { clientEvents, notes, taken } = step
    const outcome = { node, sent, clientEvents, notes, ...(crashed && { crashedAfter: fuse }) }
    return { outcome, taken, process: after.process }
  }

  /**
   * Repeats the events since a node's start on a process that is never copied. Its result differs if the process has state that a copy
   * loses, such as an entry in a WeakMap of its module.
   */
  private compareWithOriginal(last: Transition, outcome: NodeEventOutcome, isNewState: boolean): void {
    const before = last.local.up ? this.paths.get(last.local) : []
    if (before === undefined || this.callsOnOriginals >= MAX_CALLS_ON_ORIGINALS) return
    if (isNewState) this.paths.set(outcome.node, [...before, last])
    if (before.length === 0) return
    // Once states with different orders have shared a key, an equal state need not be an unchanged one.
    const repeats = outcome.node === last.local && !this.keys.hasMerged ? IDLE_EVENT_REPEATS : 1
    this.callsOnOriginals += before.length + repeats
    let run: HandlerRun | undefined
    for (const transition of before) run = this.run(transition, Infinity, false, run?.process)
    for (let n = 0; n < repeats; n++) {
      run = this.run(last, Infinity, false, run!.process)
      if (this.encodeOutcome(run.outcome) !== this.encodeOutcome(outcome))
        throw new PlainStyleError(
          this.sites[last.local.node].id,
          `a copy of the process behaves differently from the original, so it has state outside of its fields, such as in a WeakMap; ${PLAIN_STATE_ADVICE}`,
        )
    }
  }

  private encodeOutcome({ node, sent, clientEvents, notes }: NodeEventOutcome): string {
    return this.keys.of([node.index, [...sent].sort(), clientEvents, notes])
  }

  /**
   * Checks that a handler is deterministic: reruns it with fields, Maps and Sets in reverse order, and, if order has ever changed a result,
   * with the original order. Outcomes are cached, so they must depend only on the state and the event.
   */
  private confirm(one: NodeEventOutcome, again: (isMirrored: boolean) => NodeEventOutcome): void {
    const { keys, sites, mirror } = this
    const text = this.encodeOutcome(one)
    if (!mirror.orderMatters) {
      keys.isMirrored = true
      mirror.compare(text, () => this.encodeOutcome(again(true)))
      keys.isMirrored = false
      if (!mirror.orderMatters) return
    }
    if (this.encodeOutcome(again(false)) !== text)
      throw new PlainStyleError(
        sites[one.node.node].id,
        `the same event in the same state had two different results, so the process depends on something outside of its state; ${PLAIN_STATE_ADVICE}`,
      )
  }

  private uncaught(site: ExploredNode, error: unknown): string {
    const text = error instanceof Error ? error.message : String(error)
    // Match the JavaScript engines' errors for access to a `#private` field, which a field-by-field copy of the process lacks.
    const hidden = error instanceof TypeError && /private (member|field|name|method)/i.test(text)
    if (hidden)
      throw new PlainStyleError(site.id, `a private field cannot be copied (${text}); ${PLAIN_STATE_ADVICE}`)
    return appendErrorHint(appendLocation(text, findThrowLocation(error)), error, false)
  }

  /** Returns the active timers that may still expire. The others cannot affect later events. */
  private pending(set: ReadonlySet<string>, local: LocalState, event: LocalEvent): readonly string[] {
    const fired = this.fired(local, event)
    const mayFire = (budget: number): boolean => budget >= 0 && fired[budget] < this.timers.each[budget]
    return [...set].filter((name) => mayFire(this.timers.of(name))).sort()
  }

  private fired(local: LocalState, event: LocalEvent): readonly number[] {
    if (event.kind !== 'timeout') return local.fired
    const budget = this.timers.of(event.timer)
    return local.fired.map((count, i) =>
      i === budget && this.timers.each[i] !== Infinity ? count + 1 : count,
    )
  }

  private indexOf(id: string): number {
    return this.sites.findIndex((site) => site.id === id)
  }

  /** Returns the one shared `LocalState` object with this content, and creates it if it is new. */
  intern(content: LocalStateFields): LocalState {
    const { node, process, timers, fired, disk, asked, open, failure } = content
    const { keys } = this
    const safe = keys.of(disk.safe)
    const seen = disk.seen === disk.safe ? safe : keys.of(disk.seen)
    const key = `${keys.of(process)}${keys.of([node, timers, fired, asked, open, failure])}${seen}${seen === safe ? '' : safe}`
    let local = this.known.get(key)
    if (local === undefined) {
      local = new LocalState(this.known.size, content)
      this.known.set(key, local)
      this.all.push(local)
      keys.countEntry(key, LOCAL_STATE_BYTES)
    }
    return local
  }
}

/** Returns the content of a state, so that a changed copy can be made. */
export function getLocalStateFields(local: LocalState): LocalStateFields {
  const { node, process, timers, fired, disk, asked, open, failure } = local
  return { node, process, timers, fired, disk, asked, open, failure }
}

function getEventKey(event: LocalEvent): string {
  switch (event.kind) {
    case 'deliver':
      return `d${event.message}`
    case 'timeout':
      return `t${event.timer}`
    default:
      return event.kind
  }
}
