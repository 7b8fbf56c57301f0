import type { Env, Process, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { readyFactory } from '../common/ready-factory.js'

/** A message to a consumer. All copies of a message have the same ID. @internal */
export interface OrderPlaced {
  readonly message: string
  readonly order: string
}

/** An entry of the consumer's log: one transaction. @internal */
export interface InboxEntry {
  /** The ID of a processed message. */
  readonly message?: string
  /** The effect: this order is shipped. */
  readonly order?: string
}

/** A consumer that stores the ID of a message and its effect in one transaction, so that a copy has no effect. @public */
export class Inbox implements Process<OrderPlaced> {
  protected readonly messages = new Set<string>()
  protected readonly log: Journal<InboxEntry>

  constructor(protected readonly env: Env) {
    this.log = new Journal(env.disk, 'inbox', ({ message }) => {
      if (message !== undefined) this.messages.add(message)
    })
  }

  start(): void {
    this.log.open()
  }

  /** Processes a message. The answer is the acknowledgement. */
  serve(placed: OrderPlaced): 'taken' | Promise<'taken'> {
    if (!this.messages.has(placed.message)) this.process(placed)
    return 'taken'
  }

  protected process({ message, order }: OrderPlaced): void {
    this.log.commit({ message, order })
  }
}

/** Creates a consumer with an inbox. @public */
export const inbox = readyFactory(
  'inbox',
  (_options: object = {}, consumer: typeof Inbox = Inbox): ProcessFactory =>
    (env: Env) =>
      new consumer(env),
  { options: {} },
)
