import { type Check, type Finding, type MessageView, type Monitor, type NodeId, type RunView } from 'seedbed'
import { settles } from 'seedbed/protocols/journal'
import { checkOfReplies } from '../../common/replies.js'
import type { ConfigUpdate, MeshConfig, Subscribe, WebRequest } from '../config.js'
import type { MeshCommand } from '../control-plane.js'
import type { HostRequest, RunVersions } from '../host.js'

/** The requests and one-way messages of a mesh. */
export type MeshMessage = ConfigUpdate | Subscribe | WebRequest | HostRequest | MeshCommand

/** A monitor that sees each request when it is sent, when it arrives, and when it is answered. */
export interface RequestMonitor<Q> extends Omit<Monitor, 'sent' | 'received'> {
  readonly asks?: (request: Q, message: MessageView) => Finding
  readonly arrives?: (request: Q, message: MessageView) => Finding
  readonly answers?: (request: Q, answer: unknown, server: NodeId) => Finding
  /** Returns what is still missing after the faults. */
  readonly unsettled?: () => string | undefined
}

/**
 * Makes a check of requests and their answers.
 *
 * @param within - the longest time after the faults until nothing is `unsettled`, ms
 */
export const checkOfRequests = <Q>(
  name: string,
  begin: (run: RunView) => RequestMonitor<Q>,
  within?: number,
): Check => ({
  name,
  ...(within !== undefined && { fairPhase: within }),
  monitor(run) {
    const { asks, arrives, answers, unsettled, ...others } = begin(run)
    const replies = checkOfReplies<Q, unknown>(
      name,
      () =>
        ({ request, answer, server }) =>
          answers?.(request, answer, server),
    ).monitor(run)
    return {
      ...others,
      ...(unsettled && within !== undefined && settles(name, { within }, unsettled).monitor(run)),
      sent: (message: MessageView<Q>) =>
        message.kind === 'reply' ? replies.sent!(message) : asks?.(message.body, message),
      received: (message: MessageView<Q>) =>
        message.kind !== 'reply' ? replies.received!(message) || arrives?.(message.body, message) : undefined,
    }
  },
})

/** The updates and commands that proxies and hosts have confirmed. */
export class Confirmations {
  /** By proxy: its present connection. */
  readonly connections = new Map<NodeId, string>()
  /** By connection: the parts that its proxy has accepted. */
  readonly configs = new Map<string, Partial<MeshConfig>>()
  /** By host: the newest command that it has confirmed. */
  readonly hosts = new Map<NodeId, RunVersions>()

  asks(request: MeshMessage, from: NodeId): void {
    if (request.type === 'subscribe') this.connections.set(from, request.connection)
  }

  answers(request: MeshMessage, answer: unknown, server: NodeId): void {
    if (answer !== true) return
    if (request.type === 'configure')
      this.configs.set(request.connection, { ...this.configs.get(request.connection), ...request.config })
    if (request.type === 'run' && request.number > (this.hosts.get(server)?.number ?? 0))
      this.hosts.set(server, request)
  }

  /** Forgets the configuration of a proxy that has crashed. */
  stopped(node: NodeId): void {
    this.configs.delete(this.connections.get(node) ?? '')
    this.connections.delete(node)
  }

  configOf(proxy: NodeId): Partial<MeshConfig> {
    return this.configs.get(this.connections.get(proxy) ?? '') ?? {}
  }
}

/** Makes a check of a mesh. Its monitor sees each message before `Confirmations` does. */
export const checkOfMesh = (
  name: string,
  begin: (confirmed: Confirmations, run: RunView) => RequestMonitor<MeshMessage>,
  within?: number,
): Check =>
  checkOfRequests<MeshMessage>(
    name,
    (run) => {
      const confirmed = new Confirmations()
      const monitor = begin(confirmed, run)
      return {
        ...monitor,
        changed: ({ id, up }) => void (up || confirmed.stopped(id)),
        asks: (request, message) =>
          monitor.asks?.(request, message) || void confirmed.asks(request, message.from),
        answers: (request, answer, server) =>
          monitor.answers?.(request, answer, server) || void confirmed.answers(request, answer, server),
      }
    },
    within,
  )

/** Returns the versions that get requests by a configuration. */
export const routedBy = ({ routes }: Partial<MeshConfig>): readonly string[] =>
  (routes?.web ?? []).map(({ cluster }) => cluster)

/** Returns the servers whose name begins with a word. */
export const serversOf = ({ nodes }: RunView, word: string): readonly NodeId[] =>
  nodes.map(({ id }) => id).filter((id) => id.startsWith(word))
