import net, { type Socket } from 'node:net'
import type { ServerHost } from 'seedbed/server'
import type { DatabaseOptions } from '../edition.js'
import { REPLICATION } from '../startup.js'
import type { Gate } from './gate.js'
import type { WriteAheadLog } from './write-ahead-log.js'

/** The size of a message: two positions in the log. */
const SIZE = 16
/** The time after which a replica connects again, ms. */
const PAUSE = 1000

const positions = (from: number, to: number): Buffer => {
  const bytes = Buffer.alloc(SIZE)
  bytes.writeBigInt64BE(BigInt(from), 0)
  bytes.writeBigInt64BE(BigInt(to), 8)
  return bytes
}

/**
 * Tells replicas how far the log of a primary reaches. The messages contain positions only: the log itself contains the time of the real clock, so runs would
 * differ.
 */
export class LogSender {
  /** The position up to which each replica has the log. */
  private readonly replicas = new Map<Socket, number>()

  constructor(private readonly gate: Gate) {}

  /** @param greeting - the first message of the replica. It ends with the position from which the replica needs the log */
  add(socket: Socket, greeting: Buffer): void {
    const leave = (): void => void this.replicas.delete(socket)
    socket.on('close', leave)
    socket.on('error', leave)
    this.replicas.set(socket, Number(greeting.readBigInt64BE(8)))
    this.send()
  }

  /** Sends the end of the log to the replicas that do not know it. */
  send(): void {
    const end = this.replicas.size === 0 ? undefined : this.gate.control.flushed
    if (end === undefined) return
    for (const [socket, from] of this.replicas) {
      if (from >= end) continue
      socket.write(positions(from, end))
      this.replicas.set(socket, end)
    }
  }
}

/** Replays the log of a primary, until the replica is promoted. */
export class LogReceiver {
  private socket: Socket | undefined

  constructor(
    private readonly host: ServerHost,
    private readonly gate: Gate,
    private readonly primary: NonNullable<DatabaseOptions['primary']>,
    private readonly logOfPrimary: () => WriteAheadLog,
  ) {}

  connect(): void {
    if (!this.gate.control.isReplica) return
    const { node, port } = this.primary
    let bytes: Buffer = Buffer.alloc(0)
    const socket = (this.socket = net.connect(port, node))
    socket.on('connect', () => {
      const greeting = positions(0, this.gate.control.replayed)
      greeting.writeInt32BE(SIZE, 0)
      greeting.writeInt32BE(REPLICATION, 4)
      socket.write(greeting)
    })
    socket.on('data', (chunk: Buffer) => {
      for (bytes = Buffer.concat([bytes, chunk]); bytes.length >= SIZE; bytes = bytes.subarray(SIZE))
        this.replay(Number(bytes.readBigInt64BE(0)), Number(bytes.readBigInt64BE(8)))
    })
    socket.on('error', () => {})
    socket.on('close', () => void setTimeout(() => this.connect(), PAUSE))
  }

  private replay(from: number, to: number): void {
    if (!this.gate.control.isReplica) return
    this.gate.replay(from, this.logOfPrimary().read(from, to))
  }

  /** Makes the replica a primary. */
  promote(): void {
    if (!this.gate.control.isReplica) return
    this.gate.control.promote()
    this.socket?.destroy()
    const { effects } = this.host
    effects.attempt(() => effects.env.log('LOG:  this replica is the primary now'), undefined)
  }
}
