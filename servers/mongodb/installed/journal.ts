import { type Fields, isFields, listOf, numberOf } from './bson.js'
import type { Collections } from './collections.js'
import type { Names, Write } from './names.js'
import { commandName, DEFINITIONS, WRITES } from './refusals.js'
import { isInTransaction } from './transactions.js'

/** Returns whether MongoDB confirms a write before it has flushed its journal. The parts of a divided batch never count: a retry could repeat the flushed ones. */
export function isUnflushed(command: Fields): boolean {
  const { w, j, fsync } = isFields(command.writeConcern) ? command.writeConcern : {}
  const name = commandName(command)
  return (
    (WRITES.has(name) || name === 'commitTransaction') &&
    numberOf(w) <= 1 &&
    !j &&
    !fsync &&
    command.stmtIds === undefined
  )
}

/** Returns whether the answer to a command promises that all earlier writes survive a crash. */
export function needsFlush(command: Fields): boolean {
  const name = commandName(command)
  const { level = 'local' } = isFields(command.readConcern) ? command.readConcern : {}
  if (level !== 'local' && level !== 'available') return true
  if (listOf(command.pipeline).some((stage) => stage.$changeStream ?? stage.$out ?? stage.$merge)) return true
  const writes = isInTransaction(command)
    ? name === 'commitTransaction'
    : WRITES.has(name) || DEFINITIONS.has(name)
  return writes && !isUnflushed(command)
}

/** The writes that a crash loses. The real server keeps everything, so the gate undoes them. */
export class Journal {
  /** The last flushed write, and the collections and sessions of the later ones. */
  private unflushed:
    | { readonly after: Write; readonly spaces: Set<string>; readonly sessions: unknown[] }
    | undefined

  constructor(
    private readonly names: Names,
    private readonly collections: Collections,
  ) {}

  get isFlushed(): boolean {
    return this.unflushed === undefined
  }

  /** Notes a write that `names` does not have yet. */
  add(ns: string, session: unknown): void {
    this.unflushed ??= { after: this.names.last, spaces: new Set(), sessions: [] }
    this.unflushed.spaces.add(ns)
    this.unflushed.sessions.push(session)
  }

  flush(): void {
    this.unflushed = undefined
  }

  /** Undoes the writes since the last flush. */
  lose(): void {
    const { after, spaces, sessions } = this.unflushed!
    this.flush()
    this.collections.rollBack(spaces, after.real)
    this.names.hideAfter(after)
    // The server must not answer a retry with the result of a lost write.
    for (const session of sessions) this.names.renew(session)
  }
}
