import type { HostEnv, NodeId } from 'seedbed'
import { type Peer, type PeerHandler, ServerProcess } from 'seedbed/server'
import { answerTo } from './commands/index.js'
import { Cursors } from './cursors.js'
import { Instance, type MongodbSettings } from './instance.js'
import type { Message } from './messages.js'
import { Scheduler } from './steps.js'
import type { Change } from './store.js'
import { Messages, type Request } from './wire.js'

/** One incarnation of a MongoDB server, as the process of a simulated node. */
export class MongodbNode extends ServerProcess {
  readonly #settings: MongodbSettings
  readonly #server: Instance
  readonly #cursors = new Cursors()
  readonly #scheduler = new Scheduler()

  constructor(env: HostEnv, settings: MongodbSettings) {
    super(env, 'mongodb')
    this.#settings = settings
    this.#server = new Instance(
      {
        name: env.id,
        disk: this.disk,
        send: (to, message) => this.effects.send(to, message),
        now: () => this.now(),
        random: () => this.random(),
        after: (ms, act) => this.after(ms, act),
        log: (text) => this.log(text),
        committed: (changes) => this.#note(changes),
      },
      settings,
      env.random('mongodb/order').next(),
    )
  }

  /** The data, for checks. */
  get database(): Instance {
    return this.#server
  }

  protected begin(): void {
    this.#server.start()
    this.listen(this.#settings.port, (peer) => this.#accept(peer))
  }

  protected override receiveFromNode(message: unknown, from: NodeId): void {
    this.#server.member.receive(message as Message, from)
  }

  operate(command: string): Promise<void> {
    this.#server.operate(command)
    return Promise.resolve()
  }

  protected override settle(): void {
    this.#scheduler.settle()
    this.#server.member.replicate()
  }

  #note(changes: readonly Change[]): void {
    const kinds = [...new Set(changes.map(({ op, ns }) => `${op} ${ns}`))]
    this.note('mongodb/committed', { changes: kinds })
  }

  /** Answers the requests of a connection one after the other. */
  #accept({ write }: Peer): PeerHandler {
    const messages = new Messages()
    const waiting: Request[] = []
    let isOpen = true
    let stop: (() => void) | undefined
    const proceed = (): void => {
      const request = waiting[0]
      if (request === undefined) return
      stop = this.#scheduler.start(answerTo(this.#server, this.#cursors, request.command), (reply) => {
        const answer = isOpen ? request.answer(reply) : undefined
        if (answer !== undefined) write(answer)
        waiting.shift()
        if (isOpen && request.next !== undefined) waiting.unshift(request.next(reply))
        proceed()
      })
    }
    return {
      received: (data) => {
        for (const request of messages.add(data)) {
          waiting.push(request)
          if (waiting.length === 1) proceed()
        }
      },
      closed: () => {
        isOpen = false
        // MongoDB completes a write whose client has gone. It only ends commands that wait for news.
        const [name = ''] = Object.keys(waiting[0]?.command ?? {})
        if (/^(hello|ismaster|getmore)$/i.test(name)) stop?.()
      },
    }
  }
}
