import type {
  Check,
  CheckResult,
  FairPhase,
  Finding,
  MessageView,
  Monitor,
  NodeView,
  RunEnd,
  RunView,
  Sometimes,
  SometimesMonitor,
  Violation,
} from '../../checks/check/index.js'
import { findingOf, holds, isWrongAnswer, resultOf } from '../../checks/check/answers.js'
import { InputError, runningPackage, thrownAt } from '../../engine/input/index.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import {
  type MissingHandlerError,
  type SimNode,
  toMillis,
  type World,
  type WorldListener,
} from '../../engine/kernel/index.js'
import { CurrentNodeView, messageOf } from './node-view.js'
import {
  violationOfCheck,
  violationOfError,
  beginWatching,
  judgeUnreachable,
  UNREACHABLE,
  type Unreachable,
  violationOfRun,
} from './violations.js'
import { waitsOf } from './waits.js'

/** A function of a monitor, with the name of its check. */
interface NamedCall<Call> {
  readonly name: string
  readonly call: Call
}

type CheckHook<K extends keyof Monitor> = NamedCall<NonNullable<Monitor[K]>>

type StateHook<K extends keyof SometimesMonitor> = NamedCall<NonNullable<SometimesMonitor[K]>>

/** A function that receives facts of these kinds, or of all kinds. */
type Receiving<Call> = NamedCall<Call> & { readonly kinds: readonly string[] | undefined }

type ReceivingCheck = Receiving<NonNullable<Monitor['noted']>>

type ReceivingState = Receiving<NonNullable<SometimesMonitor['noted']>>

interface ReceiversOfKind {
  readonly checks: readonly ReceivingCheck[]
  readonly states: readonly ReceivingState[]
}

/** Checks a node after one of its events. Returns a violation, or whether a state is reached. */
type NodeCheck = (node: NodeView) => Finding

type NodePredicate = (node: NodeView) => boolean

/** Checks a message in the same way. */
type MessageCheck = (message: MessageView) => Finding

type MessagePredicate = (message: MessageView) => boolean

/** Runs all checks of one run. The first violation ends the run. */
export class Monitors {
  readonly violations: Violation[] = []
  readonly undecided: string[] = []
  readonly reached = new Set<string>()
  /** The states that are recognised by notes which the processes need not write. */
  readonly optionalStates: string[] = []
  /** The error of the first check that returned a value of the wrong type. The run cannot be judged. */
  unusable: InputError | undefined
  private readonly views: CurrentNodeView[]
  /** The version of each node at its last check. */
  private readonly versions: number[]
  private changed: NamedCall<NodeCheck>[] = []
  /** The functions to call after a write to disk, including those that are called after every event, in the order of the checks. */
  private wrote: NamedCall<NodeCheck>[] = []
  private noted: ReceivingCheck[] = []
  private messages: { sent: NamedCall<MessageCheck>[]; received: NamedCall<MessageCheck>[] } = {
    sent: [],
    received: [],
  }
  private waiting: CheckHook<'waits'>[] = []
  private readonly operating: ((isBegun: boolean) => void)[] = []
  private readonly ending: CheckHook<'end'>[] = []
  private stateChanged: NamedCall<NodePredicate>[] = []
  private stateWrote: NamedCall<NodePredicate>[] = []
  private stateNoted: ReceivingState[] = []
  private stateMessages: { sent: NamedCall<MessagePredicate>[]; received: NamedCall<MessagePredicate>[] } = {
    sent: [],
    received: [],
  }
  private stateEnding: StateHook<'end'>[] = []
  /** The receivers of each kind of fact. */
  private readonly receiversByKind = new Map<string, ReceiversOfKind>()
  private readonly byName = new Map<string, Monitor>()
  private fairPhase: FairPhase | undefined

  constructor(
    private readonly world: World,
    checks: readonly Check[],
    sometimes: readonly Sometimes[],
  ) {
    this.views = world.nodes.map((node) => new CurrentNodeView(node, () => world.now))
    this.versions = this.views.map(() => -1)
    const run = this.view()
    for (const check of checks) {
      const { name } = check
      const monitor = beginWatching('checks', check, run)
      this.byName.set(name, monitor)
      if (monitor.changed) {
        const entry = { name, call: monitor.changed.bind(monitor) }
        this.changed.push(entry)
        this.wrote.push(entry)
      }
      if (monitor.wrote) this.wrote.push({ name, call: monitor.wrote.bind(monitor) })
      if (monitor.noted) this.noted.push({ name, kinds: monitor.kinds, call: monitor.noted.bind(monitor) })
      if (monitor.sent) this.messages.sent.push({ name, call: monitor.sent.bind(monitor) })
      if (monitor.received) this.messages.received.push({ name, call: monitor.received.bind(monitor) })
      const waits = waitsOf(check, monitor, run)
      if (waits) this.waiting.push({ name, call: waits })
      if (monitor.operates) this.operating.push(monitor.operates.bind(monitor))
      if (monitor.end) this.ending.push({ name, call: monitor.end.bind(monitor) })
    }
    for (const state of sometimes) {
      const { name } = state
      const monitor = beginWatching('sometimes', state, run)
      if (state.isOptional || (monitor.noted && state.notesMayLack)) this.optionalStates.push(name)
      if (monitor.changed) {
        const entry = { name, call: monitor.changed.bind(monitor) }
        this.stateChanged.push(entry)
        this.stateWrote.push(entry)
      }
      if (monitor.wrote) this.stateWrote.push({ name, call: monitor.wrote.bind(monitor) })
      if (monitor.noted)
        this.stateNoted.push({ name, kinds: monitor.kinds, call: monitor.noted.bind(monitor) })
      if (monitor.sent) this.stateMessages.sent.push({ name, call: monitor.sent.bind(monitor) })
      if (monitor.received) this.stateMessages.received.push({ name, call: monitor.received.bind(monitor) })
      if (monitor.end) this.stateEnding.push({ name, call: monitor.end.bind(monitor) })
    }
  }

