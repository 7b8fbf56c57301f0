import type { Visit } from '../model.js'
import { encodeActionKey, type WorldAction, type WorldState } from './world-state.js'
import {
  type Budgets,
  CRASH_BUDGET,
  DUPLICATION_BUDGET,
  LOSS_BUDGET,
  type WorldModelOptions,
} from './world-options.js'
import type { NodeEventOutcome, LocalState } from './local-state.js'
import type { LocalEvent } from './handlers.js'
import { type InFlightIndexes, addInFlight, removeInFlight } from './messages.js'
import type { WorldStateTables } from './world-space.js'

/**
 * Generates the successors of a state: first messages, in the order in which they were first sent, and then events of nodes, in the order
 * of nodes.
 */
export class Successors {
  private readonly asSet: boolean
  private readonly isSynchronous: boolean
  private readonly actions = new Map<string, WorldAction>()

  constructor(
    private readonly space: WorldStateTables,
    private readonly budgets: Budgets,
    { network = 'multiset', timing = 'asynchronous' }: WorldModelOptions,
  ) {
    this.asSet = network === 'set'
    this.isSynchronous = timing === 'synchronous'
  }

  /** Returns the states after all nodes have started, in order. There are several if a process draws random numbers. */
  initial(): WorldState[] {
    const { space, budgets } = this
    let states: WorldState[] = [
      {
        nodes: space.sites.map((site) => space.steps.blank(site)),
        flight: [],
        history: space.histories.none,
        ghosts: space.ghosts.initial,
        spent: budgets.nothingSpent,
      },
    ]
    for (const { index } of space.sites)
      states = states.flatMap((state) =>
        space.steps
          .outcomes(state.nodes[index], { kind: 'start' })
          .map((outcome) => this.next(state, outcome)),
      )
    return states
  }

  visit(state: WorldState, visit: Visit<WorldState, WorldAction>): void {
    const { flight, nodes } = state
    for (let i = 0; i < flight.length; i++)
      if (i === 0 || flight[i] !== flight[i - 1]) this.visitMessage(state, flight[i], visit)
    for (const node of nodes) this.visitNode(state, node, visit)
  }

  private visitMessage(state: WorldState, message: number, visit: Visit<WorldState, WorldAction>): void {
    const { space, budgets } = this
    const { to } = space.messages.all[message]
    const node = state.nodes[to]
    if (node.up) {
      const event: LocalEvent = { kind: 'deliver', message }
      const flight = this.asSet ? state.flight : removeInFlight(state.flight, message)
      const duplicates = !this.asSet && budgets.left(state.spent, DUPLICATION_BUDGET)
      this.each(node, event, state, (outcome, choice, spent) => {
        const { crashedAfter } = outcome
        const action = {
          kind: 'deliver',
          node: to,
          message,
          choice,
          ...toCrashAfterField(crashedAfter),
        } as const
        visit(this.action({ ...action, copy: false }), this.next(state, outcome, flight, spent))
        if (!duplicates) return
        const twice = budgets.spend(spent, DUPLICATION_BUDGET)
        visit(this.action({ ...action, copy: true }), this.next(state, outcome, state.flight, twice))
      })
    }
    if (budgets.left(state.spent, LOSS_BUDGET)) {
      const flight = removeInFlight(state.flight, message)
      const spent = budgets.spend(state.spent, LOSS_BUDGET)
      visit(this.action({ kind: 'lose', node: to, message }), { ...state, flight, spent })
    }
  }

  private visitNode(state: WorldState, node: LocalState, visit: Visit<WorldState, WorldAction>): void {
    const { space, budgets } = this
    const site = space.sites[node.node]
    if (node.failure !== null) return
    if (!node.up) {
      this.each(node, { kind: 'start' }, state, (outcome, choice, spent) => {
        const action = {
          kind: 'restart',
          node: site.index,
          choice,
          ...toCrashAfterField(outcome.crashedAfter),
        } as const
        visit(this.action(action), this.next(state, outcome, state.flight, spent))
      })
      return
    }
    const flight = this.isSynchronous ? [] : state.flight
    for (const timer of this.isSynchronous && this.mayArrive(state) ? [] : node.timers) {
      const budget = budgets.timer(timer)
      if (!budgets.left(state.spent, budget)) continue
      this.each(node, { kind: 'timeout', timer }, state, (outcome, choice, spent) => {
        const action = {
          kind: 'timeout',
          node: site.index,
          timer,
          choice,
          ...toCrashAfterField(outcome.crashedAfter),
        } as const
        visit(this.action(action), this.next(state, outcome, flight, budgets.spend(spent, budget)))
      })
    }
    if (site.role === 'client' && !node.open && node.asked < site.operations.length)
      this.each(node, { kind: 'invoke' }, state, (outcome, choice, spent) =>
        visit(
          this.action({ kind: 'invoke', node: site.index, operation: node.asked, choice }),
          this.next(state, outcome, state.flight, spent),
        ),
      )
    if (site.role === 'server' && budgets.left(state.spent, CRASH_BUDGET)) {
      const outcome: NodeEventOutcome = {
        node: space.steps.crashed(node),
        sent: [],
        clientEvents: [],
        notes: [],
      }
      const spent = budgets.spend(state.spent, CRASH_BUDGET)
      visit(this.action({ kind: 'crash', node: site.index }), this.next(state, outcome, state.flight, spent))
    }
  }

