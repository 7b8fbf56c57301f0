import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { kv } from 'seedbed/protocols/state-machines'
import {
  Zab,
  zab,
  type Numbered,
  type ProposalMessage,
  type Transaction,
  type ZabOptions,
  type ZabSnapshot,
} from 'seedbed/protocols/zab'
import { impatient } from '../messages.js'
import type { ZabClass } from '../zab.js'
import { zabKv, zabLeaders } from 'seedbed/scenarios'
import { replicatedLogSuite } from '../../../test/families/replicated-log-suite.js'

const server = (of: ZabClass, options: Partial<ZabOptions> = {}) => zab({ stateMachine: kv, ...options }, of)

class AloneIsEnough extends Zab {
  protected override get quorum(): number {
    return 1
  }
}

class Invents extends Zab {
  protected override establish(): void {
    super.establish()
    if (this.role === 'leader')
      this.propose({ client: 'c1', serial: 1_000_000, input: { f: 'get', key: 'x' } })
  }
}

class ProposesEveryTime extends Zab {
  protected override handleClientRequest(request: ClientRequest): void {
    const { client, serial, command } = request
    if (this.role === 'leader') this.propose({ client, serial, input: command })
    else this.redirect(request)
  }
}

class AppliesAtOnce extends Zab {
  protected override handleProposal(proposal: ProposalMessage): void {
    this.apply(proposal.transaction.command)
    super.handleProposal(proposal)
  }
}

class NeverFlushes extends Zab {
  protected override accept(transaction: Transaction): void {
    this.history.append(transaction)
  }
}

class NeedsAll extends Zab {
  protected override get quorum(): number {
    return this.env.peers.length + 1
  }
}

/** It looks for a leader once. */
class GivesUp extends Zab {
  protected override lookForLeader(): void {
    if (this.round === 0) super.lookForLeader()
  }
}

class ForgetsSessions extends Zab {
  protected override adopt(snapshot: ZabSnapshot): void {
    super.adopt(snapshot)
    this.sessions.restore({ time: 0, latest: [] })
  }
}

/** Refuses followers that connect after a quorum is complete. */
class ClosesItsDoor extends Zab {
  protected override admit(message: Numbered, from: string): void {
    if (this.phase === 'discovery') super.admit(message, from)
  }
}

replicatedLogSuite({
  name: 'zab',
  store: zabKv,
  snapshots: zabLeaders,
  mistakes: {
    agreement: { server: server(AloneIsEnough), shows: /log-agreement/ },
    validity: { server: server(Invents), shows: /log-validity/ },
    integrity: { server: server(ProposesEveryTime), shows: /log-integrity/ },
    'total order': { server: server(AppliesAtOnce), shows: /replicas-agree/ },
    'durability, also when all servers crash at once': {
      server: server(NeverFlushes),
      shows: /log-agreement/,
    },
    'recovery after the crash of any minority': { server: server(NeedsAll), shows: /recovers/ },
    'progress after a partition, and none while no majority can talk': {
      server: server(GivesUp),
      shows: /recovers|after the partition/,
    },
    'commands of clients carried out once': { server: server(ProposesEveryTime), shows: /linearizable/ },
    'snapshots and catching up': {
      server: server(ForgetsSessions, impatient),
      shows: /replicas-agree/,
    },
    'nobody is left behind': { server: server(ClosesItsDoor, impatient), shows: /replicas-catch-up/ },
  },
})
