import { type MessageView, type RunView, type Check, type NodeView } from 'seedbed'
import type { ClientReply, ClientRequest } from 'seedbed/protocols/replicated-log'
import type { Json, LockCommand } from 'seedbed/protocols/state-machines'
import { LastHolders } from './invariants.js'

/** Options of `lockDelayKept`. @public */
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
 * import { lockDelayKept } from 'seedbed/protocols/locks'
 * lockDelayKept({ lockDelay: 500, clockError: 0.1 }).name // => 'lock-delay-kept'
 * ```
 * @public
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

/** Options of `freeAfterFailure`. @public */
export interface FreeAfterFailureOptions {
  /** The time after the last message of its client at which a session ends, ms. */
  readonly ttl: number
  /** The time for which no client may get the lock of a failed holder, ms. */
  readonly lockDelay: number
}

/** A longer pause between two answers may be an election, during which the clock of the log stands still, ms. */
const ELECTION = 100

/** The next client in the queue may have failed too, so the limit is twice the time for one failure. */
const TIMES = 2

/**
 * Checks that the lock of a failed holder goes to another client in time. While the lock service answers, it may refuse the lock
 * for at most twice the TTL and the lock-delay after the last message of the holder. The check uses the messages between clients
 * and the lock service.
 *
 * @example
 * ```ts
 * import { freeAfterFailure } from 'seedbed/protocols/locks'
 * freeAfterFailure({ ttl: 300, lockDelay: 250 }).name // => 'free-after-failure'
 * ```
 * @public
 */
export function freeAfterFailure({ ttl, lockDelay }: FreeAfterFailureOptions): Check {
  const most = TIMES * (ttl + lockDelay)
  return {
    name: 'free-after-failure',
    kind: 'conformance',
    monitor(run) {
      const answers = new CellAnswers(run)
      /**
       * The last holder of each lock, and the time of the last message of its session. This time counts only while the lock
       * service answers.
       */
      const holders = new Map<string, { readonly session: number; readonly client: string; heard: number }>()
      let served = 0
      let answeredAt = 0
      return {
        received({ body }: MessageView<ClientRequest | undefined>) {
          if (body?.type !== 'clientRequest') return
          const { session } = body.command as unknown as LockCommand & { readonly session?: number }
          for (const holder of holders.values()) if (holder.session === session) holder.heard = served
        },
        sent(message: MessageView) {
          const asked = answers.commandIn(message)
          const answer = answers.answerIn(message)
          if (asked !== undefined || answer === undefined) return undefined
          const gap = run.now() - answeredAt
          answeredAt = run.now()
          if (gap < ELECTION) served += gap
          const { client, command, result } = answer
          if (command.f !== 'acquire') return undefined
          const { session, lock } = command
          if (typeof result === 'number') return void holders.set(lock, { session, client, heard: served })
          const holder = holders.get(lock)
          if (holder === undefined || served - holder.heard <= most) return undefined
          return `${client} was refused the lock ${lock}, although its last holder ${holder.client} has sent nothing for more than ${Math.floor(served - holder.heard)} ms; its session lasts ${ttl} ms and the lock-delay ${lockDelay} ms`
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
 * @public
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

/** The first answer to a command. */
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
