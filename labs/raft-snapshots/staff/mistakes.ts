import type { Mistake, Staff } from 'seedbed/lab'
import { flushingLate } from '../../common/flushing-late'
import { Raft as WithoutSnapshots, type Command, type Message, type Snapshot } from '../raft'
import { Raft } from './raft'

type MessageOf<T> = Extract<Message, { type: T }>

class SendsNoSessions extends Raft {
  override takeSnapshot() {
    return { ...super.takeSnapshot(), sessions: {} }
  }
}

class NamesItsLastEntry extends Raft {
  override takeSnapshot() {
    return { ...super.takeSnapshot(), lastIncludedIndex: this.lastLogIndex }
  }
}

class RestoresNoSessions extends Raft {
  override restore() {
    super.restore()
    this.sessions.clear()
  }
}

class KnowsOnlyTheLastSerial extends Raft {
  override executeOnce(command: Command) {
    if (this.sessions.get(command.client)?.serial !== command.serial) this.sessions.delete(command.client)
    return super.executeOnce(command)
  }
}

class InstallsOldSnapshots extends Raft {
  override isNew() {
    return true
  }
}

class DeletesItsLog extends Raft {
  override entriesAfter(snapshot: Snapshot) {
    return snapshot.lastIncludedIndex > this.lastApplied ? [] : super.entriesAfter(snapshot)
  }
}

class KeepsFewEntries extends Raft {
  override entriesAfter(snapshot: Snapshot) {
    return super.entriesAfter(snapshot).slice(0, this.isNew(snapshot) ? 20 : undefined)
  }
}

class KeepsConflicts extends Raft {
  override entriesAfter({ lastIncludedIndex }: Snapshot) {
    return this.log.slice(lastIncludedIndex - this.snapshot.lastIncludedIndex + 1)
  }
}

class RefusesKnownEntries extends Raft {
  override onAppendEntries(message: MessageOf<'appendEntries'>, from: string) {
    WithoutSnapshots.prototype.onAppendEntries.call(this, message, from)
  }
}

class StartsWithAnEmptyStore extends Raft {
  override start() {
    super.start()
    this.store.clear()
  }
}

class ObeysOldLeaders extends Raft {
  override onInstallSnapshot(message: MessageOf<'installSnapshot'>, from: string) {
    super.onInstallSnapshot({ ...message, term: this.currentTerm }, from)
  }
}

/** Random faults show each mistake with some seeds. */
const mistake = (server: typeof Raft, ...loses: string[]): Mistake => ({
  server,
  loses,
  mayLose: ['clients see one store'],
})

const staff: Staff = {
  solution: Raft,
  mistakes: {
    'flushes after it sends': {
      server: flushingLate(Raft),
      loses: ['keeps the rules of the store', 'has its snapshot after a restart', 'clients see one store'],
    },
    'sends no sessions': mistake(SendsNoSessions, 'keeps one session for each client'),
    'names its last entry in a snapshot': mistake(
      NamesItsLastEntry,
      'sends a snapshot instead of old entries',
      'has its snapshot after a restart',
    ),
    'restores no sessions': mistake(
      RestoresNoSessions,
      'knows the commands of a snapshot',
      'has its snapshot after a restart',
    ),
    'recognises only the last command of a client': mistake(
      KnowsOnlyTheLastSerial,
      'keeps the rules of the store',
      'knows the commands of a snapshot',
    ),
    'installs old snapshots': mistake(InstallsOldSnapshots, 'ignores an old snapshot'),
    'deletes its log for each snapshot': mistake(
      DeletesItsLog,
      'keeps only entries that continue a snapshot',
      'has its snapshot after a restart',
    ),
    'keeps only 20 entries after a snapshot': { server: KeepsFewEntries, loses: ['clients see one store'] },
    'keeps entries that contradict a snapshot': mistake(
      KeepsConflicts,
      'keeps only entries that continue a snapshot',
    ),
    'refuses entries that are in its snapshot': mistake(
      RefusesKnownEntries,
      'accepts entries that overlap its snapshot',
    ),
    'starts with an empty store': mistake(StartsWithAnEmptyStore, 'has its snapshot after a restart'),
    'installs snapshots of old leaders': mistake(ObeysOldLeaders, 'refuses snapshots of old terms'),
  },
}

export default staff
