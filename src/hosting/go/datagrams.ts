import { canonical, type Endpoint, LOOPBACK } from '../machine/ip.js'
import type { ProgramMachine } from '../machine/runtime.js'
import { UdpSocket } from '../machine/udp/socket.js'
import { type Calls, type Descriptor, type Descriptors, FLAG, type Memory, TYPE } from './memory.js'

/** The descriptor of a UDP socket. */
export class Datagrams implements Descriptor {
  readonly type = TYPE.socket
  flags: number = FLAG.nonBlocking
  readonly isWritable = true

  constructor(readonly socket: UdpSocket) {}

  get isReadable(): boolean {
    return this.socket.isReadable
  }

  get local(): Endpoint {
    return this.socket.local
  }

  get remote(): Endpoint {
    return this.socket.peer!
  }

  /** The part of a datagram that does not fit is lost. */
  read(into: Buffer): number {
    return into.write(this.socket.read().data, 'latin1')
  }

  write(bytes: Buffer): number {
    this.socket.send(bytes)
    return bytes.length
  }

  close(): void {
    this.socket.close()
  }
}

/** Writes the 16 bytes of an address, and its port. Of IPv6, only `::` and `::1` occur. */
export function setEndpoint(memory: Memory, { ip, port }: Endpoint, ipOut: number, portOut: number): 0 {
  const end = ip.includes('.') ? [255, 255, ...ip.split('.').map(Number)] : [ip === '::1' ? 1 : 0]
  memory
    .bytes(ipOut, 16)
    .fill(0)
    .set(end, 16 - end.length)
  return memory.setU32(portOut, port)
}

/** Returns the calls for UDP. */
export function datagramCalls(
  machine: ProgramMachine,
  memory: Memory,
  fds: Descriptors,
  wake: () => void,
): Calls {
  const socket = (fd: number): UdpSocket => fds.as(fd, Datagrams, 'ENOTSOCK').socket
  const ipAt = (at: number, length: number): string => canonical(memory.text(at, length))
  return {
    udp_bind(at: number, length: number, port: number, shares: number, out: number) {
      const bound = new UdpSocket(machine.udp, (atOnce) => (atOnce ? wake() : machine.loop.add('poll', wake)))
      bound.bind({ ip: ipAt(at, length), port }, { isShared: shares === 1 })
      // Go allows broadcasts on every socket.
      bound.mayBroadcast = true
      return memory.setU32(out, fds.add(new Datagrams(bound)))
    },
    udp_connect(fd: number, at: number, length: number, port: number) {
      socket(fd).connect({ ip: ipAt(at, length), port })
      return 0
    },
    udp_send(fd: number, data: number, size: number, at: number, length: number, port: number) {
      socket(fd).send(memory.bytes(data, size), length === 0 ? undefined : { ip: ipAt(at, length), port })
      return 0
    },
    udp_receive(fd: number, into: number, room: number, sizeOut: number, ipOut: number, portOut: number) {
      const { data, source, fromPort } = socket(fd).read()
      memory.bytes(into, room).write(data, 'latin1')
      memory.setU32(sizeOut, data.length)
      return setEndpoint(memory, { ip: source, port: fromPort }, ipOut, portOut)
    },
    /** Sets all options of `ListenMulticastUDP`. */
    udp_join(fd: number, at: number, length: number, onLoopback: number) {
      socket(fd).setMembership(true, ipAt(at, length), onLoopback === 1 ? LOOPBACK : undefined)
      Object.assign(socket(fd).multicast, { loops: false, isOnLoopback: onLoopback === 1 })
      return 0
    },
    udp_set_buffer: (fd: number, size: number) => (socket(fd).resize('receive', size), 0),
  }
}
