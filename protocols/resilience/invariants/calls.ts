import { ofRun, PASS } from 'seedbed/check'
import type { Check, MessageView } from 'seedbed'
import type { Visit, Work } from '../gateway.js'
import { CallLog, type Step } from './call-log.js'
import { checkList } from '../../common/kinds.js'

/** The limits of the gateway's policies. Times in ms. @internal */
export interface CallLimits {
  /** The time that one request to the backend may take. */
  readonly timeout: number
  readonly retry: {
    readonly attempts: number
    /** The longest first pause; each pause after it may be twice as long. Default: `most`. */
    readonly base?: number
    /** The longest pause between two attempts. */
    readonly most: number
    readonly ratio: number
    readonly reserve: number
  }
  readonly breaker: {
    /** The number of calls that a closed breaker judges. */
    readonly size: number
    readonly openFor: number
    readonly probes: number
  }
  readonly rate: { readonly rate: number; readonly burst: number }
  readonly bulkhead: { readonly concurrency: number; readonly queue: number }
  readonly hedging: { readonly copies: number; readonly after: number }
}

/** The time by which a slow node may be late, ms. */
const SLACK = 50

/** Returns the violation, and the request that it concerns if it is not that of the step. */
type Rule<Memory> = (
  step: Step,
  log: CallLog,
  memory: Memory,
) => string | readonly [message: string, work: Work] | undefined

/** The checks that hold however the policies keep their limits. The others are conformance rules. */
const GUARANTEES: ReadonlySet<string> = new Set([
  'calls-within-bulkhead',
  'calls-within-rate',
  'failing-backend-is-spared',
  'requests-end-in-time',
  'answers-are-the-backends',
])

/** The checks that need no other policy than the breaker. */
export const BREAKER_CHECKS: ReadonlySet<string> = new Set([
  'bounded-probes',
  'open-rejects',
  'late-answers-change-nothing',
  'opens-by-its-rate',
  'closes-by-its-probes',
  'breaker-rejects-only-for-cause',
  'failing-backend-is-spared',
  'breaker-tries-again',
  'requests-end-in-time',
  'answers-are-the-backends',
])

const ms = (time: number): string => `${time.toFixed(0)} ms`

/**
 * Makes checks that judge the gateway by its messages alone. They find a policy that is missing or has a wrong limit even if it
 * writes no notes. They report at the end of the run, so that the more precise checks of notes can end it earlier.
 * @internal
 */
