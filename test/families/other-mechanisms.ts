import { services, variant, type ProcessFactory, type RandomStream, type Scenario } from 'seedbed'
import { Bulkhead } from 'seedbed/protocols/bulkhead'
import { cacheServer, ReadThroughCache } from 'seedbed/protocols/cache'
import { CircuitBreaker } from 'seedbed/protocols/circuit-breaker'
import { detectorServer, Swim } from 'seedbed/protocols/failure-detection'
import { NameNode, nameNode } from 'seedbed/protocols/file-system'
import { CausalBroadcast, causalBroadcast } from 'seedbed/protocols/gossip'
import { Hedging } from 'seedbed/protocols/hedging'
import { frontEnd, RingHash, type Picker, type UpstreamHost } from 'seedbed/protocols/load-balancer'
import { LeaseServer, leaseServer } from 'seedbed/protocols/locks'
import { MultiPaxos, multiPaxos } from 'seedbed/protocols/multi-paxos'
import { Autoscaler, controllerManager, PodScheduler } from 'seedbed/protocols/orchestrator'
import { TransactionBroker, transactionBroker } from 'seedbed/protocols/outbox'
import { Paxos, paxosRegisters as registers } from 'seedbed/protocols/paxos'
import { Miner, miner, type MinedBlock, type Payment } from 'seedbed/protocols/proof-of-work'
import { LastWriteWinsStore, quorumStore as store } from 'seedbed/protocols/quorum-store'
import { Raft, raft } from 'seedbed/protocols/raft'
import { RateLimiter } from 'seedbed/protocols/rate-limiter'
import { RegistryCatalogue, registryCatalogue } from 'seedbed/protocols/registry'
import { behindGateway, Gateway } from 'seedbed/protocols/resilience'
import { breakerOptions } from '../../protocols/resilience/gateway.js'
import { orchestratedSaga, SagaOrchestrator, type SagaCourse } from 'seedbed/protocols/saga'
import type { Context } from 'seedbed/protocols/service'
import type { Json } from 'seedbed/protocols/state-machines'
import { twoPhaseCommit as commit, TwoPhaseParticipant } from 'seedbed/protocols/two-phase-commit'
import { QueueBroker, queueBroker, type QueuedMessage } from 'seedbed/protocols/work-queue'
import * as ours from 'seedbed/scenarios'
import { Storage, storageServer } from 'seedbed/scenarios/map-reduce'

// Correct servers that keep the guarantees of their protocol, but not its conformance rules.

/** Returns a variant in which these services are replaced. */
const withServices = (scenario: Scenario, names: readonly string[], process: ProcessFactory): Scenario =>
  variant(scenario, { server: services.with(Object.fromEntries(names.map((name) => [name, process]))) })

const withPicker = (picker: new (random: RandomStream) => Picker): Scenario =>
  withServices(
    variant(ours.balancedCalls, { parameters: { picker: 'ring-hash' } }),
    ['front-1', 'front-2'],
    frontEnd.with({ picker }),
  )

const ringWith = (balance: number): Scenario =>
  withPicker(
    class extends RingHash {
      constructor(random: RandomStream) {
        super(random, { balance })
      }
    },
  )

/** Gives all requests to the first host with fewer than two, so that the others can rest. */
class FirstFit implements Picker {
  readonly name = 'first-fit'
  pick(hosts: readonly UpstreamHost[]): UpstreamHost {
    return hosts.find(({ active }) => active < 2) ?? hosts[0]
  }
}

const withControllers = (classes: Parameters<typeof controllerManager.with>[0]): Scenario =>
  withServices(
    ours.orchestratorAutoscaling,
    ['controllers-1', 'controllers-2'],
    controllerManager.with(classes),
  )

class Sensitive extends Autoscaler {
  override readonly tolerance = 0.02
}

