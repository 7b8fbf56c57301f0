import type { NodeId } from '../../../engine/kernel/index.js'
import type { Effects } from '../effects.js'

/** How to handle connections to a port at `localhost`. */
export interface Localhost {
  /** Whether other nodes can connect. */
  readonly isReachable: boolean
  /** The nodes that receive the program's own connections, by port. */
  readonly forward?: Readonly<Record<number, NodeId>> | undefined
  /** Called when a connection of another node is refused. */
  refused(from: NodeId, port: number, address: string): void
}

/** Applies the options `localhost` and `forward` of a program. */
export function localhostOf(
  effects: Effects,
  { localhost, forward }: Pick<Localhost, 'forward'> & { readonly localhost?: 'private' | 'reachable' },
): Localhost {
  return {
    isReachable: localhost === 'reachable',
    forward,
    refused(from, port, address) {
      if (localhost !== undefined) return
      const { env } = effects
      const reason =
        `${env.id} refused ${from} at port ${port}, because it listens at ${address} only: let it listen at 0.0.0.0, ` +
        `or set the option localhost of programs to 'reachable', or to 'private' if this is intended`
      effects.attempt(() => env.note('seedbed/unreachable', { from, reason }), undefined)
    },
  }
}
