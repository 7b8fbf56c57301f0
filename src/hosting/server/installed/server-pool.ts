import { outsideHandlers } from '../../../engine/kernel/guard/index.js'
import type { HostEnv, NodeId } from '../../../engine/kernel/index.js'
import { troubles } from './give-up.js'
import { noticeLostServers } from './installed-server.js'

/** The real servers of this thread. A node keeps one for a whole run, so runs that overlap never share a server. Later runs use it again. @public */
export class ServerPool<S> {
  private readonly free: S[] = []

  /**
   * @param name - identifies the server among the belongings of a node
   * @param create - returns a new server when none is free
   */
  constructor(
    private readonly name: string,
    private readonly create: () => S,
  ) {}

  /** Returns the server of a node. It is the same one after a restart. At the first call in a run, it is in the state in which an earlier run left it. */
  serverOf(env: HostEnv, node: NodeId = env.id): S {
    const belongings = env.belongingsOf(node)
    const own = belongings.get(this.name) as { readonly server: S } | undefined
    if (own !== undefined) return own.server
    const server = this.free.shift() ?? outsideHandlers(this.create)
    // A server that was lost between two runs is started again.
    noticeLostServers()
    const known = troubles.length
    const doubt = (): string | undefined => (noticeLostServers(), troubles.at(known))
    const taken = { server, hasRealFiles: true, doubt, release: () => void this.free.push(server) }
    belongings.set(this.name, taken)
    return server
  }
}
