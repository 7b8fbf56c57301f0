import type { MessageView, NodeView, Check } from 'seedbed'
import { leadsToRecord, recordedOnce } from 'seedbed/check'
import { eachEnds } from '../common/settling.js'
import { reportedLast } from 'seedbed/protocols/view'
import type {
  JobDone,
  QueueDelivery,
  QueuedJob,
  Settlement,
  Subscription,
  PublisherConfirm,
} from './messages.js'
import { findBroker, BrokerMessages, isDelivery } from './broker-messages.js'
import { checkList, conformance } from '../common/kinds.js'

/** The time limit for confirmed messages after the end of the faults, ms. */
const KEPT_WITHIN = 10_000

/**
 * Checks that a broker keeps each confirmed message until a worker has acknowledged it or it is a dead letter: after the faults,
 * none may be missing. The check reads messages and the file of dead letters. It does not apply if messages are acknowledged
 * automatically.
 * @public
 */
export const confirmedMessagesKept: Check = {
  name: 'confirmed-messages-kept',
  kind: 'guarantee',
  fairPhase: KEPT_WITHIN,
  monitor(run) {
    const owed = new Set<string>()
    /** The messages that a worker has received under a tag. A broker may use a tag again after a restart. */
    const received = new Map<string, string[]>()
    const lost = eachEnds('confirmed-messages-kept', { within: KEPT_WITHIN }, function* (nodes) {
      const broker = nodes.find(({ id }) => id === findBroker(run))
      if (broker === undefined || owed.size === 0) return
      for (const { message } of broker.readDisk<{ readonly message: string }>('dead-letters'))
        owed.delete(message)
      for (const message of owed)
        yield [
          message,
          `no worker had acknowledged the confirmed message ${message}, and it was not a dead letter`,
        ]
    })
    return {
      ...lost.monitor(run),
      received(message: MessageView<QueueDelivery>) {
        if (!isDelivery(message, run)) return
        const delivery = `${message.to} ${message.body.tag}`
        received.set(delivery, [...(received.get(delivery) ?? []), message.body.message])
      },
      sent({ from, to, kind, body }: MessageView<PublisherConfirm | Settlement | undefined>) {
        if (body === undefined) return
        if (from === findBroker(run) && kind === 'reply' && 'message' in body) owed.add(body.message)
        else if (
          to === findBroker(run) &&
          'type' in body &&
          body.type === 'settle' &&
          body.outcome === 'acknowledge'
        )
          for (const message of received.get(`${from} ${body.tag}`) ?? []) owed.delete(message)
      },
    }
  },
}

/** The time in which a message joins the queue. */
interface Joined {
  readonly from: number
  readonly until: number
}

/** The longest time in which a broker handles a returned message, ms. */
const HANDLING = 10

/**
 * Checks that messages leave the queue in the order of their arrival. A returned message goes to the end, because a job that
 * always fails would otherwise block all others. A published message joins the queue between its arrival and its confirm. Messages
 * that the broker took back from silent workers are not checked.
 * @internal
 */
export const deliveredInTurn: Check = {
  name: 'delivered-in-turn',
  kind: 'conformance',
  monitor(run) {
    const messages = new BrokerMessages(run)
    /** The time when each request arrived, by client and call. */
    const requests = new Map<string, number>()
    const waiting = new Map<string, Joined>()
    let incarnation = 0
    let newest = { message: '', from: 0 }
    return {
      received(message: MessageView<QueuedJob | Subscription | Settlement>) {
        const { from, to, kind, call, body } = message
        if (to !== findBroker(run)) return
        const now = run.now()
        if (kind === 'request') requests.set(`${from} ${call}`, now)
        else if ('type' in body && body.type === 'settle' && body.outcome === 'requeue') {
          const delivery = messages.heldBy(from, body.tag)
          if (delivery !== undefined) waiting.set(delivery.message, { from: now, until: now + HANDLING })
        }
        messages.received(message)
      },
      sent(sent: MessageView<QueueDelivery | PublisherConfirm | undefined>) {
        const { from, to, kind, call, body } = sent
        if (from !== findBroker(run) || body === undefined) return undefined
        const broker = messages.broker!
        if (broker.incarnation !== incarnation) {
          incarnation = broker.incarnation
          waiting.clear()
          newest = { message: '', from: 0 }
        }
        const { message } = body
        if (kind === 'reply' && !messages.last.has(message))
          waiting.set(message, { from: requests.get(`${to} ${call}`)!, until: run.now() })
        if (!isDelivery(sent, run)) return undefined
        messages.sent(body as QueueDelivery, to)
        const joined = waiting.get(message)
        waiting.delete(message)
        if (joined === undefined) return undefined
        if (joined.until < newest.from)
          return `message ${newest.message} was delivered before message ${message}, which had been in the queue longer`
        if (joined.from > newest.from) newest = { message, from: joined.from }
        return undefined
      },
    }
  },
}

