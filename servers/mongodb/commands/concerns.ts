import type { Timestamp } from 'bson'
import { fail, ServerError } from '../errors.js'
import type { Instance } from '../instance.js'
import { first, type Steps } from '../steps.js'
import type { Document } from '../values.js'
import type { Call } from './command.js'

export interface ReadConcern {
  readonly level?: string
  readonly afterClusterTime?: Timestamp
  readonly atClusterTime?: Timestamp
}

export interface WriteConcern {
  readonly w?: unknown
  readonly j?: boolean
  readonly fsync?: boolean
  readonly wtimeout?: number
  readonly wtimeoutMS?: number
}

/** Waits as a read concern demands it. Returns the data that the read sees. */
export function* readable(server: Instance, concern: ReadConcern): Steps<Pick<Call, 'view' | 'snapshot'>> {
  const { oplog, member } = server
  const { level = 'local', atClusterTime, afterClusterTime = atClusterTime } = concern
  if (!/^(local|available|majority|linearizable|snapshot)$/.test(level))
    fail(2, `Enumeration value '${level}' for field 'readConcern.level' is not a valid value.`)
  const isCommitted = level === 'majority' || level === 'snapshot'
  // A single member has a write as soon as it is on its disk.
  if (isCommitted && member.members.length === 1 && member.committed < (afterClusterTime?.i ?? 0))
    member.flush()
  while ((isCommitted ? member.committed : oplog.length) < (afterClusterTime?.i ?? 0))
    yield first(member.advanced.wait, member.changed.wait)
  if (level === 'linearizable') {
    server.mustBePrimary()
    server.commit([])
    yield* member.replicated(oplog.length, 'majority', undefined, () => false)
  }
  if (level !== 'snapshot')
    return { view: () => (isCommitted ? server.committed() : undefined), snapshot: undefined }
  const position = atClusterTime?.i ?? member.committed
  return { view: () => oplog.asOf(position), snapshot: { atClusterTime: oplog.timeAt(position) } }
}

/** Waits as the write concern demands it. Returns an error if that takes too long. */
export function* confirmed(server: Instance, concern: WriteConcern): Steps<Document | undefined> {
  const { oplog, member, settings } = server
  // Without a replica set, MongoDB answers before the write is on disk.
  const { w = settings.replSetName === undefined ? 1 : 'majority', j = concern.fsync ?? false } = concern
  const wtimeout = Number(concern.wtimeout ?? concern.wtimeoutMS ?? 0)
  const count = w === 'majority' ? w : Number(w)
  if (count !== 'majority' && Number.isNaN(count))
    return {
      code: 79,
      codeName: 'UnknownReplWriteConcern',
      errmsg: `No write concern mode named '${String(w)}' found in replica set configuration`,
    }
  if (count !== 'majority' && count > settings.members.length)
    return { code: 100, codeName: 'UnsatisfiableWriteConcern', errmsg: 'Not enough data-bearing nodes' }
  if (j) member.flush()
  if (count !== 'majority' && count <= 1) return undefined
  const end = wtimeout > 0 ? server.now() + wtimeout : Infinity
  try {
    if (
      yield* member.replicated(
        oplog.length,
        count,
        wtimeout > 0 ? server.until(end) : undefined,
        () => server.now() >= end,
      )
    )
      return undefined
  } catch (error) {
    // The write has happened, so `maxTimeMS` ends only the wait.
    if (error instanceof ServerError && error.code === 50)
      return { code: 50, codeName: error.codeName, errmsg: error.message }
    throw error
  }
  return {
    code: 64,
    codeName: 'WriteConcernFailed',
    errmsg: 'waiting for replication timed out',
    errInfo: { wtimeout: true, writeConcern: { w, wtimeout } },
  }
}