  /** Called when a node has handled an event, or has gone down. */
  nodeChanged(node: SimNode): void {
    const view = this.views[node.index]
    view.events++
    const { version } = view
    const wrote = version !== this.versions[node.index]
    this.versions[node.index] = version
    const acting = this.world.turn.beginLooking()
    this.runChecks(wrote ? this.wrote : this.changed, view, node)
    this.testStates(wrote ? this.stateWrote : this.stateChanged, view, node)
    this.world.turn.endLooking(acting)
  }

  private runChecks(entry: NamedCall<NodeCheck>[], view: NodeView, node: SimNode): void {
    for (const { name, call } of entry) {
      try {
        const answer = call(view)
        if (answer !== undefined) this.found(name, answer, node)
      } catch (error) {
        this.threw(name, error, node)
      }
    }
  }

  private testStates(entry: NamedCall<NodePredicate>[], view: NodeView, node: SimNode): void {
    for (const { name, call } of entry) {
      try {
        if (holds(call(view))) this.reach(name)
      } catch (error) {
        this.threw(name, error, node)
      }
    }
  }

  nodeNoted(node: SimNode, kind: string, data: unknown): void {
    if (kind === UNREACHABLE) judgeUnreachable(this, this.world, node, data as Unreachable)
    const view = this.views[node.index]
    const { checks, states } = this.receiversByKind.get(kind) ?? this.receiversOf(kind)
    const acting = this.world.turn.beginLooking()
    for (const { name, call } of checks) {
      try {
        const answer = call(view, kind, data)
        if (answer !== undefined) this.found(name, answer, node)
      } catch (error) {
        this.threw(name, error, node)
      }
    }
    for (const { name, call } of states) {
      try {
        if (holds(call(view, kind, data))) this.reach(name)
      } catch (error) {
        this.threw(name, error, node)
      }
    }
    this.world.turn.endLooking(acting)
  }

  /** Returns the functions that the world calls for each message, if any check needs messages. */
  messageListeners(): Pick<WorldListener, 'sent' | 'received'> {
    const hasListeners = (when: 'sent' | 'received'): boolean =>
      this.messages[when].length > 0 || this.stateMessages[when].length > 0
    return {
      ...(hasListeners('sent') && { sent: (from, to, payload) => this.message(true, from, to, payload) }),
      ...(hasListeners('received') && {
        received: (from, to, payload) => this.message(false, from, to, payload),
      }),
    }
  }

  private message(isSent: boolean, from: number, to: number, payload: unknown): void {
    const { nodes } = this.world
    const node = nodes[isSent ? from : to]
    const message = messageOf(nodes[from].name, nodes[to].name, payload)
    const acting = this.world.turn.beginLooking()
    for (const { name, call } of isSent ? this.messages.sent : this.messages.received) {
      try {
        const answer = call(message)
        if (answer !== undefined) this.found(name, answer, node)
      } catch (error) {
        this.threw(name, error, node)
      }
    }
    for (const { name, call } of isSent ? this.stateMessages.sent : this.stateMessages.received) {
      try {
        if (holds(call(message))) this.reach(name)
      } catch (error) {
        this.threw(name, error, node)
      }
    }
    this.world.turn.endLooking(acting)
  }

  private receiversOf(kind: string): ReceiversOfKind {
    const of = ({ kinds }: Receiving<unknown>): boolean => kinds === undefined || kinds.includes(kind)
    const receivers = { checks: this.noted.filter(of), states: this.stateNoted.filter(of) }
    this.receiversByKind.set(kind, receivers)
    return receivers
  }

  /** Called when faults have ended. */
  beginFairPhase(phase: FairPhase): void {
    this.fairPhase = phase
  }

  /** Is called when an operation of a client begins, and when it ends. */
  readonly operates = (isBegun: boolean): void => {
    for (const call of this.operating) call(isBegun)
  }