/**
 * Checks that the broker delivers a message again only for a reason: the worker returned it, was silent, restarted or took too
 * long, or the broker restarted. A first delivery must not have the flag. The check uses the messages between broker and workers.
 * @internal
 */
export const redeliveredForCause: Check = {
  name: 'redelivered-for-cause',
  kind: 'conformance',
  monitor(run) {
    const messages = new BrokerMessages(run)
    return {
      received: (message: MessageView<QueuedJob | Subscription | Settlement>) =>
        void messages.received(message),
      sent(sent: MessageView<QueueDelivery>) {
        if (!isDelivery(sent, run)) return undefined
        const { message, job, redelivered } = sent.body
        const before = messages.last.get(message)
        messages.sent(sent.body, sent.to)
        if (before === undefined) {
          const isNew = messages.published.get(job) === messages.broker!.incarnation
          return redelivered && isNew
            ? `message ${message} was flagged as redelivered, but this was its first delivery`
            : undefined
        }
        if (messages.mayTakeBack(before)) return undefined
        return `message ${message} was delivered to ${sent.to}, although ${before.to} was working on it and sent heartbeats`
      },
    }
  },
}

/**
 * Checks that a job becomes a dead letter only if a worker has rejected it, or after all deliveries that the limit allows.
 *
 * @param isPoison - returns whether a job may become a dead letter earlier. Default: none
 * @internal
 */
export const deadLettersForCause = (isPoison: (job: QueuedJob) => boolean = () => false): Check => ({
  name: 'dead-letters-for-cause',
  kind: 'guarantee',
  monitor(run) {
    const messages = new BrokerMessages(run)
    let judged = 0
    return {
      sent(sent: MessageView<QueueDelivery>) {
        if (isDelivery(sent, run)) messages.sent(sent.body, sent.to)
        return undefined
      },
      wrote(node: NodeView) {
        const { id, incarnation } = node
        // The broker may crash after it has recorded a delivery and before it sends the message.
        const lost = (job: string) => incarnation - (messages.published.get(job) ?? 1)
        if (id !== findBroker(run)) return undefined
        const letters = node.readDisk<QueuedJob & { readonly message: string }>('dead-letters')
        const fresh = letters.slice(judged)
        judged = letters.length
        const { deliveryLimit } = messages.settings
        for (const letter of fresh) {
          const times = messages.times.get(letter.message) ?? 0
          const isRejected = messages.rejected.has(letter.message)
          if (times + lost(letter.job) <= deliveryLimit && !isRejected && !isPoison(letter))
            return `message ${letter.message} became a dead letter after ${times} deliveries; it may be delivered ${deliveryLimit + 1} times`
        }
        return undefined
      },
    }
  },
})

/**
 * Checks that no worker has more unacknowledged messages than it has requested. The check uses the messages between broker and
 * workers.
 * @internal
 */
export const prefetchKept: Check = {
  name: 'prefetch-kept',
  kind: 'guarantee',
  monitor(run) {
    const messages = new BrokerMessages(run)
    return {
      received: (message: MessageView<QueuedJob | Subscription | Settlement>) =>
        void messages.received(message),
      sent(sent: MessageView<QueueDelivery>) {
        if (!isDelivery(sent, run)) return undefined
        messages.sent(sent.body, sent.to)
        return messages.excessOf(sent.to)
      },
    }
  },
}

/**
 * Checks that the messages of a silent or restarted worker go to another worker that has room for them. The check uses the
 * messages between broker and workers.
 * @internal
 */
