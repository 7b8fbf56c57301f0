import type { Connection, User } from '../../machine/tcp/connection.js'
import type { Tapped, TappedLine } from '../../machine/tcp/tap.js'
import type { Cause, Owners } from './owners.js'

/** The cause of work whose line is unknown. */
export const UNKNOWN: Cause = { owner: { by: 0, isOver: false }, place: [], stack: [] }

/** The data of one write or one read. */
export interface Piece {
  readonly bytes: string
  /** The virtual time, ms. */
  readonly at: number
  /** The code that has written it. Absent for received data. */
  readonly cause?: Cause
  /** Whether a package has written it when data arrived. Its cause is then that of the write before it. */
  readonly isReaction?: boolean
}

/** One end of a connection, which records its data and passes it on at once. */
export class RecordedLine implements TappedLine {
  readonly pieces: Piece[] = []
  isConnected = false
  private isClosed = false
  /** The cause of the last write, or of the connection. */
  private cause: Cause

  constructor(
    private readonly owners: Owners,
    private readonly now: () => number,
    readonly program: Tapped,
    readonly connection: Connection,
    private readonly socket: User,
    private readonly scope: object,
  ) {
    this.cause = owners.current()!
    this.pieces.push({ bytes: '', at: now(), cause: this.cause })
  }

  get most(): number | undefined {
    return this.socket.most
  }

  get isOpen(): boolean {
    return !this.isClosed && !this.program.effects.over
  }

  write(bytes: string): boolean | string {
    const cause = this.owners.current()!
    this.pieces.push({ bytes, at: this.now(), cause, isReaction: cause.stack === this.cause.stack })
    this.cause = cause
    return this.connection.write(bytes)
  }

  connected(): void {
    this.isConnected = true
    this.enter().connected()
  }

  received(bytes: string): void {
    this.pieces.push({ bytes, at: this.now() })
    this.enter().received(bytes)
  }

  drained(): void {
    this.socket.drained()
  }

  ended(): void {
    this.isClosed = true
    this.enter().ended()
  }

  failed(code: string): void {
    this.isClosed = true
    this.enter().failed(code)
  }

  closes(): void {
    this.isClosed = true
  }

  /** Returns the socket, after the callbacks that it will call have got their cause. */
  private enter(): User {
    this.owners.delivers(this.scope, this.connection.up ? this.cause : undefined)
    return this.socket
  }
}
