import { RandomStreams } from '../../../engine/kernel/index.js'
import type { Plan, PlannedOperation } from '../../run/index.js'
import { clientIds, type ScenarioOptions } from '../../scenario/index.js'
import { MAX_EXTRA_CLIENTS, addExtraClients } from '../../scenario/node-ids.js'

/** The first sequence number for regenerated requests. It is high to avoid collisions with the other requests of a run. */
const FIRST_REGENERATED_REQUEST_ID = 100_000
/** The first sequence number for the requests of duplicated clients. It is separate, because their operation ids may repeat those of regenerated requests. */
const FIRST_DUPLICATE_REQUEST_ID = 2 * FIRST_REGENERATED_REQUEST_ID

/** The extra clients of a stored plan (`plan.crowd`). The workload generates no operations for them, so similar plans keep the stored operations. */
export class ExtraClients {
  private readonly own: readonly string[]

  constructor(
    private readonly parts: ScenarioOptions,
    private readonly size = 0,
  ) {
    this.own = clientIds(parts)
  }

  has({ client }: PlannedOperation): boolean {
    return this.size > 0 && !this.own.includes(client)
  }

  /**
   * Returns the operation with a newly generated, unique input. The input is generated under the name of a regular client, because the
   * workload may not know the extra clients.
   */
  renewed(operation: PlannedOperation, first = FIRST_REGENERATED_REQUEST_ID): PlannedOperation {
    const { parts, own } = this
    const { id } = operation
    const input = parts.clients!.workload.probe({
      client: own[id % own.length],
      random: new RandomStreams(0).get(`nearby/crowd/${id}`),
      duration: parts.duration,
      asked: first + id,
    })
    return { ...operation, input }
  }

  /**
   * Doubles the number of clients; each copy sends at the same times as its original. A shrunk plan has just enough clients to exhaust a
   * resource such as a connection pool, so merely enlarging the pool would otherwise look like a fix.
   */
  doubled(plan: Plan): Plan {
    const { parts, size } = this
    const crowd = Math.min(MAX_EXTRA_CLIENTS, 2 * size + this.own.length)
    const ids = clientIds(addExtraClients(parts, crowd))
    const lastId = Math.max(0, ...plan.operations.map(({ id }) => id))
    const added = plan.operations.flatMap((one, i) => {
      const client = ids.at(ids.indexOf(one.client) + this.own.length + size)
      return client === undefined
        ? []
        : this.renewed({ ...one, client, id: lastId + 1 + i }, FIRST_DUPLICATE_REQUEST_ID)
    })
    return { ...plan, crowd, operations: [...plan.operations, ...added] }
  }
}
