import type { Mistake, Staff } from 'seedbed/lab'
import { flushingLate } from '../../common/flushing-late'
import type { Message, Request } from '../shards'
import { Server } from './shards'

type MessageOf<T> = Extract<Message, { type: T }>

class ReadsWhatLeaves extends Server {
  override serve(request: Request) {
    const old = this.leaving.find(({ message }) => message.shard === request.shard)?.message.contents
    const isStale = request.f === 'get' && old !== undefined && !(request.shard in this.owned)
    return isStale ? { result: old.values[request.key] ?? null } : super.serve(request)
  }
}

class StopsAllShards extends Server {
  override serve(request: Request) {
    return this.leaving.some(({ message }) => message.shard !== request.shard)
      ? { wrongServer: true }
      : super.serve(request)
  }
}

class SendsOnce extends Server {
  override timeout() {}
}

class DropsIds extends Server {
  override onHandover(message: MessageOf<'handover'>, from: string) {
    super.onHandover({ ...message, contents: { ...message.contents, done: [] } }, from)
  }
}

class TakesEachHandover extends Server {
  override onHandover(message: MessageOf<'handover'>, from: string) {
    this.versions[message.shard] = 0
    super.onHandover(message, from)
  }
}

class ObeysOldMoves extends Server {
  override onMove(message: MessageOf<'move'>) {
    super.onMove({ ...message, version: this.versions[message.shard] + 1 })
  }
}

class BelievesOldConfirmations extends Server {
  override onReceived(message: MessageOf<'received'>) {
    super.onReceived({ ...message, version: this.versions[message.shard] })
  }
}

class ForgetsAll extends Server {
  override persist() {}
}

/** Random faults show each mistake with some seeds. */
const mistake = (server: typeof Server, ...loses: string[]): Mistake => ({
  server,
  loses,
  mayLose: ['clients see one store'],
})

const staff: Staff = {
  solution: Server,
  mistakes: {
    'flushes after it sends': {
      server: flushingLate(Server),
      loses: ['remembers a handover', 'remembers a new shard', 'clients see one store'],
    },
    'reads a shard that it has sent': mistake(ReadsWhatLeaves, 'hands a shard over', 'remembers a handover'),
    'stops all shards during a move': mistake(StopsAllShards, 'serves its other shards'),
    'sends a shard once': mistake(SendsOnce, 'sends a shard until it is received', 'remembers a handover'),
    'drops the ids of a shard': mistake(DropsIds, 'takes a shard over', 'remembers a new shard'),
    'takes each handover': mistake(TakesEachHandover, 'ignores old handovers', 'remembers a new shard'),
    'obeys old moves': mistake(ObeysOldMoves, 'ignores old moves'),
    'believes old confirmations': mistake(BelievesOldConfirmations, 'sends a shard until it is received'),
    'forgets all in a crash': mistake(ForgetsAll, 'remembers a handover', 'remembers a new shard'),
  },
}

export default staff