class FillsTheFullest extends PodScheduler {
  override async sync(): Promise<void> {
    const pods = this.objects.all('Pod')
    const countOf = (machine: string): number => pods.filter(({ node }) => node === machine).length
    const machines = this.objects.all('Node').flatMap(({ name, ready }) => (ready ? name : []))
    const node = machines.toSorted((one, other) => countOf(other) - countOf(one)).at(0)
    if (node === undefined) return
    for (const pod of pods)
      if (pod.node === undefined && !pod.deleting) await this.api.update({ ...pod, node })
  }
}

/** Lets a repeated task replace its result, which is the same. */
class Replaces extends Storage {
  protected override isFree(): boolean {
    return true
  }
}

/** Drops its requests after four ballots. The clients ask again. */
class GivesUp extends Paxos {
  override timeout(name: string): void {
    if (this.attempts < 4) return super.timeout(name)
    this.waiting.clear()
    this.attempts = 0
  }
}

/** Loads a key for each reader, and does not remember failures. */
class LoadsForEachReader extends ReadThroughCache {
  protected override load(key: string, context: Context): ReturnType<ReadThroughCache['fill']> {
    return this.fill(key, context)
  }
}

/** Puts a returned message at the head of the queue, as RabbitMQ does. */
class RequeuesAtTheHead extends QueueBroker {
  protected override requeue(queued: QueuedMessage): void {
    if (this.isPoison(queued)) this.queue.deadLetter(queued)
    else this.queue.ready.unshift(queued)
  }
}

/** Keeps a lock for twice its TTL, and counts tokens for each lock. */
class Cautious extends LeaseServer {
  private lock = ''

  protected override acquire(lock: string, owner: string, ttl: number): ReturnType<LeaseServer['serve']> {
    this.lock = lock
    return super.acquire(lock, owner, 2 * ttl)
  }

  protected override nextToken(): number {
    const [last = 0] = this.env.disk.recover<number>(`token-${this.lock}`)
    this.env.disk.replace(`token-${this.lock}`, [last + 1])
    this.env.disk.flush()
    return last + 1
  }
}

/** Spreads no rumours, and only asks for what it lacks. */
class OnlyPulls extends CausalBroadcast {
  protected override spreadRumours(): void {}
  protected override handleRemainder(): void {}
}

/** Does not log its commands. After a restart it assumes that the next step was commanded. */
class AssumesCommands extends SagaOrchestrator {
  protected override carryOut(saga: SagaCourse, step: number): ReturnType<SagaOrchestrator['act']> {
    saga.commanded = step + 1
    return this.act(saga, step)
  }

  protected override recover(sagas: readonly SagaCourse[]): Promise<void> {
    for (const saga of sagas) saga.commanded = Math.min(saga.done + 1, saga.steps.length)
    return super.recover(sagas)
  }
}

/** Declares a suspect dead at once, as the basic protocol of the paper does. */
class WithoutSuspicion extends Swim {
  protected override timeLeft(): number {
    return 0
  }
}

/** Removes one silent agent at a time. */
class EvictsSlowly extends RegistryCatalogue {
  protected override evictExpired(): void {
    const [agent] = [...this.renewals].find(([, at]) => this.env.uptime() - at > this.settings.lease) ?? []
    if (agent !== undefined) this.evict(agent)
  }
}

class SmallBlocks extends Miner {
  protected override nextBlock(parent: MinedBlock, payments: readonly Payment[]): MinedBlock {
    return super.nextBlock(parent, payments.slice(0, 2))
  }
}

/** Leaves missed writes to anti-entropy. */
class WithoutHints extends LastWriteWinsStore {
  protected override standIns(): string[] {
    return []
  }
  protected override keepHint(): void {}
}

/** Refuses work while two other transactions are under way. */
class ShedsLoad extends TwoPhaseParticipant {
  protected override doWork(
    transaction: string,
    branch: string,
    work: Json,
  ): ReturnType<TwoPhaseParticipant['doWork']> {
    const open = [...this.branches.values()].filter(({ status }) => ['working', 'prepared'].includes(status))
    return open.length >= 2 ? { ok: false } : super.doWork(transaction, branch, work)
  }
}

