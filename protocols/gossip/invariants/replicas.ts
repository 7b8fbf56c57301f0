import { type Check, invariant, type MessageView, type NodeId, type NodeView, type RunView } from 'seedbed'
import {
  type AccountRequest,
  type CrdtReplica,
  type ReadRequest,
  REFUSED,
  type ShoppingListRequest,
  type ShoppingListValue,
} from '../replica.js'
import type { VectorClock } from '../vector-clock.js'
import { structureKey } from 'seedbed/check'
import { sameJsonText } from '../../common/same-json-text.js'
import { guarantee } from '../../common/kinds.js'
import { pairCalls } from '../../common/replies.js'
import { nodeOf } from '../../common/nodes.js'

/** An update that a replica has carried out. @public */
interface Update<R = unknown> {
  readonly replica: NodeId
  /** The clock of the replica, including this update. */
  readonly clock: VectorClock
  readonly request: R
}

/** A request to change data that a replica has not yet carried out. */
interface Pending<R> {
  readonly call: string
  readonly request: R
}

/** The state of a replica, as checks follow it. */
interface Replica<R> {
  incarnation: number
  /** The number of its own updates. */
  count: number
  pending: Pending<R>[]
}

/** Returns whether the replica that made `later` knew `earlier`, or whether both are the same. */
export function saw(later: Update, earlier: Update): boolean {
  return (later.clock[earlier.replica] ?? 0) >= earlier.clock[earlier.replica]
}

/**
 * Collects the updates of a run, and returns those that a replica knows. The requests show the updates, and the vector clocks of
 * the replicas show when they were carried out.
 */
export class KnownUpdates<R> {
  private readonly updates = new Map<string, Update<R>>()
  private readonly copies = new Map<NodeId, Replica<R>>()
  private readonly lastSeen = new Map<NodeId, unknown>()

  constructor(private readonly run: RunView) {}

  received({ from, to, kind, call, body }: MessageView<R | ReadRequest>): void {
    if (kind !== 'request' || (body as ReadRequest).f === 'read') return
    this.replicaOf(this.viewOf(to)).pending.push({ call: `${from} ${call}`, request: body as R })
  }

  /** Returns a message if a replica has answered a request without carrying it out. */
  sent({ from, to, kind, call, body, error }: MessageView): string | undefined {
    const view = this.viewOf(from)
    // If the server crashes with its answer, its disk shows after the restart whether it has carried out the request.
    if (kind !== 'reply' || view.process === null) return undefined
    this.follow(view)
    const replica = this.replicaOf(view)
    const index = replica.pending.findIndex((one) => one.call === `${to} ${call}`)
    if (index < 0) return undefined
    const [{ request }] = replica.pending.splice(index, 1)
    if (body === REFUSED || error !== undefined) return undefined
    return `${from} answered ${JSON.stringify(request)} of ${to}, but has not carried it out`
  }

  /** Returns the updates in this replica's copy; undefined if the copy has not changed or does not exist. */
  of(view: NodeView): readonly Update<R>[] | undefined {
    this.follow(view)
    const { state, clock = {} } = (view.process ?? {}) as Partial<CrdtReplica<unknown>>
    if (state === undefined || this.lastSeen.get(view.id) === state) return undefined
    this.lastSeen.set(view.id, state)
    return [...this.updates.values()].filter(
      ({ replica, clock: own }) => own[replica] <= (clock[replica] ?? 0),
    )
  }

  /**
   * Follows the clock of a replica. If an update is lost in a crash before any other replica knows it, the next update gets its
   * number.
   */
  private follow(view: NodeView): void {
    const { id, incarnation } = view
    const clock = (view.process as Partial<CrdtReplica> | null)?.clock
    if (clock === undefined) return
    const replica = this.replicaOf(view)
    const count = clock[id] ?? 0
    while (replica.count < count && replica.pending.length > 0) {
      const own = ++replica.count
      const { request } = replica.pending.shift()!
      this.updates.set(`${id}/${own}`, { replica: id, clock: { ...clock, [id]: own }, request })
    }
    replica.count = count
    if (replica.incarnation === incarnation) return
    replica.incarnation = incarnation
    replica.pending = []
  }

  private replicaOf({ id, incarnation }: NodeView): Replica<R> {
    const replica = this.copies.get(id) ?? { incarnation, count: 0, pending: [] }
    this.copies.set(id, replica)
    return replica
  }

  private viewOf(id: NodeId): NodeView {
    return nodeOf(this.run.nodes, id)
  }
}

/**
 * Makes a check that compares the value of a replica with the updates that it knows. Replicated data types are specified in this
 * way (S. Burckhardt et al., "Replicated data types: specification, verification, optimality", POPL 2014, §3).
 */
function specified<V, R>(
  name: string,
  wrong: (value: V, known: readonly Update<R>[]) => string | undefined,
): Check {
  return {
    name,
    monitor(run) {
      const updates = new KnownUpdates<R>(run)
      return {
        received(message: MessageView<R | ReadRequest>) {
          updates.received(message)
        },
        sent: (message) => updates.sent(message),
        changed(node) {
          const known = updates.of(node)
          if (known === undefined) return undefined
          const sentence = wrong((node.process as CrdtReplica<unknown, V>).value, known)
          return sentence === undefined ? undefined : `at ${node.id} ${sentence}`
        },
      }
    },
  }
}

