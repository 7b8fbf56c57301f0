import { Raft, type Message } from '../../raft-snapshots/raft'

type MessageOf<T> = Extract<Message, { type: T }>

class VotesTwice extends Raft {
  override onRequestVote(message: MessageOf<'requestVote'>, from: string) {
    this.votedFor = null
    super.onRequestVote(message, from)
  }
}

class ForgetsAll extends Raft {
  override persist() {}
}

class CountsRefusals extends Raft {
  override onVote(message: MessageOf<'vote'>, from: string) {
    super.onVote({ ...message, granted: true }, from)
  }
}

class CommitsAlone extends Raft {
  override commitStored() {
    this.commit(this.lastLogIndex)
  }
}

class VotesForAnyLog extends Raft {
  override onRequestVote(message: MessageOf<'requestVote'>, from: string) {
    super.onRequestVote({ ...message, lastLogTerm: Infinity }, from)
  }
}

export const innocent = Raft

export const suspects = {
  A: ForgetsAll,
  B: VotesTwice,
  C: CommitsAlone,
  D: CountsRefusals,
  E: VotesForAnyLog,
}
