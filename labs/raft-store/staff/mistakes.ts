import type { Staff } from 'seedbed/lab'
import { flushingLate } from '../../common/flushing-late'
import { Raft, type Command, type Entry } from '../../raft-snapshots/raft'

class ReadsFromMemory extends Raft {
  override serve(command: Command) {
    if (this.state === 'leader' && command.f === 'get') return { result: this.store.get(command.key) ?? null }
    return super.serve(command)
  }
}

class RepeatsCommands extends Raft {
  override apply(index: number) {
    this.results.clear()
    super.apply(index)
  }
}

class ConfirmsReplacedCommands extends Raft {
  override apply(index: number) {
    const client = this.waiting.get(index)
    if (client !== undefined) this.waiting.set(index, { ...client, term: this.entryAt(index).term })
    super.apply(index)
  }
}

class AnswersAtOnce extends Raft {
  override serve(command: Command) {
    const answer = super.serve(command)
    return this.state === 'leader' && command.f !== 'get' ? { result: null } : answer
  }
}

class SwapsInVain extends Raft {
  override execute(command: Command) {
    const result = super.execute(command)
    return command.f === 'cas' ? true : result
  }
}

class CarriesOutEarly extends Raft {
  override addEntries(prevLogIndex: number, entries: readonly Entry[]) {
    super.addEntries(prevLogIndex, entries)
    for (const { command } of entries) if (command?.f === 'put') this.execute(command)
  }
}

class RepeatsIdleDeletes extends Raft {
  override executeOnce(command: Command) {
    return command.f === 'delete' && !this.store.has(command.key) ? null : super.executeOnce(command)
  }
}

class CutsTexts extends Raft {
  override execute(command: Command) {
    const result = super.execute(command)
    if (command.f === 'append') this.store.set(command.key, this.store.get(command.key).slice(0, 1000))
    return result
  }
}

/** Random faults show these mistakes with some seeds. */
const mayLose = ['clients see one store']

const staff: Staff = {
  solution: Raft,
  mistakes: {
    'flushes after it sends': {
      server: flushingLate(Raft),
      loses: ['keeps the rules of the log', 'has its data after a restart', 'clients see one store'],
    },
    'reads from memory': {
      server: ReadsFromMemory,
      loses: ['reads only while it leads', 'has its data after a restart'],
      mayLose,
    },
    'carries out repeated commands': {
      server: RepeatsCommands,
      loses: ['carries out a repeated command once', 'has its data after a restart'],
      mayLose,
    },
    'carries out commands when they arrive': {
      server: CarriesOutEarly,
      loses: ['carries out only committed commands'],
      mayLose,
    },
    'confirms replaced commands': {
      server: ConfirmsReplacedCommands,
      loses: ['does not confirm a replaced command'],
      mayLose,
    },
    'answers before a majority has the command': {
      server: AnswersAtOnce,
      loses: [
        'keeps the rules of the log',
        'carries out commands',
        'carries out a repeated command once',
        'does not confirm a replaced command',
        'clients see one store',
      ],
    },
    'forgets a delete that found no value': { server: RepeatsIdleDeletes, loses: ['clients see one store'] },
    'cuts texts at 1000 characters': { server: CutsTexts, loses: ['clients see one store'] },
    'cas always succeeds': {
      server: SwapsInVain,
      loses: ['carries out commands', 'carries out a repeated command once', 'clients see one store'],
    },
  },
}

export default staff
