import { type MessageView, type RunView, type Check, type NodeView } from 'seedbed'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import type { ClientReply } from '../replicated-log/messages.js'
import type { Json, LockCommand } from 'seedbed/protocols/state-machines'
import { LastHolders } from './invariants.js'

/** Options of `lockDelayKept`. @internal */
export interface LockDelayKeptOptions {
  /** The time for which no client may get the lock of a failed holder, ms. */
  readonly lockDelay: number
  /** The maximum error of the rate of any clock, as a fraction. */
  readonly clockError: number
}

/**
 * Checks that after the failure of a holder no client gets its lock before the lock-delay ends (Burrows, §2.4), because requests
 * of the holder may still arrive. A released lock is free at once.
 *
 * @example
 * ```ts
 * import { lockDelayKept } from './service-invariants.js'
 * lockDelayKept({ lockDelay: 500, clockError: 0.1 }).name // => 'lock-delay-kept'
 * ```
 * @internal
 */
export function lockDelayKept({ lockDelay, clockError }: LockDelayKeptOptions): Check {
  const least = lockDelay / (1 + clockError)
  return {
    name: 'lock-delay-kept',
    kind: 'conformance',
    monitor: (run: RunView) => {
      const holders = new LastHolders(run)
      return {
        sent: (message: MessageView) => void holders.sent(message),
        changed(node: NodeView) {
          const last = holders.changed(node)
          if (last === undefined || run.now() - last.at >= least) return undefined
          return `${node.id} got the lock ${last.lock} at ${run.now()} ms; ${last.id} still held it at ${last.at} ms and has not released it`
        },
      }
    },
  }
}

/** Options of `freeAfterFailure`. @internal */
export interface FreeAfterFailureOptions {
  /** The time after the last message of its client at which a session ends, ms. */
  readonly ttl: number
  /** The time for which no client may get the lock of a failed holder, ms. */
  readonly lockDelay: number
}

/** A longer pause between two answers may be an election, during which the clock of the log stands still, ms. */
const ELECTION = 100

/** The check can only estimate the clock of the log, so the limit is twice the time for one failure. */
const TIMES = 2

/** Measures the time during which a lock service carries out commands. */
class ServiceTime {
  /** The time so far, ms. */
  now = 0
  private answeredAt = 0

  /** Counts the time until the first answer to a command. */
  answered(at: number): void {
    if (at - this.answeredAt < ELECTION) this.now += at - this.answeredAt
    this.answeredAt = at
  }
}

/** The place of a session in a queue. The session got it between these two times, ms. */
interface Place {
  readonly asked: number
  refused: number
}

/** Tracks the sessions that hold one lock or wait for it. */
class Claims {
  holder: { readonly session: number; readonly client: string } | undefined
  private readonly places = new Map<number, Place>()

  asked({ command, at }: Asked): void {
    if (command.f === 'acquire' && command.wait && !this.places.has(command.session))
      this.places.set(command.session, { asked: at, refused: Infinity })
  }

  left(session: number): void {
    this.places.delete(session)
  }

  /** Records a refusal. Returns the other sessions that may be ahead in the queue. */
  refused(session: number, now: number): number[] {
    const own = this.places.get(session)
    if (own !== undefined) own.refused = Math.min(own.refused, now)
    const latest = own?.refused ?? now
    return [...this.places].filter(([id, { asked }]) => id !== session && asked <= latest).map(([id]) => id)
  }
}

/**
 * Checks that the lock of a failed holder goes to another client in time. While the lock service answers, it may refuse the lock
 * for at most twice the TTL and the lock-delay after the last message of the holder, or of a session that is ahead in the queue.
 * An expired session gets no lock. The check therefore reports a refusal only after the lock service confirms that the session is
 * still open. It uses the messages between clients and the lock service.
 *
 * @example
 * ```ts
 * import { freeAfterFailure } from './service-invariants.js'
 * freeAfterFailure({ ttl: 300, lockDelay: 250 }).name // => 'free-after-failure'
 * ```
 * @internal
 */
