import type { Staff } from 'seedbed/lab'
import type { Message, Outcome } from '../shop'
import { Shop } from './shop'

class HasOneTimer extends Shop {
  override call(id: string, amount: number) {
    for (const earlier of this.waiting.keys()) this.env.cancelTimer(earlier)
    super.call(id, amount)
  }
}

class AnswersInOrder extends Shop {
  override receive(message: Message) {
    const [oldest = message.id] = this.waiting.keys()
    super.receive({ ...message, id: oldest })
  }
}

class IgnoresTimeouts extends Shop {
  override count(outcome: Outcome) {
    if (outcome !== 'timeout' || this.state !== 'closed') super.count(outcome)
  }
}

class CountsAllFailures extends Shop {
  override close() {
    if (this.state !== 'closed') super.close()
  }
}

class CountsDeclines extends Shop {
  override count(outcome: Outcome) {
    super.count(outcome === 'declined' ? 'error' : outcome)
  }
}

class CountsLateAnswers extends Shop {
  override endCall(id: string, outcome: Outcome) {
    if (!this.waiting.has(id) && this.state === 'closed') this.count(outcome)
    super.endCall(id, outcome)
  }
}

class RejectionsProlong extends Shop {
  override mayCall() {
    if (this.state === 'open') this.open()
    return super.mayCall()
  }
}

class ProbesTogether extends Shop {
  override mayCall() {
    return this.state !== 'open'
  }
}

class KeepsItsCount extends Shop {
  override close() {
    if (this.state === 'closed') super.close()
    this.state = 'closed'
  }
}

class StaysHalfOpen extends Shop {
  override open() {
    if (this.state === 'closed') super.open()
  }
}

class CountsOldCalls extends Shop {
  override counts() {
    return true
  }
}

const outage = 'spares the bank in an outage'

const staff: Staff = {
  solution: Shop,
  mistakes: {
    'has one timer for all calls': {
      server: HasOneTimer,
      loses: ['gives up after 300 ms'],
      mayLose: ['ignores calls from before it opened', outage],
    },
    'takes each answer for that of the oldest call': {
      server: AnswersInOrder,
      loses: ['answers each client'],
      mayLose: [
        'counts each call once',
        'one probe at a time',
        'ignores calls from before it opened',
        outage,
      ],
    },
    'does not count timeouts': {
      server: IgnoresTimeouts,
      loses: ['opens after three failures', 'counts each call once', outage],
    },
    'a success does not reset the count': {
      server: CountsAllFailures,
      loses: ['counts only failures in a row', outage],
    },
    'takes a declined payment for a failure': {
      server: CountsDeclines,
      loses: ['counts only failures in a row', 'closes after a successful probe', outage],
    },
    'counts late answers': { server: CountsLateAnswers, loses: ['counts each call once', outage] },
    'each rejection restarts the pause': {
      server: RejectionsProlong,
      loses: [
        'stays open for 2000 ms',
        'opens again after a failed probe',
        'ignores calls from before it opened',
        outage,
      ],
    },
    'sends several probes at once': { server: ProbesTogether, loses: ['one probe at a time', outage] },
    'keeps its count when it closes': {
      server: KeepsItsCount,
      loses: ['closes after a successful probe', outage],
    },
    'stays half-open after a failed probe': {
      server: StaysHalfOpen,
      loses: ['opens again after a failed probe', outage],
    },
    'counts calls from before it opened': {
      server: CountsOldCalls,
      loses: ['ignores calls from before it opened'],
    },
  },
}

export default staff