class OtherLimits extends Gateway {
  protected override makeBreaker(): CircuitBreaker {
    const window = { kind: 'time', ms: 500, buckets: 5 } as const
    return new CircuitBreaker(this.env, { ...breakerOptions, window, openFor: 20, probes: 4 })
  }
  protected override makeRateLimiter(): RateLimiter {
    return new RateLimiter(this.env, { rate: 500, burst: 40 })
  }
  protected override makeBulkhead(): Bulkhead {
    return new Bulkhead(this.env, { concurrency: 9, queue: 3 })
  }
  protected override makeHedging(): Hedging {
    return new Hedging(this.env, { copies: 3, after: 20 })
  }
}

/** Asks the producer at its next look, however young the half message is. */
class AsksAtOnce extends TransactionBroker {
  protected override isImmune(): boolean {
    return false
  }
}

const plainRaft = { electionTimeout: [90, 180], heartbeat: 30, preVote: false, batchDelay: 25 } as const

/** The variants, by their descriptions. */
export const otherMechanisms: Readonly<Record<string, Scenario>> = {
  'consistent hashing with a load bound of 2': ringWith(2),
  'consistent hashing without a load bound': ringWith(Infinity),
  'a balancer that takes the first host with room': withPicker(FirstFit),
  'an autoscaler with a tolerance of 0.02': withControllers({ autoscaler: Sensitive }),
  'a scheduler that fills the fullest machine': withControllers({ scheduler: FillsTheFullest }),
  'a storage that lets a task replace its result': withServices(
    ours.mapReduce,
    ['storage'],
    storageServer.with(Replaces),
  ),
  'a Raft with short timeouts, batches and no pre-vote': variant(ours.raftKv, {
    server: raft.with(Raft, plainRaft),
  }),
  'a proposer that gives up': variant(ours.paxosRegisters, { server: registers.with(GivesUp) }),
  'a Multi-Paxos with a window of 3': variant(ours.multiPaxosMembership, {
    server: multiPaxos.with(MultiPaxos, { window: 3 }),
  }),
  'caches without coalescing, and with a longer TTL': withServices(
    ours.cachedStore,
    ['cache-1', 'cache-2'],
    cacheServer.with({ cache: LoadsForEachReader }, { ttl: 3_000 }),
  ),
  'a broker that requeues at the head': withServices(
    ours.workQueue,
    ['broker'],
    queueBroker.with(RequeuesAtTheHead),
  ),
  'a lock server with longer leases': withServices(ours.leaseLock, ['lock'], leaseServer.with(Cautious)),
  'gossip that only pulls': variant(ours.broadcast, { server: causalBroadcast.with(OnlyPulls) }),
  'an orchestrator that logs no commands': variant(ours.sagaOrders, {
    server: orchestratedSaga.with({ orchestrator: AssumesCommands }),
  }),
  'SWIM without suspicion': variant(ours.swim, { server: detectorServer.with(WithoutSuspicion) }),
  'a catalogue that evicts one agent at a time': withServices(
    ours.registry,
    ['catalogue'],
    registryCatalogue.with(EvictsSlowly, { lease: 1_500 }),
  ),
  'miners with small blocks': variant(ours.chainDoubleSpend, { server: miner.with({ honest: SmallBlocks }) }),
  'a quorum store without hints': variant(ours.quorumStore, { server: store.with(WithoutHints) }),
  'participants that shed load': variant(ours.twoPhaseCommit, {
    server: commit.with({ participant: ShedsLoad }),
  }),
  'policies with other limits': variant(ours.resilientCalls, { server: behindGateway(OtherLimits).process }),
  'a broker that checks back at once': withServices(
    ours.halfMessage,
    ['broker'],
    transactionBroker.with(AsksAtOnce),
  ),
  'a name node with two replicas and short leases': withServices(
    ours.fileSystemDeadWriter,
    ['name-node'],
    nameNode.with(NameNode, { replication: 2, hardLimit: 70_000, deadAfter: 30_000 }),
  ),
}
