import type { Check, CheckResult, MessageView, NodeView } from 'seedbed'
import type { Answer, Failover, Position, View } from '../messages.js'
import { settles } from 'seedbed/protocols/journal'
import { retriesAnswered } from '../../replicated-log/progress.js'
import { settingOf } from '../../common/setting-of.js'
import { guarantee } from '../../common/kinds.js'
import { attributed } from '../../common/late-findings.js'

/**
 * Checks that a view has one primary forever, because its number distinguishes the old primary from the new one.
 * @internal
 */
export const onePrimaryAView: Check = {
  name: 'one-primary-a-view',
  kind: 'guarantee',
  monitor: () => {
    const primaries = new Map<number, string>()
    return {
      kinds: ['primary'],
      noted({ id }, _kind, { view }: { readonly view: number }) {
        const other = primaries.get(view) ?? id
        primaries.set(view, other)
        return other === id ? undefined : `${other} and ${id} were both primary of view ${view}`
      },
    }
  },
}

/** A view of primary–backup replication, or a chain. */
type AnyView = { readonly number: number } & (
  | { readonly primary: string; readonly backups: readonly string[] }
  | { readonly servers: readonly string[]; readonly tail: string }
)

/** Returns the server that receives writes. */
const headOf = (view: AnyView): string => ('primary' in view ? view.primary : view.servers[0])

/** Returns all servers of a view, including those that still catch up. */
const serversOf = (view: AnyView): readonly string[] =>
  'primary' in view ? [view.primary, ...view.backups] : view.servers

/** The service that creates the views. */
interface Service {
  readonly view: AnyView
  /** The servers that hold every acknowledged write. */
  readonly inSync: readonly string[]
}

/**
 * Checks that views follow the pings that the view service receives. A server that sends pings stays in the view. A
 * silent one leaves it, if a server in sync can replace it. A primary, or the head of a chain, must be in sync, even if
 * an operator chose it. Times are those of the view service's clock.
 *
 * @param silence - the time after which a silent server counts as dead, ms. Default: the option of the service, or 150
 *   for a service without it
 * @param automatic - whether the view service replaces a primary by itself
 * @internal
 */
export const viewsFollowPings = ({
  silence: given,
  automatic = true,
}: { readonly silence?: number; readonly automatic?: boolean } = {}): Check => ({
  name: 'views-follow-pings',
  kind: 'conformance',
  monitor(run) {
    const { nodes } = run
    const heard = new Map<string, number>()
    let incarnation = -1
    let started = 0
    let silence = given ?? 150
    let members: readonly string[] = []
    /** The time at which a silent server should have left the view. */
    let due: number | undefined
    /** The server that an operator has just chosen as the primary. */
    let chosen: string | undefined
    /**
     * The first view with a primary that was not in sync. It is reported last, because other checks describe the
     * consequences.
     */
    let unfit: string | undefined
    const [{ id: service }] = nodes
    const age = (server: string, now: number): number => now - (heard.get(server) ?? started)

    const overdue = ({ view, inSync }: Service, now: number): string | undefined => {
      const isSilent = (id: string): boolean => age(id, now) >= silence * 2
      const mayChange = automatic || !isSilent(headOf(view))
      const silent = mayChange ? serversOf(view).find(isSilent) : undefined
      const next = inSync.find((id) => heard.has(id) && age(id, now) < silence / 2)
      if (silent === undefined || next === undefined) due = undefined
      else due ??= now
      if (due === undefined || now - due <= silence) return undefined
      return `${service} has not heard ${silent} for ${Math.round(age(silent!, now))} ms and keeps it in view ${view.number}, although ${next} is in sync`
    }

    return {
      kinds: ['operator'],
      noted(_node, _kind, { to, done }: Failover & { readonly done: boolean }) {
        if (done) chosen = to
      },
      received({ from, to, body }: MessageView<{ readonly type: string }>) {
        if (to === service && body.type === 'ping') heard.set(from, nodes[0].monotonic!())
      },
      changed(node: NodeView<Service>) {
        if (node.id !== service || node.process === null) return undefined
        const now = node.monotonic!()
        const { view } = node.process
        const head = headOf(view)
        if (!node.process.inSync.includes(head))
          unfit ??= attributed(
            run,
            `${service} made ${head} primary of view ${view.number}, which was not in sync`,
          )
        const present = serversOf(view)
        if (node.incarnation !== incarnation) {
          incarnation = node.incarnation
          started = now
          silence = given ?? settingOf(node, 'silence') ?? 150
          heard.clear()
          members = present
          due = undefined
          chosen = undefined
        }
        const wanted = chosen
        chosen = undefined
        if (wanted !== undefined && wanted !== head)
          return `${service} accepted ${wanted} as primary from an operator, and ${head} is still primary`
        const removed = members.find(
          (id) => !present.includes(id) && heard.has(id) && age(id, now) < silence / 2,
        )
        members = present
        if (removed === undefined) return overdue(node.process, now)
        return `${service} left ${removed} out of view ${view.number}, ${Math.round(age(removed, now))} ms after it had heard ${removed}`
      },
      end: (): CheckResult =>
        unfit === undefined ? { verdict: 'pass' } : { verdict: 'fail', message: unfit },
    }
  },
})

