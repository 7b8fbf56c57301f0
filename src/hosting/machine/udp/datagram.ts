import { isUnicast, type Route } from '../ip.js'

interface Header extends Route {
  readonly fromPort: number
  readonly toPort: number
}

/** A message of UDP. Data is text with one character per byte, as in a segment of TCP. */
export interface Datagram extends Header {
  readonly type: 'udp'
  readonly data: string
  /** Whether the sender's socket is connected. No other socket would notice a refusal. */
  readonly connected?: true
}

/** The ICMP message "port unreachable", with the header of the refused datagram. */
interface PortUnreachable extends Header {
  readonly type: 'udp refused'
}

export type UdpMessage = Datagram | PortUnreachable

export function isUdp(message: unknown): message is UdpMessage {
  const { type, toPort } = (message ?? {}) as Partial<UdpMessage>
  return (type === 'udp' || type === 'udp refused') && toPort !== undefined
}

/** Returns a machine's answer to a message if that is a datagram for a closed port. */
export function refusalOfDatagram(message: unknown): PortUnreachable | undefined {
  if (!isUdp(message) || message.type !== 'udp') return undefined
  const { source, fromPort, target, toPort, connected } = message
  return connected && isUnicast(target)
    ? { type: 'udp refused', source, fromPort, target, toPort }
    : undefined
}
