import type { HostEnv } from '../../../engine/kernel/index.js'

/** Problems of the real servers of this thread that no seed has caused, such as a server that another program has killed. */
export const troubles: string[] = []

/**
 * Ends the run as undecided, even if a check has failed. A gate calls it when the real server has done something that the seed has not decided, so that the
 * run would not replay.
 *
 * @param reason - a sentence for the user
 * @public
 */
export function giveUp(env: HostEnv, reason: string): void {
  const belongings = env.belongingsOf(env.id)
  if (!belongings.has(DOUBT)) belongings.set(DOUBT, { release() {}, doubt: () => reason })
  env.endRun()
}

const DOUBT = 'seedbed/doubt'