/** The number of times `silence` after which every view service must have replaced a primary. */
const PATIENCE = 6

/**
 * Checks that a primary is replaced when it has been silent for long while a server in sync sends pings. `recovers`
 * cannot show this, because all servers return after the faults.
 */
export const silentPrimariesAreReplaced: Check = {
  name: 'silent-primaries-are-replaced',
  kind: 'guarantee',
  monitor({ nodes: [service] }) {
    const heard = new Map<string, number>()
    /** The view and the incarnation of the service, and the time for which it could have replaced the primary since, ms. */
    let waited = { situation: '', ms: 0, at: 0 }
    return {
      received({ from, to, body }: MessageView<{ type?: string } | undefined>) {
        if (to !== service.id || body?.type !== 'ping') return undefined
        const { view, inSync, settings } = service.process as Partial<Service> & {
          settings?: { failover?: string }
        }
        if (view === undefined || settings?.failover === 'operator') return undefined
        const now = service.monotonic!()
        const head = headOf(view)
        const silence = settingOf(service, 'silence') ?? 150
        const situation = `${service.incarnation} ${view.number}`
        if (from === head || situation !== waited.situation) waited = { situation, ms: 0, at: now }
        const gap = now - (heard.get(from) ?? -Infinity)
        heard.set(from, now)
        if (from === head || !inSync?.includes(from)) return undefined
        // Only time in which pings of a successor arrive counts, because the service may be paused or cut off.
        if (gap >= 0 && gap < silence) waited.ms += Math.min(gap, now - waited.at)
        waited.at = now
        return waited.ms > PATIENCE * silence
          ? `${service.id} has not heard ${head} for ${Math.round(waited.ms)} ms and keeps it as primary, although ${from} is in sync`
          : undefined
      },
    }
  },
}

interface Server {
  readonly view: AnyView
  readonly copy?: {
    readonly last: Position
    /** In a chain: the last position that is known to have reached the tail. */
    readonly clean?: { readonly last: Position }
  }
}

/**
 * Checks that after the faults, all servers are in one view and have caught up. In a chain, the last server must be the
 * tail, and all must know that it has their log.
 * @internal
 */
export const everyoneTakesPart: Check = guarantee(
  settles('everyone-takes-part', { within: 3_000 }, (nodes) => {
    const replicas = (nodes as readonly NodeView<Server>[]).filter(
      ({ process }) => process?.copy !== undefined,
    )
    const newest = replicas.map(({ process }) => process!.view).sort((a, b) => b.number - a.number)[0]
    const servers = serversOf(newest)
    const absent = replicas.find(({ id }) => !servers.includes(id))
    if (absent !== undefined) return `${absent.id} was not in view ${newest.number}`
    if ('tail' in newest && newest.tail !== servers.at(-1))
      return `${servers.at(-1)} stood behind the tail of view ${newest.number} and had not become the tail`
    const behind = replicas.find(({ process }) => process!.copy!.last.view !== newest.number)
    if (behind !== undefined) return `${behind.id} had not caught up in view ${newest.number}`
    const unsure = replicas.find(({ process }) => {
      const { last, clean } = process!.copy!
      return clean !== undefined && clean.last.index < last.index
    })
    return unsure && `${unsure.id} did not know that the tail of view ${newest.number} has its log`
  }),
)

type Answers = ReadonlyMap<string, Pick<Answer, 'serial' | 'index'>>

/** A primary, or a server of a chain. */
interface Answering {
  readonly copy?: { readonly answers: Answers; readonly clean?: { readonly answers: Answers } }
  readonly view?: Partial<View>
  /** The last index that each backup has confirmed. */
  readonly held?: ReadonlyMap<string, number>
}

/**
 * Returns the last command of a client that every server has, and that a server must therefore answer at once. In a
 * chain, the tail must have it.
 */
function carriedOut({ copy, view, held }: Answering, client: string): number | undefined {
  if (copy?.clean !== undefined) return copy.clean.answers.get(client)?.serial
  const answer = copy?.answers.get(client)
  const isHeld = answer && view?.backups?.every((backup) => (held?.get(backup) ?? 0) >= answer.index)
  return isHeld ? answer.serial : undefined
}

/** Checks that a client that retries an applied request gets an answer. @internal */
export const headAnswersRetries: Check = retriesAnswered({ within: 250, carriedOut })