/** Checks that a replica of an account shows the sum of all deposits and withdrawals that it knows, each counted once. @internal */
export const sumOfUpdates = guarantee(
  specified<number, AccountRequest>('sum-of-updates', (value, known) => {
    const sum = known.reduce((so, { request: { f, value: by } }) => (f === 'add' ? so + by : so - by), 0)
    return value === sum ? undefined : `the account shows ${value}, but the known updates add up to ${sum}`
  }),
)

/**
 * Checks that replicas with the same updates show the same value, whatever the order and number of their messages (M. Shapiro et
 * al., "Conflict-free Replicated Data Types", SSS 2011, §2).
 * @internal
 */
export const strongConvergence: Check = guarantee(
  invariant<CrdtReplica>('strong-convergence', () => {
    const shown = new Map<string, { readonly id: string; readonly value: string }>()
    const lastSeen = new Map<string, unknown>()
    return ({ id, process }): string | void => {
      if (process === null || !('state' in process) || lastSeen.get(id) === process.state) return
      lastSeen.set(id, process.state)
      const updates = structureKey(process.clock)
      const value = JSON.stringify(process.value)
      const other = shown.get(updates) ?? { id, value }
      shown.set(updates, other)
      if (!sameJsonText(other.value, value))
        return `${other.id} and ${id} know the same updates, but one shows ${other.value} and the other ${value}`
    }
  }),
)

/** Returns the keys with a known addition that no known removal had seen. */
function additionsLeft(known: readonly Update<ShoppingListRequest>[], add: string, remove: string): string[] {
  const keyOf = ({ request }: Update<ShoppingListRequest>) => ('key' in request ? request.key : undefined)
  const removals = known.filter(({ request: { f } }) => f === remove)
  const left = known.filter(
    (one) =>
      one.request.f === add &&
      !removals.some((removal) => keyOf(removal) === keyOf(one) && saw(removal, one)),
  )
  return [...new Set(left.map((one) => keyOf(one)!))].sort()
}

/**
 * Checks that a set or a map contains exactly the elements that were added and not removed since. A removal affects only
 * additions that it had seen.
 * @internal
 */
export const addsWin = guarantee(
  specified<ShoppingListValue, ShoppingListRequest>('adds-win', ({ shoppers, items }, known) => {
    const parts = [
      ['shoppers', shoppers, additionsLeft(known, 'join', 'leave')],
      ['items', Object.keys(items), additionsLeft(known, 'put', 'remove')],
    ] as const
    for (const [part, shown, due] of parts) {
      const lost = due.find((key) => !shown.includes(key))
      if (lost !== undefined)
        return `${lost} is not among the ${part}, although it was not removed after its last addition`
      const back = shown.find((key) => !due.includes(key))
      if (back !== undefined)
        return `${back} is among the ${part}, although it was removed after every addition`
    }
    return undefined
  }),
)

/** Returns whether this value was written, and no known write had seen that write. */
function mayShow(value: string | null, writes: readonly Update<ShoppingListRequest>[]): boolean {
  return writes.some(
    (one) =>
      'value' in one.request &&
      one.request.value === value &&
      !writes.some((other) => other !== one && saw(other, one)),
  )
}

/** Checks that a write replaces a value that its writer has seen, whatever the clocks show. @internal */
export const newerWins = guarantee(
  specified<ShoppingListValue, ShoppingListRequest>('newer-wins', ({ title, items }, known) => {
    const names = known.filter(({ request }) => request.f === 'name')
    if (names.length > 0 && !mayShow(title, names)) return `the title is "${title}", which has been replaced`
    for (const [key, value] of Object.entries(items)) {
      const puts = known.filter(({ request }) => request.f === 'put' && request.key === key)
      if (!mayShow(value, puts)) return `${key} is "${value}", which has been replaced`
    }
    return undefined
  }),
)

interface Asked {
  readonly request: AccountRequest | ReadRequest
  readonly value: unknown
}

/**
 * Checks that a replica answers with the value of its copy, and refuses a withdrawal exactly when its copy does not cover it.
 * @internal
 */
export const answersShowTheCopy: Check = {
  name: 'answers-show-the-copy',
  kind: 'guarantee',
  monitor({ nodes }) {
    const valueOf = (id: string): unknown => nodeOf<CrdtReplica>(nodes, id).process?.value
    const covers = (value: unknown, { value: amount }: AccountRequest): boolean => amount <= (value as number)
    return pairCalls(
      ({ to, body }: MessageView<AccountRequest | ReadRequest>): Asked => ({
        request: body,
        value: valueOf(to),
      }),
      ({ from, to, body, error }: MessageView, before) => {
        const value = valueOf(from)
        if (value === undefined || error !== undefined) return undefined
        const { request } = before
        const what = `${from} answered ${JSON.stringify(request)} of ${to} with ${JSON.stringify(body)}`
        if (request.f === 'withdraw') {
          const isCovered = covers(before.value, request)
          if (body === REFUSED)
            return isCovered && covers(value, request) ? `${what}, although its copy covers it` : undefined
          if ((body as number) < 0) return `${what}, although its copy did not cover it`
        }
        const key = structureKey(body)
        return key !== structureKey(value) && (request.f !== 'read' || key !== structureKey(before.value))
          ? `${what}, but its copy shows ${JSON.stringify(value)}`
          : undefined
      },
    )
  },
}
