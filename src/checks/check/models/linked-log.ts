import type { Operation } from '../../history/operation.js'
import type { Model } from '../model.js'
import { instanceKey, sameValue } from '../values.js'

type LogInput = { f: 'append'; value: unknown } | { f: 'read'; from?: number }

/** A state of a log: its last entry, and the state before it. */
interface LinkedLog {
  readonly id: number
  readonly length: number
  readonly entry?: unknown
  readonly before?: LinkedLog
}

/**
 * Replaces the arrays of the built-in log by linked lists, for one search. A step then neither copies nor serializes the whole log.
 * It returns the model unchanged if that has other states, or if a read is malformed.
 */
export function linkLogStates(model: Model, operations: readonly Operation[]): Model {
  if (model.identity || !sameValue(model.init(), []) || !operations.every(isWellFormed)) return model
  const { lookahead } = model
  let states = 0
  const linked: Model<LinkedLog, LogInput, unknown> = {
    name: model.name,
    stateBytes: 64,
    init: () => ({ id: 0, length: 0 }),
    step(log, input, output) {
      if (input.f === 'read')
        return output === undefined || isRead(log, input.from ?? 0, output as unknown[]) ? log : undefined
      if (typeof output === 'number' && output !== log.length) return undefined
      return { id: ++states, length: log.length + 1, entry: input.value, before: log }
    },
    // The search continues from only one of several equal states, so the id of `before` stands for all its entries.
    identity: ({ before, entry }) => (before ? `${before.id} ${instanceKey(entry)}` : ''),
    ...(model.pure && { pure: model.pure.bind(model) }),
    ...(lookahead && {
      lookahead: { observes: lookahead.observes.bind(lookahead), jump: () => undefined, reaches },
    }),
  }
  return linked
}

function isWellFormed({ input, output }: Operation<LogInput, unknown>): boolean {
  if (input.f !== 'read') return input.f === 'append'
  const from = input.from ?? 0
  return Number.isInteger(from) && from >= 0 && (output === undefined || Array.isArray(output))
}

/** Returns whether the entries from the offset `from` on are those that were read. */
function isRead(log: LinkedLog, from: number, read: readonly unknown[]): boolean {
  if (read.length !== Math.max(0, log.length - from)) return false
  const entries: unknown[] = []
  for (let at = log; at.length > from; at = at.before!) entries.push(at.entry)
  return sameValue(entries.reverse(), read)
}

function reaches(log: LinkedLog, input: LogInput, output: unknown): boolean {
  if (input.f === 'append') return log.length <= (output as number)
  const read = output as readonly unknown[]
  const from = input.from ?? 0
  if (read.length < log.length - from) return false
  for (let at = log; at.length > from; at = at.before!)
    if (!sameValue(at.entry, read[at.length - 1 - from])) return false
  return true
}