export function callsKeepLimits(limits: CallLimits): readonly Check[] {
  const { timeout, retry, breaker, rate, bulkhead, hedging } = limits
  const crowd = bulkhead.concurrency + bulkhead.queue
  const logOf = ofRun((run) => new CallLog(run, crowd, hedging.copies))
  const check = <Memory extends object>(name: string, begin: () => Memory, rule: Rule<Memory>): Check => ({
    name,
    kind: GUARANTEES.has(name) ? 'guarantee' : 'conformance',
    monitor(run) {
      const log = logOf(run)
      let incarnation = 0
      let memory = begin()
      let found: { readonly message: string; readonly work: Work | undefined } | undefined
      const look = (step: Step | undefined): undefined => {
        if (step === undefined || found !== undefined) return
        if (log.isBreakerOnly && !BREAKER_CHECKS.has(name)) return
        if (log.incarnation !== incarnation) [incarnation, memory] = [log.incarnation, begin()]
        const wrong = rule(step, log, memory)
        if (wrong === undefined) return
        const [message, work] = typeof wrong === 'string' ? [wrong, workOf(step)] : wrong
        found = { message: `at ${ms(log.now)} ${message}`, work }
      }
      return {
        sent: (message: MessageView) => look(log.sent(message)),
        received: (message: MessageView) => look(log.received(message)),
        end({ history }) {
          if (found === undefined) return PASS
          const { message, work } = found
          const operations = history.filter(({ input }) =>
            (input as Partial<Visit> | null)?.works?.some(({ n }) => n === work?.n),
          )
          return { verdict: 'fail', message, details: { operations } }
        },
      }
    },
  })
  const none = (): object => ({})
  const pauses = longestPauses(retry)

  return checkList([
    check('calls-within-bulkhead', none, (step, log) => {
      if (step.event !== 'called') return undefined
      const underWay = log.underWay()
      if (underWay <= bulkhead.concurrency) return undefined
      return `${underWay} calls to the backend ran at the same time; the bulkhead has ${bulkhead.concurrency} places`
    }),

    // Calls that have passed the limiter may wait in the queue of the bulkhead, and leave it together.
    check(
      'calls-within-rate',
      () => ({ level: 0, at: 0 }),
      (step, { now }, bucket) => {
        if (step.event !== 'called' || step.call.sent > 1) return undefined
        bucket.level = Math.max(0, bucket.level - ((now - bucket.at) * rate.rate) / 1_000) + 1
        bucket.at = now
        if (bucket.level <= rate.burst + bulkhead.queue + 1) return undefined
        return `the gateway had made more calls than a burst of ${rate.burst} and ${rate.rate} a second allow`
      },
    ),

    check(
      'limited-for-cause',
      () => ({ tokens: rate.burst, at: 0 }),
      (step, { now, load }, bucket) => {
        bucket.tokens = Math.min(rate.burst, bucket.tokens + ((now - bucket.at) * rate.rate) / 1_000)
        bucket.at = now
        if (step.event === 'called' && step.call.sent === 1) bucket.tokens--
        if (step.event !== 'answered' || step.result.ok) return undefined
        // Other requests may have passed the limiter and wait for a place.
        const left = bucket.tokens - load
        if (step.asked.crowded) bucket.tokens = 0
        else if (step.result.reason !== 'rate-limited') bucket.tokens--
        else if (left >= 2)
          return `the gateway rejected a request as above its rate, though ${left.toFixed(0)} more calls were allowed`
        return undefined
      },
    ),

    check('rejected-only-when-full', none, (step, log) => {
      if (step.event !== 'answered' || step.result.ok || step.result.reason !== 'queue-full') return undefined
      const { work, crowded } = step.asked
      if (crowded || log.tally(work).answers.has('queue-full')) return undefined
      return `the gateway had no place for a request, although fewer than ${crowd} were in progress`
    }),

    // A request without a call waits in the queue, or between two attempts. After all pauses, only the queue is left. While few calls
    // run, the breaker may be trying the backend, and requests may wait for the result.
    check(
      'queue-within-limit',
      () => ({ tried: 0 }),
      (_step, log, last) => {
        if (log.underWay() <= breaker.probes) last.tried = log.now
        const waiting = [...log.open.values()].filter(
          ({ work, at }) =>
            log.handledUntil > Math.max(at, last.tried) + pauses && log.tally(work).calls === 0,
        )
        if (waiting.length <= bulkhead.queue) return undefined
        return `${waiting.length} requests waited for a place; the queue of the bulkhead has room for ${bulkhead.queue}`
      },
    ),

    check('slow-calls-are-hedged', none, (step, log) => {
      const { handledUntil, calls } = log
      if (step.event !== 'replied' && step.event !== 'asked') return undefined
      const late = 1.5 * hedging.after + 2
      const copies = [...calls.values()]
        .filter(({ won }) => won === undefined)
        .flatMap((call) => [...call.copies])
      if (step.event === 'replied') copies.push(step.copy)
      const slow = copies.find(
        ({ call, at, ends }) =>
          call.sent < 2 && Math.min(handledUntil, ends) > at + late && log.isWanted(call.work),
      )
      if (slow === undefined || hedging.copies < 2) return undefined
      return [
        `a request to the backend had had no answer for more than ${ms(late)}, and no copy of it was sent; one is due after ${hedging.after} ms`,
        slow.call.work,
      ]
    }),

    check('copies-within-limit', none, (step, log) => {
      if (step.event !== 'called') return undefined
      const { work, sent } = step.call
      if (sent <= hedging.copies || log.tally(work).asked > 1) return undefined
      return `the gateway sent ${sent} copies of one request to the backend; at most ${hedging.copies} are allowed`
    }),

    check('losing-copies-are-cancelled', none, (step, log) => {
      if (step.event !== 'asked' && step.event !== 'replied') return undefined
      for (const { work, won = Infinity, copies } of log.calls.values())
        if (
          won < log.handled &&
          log.tally(work).asked === 1 &&
          [...copies].some(({ ends }) => ends > log.now)
        )
          return ['a copy of a request was still running after the answer had arrived', work]
      return undefined
    }),

    check('calls-have-a-timeout', none, (step) => {
      if (step.event !== 'called' || step.remaining <= timeout + 1) return undefined
      const time = step.remaining < 1e6 ? ms(step.remaining) : 'any time'
      return `a request to the backend may take ${time}; its timeout is ${timeout} ms`
    }),

    check('requests-end-in-time', none, (step, { open, handledUntil }) => {
      if (step.event === 'called') return undefined
      for (const { ends, client, work } of open.values())
        if (handledUntil > ends + 4 * SLACK)
          return [
            `${client} had no answer ${ms(handledUntil - ends)} after the deadline of its request`,
            work,
          ]
      return undefined
    }),

    check(
      'retries-within-budget',
      () => ({ requests: 0, retries: 0 }),
      (step, log, seen) => {
        if (step.event === 'asked') seen.requests++
        if (step.event !== 'called' || step.call.sent > 1) return undefined
        const { asked, calls } = log.tally(step.call.work)
        if (calls > retry.attempts * asked)
          return `the gateway made ${calls} attempts for one request; at most ${retry.attempts} are allowed`
        if (calls > asked) seen.retries++
        if (seen.retries <= retry.reserve + retry.ratio * seen.requests + 1e-6) return undefined
        return `the gateway had made ${seen.retries} retries for ${seen.requests} requests; its budget is ${retry.reserve} and ${retry.ratio} for each request`
      },
    ),

    check(
      'retries-when-affordable',
      () => ({ budget: retry.reserve }),
      (step, log, seen) => {
        if (step.event === 'asked') seen.budget = Math.min(retry.reserve, seen.budget + retry.ratio)
        if (step.event === 'called' && log.mayBeRetry(step.call)) seen.budget = Math.max(0, seen.budget - 1)
        if (step.event !== 'answered' || step.result.ok) return undefined
        const { asked, result } = step
        const { calls, asked: times } = log.tally(asked.work)
        // Each of the other requests may have paid for a retry that has not started.
        const left = seen.budget - log.load
        // The gateway may have paid for a retry that never began, but not after a final answer of the backend.
        if (asked.crowded) seen.budget = 0
        else if (result.ok || result.code !== 'failed') seen.budget = Math.max(0, seen.budget - 1)
        const isTransient =
          ['deadline-exceeded', 'unavailable'].includes(result.code) || result.reason === 'queue-full'
        if (!isTransient || asked.cancelled || asked.crowded || times > 1 || left < 1) return undefined
        if (calls >= retry.attempts || asked.ends - log.now <= retry.most + 1) return undefined
        return `the gateway gave up on a request after ${calls} of ${retry.attempts} attempts (${result.reason}), although its budget allowed a retry`
      },
    ),

    // After as many failures in a row as its window holds, a breaker is open or sends its probes. Calls that passed it before may
    // still wait in the queue of the bulkhead.
    check(
      'failing-backend-is-spared',
      () => ({ since: Infinity }),
      (step, log, seen) => {
        if (log.failuresInRow < breaker.size) seen.since = Infinity
        else seen.since = Math.min(seen.since, log.now)
        const longest = timeout + hedging.after * (hedging.copies - 1)
        const most = breaker.probes * Math.ceil(longest / breaker.openFor)
        if (step.event !== 'called') return undefined
        const underWay = log.underWay(seen.since + longest * Math.ceil(crowd / bulkhead.concurrency))
        if (underWay <= most) return undefined
        return `${underWay} calls ran to a backend whose last ${log.failuresInRow} answers were failures; a breaker tries with ${breaker.probes}`
      },
    ),

    check(
      'breaker-tries-again',
      () => ({ rejectedAt: -Infinity }),
      (step, log, seen) => {
        if (step.event !== 'answered' || step.result.ok) return undefined
        const { result, asked } = step
        if (result.reason !== 'circuit-open') {
          if (result.code !== 'failed' && result.code !== 'cancelled') seen.rejectedAt = log.now
          return undefined
        }
        if (asked.crowded || log.load > bulkhead.concurrency) return undefined
        const idle = log.now - Math.max(log.lastCall, log.lastCrowded, log.startedAt, seen.rejectedAt)
        if (idle <= 1.5 * breaker.openFor + SLACK) return undefined
        return `a breaker that opens for ${breaker.openFor} ms rejected a request ${ms(idle)} after the last call`
      },
    ),

    check('answers-are-the-backends', none, (step, log) => {
      if (step.event !== 'answered') return undefined
      const { asked, result } = step
      const { answers, succeeded, asked: times } = log.tally(asked.work)
      if (result.ok)
        return result.value === asked.work.n && answers.has('ok')
          ? undefined
          : `the gateway answered ${JSON.stringify(result.value)} to a request for ${asked.work.n}; the backend had ${answers.has('ok') ? 'answered it' : 'not answered'}`
      if (times > 1 || asked.cancelled) return undefined
      if (succeeded)
        return `the gateway answered "${result.reason}" to a request that the backend had answered`
      if (result.code === 'failed' && !answers.has(result.reason))
        return `the gateway answered "${result.reason}"; the backend had not`
      return undefined
    }),
  ])
}

/** Returns how long a request waits between its attempts in total, at most, ms. */
function longestPauses({ attempts, most, base = most }: CallLimits['retry']): number {
  let total = 0
  for (let n = 0; n < attempts - 1; n++) total += Math.min(most, base * 2 ** n)
  return total
}

function workOf(step: Step): Work | undefined {
  if (step.event === 'answered') return step.asked.work
  if (step.event === 'called') return step.call.work
  return step.event === 'replied' ? step.copy.call.work : undefined
}
