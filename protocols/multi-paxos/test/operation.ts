import {
  type Check,
  type Env,
  type Fault,
  linearizable,
  type Nemesis,
  type NodeId,
  type ProcessFactory,
  recovers,
  scenario,
  seconds,
  uniform,
  type Workload,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import { encodedSize, fitsIn } from '../../../src/engine/kernel/encoding.js'
import {
  MultiPaxos,
  multiPaxos,
  type MultiPaxosMessage,
  type MultiPaxosOptions,
} from 'seedbed/protocols/multi-paxos'
import type { MultiPaxosClass } from '../multi-paxos.js'
import { logClient, replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { envWith } from '../../replicated-log/client.js'
import { kv } from 'seedbed/protocols/state-machines'
import { withoutOperator } from '../../common/workloads.js'

/** Returns a workload in which each client sends these commands, one in each interval. */
export const commands = (every: number, make: (client: string) => readonly unknown[]): Workload => ({
  draw: ({ client }) => make(client).map((input, i) => ({ at: 400 + i * every, input })),
  probe: () => ({ f: 'get', key: 'probe' }),
})

/** Returns a check that no server sends a larger message. */
export const messagesFit = (bytes: number): Check => ({
  name: 'messages-fit',
  monitor: () => ({
    sent: ({ from, body }) =>
      from.startsWith('c') || fitsIn(body, bytes) ? undefined : `${from} has sent ${encodedSize(body)} bytes`,
  }),
})

export interface Operation {
  readonly workload: Workload
  readonly servers?: number
  readonly clients?: number
  readonly options?: Partial<MultiPaxosOptions>
  readonly server?: MultiPaxosClass
  readonly faults?: Nemesis | readonly Fault[]
  readonly checks?: readonly Check[]
  readonly duration?: number
  readonly latency?: number
  /** The bytes that a subclass adds to each message. */
  readonly overhead?: number
}

export const serviceChecks = [withoutOperator(linearizable(kvModel())), recovers({ within: seconds(20) })]

/** Returns a scenario of a key-value store whose network carries only messages of the servers' `maxMessageBytes`. */
export function operation({
  servers = 3,
  clients = 1,
  options,
  server,
  workload,
  faults = [],
  checks = serviceChecks,
  duration = 3_000,
  latency = 5,
  overhead = 0,
}: Operation) {
  const maxMessageBytes = (options?.maxMessageBytes ?? 2 ** 24) + overhead
  return scenario({
    name: 'multi-paxos-operation',
    servers: {
      count: servers,
      process: multiPaxos({ stateMachine: kv, ...options }, server) as ProcessFactory,
      quorum: servers,
    },
    clients: {
      count: clients,
      process: logClient({ retry: [80, 160], timeout: 1_000 }) as ProcessFactory,
      workload,
    },
    network: { latency: uniform(1, latency), maxMessageBytes },
    faults,
    duration,
    checks: [...replicatedLogInvariants, messagesFit(maxMessageBytes), ...checks],
  })
}

/**
 * Returns a class for one run. Its servers lose their disks in every second restart, unless another server still recovers.
 * Like `seedbed/real`, a server drops the messages of a disk once it has heard of a later one.
 */
export function losingDisks(): MultiPaxosClass & { readonly lost: readonly NodeId[] } {
  const lost: NodeId[] = []
  const starts = new Map<NodeId, number>()
  const heard = new Map<string, number>()
  const diskOf = (id: NodeId): number => lost.filter((one) => one === id).length
  let recovering: NodeId | undefined
  let isAdmitted = true

  return class LosesDisks extends MultiPaxos {
    static readonly lost = lost

    constructor(env: Env<MultiPaxosMessage>, settings: ConstructorParameters<MultiPaxosClass>[1]) {
      const send = (to: NodeId, message: object) =>
        env.send(to, { ...message, disk: diskOf(env.id) } as never)
      const log = (text: string) => void (text === 'takes part again' && (recovering = undefined))
      super(envWith(env, { send, log }), settings)
    }

    override start(): void {
      const { id, disk } = this.env
      starts.set(id, (starts.get(id) ?? 0) + 1)
      if (recovering === undefined && starts.get(id)! % 2 === 0) {
        lost.push((recovering = id))
        isAdmitted = false
      }
      if (recovering !== id || isAdmitted) return super.start()
      for (const file of ['promise', 'votes', 'snapshot', 'recovery']) disk.replace(file, [])
      disk.flush()
      super.start()
      this.admitted()
      isAdmitted = true
    }

    override receive(message: MultiPaxosMessage, from: NodeId): void {
      const link = `${from} ${this.env.id}`
      const latest = heard.get(link) ?? 0
      // Requests of clients name no disk, and neither do messages that were put together from pieces.
      const { disk = latest } = message as { disk?: number }
      if (disk < latest) return
      heard.set(link, disk)
      super.receive(message, from)
    }
  }
}
