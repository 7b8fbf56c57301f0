import type net from 'node:net'
import type { NodeId } from '../../../engine/kernel/index.js'
import { nodeError } from '../../machine/errors.js'
import type { Incarnation } from '../incarnation.js'

/**
 * The state of a node for the choice of a protocol in the TLS handshake (ALPN, RFC 7301). The simulated handshake exchanges no data. So the client reads
 * the protocols of the server here, and leaves the result for it.
 */
interface Negotiations {
  /** The protocols of the TLS server at each port, the preferred one first. */
  readonly protocols: Map<number, readonly string[]>
  /** The results for connections that the server has not accepted yet, by the node and the port of the client. */
  readonly agreed: Map<string, string>
  release(): void
}

const KEY = 'seedbed/alpn'

function negotiationsOf({ effects }: Incarnation, node: NodeId): Negotiations {
  const belongings = effects.env.belongingsOf(node)
  const known = belongings.get(KEY) as Negotiations | undefined
  const negotiations = known ?? { protocols: new Map(), agreed: new Map(), release() {} }
  belongings.set(KEY, negotiations)
  return negotiations
}

/** Returns the names in the option `ALPNProtocols`: a list, or bytes in which each name follows its length. */
export function protocolsOf(given: unknown): string[] {
  if (Array.isArray(given)) return given.map((name: string | Uint8Array) => Buffer.from(name).toString())
  if (!(given instanceof Uint8Array) || given.length === 0) return []
  const end = 1 + given[0]
  return [Buffer.from(given.subarray(1, end)).toString(), ...protocolsOf(given.subarray(end))]
}

/** Makes the protocols of a TLS server known when it listens. */
export function announce(incarnation: Incarnation, server: net.Server, protocols: readonly string[]): void {
  server.on('listening', () => {
    const { port } = (server.address() ?? {}) as Partial<net.AddressInfo>
    if (port !== undefined) negotiationsOf(incarnation, incarnation.node).protocols.set(port, protocols)
  })
}

/** Returns the protocol of a client's connection; false if one side has no list, and an error if the lists have nothing in common. */
export function agreeOn(
  incarnation: Incarnation,
  { remoteAddress = '', remotePort = 0, localPort }: net.Socket,
  offered: readonly string[],
): string | false | Error {
  const node = incarnation.addresses.nodeAt(remoteAddress)
  if (offered.length === 0 || node === undefined) return false
  const { protocols, agreed } = negotiationsOf(incarnation, node)
  const supported = protocols.get(remotePort)
  // The port belongs to a proxy or to a server without TLS, whose protocols are unknown.
  if (supported === undefined) return ['http/1.1', 'h2'].find((name) => offered.includes(name)) ?? false
  if (supported.length === 0) return false
  const chosen = supported.find((name) => offered.includes(name))
  if (chosen === undefined)
    return nodeError(
      Error,
      'ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL',
      'tlsv1 alert no application protocol',
    )
  agreed.set(`${incarnation.node}:${localPort}`, chosen)
  return chosen
}

/** Returns the protocol of a connection that a server has accepted; false if its client has not chosen one. */
export function agreedWith(
  incarnation: Incarnation,
  { remoteAddress = '', remotePort }: net.Socket,
): string | false {
  const { agreed } = negotiationsOf(incarnation, incarnation.node)
  const key = `${incarnation.addresses.nodeAt(remoteAddress)}:${remotePort}`
  const chosen = agreed.get(key) ?? false
  agreed.delete(key)
  return chosen
}
