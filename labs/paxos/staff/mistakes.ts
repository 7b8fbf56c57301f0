import type { Staff } from 'seedbed/lab'
import { flushingLate } from '../../common/flushing-late'
import { Paxos, type Message } from './paxos'

type MessageOf<T> = Extract<Message, { type: T }>

class PromisesAnything extends Paxos {
  override onPrepare(message: MessageOf<'prepare'>, from: string) {
    this.promised = 0
    super.onPrepare(message, from)
  }
}

class AcceptsAnything extends Paxos {
  override onAccept(message: MessageOf<'accept'>) {
    this.promised = 0
    super.onAccept(message)
  }
}

class HidesWhatItHasAccepted extends Paxos {
  override onPrepare(message: MessageOf<'prepare'>, from: string) {
    const { accepted } = this
    this.accepted = null
    super.onPrepare(message, from)
    this.accepted = accepted
  }
}

class ForgetsAll extends Paxos {
  override persist() {}
}

class KeepsItsOwnValue extends Paxos {
  override valueToPropose() {
    return this.proposal
  }
}

class TakesTheFirstValue extends Paxos {
  override valueToPropose() {
    return [...this.promises.values()].findLast((accepted) => accepted !== null)?.value ?? this.proposal
  }
}

class HalfIsEnough extends Paxos {
  override isMajority(servers: number) {
    return servers >= Math.floor((this.env.peers.length + 1) / 2)
  }
}

class MixesBallots extends Paxos {
  override onAccepted(message: MessageOf<'accepted'>, from: string) {
    super.onAccepted({ ...message, ballot: 0 }, from)
  }
}

class GivesUp extends Paxos {
  override timeout() {}
}

class ProposesAgain extends Paxos {
  override onPromise(message: MessageOf<'promise'>, from: string) {
    super.onPromise(message, from)
    if (message.ballot === this.ballot && !this.promises.has(from) && message.accepted !== null)
      for (const peer of this.env.peers)
        this.env.send(peer, { type: 'accept', ballot: this.ballot, value: message.accepted.value })
  }
}

class GoesOnAfterARestart extends Paxos {
  override start() {
    super.start()
    this.promises.set(this.env.id, null)
  }
}

const staff: Staff = {
  solution: Paxos,
  mistakes: {
    'flushes after it sends': {
      server: flushingLate(Paxos),
      loses: [
        'remembers its promise',
        'remembers its accepted proposal',
        'uses each ballot once',
        'all servers agree',
      ],
    },
    'promises any ballot': {
      server: PromisesAnything,
      loses: ['keeps its promise', 'accepts'],
      mayLose: ['all servers agree', 'remembers its promise'],
    },
    'accepts in spite of its promise': {
      server: AcceptsAnything,
      loses: ['keeps its promise', 'remembers its promise', 'remembers its accepted proposal'],
      mayLose: ['all servers agree'],
    },
    'hides its accepted proposal': {
      server: HidesWhatItHasAccepted,
      loses: ['reports its accepted proposal', 'remembers its accepted proposal'],
      mayLose: ['all servers agree'],
    },
    'forgets all in a crash': {
      server: ForgetsAll,
      loses: ['remembers its promise', 'remembers its accepted proposal', 'uses each ballot once'],
      mayLose: ['all servers agree'],
    },
    'proposes its own value': {
      server: KeepsItsOwnValue,
      loses: ['proposes an accepted value', 'all servers agree'],
    },
    'proposes any accepted value': {
      server: TakesTheFirstValue,
      loses: ['proposes an accepted value'],
      mayLose: ['all servers agree'],
    },
    'a late promise changes its proposal': {
      server: ProposesAgain,
      loses: ['proposes one value in a ballot'],
      mayLose: ['all servers agree'],
    },
    'half of the servers are enough': {
      server: HalfIsEnough,
      loses: ['proposes after a majority of promises', 'learns from a majority'],
      mayLose: [
        'tries again with a higher ballot',
        'proposes an accepted value',
        'proposes one value in a ballot',
        'all servers agree',
      ],
    },
    'adds acceptances of different ballots': {
      server: MixesBallots,
      loses: ['learns from a majority'],
      mayLose: ['all servers agree'],
    },
    'goes on with its ballot after a restart': {
      server: GoesOnAfterARestart,
      loses: ['uses each ballot once'],
      mayLose: ['all servers agree'],
    },
    'never tries again': {
      server: GivesUp,
      loses: ['tries again with a higher ballot'],
      mayLose: ['all servers agree'],
    },
  },
}

export default staff
