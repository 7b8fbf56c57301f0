import type { Env } from 'seedbed'

/**
 * Sends messages that must arrive despite crashes. They are on disk, and are repeated until the receiver has accepted
 * them. Therefore, the receiver may get a message twice or out of order. (C. Richardson, "Microservices Patterns",
 * 2018, section 3.3: the transactional outbox.)
 *
 * @typeParam E - the messages, plain data
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { Outbox } from 'seedbed/protocols/journal'
 * import { ask } from 'seedbed/protocols/service'
 * class Shop {
 *   private readonly mails = new Outbox<string>(this.env, 'mails', async (mail) =>
 *     (await ask(this.env, 'mailer', mail, 100)) === 'taken')
 *   constructor(private readonly env: Env) {}
 *   start() {
 *     return this.mails.start()
 *   }
 *   serve(order: string) {
 *     this.mails.put(`your order ${order}`)
 *   }
 * }
 * ```
 * @public
 */
export class Outbox<E> {
  private readonly waiting = new Map<number, E>()
  private length = 0

  /**
   * @param file - the file of the messages. The accepted ones are in another file, whose name ends with `-sent`
   * @param send - sends a message, and resolves to whether the receiver has accepted it
   * @param pause - the time between two attempts, ms
   */
  constructor(
    private readonly env: Env,
    private readonly file: string,
    private readonly send: (message: E) => Promise<boolean>,
    private readonly pause = 50,
  ) {}

  /** Continues after a start with the messages that are not accepted yet. */
  async start(): Promise<void> {
    const sent = new Set(this.env.disk.recover<number>(`${this.file}-sent`))
    // Messages that were added before `start` are on disk, too.
    this.waiting.clear()
    this.length = 0
    for (const message of this.env.disk.recover<E>(this.file)) this.add(message, sent)
    for (;;) {
      await Promise.all([...this.waiting].map(([number, message]) => this.deliver(number, message)))
      await this.env.sleep(this.pause)
    }
  }

  /** Adds a message, which will arrive eventually. */
  put(message: E): void {
    this.env.disk.append(this.file, message)
    this.env.disk.flush()
    this.add(message)
  }

  private add(message: E, sent?: ReadonlySet<number>): void {
    const number = this.length++
    if (sent?.has(number) !== true) this.waiting.set(number, message)
  }

  private async deliver(number: number, message: E): Promise<void> {
    if (!(await this.send(message))) return
    // If a crash loses this record, the message is sent once more.
    this.env.disk.append(`${this.file}-sent`, number)
    this.env.disk.flush()
    this.waiting.delete(number)
  }
}
