import {
  type ClientEnv,
  type ClientProcess,
  nemesis,
  recovers,
  type RequestSite,
  callers,
  seconds,
  services,
  uniform,
} from 'seedbed'
import { ask } from '../service/remote.js'
import { OutboxDatabase, outboxDatabase, type Placed, type PlaceOrder } from './database.js'
import { Inbox, inbox, type InboxEntry, type OrderPlaced } from './inbox.js'
import {
  answersHold,
  committedArrive,
  deliveredOnce,
  effectsOnce,
  onlyCommittedArrive,
} from './invariants.js'
import { GapCheckDatabase, HighestIdDatabase } from './readers.js'
import { ChangeCapture, OutboxRelay, outboxRelay } from './relay.js'
import { deliveredAgain } from './sometimes.js'
import { ownScenarioOf } from '../common/own-scenario.js'
import { serversReturn } from '../common/fault-models.js'

const ownScenario = ownScenarioOf('outbox')

/** The ways in which a relay finds the rows that it has not sent. */
const relays = {
  'marked-rows': { database: OutboxDatabase, relay: OutboxRelay, isComplete: true },
  'highest-id': { database: HighestIdDatabase, relay: OutboxRelay, isComplete: false },
  'gap-check': { database: GapCheckDatabase, relay: OutboxRelay, isComplete: false },
  'change-capture': { database: OutboxDatabase, relay: ChangeCapture, isComplete: true },
} as const

/** A question whether the message about an order has arrived. */
interface Tracking {
  readonly track: string
}

/** A consumer that answers a client when the message about its order has arrived. */
class TrackedInbox extends Inbox {
  private readonly arrived = new Map<string, () => void>()

  override serve(request: OrderPlaced | Tracking): 'taken' | Promise<'taken'> {
    if (!('track' in request)) return super.serve(request)
    const entries = this.env.disk.recover<InboxEntry>('inbox')
    if (entries.some(({ order }) => order === request.track)) return 'taken'
    return new Promise((resolve) => this.arrived.set(request.track, () => resolve('taken')))
  }

  protected override process(placed: OrderPlaced): void {
    super.process(placed)
    this.arrived.get(placed.order)?.()
  }
}

/** Places orders. An operation ends when the message about the order has arrived. */
class Buyer implements ClientProcess {
  constructor(private readonly env: ClientEnv) {}

  async invoke(order: PlaceOrder): Promise<void> {
    const placed = await ask<Placed>(this.env, 'orders', order, 500)
    if (placed === undefined) return this.env.info('no answer')
    const tracking: Tracking = { track: order.order }
    if ('placed' in placed && (await ask(this.env, 'shipping', tracking, 500)) === undefined)
      return this.env.info('no message')
    this.env.ok(placed)
  }
}

/**
 * Relays that read an outbox in different ways. `seedbed compare outbox-relays` compares how many messages arrive, and after what time. With
 * `--set tolerated=false`, lost messages and repeated ones are failures.
 * @public
 */
export const outboxRelays = ownScenario({
  name: 'outbox-relays',
  summary: 'four ways in which a relay finds new rows of an outbox: lost and repeated messages, and delays',
  parameters: { relay: 'marked-rows', clients: 6, orders: 30, seconds: 6, tolerated: true },
  choices: { relay: Object.keys(relays) },
  shrinks: { clients: 2 },
  build: ({ relay: name, clients, orders, seconds: length, tolerated }) => {
    const { database, relay, isComplete } = relays[name]
    return {
      servers: services({
        orders: outboxDatabase({}, database),
        relay: outboxRelay({}, relay),
        shipping: inbox({}, TrackedInbox),
      }),
      clients: {
        ...callers('orders', {
          count: clients,
          requests: orders,
          request: ({ client, n, random }: RequestSite): PlaceOrder => ({
            type: 'place',
            order: `${client}-${n}`,
            declined: random.chance(0.1),
          }),
        }),
        process: Buyer,
      },
      network: { latency: uniform(1, 10) },
      faults: nemesis({ only: ['crash'], nodes: ['relay'], most: 3 }),
      faultModel: serversReturn,
      duration: seconds(length),
      checks: [
        onlyCommittedArrive,
        effectsOnce,
        answersHold,
        ...(isComplete || !tolerated ? [committedArrive(seconds(3))] : []),
        ...(tolerated ? [recovers({ within: seconds(3) })] : [deliveredOnce]),
      ],
      sometimes: tolerated ? [deliveredAgain] : [],
    }
  },
})
