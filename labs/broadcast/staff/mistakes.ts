import type { Staff } from 'seedbed/lab'
import { Server } from './broadcast'

class SameIds extends Server {
  override newId() {
    return `${this.starts}-${++this.ids}`
  }
}

class IdsBeginAgain extends Server {
  override newId() {
    return `${this.env.id}-${++this.ids}`
  }
}

class ForgetsAll extends Server {
  override persist() {}
}

class SendsOnlyOnce extends Server {
  override learn(known: Parameters<Server['learn']>[0]) {
    const before = this.values.length + this.total
    super.learn(known)
    if (this.values.length + this.total !== before)
      for (const peer of this.env.peers) this.env.send(peer, known)
  }

  override timeout() {}
}

class AddsRepeatedSums extends Server {
  override learn(known: Parameters<Server['learn']>[0]) {
    for (const [id, { count, sum }] of Object.entries(known.added)) {
      const old = this.added[id] ?? { count: 0, sum: 0 }
      if (id !== this.env.id) this.added[id] = { count: Math.max(count, old.count), sum: old.sum + sum }
    }
    super.learn(known)
  }
}

const staff: Staff = {
  solution: Server,
  mistakes: {
    'all servers return the same ids': {
      server: SameIds,
      loses: ['unique ids', 'ids without the others', 'ids after a restart'],
    },
    'ids begin again after a restart': { server: IdsBeginAgain, loses: ['ids after a restart'] },
    'forgets all in a crash': {
      server: ForgetsAll,
      loses: ['ids after a restart', 'values after a restart', 'the sum after a restart'],
    },
    'sends each value once': {
      server: SendsOnlyOnce,
      loses: ['values after a partition'],
      mayLose: ['each amount once', 'values after a restart', 'the sum after a restart'],
    },
    'adds repeated sums': {
      server: AddsRepeatedSums,
      loses: ['the whole sum', 'each amount once', 'the sum after a restart'],
    },
  },
}

export default staff