  /** Returns whether a check waits for an event. */
  wait(): boolean {
    const acting = this.world.turn.beginLooking()
    const waits = this.waiting.some(({ name, call }) => {
      try {
        return holds(call())
      } catch (error) {
        this.threw(name, error)
        return false
      }
    })
    this.world.turn.endLooking(acting)
    return waits
  }

  private found(check: string, answer: Finding, node: SimNode): void {
    const message = findingOf(answer)
    if (message === undefined) return
    const details = this.byName.get(check)?.detailsOfFinding?.()
    this.add({ check, message, ...(details !== undefined && { details }) }, node)
  }

  violated(check: string, message: string, node?: SimNode): void {
    this.add({ check, message }, node)
  }

  /** Reports an error of the user's code as a violation. The message names the line that threw. */
  uncaught(check: string, who: string, error: unknown, node?: SimNode): void {
    // A ready-made fault has found that it does not fit its node.
    if (error instanceof Error && 'isUnusable' in error) this.unusable ??= error as unknown as InputError
    // If source maps are active, the first access to a stack runs code of the host.
    this.add(
      outsideHandlers(() => violationOfError(check, who, error, node)),
      node,
    )
  }

  /** Reports a handler that does not return. The message names the line of its loop. */
  endless(error: Error, node: SimNode): void {
    const at = thrownAt(error)
    const inside = runningPackage(error)
    const where = inside === undefined ? at && `at ${at.place}` : `in ${inside}`
    const message = `${node.id} does not return from the loop${where === undefined ? '' : ` ${where}`}: ${error.message}`
    this.add({ check: 'handlers-return', message, ...at }, node)
  }

  missingHandler(error: MissingHandlerError, node: SimNode): void {
    const at = outsideHandlers(() => thrownAt(error))
    const message = error.message + (at === undefined ? '' : `. ${error.origin} at ${at.place}`)
    this.add({ check: 'no-uncaught-errors', message, ...at }, node)
  }

  add(violation: Violation, node?: SimNode): void {
    const { check, message, ...thrown } = violation
    const at = toMillis(this.world.now)
    this.violations.push({ check, message, at, ...(node && { node: node.id }), ...thrown })
    this.world.stop()
  }

  /** Calls the checks that judge the whole run, unless a violation has ended it early. */
  end(run: RunEnd): void {
    const acting = this.world.turn.beginLooking()
    this.checkAtEnd(run)
    this.world.turn.endLooking(acting)
  }

  private checkAtEnd(run: RunEnd): void {
    for (const { name, call } of this.stateEnding) {
      try {
        if (holds(call(run))) this.reach(name)
      } catch (error) {
        this.threw(name, error)
      }
    }
    if (this.violations.length > 0) return
    for (const { name, call } of this.ending) {
      try {
        this.judged(name, resultOf(call(run)))
      } catch (error) {
        this.threw(name, error)
      }
    }
  }

  private judged(check: string, result: CheckResult): void {
    if (result.verdict === 'undecided') this.undecided.push(result.reason)
    if (result.verdict !== 'fail') return
    this.violations.push(violationOfRun(check, result))
  }

  /**
   * Reports an error of a check, which is not an error of the checked process. The check is not called again, because its state may be
   * invalid.
   */
  private threw(check: string, error: unknown, node?: SimNode): void {
    if (isWrongAnswer(error)) this.unusable ??= this.wrongAnswer(check, error, node)
    this.add(
      outsideHandlers(() => violationOfCheck(check, error, node)),
      node,
    )
    const others = (entry: { readonly name: string }): boolean => entry.name !== check
    this.changed = this.changed.filter(others)
    this.wrote = this.wrote.filter(others)
    this.noted = this.noted.filter(others)
    this.waiting = this.waiting.filter(others)
    const { sent, received } = this.messages
    this.messages = { sent: sent.filter(others), received: received.filter(others) }
    this.dropState(check)
  }

  private wrongAnswer(check: string, { message }: Error, node?: SimNode): InputError {
    const when = `at ${toMillis(this.world.now)} ms${node === undefined ? '' : `, on ${node.id}`}`
    return new InputError('checks', `the check ${check} ${message} (${when})`, '')
  }

  private view(): RunView {
    const fairPhase = (): FairPhase | undefined => this.fairPhase
    return {
      nodes: this.views,
      now: () => toMillis(this.world.now),
      get fairPhase() {
        return fairPhase()
      },
    }
  }

  private reach(name: string): void {
    this.reached.add(name)
    this.dropState(name)
  }

  private dropState(name: string): void {
    const others = (entry: { readonly name: string }): boolean => entry.name !== name
    this.stateChanged = this.stateChanged.filter(others)
    this.stateWrote = this.stateWrote.filter(others)
    this.stateNoted = this.stateNoted.filter(others)
    const { sent, received } = this.stateMessages
    this.stateMessages = { sent: sent.filter(others), received: received.filter(others) }
    this.receiversByKind.clear()
    this.stateEnding = this.stateEnding.filter(others)
  }
}