export const silentWorkersGivenUp: Check = {
  name: 'silent-workers-given-up',
  kind: 'conformance',
  monitor(run) {
    const messages = new BrokerMessages(run)
    return {
      received(message: MessageView<QueuedJob | Subscription | Settlement>) {
        const { from, to, kind, body } = message
        const asks =
          to === findBroker(run) && kind === 'message' && 'type' in body && body.type === 'subscribe'
        const kept = asks ? messages.keptForSilent(from) : undefined
        messages.received(message)
        return kept === undefined
          ? undefined
          : `message ${kept.message} stays with ${kept.to}, which was restarted or silent for more than twice the ${messages.settings.silence} ms allowed, although ${from} has room for it`
      },
      sent(sent: MessageView<QueueDelivery>) {
        if (isDelivery(sent, run)) messages.sent(sent.body, sent.to)
        return undefined
      },
    }
  },
}

/**
 * Checks that a worker sends the result of a job to its client before it acknowledges the job. Otherwise the result is lost,
 * because the broker forgets the job.
 * @internal
 */
export const resultsReported: Check = conformance(
  reportedLast({
    name: 'results-reported',
    monitor(run) {
      /** The jobs that workers have received, by worker and tag. */
      const deliveries = new Map<string, QueueDelivery>()
      const reported = new Set<string>()
      return {
        received(message: MessageView<QueueDelivery>) {
          if (isDelivery(message, run)) deliveries.set(`${message.to} ${message.body.tag}`, message.body)
        },
        sent({ from, to, kind, body }: MessageView<Settlement | JobDone>) {
          if (kind !== 'message') return undefined
          if (body.type === 'done') reported.add(`${from} ${to} ${body.job}`)
          if (body.type !== 'settle' || body.outcome !== 'acknowledge') return undefined
          const delivery = deliveries.get(`${from} ${body.tag}`)
          if (delivery === undefined || reported.has(`${from} ${delivery.client} ${delivery.job}`))
            return undefined
          return `${from} acknowledged job ${delivery.job}, but had not sent its result to ${delivery.client}`
        },
      }
    },
  }),
)

/** Checks that only the first delivery of a message has no flag. @internal */
export const redeliveriesFlagged: Check = {
  name: 'redeliveries-flagged',
  kind: 'guarantee',
  monitor(run) {
    const unflagged = new Map<string, string>()
    return {
      sent(sent: MessageView<QueueDelivery>) {
        if (!isDelivery(sent, run) || sent.body.redelivered) return undefined
        const { message, tag } = sent.body
        const first = unflagged.get(message) ?? tag
        unflagged.set(message, first)
        if (first === tag) return undefined
        return `${sent.to} received message ${message} with the tag ${tag} and without the flag, although it was delivered before with the tag ${first}`
      },
    }
  },
}

/** Checks that a message is delivered at most once more than the delivery limit. @internal */
export const deliveryLimitKept: Check = {
  name: 'delivery-limit-kept',
  kind: 'guarantee',
  monitor(run) {
    const messages = new BrokerMessages(run)
    const times = new Map<string, number>()
    return {
      sent(sent: MessageView<QueueDelivery>) {
        if (!isDelivery(sent, run)) return undefined
        const { message } = sent.body
        const count = (times.get(message) ?? 0) + 1
        times.set(message, count)
        const { deliveryLimit } = messages.settings
        if (count <= deliveryLimit + 1) return undefined
        return `message ${message} was delivered ${count} times; the delivery limit is ${deliveryLimit}`
      },
    }
  },
}

/**
 * Checks that each published job is done in the end or is a dead letter.
 *
 * @param within - the time limit after the end of the faults, ms
 * @internal
 */
export const publishedJobsGetDone = (within: number): Check =>
  leadsToRecord('published', ['effects', 'dead-letters'], { key: ({ job }: QueuedJob) => job, within })

/** Checks that no job is done twice. @public */
export const jobsDoneOnce: Check = recordedOnce('effects', ({ job }: QueuedJob) => job)

/**
 * The guarantees of the broker for both kinds of acknowledgement. If workers acknowledge after the work, `confirmedMessagesKept`
 * applies too.
 * @public
 */
export const workQueueInvariants: readonly Check[] = checkList([
  prefetchKept,
  redeliveriesFlagged,
  deliveryLimitKept,
  redeliveredForCause,
  deliveredInTurn,
  silentWorkersGivenUp,
  resultsReported,
])
