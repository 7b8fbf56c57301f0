import type { Cause, Owner } from '../../../hosting/node/waits/owners.js'
import { withoutValues } from '../../../hosting/node/waits/places.js'
import type { DataStatement } from '../../../hosting/server/index.js'
import type { HttpAnswer, HttpRequest } from '../../requests/index.js'
import { ask } from '../trials/http.js'
import type { Line } from '../trials/line.js'
import type { Service } from '../trials/service.js'

/** The code that one timer or message has started, or that a request runs after its answer. */
class Thread implements Owner {
  /** Its party, once it is held. */
  by = -1
  node = ''
  readonly statements: Sent[] = []

  constructor(
    private readonly all: { readonly isOver: boolean },
    readonly isRequest: boolean,
  ) {}

  get isOver(): boolean {
    return this.all.isOver
  }
}

export interface Sent extends DataStatement {
  /** The time at which it was sent, ms. */
  readonly at: number
}

/** Returns a text by which a statement is recognised in each trial. The arguments of a script may be binary. */
export const shapeOf = ({ text, writes }: DataStatement): string =>
  /^EVAL/.test(text) ? `EVAL ${writes.join()}` : withoutValues(text).replace(/\s+/g, ' ').trim().slice(0, 300)

/** Tells apart the work that programs do in the background, and holds each thread from the statement on with which a job begins. */
export class Threads {
  isOver = false
  /** The threads that have sent statements, and those of them that are held. */
  readonly seen = new Set<Thread>()
  readonly held: Thread[] = []
  private heir: Owner | undefined
  private wanted: { readonly entry: string; readonly by: number } | undefined

  constructor(private readonly service: Service) {
    service.board.dispatcher = this
    service.board.owners.spawn = () => new Thread(this, false)
  }

  /** Sends a request whose statements pass until it is answered. */
  async ask(given: HttpRequest): Promise<HttpAnswer> {
    const request = await this.service.prepared(given)
    return this.service.board.owners.as(new Thread(this, true), () => ask(request))
  }

  /** Holds each thread that sends a statement with this shape from now on. The first becomes the party `by`, and the others follow it. */
  hold(entry: string, by: number): void {
    this.wanted = { entry, by }
    this.service.board.holds = true
  }

  /** Gives this party the new statements of a request. While a request is held, they come from its timers. */
  inherit(by: number | undefined): void {
    this.heir = by === undefined ? undefined : Object.assign(new Thread(this, false), { by })
  }

  claim(line: Line, cause: Cause | undefined, statement: DataStatement): Cause | undefined {
    const { service, wanted, held, heir } = this
    if (cause === undefined) return undefined
    const { owner } = cause
    if (!(owner instanceof Thread)) return heir === undefined ? cause : { ...cause, owner: heir }
    if (owner.isRequest && !service.board.answered.has(owner)) return undefined
    owner.node = line.program.effects.env.id
    owner.statements.push({ ...statement, at: line.program.effects.now() })
    this.seen.add(owner)
    if (owner.by === -1 && wanted !== undefined && wanted.entry === shapeOf(statement)) {
      owner.by = wanted.by + held.push(owner) - 1
      service.skipIntervals(true)
    }
    return owner.by === -1 ? undefined : cause
  }

  /** Ends all threads. Their statements pass from now on. */
  end(): void {
    const { service } = this
    this.isOver = true
    service.skipIntervals(false)
    service.board.dispatcher = service.board.owners.spawn = undefined
  }
}
