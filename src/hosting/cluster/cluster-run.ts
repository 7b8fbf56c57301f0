import { withCode } from '../../engine/input/index.js'
import type { HostEnv, NodeId } from '../../engine/kernel/index.js'
import { findMemberStatus } from '../../engine/kernel/member-state.js'

const CLUSTER_RUN_KEY = 'cluster'

export const isCurrentMember = (env: HostEnv, id: NodeId): boolean =>
  findMemberStatus(env.belongingsOf(id))?.isMember !== false

/** The state that a cluster's members and clients share during one run. */
export class ClusterRun {
  /** The members that have started, each with the names of all members in its role, and its latest instance. */
  readonly members = new Map<NodeId, { readonly names: readonly NodeId[]; instance?: unknown }>()
  /** The client calls received so far, for deduplication. The network may duplicate a call, even across a restart. */
  readonly calls = new Set<string>()
  hasFailed = false
  /** Whether the run replays a plan stored by version 1.2.0. Clients must then choose members as that version did. */
  isOfOldPlan = false
  $warning: string | undefined
  /** The message for a usage error in a `view` callback, or in the functions of a started member. */
  mistake: string | undefined
  /** An error message for each thing that members lack, such as a view or a listener. The entry becomes null once any member provides it. */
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

  /** Returns the members of all roles that are known so far to have `method`. */
  membersWith(method: string): NodeId[] {
    return [...this.members.values()].flatMap(({ names, instance }) =>
      method in Object(instance) ? names : [],
    )
  }

  /** Returns the members of the outermost nested `cluster` that has `method` or is still starting; undefined if there is none. */
  frontRoleWith(method: string, servers: readonly NodeId[]): readonly NodeId[] | undefined {
    const able = this.membersWith(method)
    const roles = servers.flatMap((id) => this.members.get(id) ?? []).map(({ names }) => names)
    const front = roles.findLast(
      (names) => able.includes(names[0]) || names.every((id) => this.members.get(id)?.instance === undefined),
    )
    const other = able.find((id) => !front!.includes(id))
    if (other !== undefined && able.includes(front![0]))
      this.$warning ??= withCode(
        'ambiguous-member-role',
        `memberClient calls "${method}" only on ${front!.join(', ')}, although ${other} has it too. Choose the members with the option among`,
      )
    return front
  }

  release(): void {
    this.members.clear()
  }

  /** Returns why the run is undecided, if it is. Checks skip members without a view, so a broken view must not pass, nor must unhandled messages. */
  doubt(): string | undefined {
    if (this.mistake !== undefined || this.hasFailed) return this.mistake
    return [...this.lacking.values()].find((sentence) => sentence !== null)
  }
}
