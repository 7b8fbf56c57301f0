import {
  type Env,
  everyFaultBut,
  linearizable,
  type RandomStream,
  recovers,
  type Scenario,
  scenario,
  seconds,
} from 'seedbed'
import { kv as kvModel } from 'seedbed/check'
import {
  type Configuration,
  electionSafety,
  kv,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  type OperatorCommand,
  raft,
  Raft,
  type RaftMessage,
  raftOperator,
  type RaftOptions,
  type RaftSettings,
  stateMachineSafety,
} from 'seedbed/protocols/raft'
import { commitsOwnTerm } from '../invariants/commitment.js'
import { replicasAgree } from '../../replicated-log/invariants.js'
import { catchesUp } from 'seedbed/protocols/replicated-log'
import { envWith } from '../../replicated-log/client.js'
import { kvUnderElections } from '../../common/kv-on-log.js'
import { withoutOperator } from '../../common/workloads.js'

const FILES = ['state', 'log', 'snapshot', 'recovery']

/** The facts that the adapter of a server stores. */
interface Identity {
  /** The number of disks that n1 has lost, as far as this server has heard. */
  readonly lost: number
  /** Whether the disk is being replaced. */
  readonly isNew: boolean
  /** An outdated copy of the files. */
  readonly copy: readonly (readonly unknown[])[]
}

const identityOf = ({ disk }: Env<RaftMessage>): Identity =>
  disk.read<Identity>('identity')[0] ?? { lost: 0, isNew: false, copy: FILES.map(() => []) }

/** Does what `seedbed/real` does. At some restarts, n1 gets an empty or outdated disk, and the others drop the messages of earlier disks. */
class LosesDisks extends Raft {
  constructor(env: Env<RaftMessage>, settings: RaftSettings) {
    const send = (to: string, message: RaftMessage): void =>
      env.send(to, Object.assign({}, message, { lost: this.identity.lost }))
    super(env.id === 'n1' ? envWith(env, { send }) : env, settings)
  }

  private identity = identityOf(this.env)

  private store(change: Partial<Identity>): void {
    this.identity = { ...this.identity, ...change }
    this.env.disk.replace('identity', [this.identity])
    this.env.disk.flush()
  }

  override start(): void {
    if (this.env.id === 'n1') this.mayLoseDisk(this.env.random('disk'))
    super.start()
    if (!this.identity.isNew) return
    this.admitted()
    this.store({ isNew: false })
  }

  private mayLoseDisk(random: RandomStream): void {
    const { disk } = this.env
    const { lost, isNew, copy } = this.identity
    const hasRun = disk.read('state').length > 0
    if (!isNew && !(hasRun && random.chance(0.6))) {
      if (random.chance(0.3)) this.store({ copy: FILES.map((file) => [...disk.recover(file)]) })
      return
    }
    this.store({ lost: lost + 1, isNew: true })
    const isEmpty = random.chance(0.7)
    FILES.forEach((file, i) => disk.replace(file, isEmpty ? [] : [...copy[i]]))
    disk.flush()
    this.env.note('disk-lost')
  }

  override receive(message: RaftMessage & { lost?: number }, from: string): void {
    const { lost = 0 } = message
    if (from === 'n1' && lost < this.identity.lost) return
    if (from === 'n1' && lost > this.identity.lost) this.store({ lost })
    super.receive(message, from)
  }

  /** The data of a single voter is lost with its disk. */
  protected override isAllowed(configuration: Configuration): boolean {
    return configuration.voters.length > 1 && super.isAllowed(configuration)
  }
}

function anyChange(servers: number, random: RandomStream): OperatorCommand {
  const [one, two, three] = random.shuffle(Array.from({ length: servers }, (_, i) => `n${i + 1}`))
  return random.pick<OperatorCommand>([
    { f: 'transferLeadership', to: 'n1' },
    { f: 'changeMembership', add: [one] },
    { f: 'changeMembership', remove: [one] },
    { f: 'changeMembership', add: [one, two], remove: [three] },
  ])
}

/** An election storm in which n1 often loses its disk. The checks are those that allow a server to forget. */
export function lostDisks(servers: number, options: Partial<RaftOptions>, length = 5): Scenario {
  return scenario({
    name: 'raft-lost-disks',
    servers: { count: servers, process: raft({ stateMachine: kv, ...options }, LosesDisks), quorum: servers },
    ...kvUnderElections(
      { clients: 4, keys: 2, operations: 8 * length, seconds: length },
      {
        client: raftOperator,
        operator: { client: 'c1', every: [50, 300], command: (random) => anyChange(servers, random) },
      },
    ),
    faultModel: everyFaultBut('equivocate', 'lying-flush', 'lost-record', 'kill', 'corrupt-record'),
    checks: [
      electionSafety,
      leaderAppendOnly,
      logMatching,
      leaderCompleteness,
      stateMachineSafety,
      commitsOwnTerm,
      replicasAgree,
      withoutOperator(linearizable(kvModel())),
      recovers({ within: seconds(30) }),
      catchesUp({ within: seconds(30) }),
    ],
  })
}
