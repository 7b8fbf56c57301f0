import type { Staff } from 'seedbed/lab'
import { flushingLate } from '../../common/flushing-late'
import type { Message } from '../two-phase-commit'
import { Server } from './two-phase-commit'

type MessageOf<T> = Extract<Message, { type: T }>

class ForgetsAll extends Server {
  override persist() {}
}

class NeverAsks extends Server {
  override ask() {}
}

class CountsAnyVote extends Server {
  override onVote({ id }: MessageOf<'vote'>, from: string) {
    super.onVote({ type: 'vote', id, yes: true }, from)
  }
}

class CommitsEarly extends Server {
  override onVote({ id, yes }: MessageOf<'vote'>) {
    if (id in this.heard) this.decide(id, yes ? 'commit' : 'abort')
  }
}

class WaitsForEver extends Server {
  override timeout(name: string) {
    if (!name.startsWith('votes')) super.timeout(name)
  }
}

class TellsOnce extends Server {
  override timeout(name: string) {
    if (!name.startsWith('tell')) super.timeout(name)
  }
}

class TellsBeforeItWrites extends Server {
  private isDeciding = false

  override decide(id: string, decision: 'commit' | 'abort') {
    this.isDeciding = true
    super.decide(id, decision)
    this.isDeciding = false
  }

  override persist() {
    if (!this.isDeciding) super.persist()
  }
}

class DecidesAlone extends Server {
  override ask(id: string) {
    this.decisions[id] ??= 'abort'
  }
}

const staff: Staff = {
  solution: Server,
  mistakes: {
    'flushes after it sends': {
      server: flushingLate(Server),
      loses: ['keeps its vote', 'remembers a decision', 'remembers its decision', 'all decide alike'],
    },
    'forgets all in a crash': {
      server: ForgetsAll,
      loses: ['keeps its vote', 'remembers a decision', 'remembers its decision'],
      mayLose: ['all decide alike'],
    },
    'never asks for the decision': {
      server: NeverAsks,
      loses: ['keeps its vote', 'asks for a missing decision'],
      mayLose: ['all decide alike'],
    },
    'counts a no as a yes': { server: CountsAnyVote, loses: ['aborts if one votes no', 'all decide alike'] },
    'commits after the first vote': {
      server: CommitsEarly,
      loses: [
        'commits if all vote yes',
        'aborts if one votes no',
        'aborts if a vote is missing',
        'all decide alike',
      ],
      mayLose: ['aborts undecided transactions'],
    },
    'waits for votes for ever': {
      server: WaitsForEver,
      loses: ['aborts if a vote is missing'],
      mayLose: ['all decide alike'],
    },
    'sends its decision once': {
      server: TellsOnce,
      loses: ['repeats its decision'],
      mayLose: ['all decide alike'],
    },
    'sends its decision before it is on the disk': {
      server: TellsBeforeItWrites,
      loses: ['remembers its decision'],
      mayLose: ['all decide alike'],
    },
    'a participant decides alone': {
      server: DecidesAlone,
      loses: ['keeps its vote', 'asks for a missing decision'],
      mayLose: ['all decide alike'],
    },
  },
}

export default staff
