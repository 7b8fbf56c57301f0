import type { Staff } from 'seedbed/lab'
import { Check as FirstCheck, type Message } from '../check'
import { Check } from './check'

class IgnoresCommits extends Check {
  override onCommit() {
    return undefined
  }
}

class TrustsOldConfirmations extends Check {
  override onChoice(term: number, voter: string, candidate: string) {
    const { lastLogIndex, lastLogTerm } = this.lastEntries.get(`${term} ${candidate}`)!
    return this.confirmed[lastLogTerm]?.[voter] > lastLogIndex
      ? `${voter} votes for a shorter log`
      : undefined
  }
}

const alsoAccusing = (isSuspicious: (message: Message) => boolean) =>
  class extends Check {
    override receive(message: Message, from: string, to: string) {
      return isSuspicious(message) ? `${from} exceeds a limit` : super.receive(message, from, to)
    }
  }

const all = ['A', 'B', 'C', 'D', 'E'].map((name) => `convicts suspect ${name}`)

const staff: Staff = {
  solution: Check as never,
  mistakes: {
    'accuses the correct Raft': { server: FirstCheck as never, loses: all },
    'forgets that entries are replaced': { server: TrustsOldConfirmations as never, loses: all },
    'accuses terms above 1000': { server: alsoAccusing(({ term }) => term > 1000) as never, loses: all },
    'accuses messages with more than 100 entries': {
      server: alsoAccusing((message) => 'entries' in message && message.entries.length > 100) as never,
      loses: all,
    },
    'ignores commits': { server: IgnoresCommits as never, loses: [all[2]], mayLose: all.toSpliced(2, 1) },
  },
}

export default staff
