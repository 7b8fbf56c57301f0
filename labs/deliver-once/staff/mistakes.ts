import type { Staff } from 'seedbed/lab'
import { flushingLate } from '../../common/flushing-late'
import type { Message } from '../deliver'
import { Server } from './deliver'

type Deliver = Extract<Message, { type: 'deliver' }>

class StoresTwice extends Server {
  override onDeliver(message: Deliver, from: string) {
    this.known = []
    super.onDeliver(message, from)
  }
}

class ComparesTexts extends Server {
  override onDeliver({ id, text }: Deliver, from: string) {
    if (this.inbox.includes(text)) this.known.push(id)
    super.onDeliver({ type: 'deliver', id, text }, from)
  }
}

class ConfirmsOnce extends Server {
  override onDeliver(message: Deliver, from: string) {
    if (!this.known.includes(message.id)) super.onDeliver(message, from)
  }
}

class ForgetsAll extends Server {
  override persist() {}
}

class ForgetsIds extends Server {
  override persist() {
    const { inbox, count } = this
    this.env.disk.replace('state', [{ inbox: [...inbox], known: [], count }])
    this.env.disk.flush()
  }
}

class CountsFromOne extends Server {
  override start() {
    super.start()
    this.count = 0
  }
}

class IdsFromTheClock extends Server {
  private next = 0

  override nextId() {
    return `${this.env.id}-${this.env.now()}-${this.next++}`
  }
}

class SendsOnce extends Server {
  override timeout() {}
}

class NewIdForEachTry extends Server {
  override timeout(id: string) {
    const text = this.sent.get(id)
    if (text === undefined) return
    const next = this.nextId()
    this.sent.delete(id)
    this.sent.set(next, text)
    this.deliver(next)
  }
}

const staff: Staff = {
  solution: Server,
  mistakes: {
    'flushes after it sends': {
      server: flushingLate(Server),
      loses: ['keeps confirmed texts', 'uses each id once', 'all texts arrive once'],
    },
    'stores repeated messages': {
      server: StoresTwice,
      loses: ['stores a text once', 'keeps confirmed texts', 'all texts arrive once'],
    },
    'takes equal texts for one': { server: ComparesTexts, loses: ['stores equal texts'] },
    'confirms only the first time': {
      server: ConfirmsOnce,
      loses: ['stores a text once', 'keeps confirmed texts'],
      mayLose: ['all texts arrive once'],
    },
    'forgets all in a crash': {
      server: ForgetsAll,
      loses: ['keeps confirmed texts', 'uses each id once', 'all texts arrive once'],
    },
    'forgets ids in a crash': {
      server: ForgetsIds,
      loses: ['keeps confirmed texts'],
      mayLose: ['all texts arrive once'],
    },
    'counts from 1 after a restart': {
      server: CountsFromOne,
      loses: ['uses each id once'],
      mayLose: ['all texts arrive once'],
    },
    'takes ids from the clock': { server: IdsFromTheClock, loses: ['all texts arrive once'] },
    'sends once': {
      server: SendsOnce,
      loses: ['tries again', 'sends several texts at once'],
      mayLose: ['all texts arrive once'],
    },
    'uses a new id for each try': {
      server: NewIdForEachTry,
      loses: ['tries again', 'sends several texts at once'],
      mayLose: ['all texts arrive once'],
    },
  },
}

export default staff