export function freeAfterFailure({ ttl, lockDelay }: FreeAfterFailureOptions): Check {
  const most = TIMES * (ttl + lockDelay)
  return {
    name: 'free-after-failure',
    kind: 'conformance',
    monitor(run) {
      const answers = new CellAnswers(run)
      const time = new ServiceTime()
      const locks = new Map<string, Claims>()
      /** The service time at which each command without an answer was sent. */
      const unanswered = new Map<LockCommand, number>()
      /** The service time of the last message of each session. */
      const heard = new Map<number, number>()
      /** For each session, the description of a refusal that is wrong if the session was open. */
      const suspect = new Map<number, string>()
      const claimsOn = (lock: string): Claims => {
        if (!locks.has(lock)) locks.set(lock, new Claims())
        return locks.get(lock)!
      }
      /** Judges an answer to `acquire` by the time of its request, because the answer may leave long after the decision. */
      const judge = (answer: CellAnswer, session: number, lock: string, sent: number): void => {
        const { client, result } = answer
        const claims = claimsOn(lock)
        if (typeof result === 'number') {
          claims.left(session)
          claims.holder = { session, client }
          return void heard.set(session, time.now)
        }
        claims.asked(answer)
        const { holder } = claims
        const ahead = claims.refused(session, run.now())
        if (holder === undefined || suspect.has(session)) return
        const silence = (id: number): number => sent - (heard.get(id) ?? -Infinity)
        if ([holder.session, ...ahead].some((id) => silence(id) <= most)) return
        const message = `${client} was refused the lock ${lock}, although its last holder ${holder.client} has sent nothing for more than ${Math.floor(silence(holder.session))} ms; its session lasts ${ttl} ms and the lock-delay ${lockDelay} ms`
        suspect.set(session, message)
      }
      return {
        received({ body }: MessageView<ClientRequest | undefined>) {
          if (body?.type !== 'clientRequest') return
          const { session } = body.command as unknown as LockCommand & { readonly session?: number }
          if (session !== undefined) heard.set(session, time.now)
        },
        sent(message: MessageView) {
          const asked = answers.commandIn(message)
          if (asked !== undefined) unanswered.set(asked.command, time.now)
          if (asked?.command.f === 'acquire') claimsOn(asked.command.lock).asked(asked)
          const answer = answers.answerIn(message)
          const sent = answer && unanswered.get(answer.command)
          // A repeated answer shows an old decision, and does not advance the clock of the log.
          if (answer === undefined || sent === undefined) return undefined
          const { command, result } = answer
          unanswered.delete(command)
          time.answered(run.now())
          if (command.f === 'acquire') judge(answer, command.session, command.lock, sent)
          if (command.f === 'release') claimsOn(command.lock).left(command.session)
          return command.f === 'keepAlive' && result === true ? suspect.get(command.session) : undefined
        },
      }
    },
  }
}

/** A session that waits for a lock. */
interface Waiting {
  readonly client: string
  readonly lock: string
  /** The time since which it certainly has its place in the queue, ms. */
  readonly since: number
  /** The client that got the lock with a later request, and the time, ms. */
  overtakenBy?: { readonly client: string; readonly at: number }
}

/**
 * Checks that clients of a lock service get a lock in the order of their requests. An expired session loses its place. The check
 * therefore reports a client that was passed over only after the lock service confirms that its session is still open. It uses
 * the messages between clients and the lock service.
 * @internal
 */
export const servedInTurn: Check = {
  name: 'served-in-turn',
  kind: 'conformance',
  monitor(run) {
    const answers = new CellAnswers(run)
    const waiting = new Map<number, Waiting>()
    /** The time when each session first requested the lock that it currently wants. */
    const firstAsked = new Map<number, number>()
    return {
      sent(message: MessageView) {
        const asked = answers.commandIn(message)
        if (asked?.command.f === 'acquire' && !firstAsked.has(asked.command.session))
          firstAsked.set(asked.command.session, asked.at)
        else if (asked?.command.f === 'release' || asked?.command.f === 'close') {
          firstAsked.delete(asked.command.session)
          waiting.delete(asked.command.session)
        }
        const { client, command, result, at } = answers.answerIn(message) ?? {}
        if (command?.f !== 'acquire' || typeof result !== 'number') return undefined
        const began = firstAsked.get(command.session) ?? Infinity
        // This may be a late answer to an earlier attempt.
        if (at! < began) return undefined
        waiting.delete(command.session)
        for (const other of waiting.values())
          if (other.lock === command.lock && other.since < began)
            other.overtakenBy ??= { client: client!, at: run.now() }
        return undefined
      },
      received(message: MessageView) {
        const { client, command, result, at } = answers.answerIn(message) ?? {}
        if (command?.f === 'acquire' && command.wait && result === null) {
          const began = firstAsked.get(command.session) ?? Infinity
          if (at! >= began && !waiting.has(command.session))
            waiting.set(command.session, { client: client!, lock: command.lock, since: run.now() })
        } else if (command?.f === 'keepAlive') {
          const place = waiting.get(command.session)
          if (result !== true) waiting.delete(command.session)
          else if (place?.overtakenBy !== undefined && place.overtakenBy.at < at!)
            return `${place.overtakenBy.client} got the lock ${place.lock} at ${place.overtakenBy.at} ms, before ${place.client}, which had waited for it since ${place.since} ms`
        }
        return undefined
      },
    }
  },
}

/** A command that a client has sent to the lock service. */
interface Asked {
  readonly client: string
  readonly command: LockCommand
  /** The time when the client first sent it, ms of virtual time. */
  readonly at: number
}

/** An answer to a command. */
interface CellAnswer extends Asked {
  readonly result: Json
}

/** Pairs the answers of a lock service with the commands of its clients. */
class CellAnswers {
  private readonly asked = new Map<string, Asked>()

  constructor(private readonly run: RunView) {}

  /** Returns the command if a client sends it for the first time. */
  commandIn({ from, body }: MessageView<unknown>): Asked | undefined {
    const request = body as ClientRequest | undefined
    if (request?.type !== 'clientRequest' || request.client !== from) return undefined
    const key = `${from} ${request.serial}`
    if (this.asked.has(key)) return undefined
    const command = request.command as unknown as LockCommand
    const asked = { client: from, command, at: this.run.now() }
    this.asked.set(key, asked)
    return asked
  }

  /** Returns the command and its result if this message is an answer of the lock service. */
  answerIn({ to, body }: MessageView<unknown>): CellAnswer | undefined {
    const reply = body as ClientReply | undefined
    if (reply?.type !== 'clientReply') return undefined
    const asked = this.asked.get(`${to} ${reply.serial}`)
    return asked && { ...asked, result: reply.result }
  }
}
