import type { Adversary } from '../../engine/faults/live/adversary.js'
import type { WorldListener } from '../../engine/kernel/sim-node.js'
import type { ProgramWatch } from './hosting.js'
import type { Monitors } from './monitors.js'

/** Returns the listeners for the messages of a run. One is absent if nothing needs it, so that messages cost no call. */
export function combineListeners(
  monitors: Monitors,
  programs: ProgramWatch | undefined,
  adversary: Adversary | undefined,
  ofStory: ((message: unknown) => void) | undefined,
): Pick<WorldListener, 'sent' | 'received'> {
  const { sent, received } = monitors.messageListeners()
  if (programs?.sent === undefined && adversary === undefined && ofStory === undefined)
    return { sent, received }
  const toAll: typeof sent = (from, to, message) => {
    programs?.sent?.(from, to, message)
    adversary?.sent(from, to, message)
    ofStory?.(message)
    sent?.(from, to, message)
  }
  return { sent: toAll, received }
}
