import { expect, it } from 'vitest'
import { services, variant, type Env, type Scenario } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import {
  AbdRegister,
  abdRegister as register,
  type StampedValue,
  type Storing,
} from 'seedbed/protocols/abd-register'
import { compareTimestamps } from '../../protocols/abd-register/messages.js'
import type { ReplicaRecord } from '../../protocols/abd-register/replica.js'
import { chainReplication as chain } from 'seedbed/protocols/chain-replication'
import { detectorServer, PhiAccrual } from 'seedbed/protocols/failure-detection'
import { ApiGateway, apiGateway, type ApiRequest } from 'seedbed/protocols/gateway'
import type { Context } from 'seedbed/protocols/service'
import { QueueBroker, queueBroker, type PublisherConfirm, type QueuedJob } from 'seedbed/protocols/work-queue'
import {
  abdRegister,
  balancedCalls,
  chainReplication,
  gateway,
  heartbeats,
  partitionedLogCompacted,
  retryStorm,
  swim,
  twoPhaseCommitHeuristic,
  workQueue,
  zookeeperLock,
} from 'seedbed/scenarios'
import { campaign, unreached } from 'seedbed/search'
import { otherMechanisms } from './other-mechanisms.js'

const NEVER = { counter: 0, server: '' }

class OtherFile extends AbdRegister {
  protected override restore(): void {
    const [record] = this.env.disk.read<ReplicaRecord>('value')
    if (record !== undefined) ({ held: this.held, writes: this.writes } = record)
  }

  protected override hold(held: StampedValue): void {
    this.env.disk.replace('value', [{ held, writes: this.writes }])
    this.env.disk.flush()
    this.held = held
  }
}

/** Ends a read after its first phase if this server knows that a majority has the value. */
class RemembersStored extends AbdRegister {
  private known: StampedValue | undefined

  protected override addHolder(operation: string, storing: Storing, replica: string): void {
    super.addHolder(operation, storing, replica)
    const { held } = storing
    const isNewer = compareTimestamps(held.timestamp, this.known?.timestamp ?? NEVER) > 0
    if (isNewer && !this.storing.has(operation)) this.known = held
  }

  protected override isStored({ timestamp }: StampedValue): boolean {
    return compareTimestamps(timestamp, this.known?.timestamp ?? NEVER) === 0
  }
}

class VerifiesLater extends ApiGateway {
  override async fetch(request: ApiRequest, context: Context): ReturnType<ApiGateway['fetch']> {
    await this.env.sleep(2)
    return super.fetch(request, context)
  }
}
const later = apiGateway.with({ gateway: VerifiesLater })

class StoresLater extends QueueBroker {
  override serve(job: QueuedJob): PublisherConfirm {
    // The engine awaits the answer.
    return this.env.sleep(2).then(() => super.serve(job)) as never
  }
}

/** Does not learn from heartbeats that arrive together, such as those that waited during a pause. */
class IgnoresBursts extends PhiAccrual {
  protected override learn(node: string, interval: number): void {
    if (interval > this.settings.interval / 20) super.learn(node, interval)
  }
}

/** Returns the scenario with servers that emit no notes. */
function withoutNotes(scenario: Scenario): Scenario {
  const { process } = scenario.options(scenario.parameters).servers
  const server = (env: Env) => createProcess(process, Object.assign(env, { note: () => {} }))
  return variant(scenario, { server })
}

/** Correct servers that differ from ours, and the first of the seeds that test them. */
const variants: readonly (readonly [string, Scenario, number])[] = [
  [
    'chain replication with longer leases',
    variant(chainReplication, { server: chain.with({}, { lease: 80 }) }),
    6,
  ],
  [
    'replicas that remember what is stored',
    variant(abdRegister, { server: register.with(RemembersStored) }),
    6,
  ],
  ['replicas with another file name', variant(abdRegister, { server: register.with(OtherFile) }), 0],
  [
    'a gateway that verifies tokens later',
    variant(gateway, { server: services.with({ 'gateway-1': later, 'gateway-2': later }) }),
    28,
  ],
  [
    'a broker that stores messages later',
    variant(workQueue, { server: services.with({ broker: queueBroker.with(StoresLater) }) }),
    65,
  ],
  [
    'a φ detector that ignores bursts',
    variant(heartbeats, { server: detectorServer.with(IgnoresBursts, { look: 130 }) }),
    120,
  ],
  ['a work queue without env.note calls', withoutNotes(workQueue), 0],
  ['a SWIM group without env.note calls', withoutNotes(swim), 0],
  ['a compacted log without env.note calls', withoutNotes(partitionedLogCompacted), 0],
  ['load balancers without env.note calls', withoutNotes(balancedCalls), 0],
  ['a retry storm without env.note calls', withoutNotes(retryStorm), 0],
  ['heuristic decisions without env.note calls', withoutNotes(twoPhaseCommitHeuristic), 0],
  ['a ZooKeeper lock without env.note calls', withoutNotes(zookeeperLock), 0],
]

it.each(variants)(
  'a built-in scenario accepts a correct variant of its servers: %s',
  async (_name, scenario, from) => {
    const { failures } = await campaign(scenario, { seeds: 2, from, bail: true })
    expect(failures.map(({ violations }) => violations)).toEqual([])
  },
)

/** `VARIANT_SEEDS=100` runs full campaigns, which must also reach their states. */
const seeds = Number(process.env.VARIANT_SEEDS ?? 2)

it.each(Object.entries(otherMechanisms))(
  'a built-in scenario accepts correct servers with a different mechanism: %s',
  { timeout: seeds * 30_000 },
  async (_name, scenario) => {
    const result = await campaign(scenario, { seeds, bail: true })
    expect(result.failures.map(({ seed, violations, undecided }) => [seed, violations, undecided])).toEqual(
      [],
    )
    expect(unreached(result)).toEqual([])
  },
)
