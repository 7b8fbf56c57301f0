import type { HostEnv, NodeId } from '../../engine/kernel/index.js'
import { memberStatusIn } from '../../engine/kernel/member-state.js'

const KEY = 'cluster'

export const belongsToCluster = (env: HostEnv, id: NodeId): boolean =>
  memberStatusIn(env.belongingsOf(id))?.isMember !== false

/** The facts that the members of a cluster and their clients share during a run. */
export class ClusterRun {
  /** The members that have started, each with the names of its role and its last instance. */
  readonly members = new Map<NodeId, { readonly names: readonly NodeId[]; instance?: unknown }>()
  /** The calls of clients that have arrived. The network may duplicate one, also across a restart. */
  readonly calls = new Set<string>()
  hasFailed = false
  /** Whether 1.2.0 has stored the plan. Its failure replays only if clients choose members as they did then. */
  isOfOldPlan = false
  $warning: string | undefined
  /** A mistake in a view, or in the functions of a member that has started. */
  mistake: string | undefined
  /** The things that members have lacked, such as a view or a listener, each with a sentence. It is null once one of them has had it. */
  private readonly lacking = new Map<string, string | null>()

  static of(env: HostEnv): ClusterRun {
    const belongings = env.belongingsOf(env.nodes('server')[0])
    if (!belongings.has(KEY)) belongings.set(KEY, new ClusterRun())
    return belongings.get(KEY) as ClusterRun
  }

  /** Records that a member lacks something. That is a mistake unless it, or another one, has it at some time. */
  lacks(what: string, sentence: string): void {
    if (this.lacking.get(what) !== null) this.lacking.set(what, sentence)
  }

  has(what: string): void {
    this.lacking.set(what, null)
  }

  /** Returns the members of the roles that have a function, as far as that is known yet. */
  membersWith(method: string): NodeId[] {
    return [...this.members.values()].flatMap(({ names, instance }) =>
      method in Object(instance) ? names : [],
    )
  }

  /** Returns the members of the outermost role that has a function, or may still get it; undefined if no role does. */
  frontRoleWith(method: string, servers: readonly NodeId[]): readonly NodeId[] | undefined {
    const able = this.membersWith(method)
    const roles = servers.flatMap((id) => this.members.get(id) ?? []).map(({ names }) => names)
    const front = roles.findLast(
      (names) => able.includes(names[0]) || names.every((id) => this.members.get(id)?.instance === undefined),
    )
    const other = able.find((id) => !front!.includes(id))
    if (other !== undefined && able.includes(front![0]))
      this.$warning ??= `memberClient calls "${method}" only on ${front!.join(', ')}, although ${other} has it too. Choose the members with the option among`
    return front
  }

  release(): void {
    this.members.clear()
  }

  /** Checks skip a member without a view, so a broken view must not pass. Neither must messages that reach no code. */
  doubt(): string | undefined {
    if (this.mistake !== undefined || this.hasFailed) return this.mistake
    return [...this.lacking.values()].find((sentence) => sentence !== null)
  }
}
