/** Checks requests and limits messages, so that no request ends or blocks the servers of a replicated log. */
import type { Env, NodeId } from 'seedbed'
import { encodedSize, fitsIn, refusalIn, rejectionOf } from '../../src/engine/kernel/internal.js'
import type { Json } from 'seedbed/protocols/state-machines'
import { asLogged } from '../state-machines/machines.js'
import type { ClientReply, Failed, NumberedRequest, Refused } from './messages.js'
import type { LogCommand, Session } from './replicated-log.js'

/** The bytes that a message needs besides its commands, or besides its piece of a snapshot. */
const ENVELOPE = 500
/** The most bytes in a batch of several commands. A larger one would delay the heartbeats behind it. */
const LARGEST_BATCH = 2 ** 20
/** The size from which a message or a snapshot costs too much to be sent without need, in bytes or characters. @internal */
export const LARGE = 50_000
/** The deepest nesting of a command. A message may have 64 levels, and a log needs some of them. */
const DEEPEST = 56

type Outcome = Pick<Session, 'result' | 'rejection'>

/**
 * Applies a command of the log, and returns its result or its refusal. Any other error ends the server, because other servers may not
 * throw it. Servers of version 1.1 went on, so a command of their logs may still fail in this way.
 * @internal
 */
export function applyLogged(env: Env, command: LogCommand, apply: () => Json): Outcome {
  try {
    return { result: asLogged(command, apply) }
  } catch (error) {
    if (refusalIn(error) !== undefined || '$mayHaveFailed' in command)
      return { result: null, rejection: rejectionOf(env, error) }
    if ('survives' in env)
      env.log(
        `ends at a bug of its state machine, for a command of ${command.client}. Correct it, and start again. To reject the command, throw a Refusal`,
      )
    throw error
  }
}

/** Calls a state machine for a read outside the log. A read changes nothing, so a real server goes on after any error. @internal */
export function outcomeOf(env: Env, apply: () => Json): Outcome {
  try {
    return { result: apply() }
  } catch (error) {
    return { result: null, rejection: rejectionOf(env, error) }
  }
}

/** Returns the message that tells a client the outcome of its command, or that this outcome is too large. @internal */
export function answerOf(
  { serial, result, rejection }: Session,
  maxMessageBytes: number,
): ClientReply | Refused | Failed {
  const type = rejection?.isCertain ? 'refused' : 'failed'
  const answer: ClientReply | Refused | Failed =
    rejection !== undefined
      ? { type, serial, reason: rejection.reason }
      : { type: 'clientReply', serial, result }
  if (fitsIn(answer, maxMessageBytes)) return answer
  return {
    type,
    serial,
    reason: `the answer has ${encodedSize(answer)} bytes; expected at most ${maxMessageBytes}`,
  }
}

/** Returns whether a node can get a message. A stored log may name a client that a real server no longer lists. @internal */
export const isKnown = (env: Env, id: NodeId): boolean =>
  (env as { knows?(id: NodeId): boolean }).knows?.(id) ?? true

/** Returns the other servers that may still answer. The list of a real server also has those that have left for good. @internal */
export const remainingPeers = (env: Env): readonly NodeId[] =>
  env.peers.filter((id) => !(env as { hasLeft?(id: NodeId): boolean }).hasLeft?.(id))

/** Returns whether a message comes from a server, or is a request of these types that can be answered. A client may send anything. @internal */
export function isWellFormed(env: Env, message: unknown, from: NodeId, types: readonly string[]): boolean {
  if (env.peers.includes(from) || from === env.id) return true
  const { type, client, serial, session } = Object(message) as NumberedRequest & Record<string, unknown>
  if (!types.includes(type) || !Number.isFinite(serial)) return false
  // The session may be copied into the log.
  if (isDeeperThan(session, DEEPEST)) return false
  return client === from || env.nodes('client').includes(client) || env.nodes('server').includes(client)
}

/** Returns why a command cannot be replicated in messages of this size; undefined if it can. @internal */
export function whyUnfit(command: Json, maxMessageBytes: number): string | undefined {
  if (isDeeperThan(command, DEEPEST)) return `the command is nested more than ${DEEPEST} levels deep`
  const most = maxMessageBytes - ENVELOPE
  return fitsIn(command, most)
    ? undefined
    : `the command has ${encodedSize(command)} bytes; expected at most ${most}`
}

function isDeeperThan(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  if (levels === 0) return true
  for (const key in value) if (isDeeperThan(value[key as never], levels - 1)) return true
  return false
}

/** Returns why a change of the members is invalid; undefined if each of its lists has only known names, and each name once. @internal */
export function whyUnknown(
  lists: Readonly<Record<string, unknown>>,
  known: readonly NodeId[],
): string | undefined {
  for (const [field, names = []] of Object.entries(lists)) {
    const isValid = (name: unknown, i: number, all: unknown[]): boolean =>
      known.includes(name as NodeId) && all.indexOf(name) === i
    if (!Array.isArray(names) || !Array.from(names).every(isValid))
      return `${field} must be a list of different servers among ${known.join(', ')}`
  }
  return undefined
}

const batchBytes = (maxMessageBytes: number): number => Math.min(LARGEST_BATCH, maxMessageBytes - ENVELOPE)

/** Returns the first items that fit into one message together, and at least one. @internal */
export function batchOf<T>(items: readonly T[], maxMessageBytes: number): readonly T[] {
  let room = batchBytes(maxMessageBytes)
  if (items.length <= 1 || items.every((item) => fitsIn(item, room / items.length - 1))) return items
  const end = items.findIndex((item) => (room -= encodedSize(item) + 1) < 0)
  return end === -1 ? items : items.slice(0, Math.max(1, end))
}

/** Returns the piece of a snapshot that begins at an offset. It has at most `length` characters, and fits into one message. @internal */
export function pieceOf(data: string, offset: number, length: number, maxMessageBytes: number): string {
  const room = batchBytes(maxMessageBytes)
  let piece = data.slice(offset, offset + Math.min(length, room))
  while (!fitsIn(piece, room)) piece = piece.slice(0, Math.floor(0.8 * piece.length))
  return piece
}
