import type { Connection, User } from './connection.js'
import type { Effects } from '../effects.js'
import type { Loop } from '../loop.js'
import type { RecordOfProgram } from '../record.js'

/** The name of the `Tap` among the belongings of a node. */
export const TAP = 'seedbed/tap'

/** The parts of a program that a tap uses. */
export interface Tapped {
  readonly effects: Effects
  readonly loop: Loop
  readonly record: RecordOfProgram
}

/** Stands between a socket and its connection, and may delay the data in both directions. */
export interface TappedLine extends User {
  write: Connection['write']
  /** The socket is about to close or to end its direction. */
  closes(): void
}

/** Watches the sockets of programs. */
export interface Tap {
  /** @param scope - the asynchronous resource in which the callbacks of the socket run */
  attach(program: Tapped, connection: Connection, socket: User, scope: object): TappedLine
  /** Returns the line of the service that has started the running code. */
  line?(): string | undefined
  /** An event of a program ends. */
  rested(): void
  /** Reports that a program has ended. With this method, an uncaught error violates no check. */
  ended?(program: Tapped, reason: string): void
  release(): void
}
