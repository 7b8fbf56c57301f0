import type { HostEnv } from '../../engine/kernel/index.js'

/** The name of the belonging that contains the reason. */
const DOUBT = 'seedbed/doubt'

interface Doubt {
  readonly reason: string
  release(): void
}

/**
 * Makes the run undecided, and drops its violations. A gate calls it when its real server has done something that the seed does not decide, so that the run may
 * not replay. Only the first reason of a node is kept.
 *
 * @public
 */
export function markUndecided(env: HostEnv, reason: string): void {
  const belongings = env.belongingsOf(env.id)
  const doubt: Doubt = { reason: `${env.id}: ${reason}`, release() {} }
  if (!belongings.has(DOUBT)) belongings.set(DOUBT, doubt)
}

/** Returns the reason for which a node has made the run undecided, if it has. */
export const doubtIn = (belongings: ReadonlyMap<string, unknown>): string | undefined =>
  (belongings.get(DOUBT) as Doubt | undefined)?.reason
