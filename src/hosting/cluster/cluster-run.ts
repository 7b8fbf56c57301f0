import { appendWarningCode, InputError } from '../../engine/input/index.js'
import type { HostEnv, NodeId } from '../../engine/kernel/index.js'
import { type ClusterRole, findMemberStatus } from '../../engine/kernel/member-state.js'
import { SetupFindings } from '../machine/setup-findings.js'

const CLUSTER_RUN_KEY = 'cluster'

export const isCurrentMember = (env: HostEnv, id: NodeId): boolean =>
  findMemberStatus(env.belongingsOf(id))?.isMember !== false

/** Records whether the start of a member exercises the options `versions` and `initial`. */
export function requireRoleOptions(
  env: HostEnv,
  { names, versions, initial = names.length }: ClusterRole,
): void {
  if (versions !== undefined) SetupFindings.of(env).requireVersions(names[0], versions, env.version)
  if (initial === names.length) return
  const late = names.slice(initial)
  const message = `cluster.initial leaves out ${late.join(', ')}, but none of them has joined in any run. Add scaling('${names[0]}', { between: [${initial}, ${names.length}] }) to the faults`
  SetupFindings.of(env).require(
    { code: 'cluster-option-unused', subject: late[0], message },
    late.includes(env.id),
  )
}

/** The state that a cluster's members and clients share during one run. */
export class ClusterRun {
  /** For each started member: the names of all members of its `cluster()` call, and the object that it last returned or exported. */
  readonly members = new Map<NodeId, { readonly names: readonly NodeId[]; instance?: unknown }>()
  /** The client calls received so far, for deduplication. The network may duplicate a call, even across a restart. */
  readonly calls = new Set<string>()
  hasFailed = false
  /** Whether clients choose members by their role. Otherwise they call every member that has the method. */
  choosesByRole = true
  /** The clients whose `memberClient` lacks the option `at`. */
  readonly defaultClients = new Set<NodeId>()
  setupError: InputError | undefined
  setupWarning: string | undefined
  /** The last problem of each role's `view` callback, by the role's first member. Null once the callback has returned a state. */
  private readonly viewProblems = new Map<NodeId, string | null>()
  private brokenView: string | undefined
  /** The message for a mistake in the user's test setup, such as a `view` callback that throws, or an invalid argument to `send`. */
  mistake: string | undefined
  /**
   * Possible setup errors, by the missing feature, such as an `onMessage` listener. An entry becomes null once any member provides that
   * feature. Otherwise its message is reported at the end of the run.
   */
  private readonly lacking = new Map<string, string | null>()

  static of(env: HostEnv): ClusterRun {
    const belongings = env.belongingsOf(env.nodes('server')[0])
    if (!belongings.has(CLUSTER_RUN_KEY)) belongings.set(CLUSTER_RUN_KEY, new ClusterRun())
    return belongings.get(CLUSTER_RUN_KEY) as ClusterRun
  }

  /** Records that a member lacks something, such as a listener. That is a usage error unless some member provides it during the run. */
  lacks(what: string, sentence: string): void {
    if (this.lacking.get(what) !== null) this.lacking.set(what, sentence)
  }

  has(what: string): void {
    this.lacking.set(what, null)
  }

  /** Records that the `view` callback of a starting member gave no state. */
  lacksState(role: NodeId, sentence: string): void {
    this.lacks(`view of ${role}`, sentence)
    if (this.viewProblems.get(role) !== null) this.viewProblems.set(role, sentence)
  }

  hasState(role: NodeId): void {
    this.has(`view of ${role}`)
    this.viewProblems.set(role, null)
  }

  /** Records that a `view` callback gave no state after its member had started. */
  reportBrokenView(sentence: string): void {
    this.brokenView ??= sentence
    this.mistake ??= sentence
  }

  rejectAsyncView(node: NodeId): void {
    const message = `the view of ${node} returned a promise, but must return an object such as { role, term }. Read the fields of the instance synchronously`
    this.setupError ??= Object.assign(new InputError('cluster.view', message), { isUnusable: true })
  }

  get viewProblem(): string | undefined {
    return this.brokenView ?? [...this.viewProblems.values()].find((sentence) => sentence !== null)
  }

  /** Returns the names of all members of each `cluster()` in which some started member has the method `method`. */
  membersWith(method: string): NodeId[] {
    return [...this.members.values()].flatMap(({ names, instance }) =>
      method in Object(instance) ? names : [],
    )
  }

  /**
   * Chooses the members that clients call when clusters are nested, such as gateways in front of storage nodes. Returns those of the
   * outermost cluster that has `method` or is still starting; undefined if there is none.
   */
  frontRoleWith(method: string, servers: readonly NodeId[]): readonly NodeId[] | undefined {
    const able = this.membersWith(method)
    const roles = servers.flatMap((id) => this.members.get(id) ?? []).map(({ names }) => names)
    const front = roles.findLast(
      (names) => able.includes(names[0]) || names.every((id) => this.members.get(id)?.instance === undefined),
    )
    const other = able.find((id) => !front!.includes(id))
    if (other !== undefined && able.includes(front![0]))
      this.setupWarning ??= appendWarningCode(
        'ambiguous-member-role',
        `memberClient calls "${method}" only on ${front!.join(', ')}, although ${other} has it too. Choose the members with the option among`,
      )
    return front
  }

  release(): void {
    this.members.clear()
  }

  /**
   * Returns the setup error that makes the run undecided, if any. Examples are messages without a listener, and a `view` callback that
   * never returns a state: checks skip such members, so the run would otherwise pass untested.
   */
  doubt(): string | undefined {
    if (this.mistake !== undefined || this.hasFailed) return this.mistake
    return [...this.lacking.values()].find((sentence) => sentence !== null)
  }
}
