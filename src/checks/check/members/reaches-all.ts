import { interpretAsBoolean } from '../return-values.js'
import { BOOLEAN_OPTION, FUNCTION_OPTION } from '../../../engine/input/parse-options.js'
import {
  type Check,
  type CheckResult,
  type MessageView,
  type NodeView,
  type OperationStep,
  PASS,
  type RunView,
} from '../check.js'
import { isConfirmed } from '../confirmed.js'
import type { Operation } from '../../history/index.js'
import { DefinitionSite } from '../definition-site.js'
import { formatShortList, formatHistoryValue } from '../values.js'
import {
  formatTimeSinceFaults,
  listConnectedMembers,
  type MemberOptions,
  selectMembers,
  findUndecidedResult,
  getMemberState,
  parseMemberTimeLimit,
  createVacuousResult,
} from './members.js'
import type { DeferredCall, FromScenario, NoCall } from '../inference.js'

const CHECK_NAME = 'reaches-all'

interface ReachesAllOptions<R> extends MemberOptions {
  /** Returns whether a request is a write. Default: every request is a write. */
  readonly only?: (request: R) => boolean
  /**
   * Whether writes must survive restarts. With false, a member may lack writes from before its last start, and a write may be lost when
   * the member that acknowledged it goes down. Default: a run in which this matters is undecided.
   */
  readonly isDurable?: boolean
}

/** @hidden See `DeferredCall`. */
export function reachesAll<_>(...none: NoCall): DeferredCall
/**
 * Checks that each write or message that a client saw acknowledged is on every member, `within` ms after the last effect of a fault. Each write needs an
 * id of its own, and no later request may overwrite it. A write with unknown outcome may be on any members. A write is not required if
 * only a member that stays down or partitioned has it.
 *
 * @param has - gets a member's state (the result of the cluster's `view` option, or the process) and a client's request. Returns whether
 * the member has that write
 * @throws InputError for an invalid option
 *
 * @example
 * ```ts
 * import { reachesAll } from 'seedbed/check'
 * reachesAll(({ seen }, { id }) => seen.includes(id), { isDurable: false }).name // => 'reaches-all'
 * ```
 * @public
 */
export function reachesAll<S = any, R = any>(
  has: (state: S, request: R) => unknown,
  options?: ReachesAllOptions<R>,
): Check<FromScenario<'state', S>>
export function reachesAll<S, R>(
  has: (state: S, request: R) => unknown,
  options: ReachesAllOptions<R> = {},
): Check {
  const within = parseMemberTimeLimit('reachesAll', has, '({ seen }, { id }) => seen.includes(id)', options, {
    only: FUNCTION_OPTION,
    isDurable: BOOLEAN_OPTION,
  })
  return {
    name: CHECK_NAME,
    origin: new DefinitionSite(has),
    // A pass already shows that `has` has returned both false and true. A copy that starts during a run would miss the writes.
    alteredData: false,
    readsNodes: true,
    needsClients: true,
    fairPhase: within,
    sharesPhase: true,
    monitor(run) {
      const writes = new WriteTracker(run, has, { ...options, within })
      return {
        operates: (_, step) => writes.operates(step),
        changed: (node) => writes.changed(node),
        received: (message) => writes.received(message),
        waits: () => writes.isAwaited(),
        end: () => writes.result(),
      }
    },
  }
}

interface TrackedWrite {
  readonly client: string
  readonly request: any
  readonly begun: number
  /** Whether the request is a write that some member lacked when it was sent. Undefined until that has been evaluated. */
  isTelling?: boolean
  /** The node assumed to have acknowledged the write: the sender of the last message that the client received while it waited. */
  answeredBy?: string
  acknowledged?: number
}

/** A member that lacks an acknowledged write. */
interface MissingWrite {
  readonly write: TrackedWrite
  readonly member: NodeView
  /** The member whose restart would explain the missing write, if writes are kept only in memory. */
  readonly started: NodeView | undefined
}

class WriteTracker {
  private readonly members: readonly NodeView[]
  private readonly open = new Map<string, TrackedWrite>()
  private readonly acknowledged: TrackedWrite[] = []
  /** For each member, how often it has been started, and the time at which its latest start finished. */
  private readonly starts = new Map<NodeView, { readonly incarnation: number; readonly at: number }>()

  constructor(
    private readonly run: RunView,
    private readonly has: (state: any, request: any) => unknown,
    private readonly options: ReachesAllOptions<any> & { readonly within: number },
  ) {
    this.members = selectMembers(run, options)
  }

  operates({ client, input, outcome, output }: OperationStep): void {
    const write = this.open.get(client)
    const now = this.run.now()
    if (outcome === undefined) return void this.open.set(client, { client, request: input, begun: now })
    if (write === undefined || !isConfirmed({ outcome, output } as Operation)) return
    write.acknowledged = now
    this.acknowledged.push(write)
  }

  received({ from, to }: MessageView): undefined {
    const write = this.open.get(to)
    if (write !== undefined && write.acknowledged === undefined) write.answeredBy = from
  }

