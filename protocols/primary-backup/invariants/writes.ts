import type { Check, CheckResult, NodeView, RunView } from 'seedbed'
import type { Replica } from '../primary-backup.js'
import { checkWholeNumber } from '../../replicated-log/replicated-log.js'

/** A request that a primary has answered. */
export interface Answered {
  readonly view: number
  readonly client: string
  readonly serial: number
  readonly index: number
  readonly write: boolean
}

/** Acknowledged writes that the primary of a later view lacks. */
interface Loss {
  readonly view: number
  readonly primary: string
  readonly writes: readonly Answered[]
}

/** A primary with the last request of each client in its copy when its view began. */
interface Begun {
  readonly view: number
  readonly primary: string
  readonly serials: ReadonlyMap<string, number>
}

const lacks = ({ serials }: Begun, { client, serial }: Answered): boolean =>
  (serials.get(client) ?? -1) < serial

/** Compares the writes that primaries have acknowledged with the copies of later ones. */
export class LostWrites {
  private readonly acknowledged: Answered[] = []
  private readonly begun: Begun[] = []

  /** Records the start of a primary. Returns the acknowledged writes that it lacks. */
  begins({ id, process }: NodeView<Replica>, view: number): Loss | undefined {
    const serials = new Map([...process!.copy.answers].map(([client, { serial }]) => [client, serial]))
    const one: Begun = { view, primary: id, serials }
    this.begun.push(one)
    return lossOf(one, distinct(this.acknowledged.filter((write) => write.view <= view && lacks(one, write))))
  }

  /** Records an acknowledged write. Returns a loss if a later primary lacks it. */
  answers(answered: Answered): Loss | undefined {
    if (!answered.write) return undefined
    this.acknowledged.push(answered)
    const later = this.begun.find((one) => one.view > answered.view && lacks(one, answered))
    return later && lossOf(later, [answered])
  }
}

/** Returns each write once, although several servers or views may have acknowledged it. */
const distinct = (writes: readonly Answered[]): readonly Answered[] =>
  writes.filter(
    ({ client, serial }, i) =>
      i === writes.findIndex((one) => one.client === client && one.serial === serial),
  )

function lossOf({ view, primary }: Begun, writes: readonly Answered[]): Loss | undefined {
  return writes.length === 0 ? undefined : { view, primary, writes }
}

const countOf = (writes: number): string =>
  writes === 1 ? '1 acknowledged write' : `${writes} acknowledged writes`

const show = ({ client, serial, view }: Answered): string =>
  `request ${serial} of ${client}, acknowledged in view ${view}`

/**
 * Makes a check that counts the acknowledged writes that failovers lose, and fails if one loses more than `writes`.
 * With 0, it reports the number for every run with a loss.
 *
 * @throws RangeError when `writes` is not a whole number
 *
 * @example
 * ```ts
 * import { losesAtMost } from './writes.js'
 * losesAtMost({ writes: 0 }).name // => 'loses-few-writes'
 * ```
 * @internal
 */
export function losesAtMost({ writes: most }: { readonly writes: number }): Check {
  checkWholeNumber('writes', most, 0)
  return {
    name: 'loses-few-writes',
    kind: 'guarantee',
    monitor: () => {
      const lost = new LostWrites()
      const byView = new Map<number, Loss>()
      return {
        kinds: ['answered', 'primary'],
        noted(node: NodeView<Replica>, kind, data: Answered) {
          const loss = kind === 'answered' ? lost.answers(data) : lost.begins(node, data.view)
          if (loss === undefined) return undefined
          const before = byView.get(loss.view)?.writes ?? []
          byView.set(loss.view, { ...loss, writes: distinct([...before, ...loss.writes]) })
          return undefined
        },
        end(): CheckResult {
          const losses = [...byView.values()]
          if (losses.every(({ writes }) => writes.length <= most)) return { verdict: 'pass' }
          return { verdict: 'fail', message: losses.map(describeLoss).join('; '), details: losses }
        },
      }
    },
  }
}

const describeLoss = ({ view, primary, writes }: Loss): string =>
  `${primary} became primary of view ${view} without ${countOf(writes.length)}, the first of them ${show(writes[0])}`

/** Checks that an acknowledged write is in the state of every later primary. @internal */
export const acknowledgedWritesSurvive: Check = {
  name: 'acknowledged-writes-survive',
  kind: 'guarantee',
  monitor: () => {
    const lost = new LostWrites()
    return {
      kinds: ['answered', 'primary'],
      noted(node: NodeView<Replica>, kind, data: Answered) {
        if (kind === 'answered') return void lost.answers(data)
        const loss = lost.begins(node, data.view)
        if (loss === undefined) return undefined
        const { view, writes } = loss
        return `${node.id} becomes primary of view ${view} without ${countOf(writes.length)}: ${show(writes[0])}${writes.length > 1 ? ', and others' : ''}`
      },
    }
  },
}

/** Checks that after a new primary has begun, the old one acknowledges no write that the new one lacks. @internal */
export const deposedPrimariesCompleteNothing: Check = {
  name: 'deposed-primaries-complete-nothing',
  kind: 'guarantee',
  monitor: () => {
    const lost = new LostWrites()
    return {
      kinds: ['answered', 'primary'],
      noted(node: NodeView<Replica>, kind, data: Answered) {
        if (kind === 'primary') return void lost.begins(node, data.view)
        const loss = lost.answers(data)
        if (loss === undefined) return undefined
        return `${node.id} was replaced by ${loss.primary} in view ${loss.view}, which does not know ${show(data)} by ${node.id} since`
      },
    }
  },
}

/**
 * Checks that every member of a view has all writes that were acknowledged in it. Only then may any of them be
 * promoted.
 * @internal
 */
export const membersHoldAcknowledged: Check = {
  name: 'members-hold-acknowledged',
  kind: 'conformance',
  monitor: (run: RunView) => {
    /** For each view, the last index that its primary has acknowledged. */
    const acknowledged = new Map<number, number>()
    const lacking = ({ id, process }: NodeView<Replica>): string | undefined => {
      if (process?.copy === undefined) return undefined
      const { view, copy } = process
      const index = acknowledged.get(view.number) ?? 0
      if (copy.last.index >= index || ![view.primary, ...view.backups].includes(id)) return undefined
      return `${id} is in view ${view.number}, in which all entries up to index ${index} were acknowledged, and has the log up to ${copy.last.index}`
    }
    return {
      kinds: ['answered'],
      changed: lacking,
      noted(_node, _kind, { view, index }: Answered) {
        acknowledged.set(view, Math.max(index, acknowledged.get(view) ?? 0))
        const members = run.nodes.filter(
          ({ process }) => (process as Replica | null)?.view?.number === view,
        ) as NodeView<Replica>[]
        return members.map(lacking).find((found) => found !== undefined)
      },
    }
  },
}
