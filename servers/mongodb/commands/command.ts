import { collationOf } from '../collation.js'
import type { Cursors } from '../cursors.js'
import { binding } from '../expressions/expression.js'
import type { Instance } from '../instance.js'
import { Scan } from '../scan.js'
import type { Scope } from '../scope.js'
import { orderOf } from '../sort.js'
import type { Steps } from '../steps.js'
import type { View } from '../store.js'
import type { Transaction } from '../transactions.js'
import type { Document } from '../values.js'

/** A command of a client, with what the server knows about its session. */
export interface Call {
  readonly server: Instance
  readonly cursors: Cursors
  readonly command: Document
  readonly db: string
  /** The database and the collection: `shop.orders`. */
  readonly ns: string
  readonly transaction: Transaction | undefined
  /** Returns the data that a read sees now; undefined for the newest ones. */
  readonly view: () => View | undefined
  /** Fields that the answer to a read with the read concern `snapshot` has. */
  readonly snapshot: Document | undefined
  /** Identifies a write that the driver may repeat. */
  readonly retry: { readonly session: string; readonly number: number } | undefined
}

export type Command = (call: Call) => Document | Steps<Document>

/** Returns the variables of a command, and the collation of a statement or else of its collection. */
export function scopeOf({ server, ns, command }: Call, { collation }: Document = command): Scope {
  const given = collation ?? server.store.collections.get(ns)?.options.collation
  const [scope, bind] = binding((command.let ?? {}) as Document, { server, collation: collationOf(given) })
  bind({})
  return scope
}

/** Starts to read the documents that a filter selects. */
export const scanOf = (
  { server, ns, view }: Call,
  filter: unknown,
  { sort, hint }: Document,
  scope: Scope,
): Scan =>
  new Scan({ server, ns, view, filter: (filter ?? {}) as Document, order: orderOf(sort), hint, scope })
