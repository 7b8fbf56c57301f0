/** The content of a greeting. An older peer neither sends nor reads the optional fields. */
import type { Seen, Starts } from './progress.js'

export type Disks = Readonly<Record<string, string | undefined>>

/** The servers that a node counts. */
export interface List {
  readonly names: readonly string[]
  /** Whether these are only the first members, and the process changes its members by itself. */
  readonly isFirst: boolean
}

/** The facts that a node sends to another before any message. */
export interface Greeting {
  readonly isServer: boolean
  /** Undefined for a client that does not number its operations by a folder. */
  readonly disk: string | undefined
  /** The flushes that its disk had at its start. */
  readonly since: number
  readonly list: List
  readonly servers: Disks
  /** A client gets only its own entry. */
  readonly clients: Disks
  /** The sender's latest news of the receiver's disk. */
  readonly seen: Seen | undefined
  /** Whether the receiver should greet in return. */
  readonly asks: boolean
  /** Why the sender refuses the receiver. */
  readonly objection: string | undefined
  /** Whether its process has never read the list. */
  readonly ignoresList?: boolean
  readonly starts?: Starts
  /** Whether its process has the method `admitted`. */
  readonly recovers?: boolean
  /** The time since this run had first accepted a majority of the servers, ms; 0 if it has not. */
  readonly seniority?: number
  /** The start of the receiver that has greeted last. The objection is meant for it. */
  readonly about?: string
  /** The start for which the receiver has last mistaken the sender. */
  readonly twin?: string
  /** Whether another process answers at the address of the start in `about`. */
  readonly isClone?: boolean
}

export const entryOf = (disks: Disks, name: string): string | undefined =>
  Object.hasOwn(disks, name) ? disks[name] : undefined

export function sameList(a: List, b: List): boolean {
  const textOf = ({ names }: List): string => (a.isFirst || b.isFirst ? names.toSorted() : names).join()
  return textOf(a) === textOf(b)
}

const areTexts = (values: unknown[]): boolean =>
  values.every((one) => one === undefined || typeof one === 'string')

export const isWellFormed = ({
  disk,
  list,
  servers,
  clients,
  seen = ['', 0],
  starts = [['', 0]],
}: Greeting): boolean =>
  [list.names, seen, starts, starts[0], ...starts].every((one) => Array.isArray(one)) &&
  Object.values(servers).every((one) => typeof one === 'string') &&
  areTexts([disk, ...list.names, ...Object.values(clients)])
