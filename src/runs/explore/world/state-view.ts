import type { Operation } from '../../../checks/history/index.js'
import type { WorldNode, WorldState, WorldView } from './world-state.js'
import type { LocalState } from './local-state.js'
import type { ExploredNode } from './handlers.js'
import type { IterationOrderDetector } from './order-sensitivity.js'
import type { MessageTable } from './messages.js'

/** The lookup tables that resolve the node and message indexes in a `WorldState`. */
interface StateTables {
  readonly sites: readonly ExploredNode[]
  readonly messages: MessageTable
  readonly mirror: IterationOrderDetector
  nodeView(local: LocalState, isMirrored: boolean): WorldNode
}

/** The read-only form of a global state that is passed to a property's `holds`. Its fields are computed on access. */
export class StateView implements WorldView {
  private made: readonly WorldNode[] | null = null

  constructor(
    private readonly space: StateTables,
    private readonly state: WorldState,
    private readonly isMirrored: boolean,
  ) {}

  get nodes(): readonly WorldNode[] {
    return (this.made ??= this.state.nodes.map((node) => this.space.nodeView(node, this.isMirrored)))
  }

  get history(): readonly Operation[] {
    return this.state.history.recorded()
  }

  get ghosts(): unknown {
    return this.shown(this.state.ghosts.value)
  }

  get flight(): WorldView['flight'] {
    const { sites, messages } = this.space
    return this.state.flight.map((index) => {
      const { from, to, message } = messages.all[index]
      return { from: sites[from].id, to: sites[to].id, message: this.shown(message) }
    })
  }

  get failures(): WorldView['failures'] {
    return this.state.nodes.flatMap(({ node, failure }) =>
      failure === null ? [] : [{ node: this.space.sites[node].id, error: failure }],
    )
  }

  private shown<T>(value: T): T {
    return this.isMirrored ? this.space.mirror.of(value) : value
  }
}