  /**
   * Records member starts, and whether some member still lacks a write at the time that its client sends it. Only such writes count, so a
   * `has` callback that always returns true cannot make the check pass.
   */
  changed(node: NodeView): undefined {
    const { incarnation } = node
    if (
      this.starts.get(node)?.incarnation !== incarnation &&
      this.members.includes(node) &&
      getMemberState(node) !== undefined
    )
      this.starts.set(node, { incarnation, at: this.run.now() })
    const write = this.open.get(node.id)
    const { only = () => true } = this.options
    if (write === undefined || write.isTelling !== undefined) return
    const running = this.members.filter((member) => getMemberState(member) !== undefined)
    write.isTelling =
      interpretAsBoolean(only(write.request)) &&
      (running.length === 0 || running.some((member) => this.lacks(member, write)))
  }

  isAwaited(): boolean {
    const { run, members, options } = this
    if (
      findUndecidedResult(CHECK_NAME, run, members, members.length === 1 ? 1 : 2) !== undefined ||
      this.writes.length === 0
    )
      return run.now() < run.fairPhase!.from + options.within
    return this.gaps().some(({ write }) => !this.isDue(write))
  }

  result(): CheckResult {
    const { run, members, writes, acknowledged } = this
    const obstacle = findUndecidedResult(CHECK_NAME, run, members, members.length === 1 ? 1 : 2)
    if (obstacle !== undefined) return obstacle
    if (acknowledged.length === 0) return createVacuousResult(CHECK_NAME, 'no request was acknowledged')
    if (writes.length === 0)
      return createVacuousResult(
        CHECK_NAME,
        'each acknowledged request was no write, or every member had it before it was sent',
      )
    const gaps = this.gaps().filter(({ write }) => this.isDue(write))
    const certain = gaps.filter(({ started }) => started === undefined || this.options.isDurable === true)
    if (certain.length > 0) return { verdict: 'fail', message: this.describe(certain) + this.hint() }
    if (gaps.length === 0) return PASS
    const question = `${gaps[0].started!.id} has started since. Must writes survive restarts? Give reachesAll the option isDurable: true or false`
    return { verdict: 'undecided', reason: `${CHECK_NAME}: ${this.describe(gaps)}. ${question}` }
  }

  private hint(): string {
    const members = listConnectedMembers(this.run, this.members)
    const isNowhere = this.writes.every((write) => members.every((member) => this.lacks(member, write)))
    return isNowhere
      ? '. No member has any write: does the function of reachesAll read the right fields?'
      : ''
  }

  private get writes(): TrackedWrite[] {
    return this.acknowledged.filter(({ isTelling }) => isTelling)
  }

  private lacks(member: NodeView, { request }: TrackedWrite): boolean {
    return !interpretAsBoolean(this.has(getMemberState(member), request))
  }

  private isDue({ acknowledged }: TrackedWrite): boolean {
    return (
      Math.round(this.run.now() - Math.max(acknowledged!, this.run.fairPhase!.from)) >= this.options.within
    )
  }

  private gaps(): MissingWrite[] {
    const members = listConnectedMembers(this.run, this.members)
    // A write may be missing everywhere if the member that acknowledged it stays down or partitioned. This does not apply to a member that
    // leaves the cluster, which must hand its writes over first.
    const isCutOff = ({ answeredBy }: TrackedWrite): boolean =>
      this.members.some((one) => one.id === answeredBy && !members.includes(one) && !one.isAbsent)
    const owed = this.writes.filter(
      (write) => !isCutOff(write) || members.some((member) => !this.lacks(member, write)),
    )
    const gaps = owed.flatMap((write) =>
      members
        .filter((member) => this.lacks(member, write))
        .map((member) => ({ write, member, started: this.startedAfter(write, member) })),
    )
    return this.options.isDurable === false ? gaps.filter(({ started }) => started === undefined) : gaps
  }

  /**
   * Returns the member whose restart could explain why `member` lacks an in-memory write: `member` itself if it started after the write
   * began, or else the acknowledging member if that has gone down since.
   */
  private startedAfter({ begun, answeredBy }: TrackedWrite, member: NodeView): NodeView | undefined {
    if (this.starts.get(member)!.at > begun) return member
    const origin = this.members.find(({ id }) => id === answeredBy)
    if (origin === undefined) return undefined
    const start = this.starts.get(origin)
    return origin.up && start?.incarnation === origin.incarnation && start.at <= begun ? undefined : origin
  }

  private describe(gaps: readonly MissingWrite[]): string {
    const { write } = gaps[0]
    const lacking = gaps.filter((gap) => gap.write === write).map(({ member }) => member.id)
    const others = new Set(gaps.map((gap) => gap.write)).size - 1
    return (
      `${write.answeredBy ?? write.client} acknowledged ${formatHistoryValue(write.request)} at ${Math.round(write.acknowledged!)} ms, ` +
      `but ${formatShortList(lacking)} still lacked it ${formatTimeSinceFaults(this.run)}${others > 0 ? ` (further such writes: ${others})` : ''}`
    )
  }
}