  /** Returns whether the arrival of any message would have an effect. */
  private mayArrive({ flight, nodes }: WorldState): boolean {
    const { messages, steps } = this.space
    return flight.some((message) => {
      const node = nodes[messages.all[message].to]
      if (!node.up) return false
      return steps.outcomes(node, { kind: 'deliver', message }).some((outcome) => !isNoOp(node, outcome))
    })
  }

  /** Calls `found` for each outcome of an event that changes something, including outcomes in which the node crashes in mid-handler. */
  private each(
    node: LocalState,
    event: LocalEvent,
    { spent }: WorldState,
    found: (outcome: NodeEventOutcome, choice: number, spent: readonly number[]) => void,
  ): void {
    const { space, budgets } = this
    space.steps.outcomes(node, event).forEach((outcome, choice) => {
      if (!isNoOp(node, outcome)) found(outcome, choice, spent)
    })
    const server = space.sites[node.node].role === 'server'
    if (!server || !budgets.betweenEffects || !budgets.left(spent, CRASH_BUDGET)) return
    const crashed = budgets.spend(spent, CRASH_BUDGET)
    space.steps.crashOutcomes(node, event).forEach((outcome, choice) => found(outcome, choice, crashed))
  }

  private next(
    state: WorldState,
    outcome: NodeEventOutcome,
    flight: InFlightIndexes = state.flight,
    spent: readonly number[] = state.spent,
  ): WorldState {
    const { space } = this
    const { node, sent, clientEvents } = outcome
    const nodes = state.nodes.slice()
    nodes[node.node] = node
    for (const message of sent) flight = addInFlight(flight, message, this.asSet)
    const { client } = space.sites[node.node]
    const history =
      clientEvents.length === 0 || !space.keepsHistory
        ? state.history
        : space.histories.after(state.history, client, clientEvents)
    return { nodes, flight, history, ghosts: space.ghosts.after(state.ghosts, outcome), spent }
  }

  /** Returns the object for an action. Equal actions share one object. */
  private action(action: WorldAction): WorldAction {
    const key = encodeActionKey(action)
    const known = this.actions.get(key)
    if (known !== undefined) return known
    this.actions.set(key, action)
    return action
  }
}

/**
 * Returns whether an event has no effect. An ignored message can stay in flight, as if it were late. Starts and timers always count as
 * steps.
 */
function isNoOp(before: LocalState, { node, sent, clientEvents, notes }: NodeEventOutcome): boolean {
  return node === before && sent.length === 0 && clientEvents.length === 0 && notes.length === 0
}

const toCrashAfterField = (crashedAfter: number | undefined): { crashAfter?: number } =>
  crashedAfter === undefined ? {} : { crashAfter: crashedAfter }

/**
 * Determines which actions commute. Actions at two different nodes do: each handler sees only its own node, removes only its own message
 * and adds others, and neither action disables the other. There are exceptions:
 *
 * - both use the same global budget, such as the number of crashes: the first may leave nothing for the second;
 * - both are at clients, and a history is kept: it records the order in which operations start and end;
 * - the model has ghost (history) variables: they observe the order of events;
 * - both concern the same message: one action may remove it;
 * - one is a timer, with `timing: 'synchronous'`: it waits for the messages, and removes those that remain.
 */
export class IndependenceRelation {
  constructor(
    private readonly space: WorldStateTables,
    private readonly budgets: Budgets,
    private readonly timing: WorldModelOptions['timing'],
  ) {}

  holds(one: WorldAction, other: WorldAction): boolean {
    if (one.node === other.node || this.space.ghosts.isKept) return false
    if (this.timing === 'synchronous' && (one.kind === 'timeout' || other.kind === 'timeout')) return false
    if (this.isClient(one) && this.isClient(other) && this.space.keepsHistory) return false
    return !this.spends(one).some((budget) => this.spends(other).includes(budget))
  }

  private isClient({ node }: WorldAction): boolean {
    return this.space.sites[node].role === 'client'
  }

  /**
   * Returns the global budgets (crashes, losses, duplicates, timer firings) that an action consumes. Messages need not be listed as a
   * shared resource: two actions on one message are both at its receiver, and so are already dependent.
   */
  private spends(action: WorldAction): readonly number[] {
    const spent: number[] = []
    if (action.kind === 'crash' || ('crashAfter' in action && action.crashAfter !== undefined))
      spent.push(CRASH_BUDGET)
    if (action.kind === 'lose') spent.push(LOSS_BUDGET)
    if (action.kind === 'deliver' && action.copy) spent.push(DUPLICATION_BUDGET)
    if (action.kind === 'timeout') {
      const budget = this.budgets.timer(action.timer)
      if (this.budgets.isShared(budget)) spent.push(budget)
    }
    return spent
  }
}
