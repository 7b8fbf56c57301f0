import { shareAcrossCopies } from '../../engine/input/copies.js'
import type { MachineResource } from '../../engine/kernel/host-env.js'
import type { MessageFormat } from '../../engine/trace/message-format.js'
import type { PendingProgramCall } from '../../checks/check/open-call.js'

/** The parts of a run in which a finder looks for unanswered requests. */
export interface WaitSite {
  readonly servers: readonly { readonly id: string; readonly belongings: Map<string, MachineResource> }[]
  /** The formats of the servers' messages, by node. */
  readonly formats: ReadonlyMap<string, MessageFormat>
  /** Returns the virtual time, ms. */
  readonly now: () => number
}

/** The waits at the end of a run, as lines for people and as data. */
export interface Waits {
  readonly waiting: readonly string[]
  readonly openCalls: readonly PendingProgramCall[]
}

/** Watches the sockets of programs from the start of a run, without an effect on it. */
export interface FinderOfWaits {
  /** Describes the requests that have had no answer since this time, ms. */
  waits(since: number): Waits
}

type Create = (site: WaitSite) => FinderOfWaits

/** The host of programs registers the finder, so that runs without programs need no code for it. */
const registered = shareAcrossCopies<{ create?: Create }>('wait-finder', {})

export function registerWaitFinder(create: Create): void {
  registered.create = create
}

export const waitFinder = (site: WaitSite): FinderOfWaits | undefined => registered.create?.(site)
