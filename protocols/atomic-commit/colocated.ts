import type { NodeId, Process } from 'seedbed'
import type { Branch, ResourceManager } from './resource-manager.js'
import type { Transaction, TransactionManager } from './transaction-manager.js'

/** The messages for participants. All others are for coordinators. */
const PARTICIPANT_MESSAGE_TYPES = new Set(['work', 'prepare', 'decision'])

/** A coordinator and a participant on one node. Messages between them do not use the network. @internal */
export class Colocated implements Process<{ readonly type: string }> {
  constructor(
    readonly coordinator: TransactionManager,
    readonly participant: ResourceManager,
  ) {}

  get transactions(): ReadonlyMap<string, Transaction> {
    return this.coordinator.transactions
  }

  get branches(): ReadonlyMap<string, Branch> {
    return this.participant.branches
  }

  start(): void {
    this.coordinator.start()
    this.participant.start()
  }

  receive(message: { readonly type: string }, from: NodeId): void {
    const one = PARTICIPANT_MESSAGE_TYPES.has(message.type) ? this.participant : this.coordinator
    one.receive(message, from)
  }

  timeout(name: string): void {
    if (name.startsWith('branch/')) this.participant.timeout(name)
    else this.coordinator.timeout(name)
  }
}
