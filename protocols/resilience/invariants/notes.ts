import type { Check } from 'seedbed'
import type { HedgingOptions } from 'seedbed/protocols/hedging'
import type { HedgingNote } from '../../hedging/hedging.js'
import type { RateLimiterOptions } from 'seedbed/protocols/rate-limiter'
import type { ConcurrencyLimits } from 'seedbed/protocols/service'
import type { VisitNote } from '../gateway.js'
import type { GrowingBackoff, RetryNote } from '../../retry/retry.js'
import { conformance, guarantee } from '../../common/kinds.js'
import { reportedAtEnd } from '../../common/reported-at-end.js'
import { perIncarnation } from '../../common/per-incarnation.js'
import { CLOCK_GRAIN } from '../../common/nodes.js'

/** Checks that no more calls run at the same time than the bulkhead has places. @internal */
export function boundedConcurrency({ concurrency }: { concurrency: number }): Check {
  const begin = (): { running: number } => ({ running: 0 })
  return guarantee(
    perIncarnation(
      'bounded-concurrency',
      'bulkhead',
      begin,
      ({ event }: { event: 'enter' | 'leave' }, seen) => {
        seen.running += event === 'enter' ? 1 : -1
        if (seen.running <= concurrency) return undefined
        return `${seen.running} calls ran at the same time; the bulkhead has ${concurrency} places`
      },
    ),
  )
}

/** Checks that the bulkhead rejects a call only when all places are taken and the queue is full. @internal */
export function bulkheadRejectsWhenFull({
  concurrency,
  queue,
}: Required<Pick<ConcurrencyLimits, 'concurrency' | 'queue'>>): Check {
  const begin = (): { inside: number } => ({ inside: 0 })
  const change = { enter: 1, leave: -1, wait: 1, waited: -1, reject: 0 } as const
  return conformance(
    perIncarnation(
      'bulkhead-rejects-when-full',
      ['bulkhead', 'bulkhead-queue'],
      begin,
      ({ event }: { event: keyof typeof change }, seen) => {
        seen.inside += change[event]
        if (event !== 'reject' || seen.inside >= concurrency + queue) return undefined
        return `a call was rejected while ${seen.inside} were running or waiting; the bulkhead has ${concurrency} places, and room for ${queue} in its queue`
      },
    ),
  )
}

/** Checks that in any time t at most burst + rate · t calls pass. @internal */
export function boundedRate({ rate, burst }: { rate: number; burst: number }): Check {
  const begin = (): { level: number; at: number } => ({ level: 0, at: 0 })
  return guarantee(
    perIncarnation('bounded-rate', 'rate-limiter', begin, ({ at }: { at: number }, bucket) => {
      // The level is the excess of the worst period that ends now: the calls that passed in it, minus those allowed.
      bucket.level = Math.max(0, bucket.level - ((at - bucket.at) * rate) / 1000) + 1
      bucket.at = at
      if (bucket.level <= burst + 1e-6) return undefined
      return `more calls went through than a burst of ${burst} and ${rate} a second allow`
    }),
  )
}

/**
 * Checks that a call is rejected only when earlier calls have used up `burst` and `rate`. It reports at the end of the run, so
 * that `bounded-rate` comes first when a limiter also admits too much.
 * @internal
 */
export function limitedOnlyAboveRate({ rate, burst }: RateLimiterOptions): Check {
  const begin = (): { tokens: number; at: number } => ({ tokens: burst, at: 0 })
  const check = perIncarnation(
    'limited-only-above-rate',
    ['rate-limiter', 'rate-limited'],
    begin,
    ({ at }: { at: number }, bucket, kind, now) => {
      bucket.tokens = Math.min(burst, bucket.tokens + ((at - bucket.at) * rate) / 1000)
      bucket.at = at
      if (kind === 'rate-limiter') bucket.tokens -= 1
      else if (bucket.tokens >= 1 + 1e-6)
        return `at ${now.toFixed(1)} ms a call was rejected, although ${Math.floor(bucket.tokens)} more were allowed by a burst of ${burst} and ${rate} a second`
      return undefined
    },
  )
  return conformance(reportedAtEnd(check.name, (run) => check.monitor(run), { addsTime: false }))
}

/**
 * Checks that a further copy of a request is sent only after `after` ms without an answer, and that there are at most `copies`.
 * @internal
 */
export function hedgesWhenDue({ copies, after }: HedgingOptions): Check {
  return conformance(
    perIncarnation(
      'hedges-when-due',
      'hedging',
      () => new Map<number, { sent: number; at: number; brought: boolean }>(),
      ({ request, event, at = NaN }: HedgingNote, requests) => {
        const known = requests.get(request)
        if (event === 'brought' && known !== undefined) known.brought = true
        if (event !== 'sent') return undefined
        requests.set(request, { sent: (known?.sent ?? 0) + 1, at, brought: false })
        if (known === undefined) return undefined
        if (known.brought) return `another copy of request ${request} was sent after its answer had arrived`
        if (known.sent >= copies)
          return `${known.sent + 1} copies of request ${request} were sent; at most ${copies} are allowed`
        if (at - known.at >= after - CLOCK_GRAIN) return undefined
        return `another copy of request ${request} was sent after ${(at - known.at).toFixed(1)} ms; it is due after ${after} ms without an answer`
      },
    ),
  )
}

interface Hedged {
  underWay: number
  broughtAt?: number
}

/** Checks that all other copies end at once when the caller has its answer. @internal */
export const losersAreCancelled: Check = conformance(
  perIncarnation(
    'losers-are-cancelled',
    'hedging',
    () => new Map<number, Hedged>(),
    ({ request, event }: HedgingNote, requests, _kind, at) => {
      const hedged = requests.get(request) ?? { underWay: 0 }
      requests.set(request, hedged)
      if (event === 'sent') hedged.underWay++
      if (event === 'brought') hedged.broughtAt = at
      if (event === 'settled') hedged.underWay--
      if (hedged.broughtAt !== undefined && hedged.underWay === 0) requests.delete(request)
      if (event !== 'settled' || hedged.broughtAt === undefined || hedged.broughtAt === at) return undefined
      return `a copy of request ${request} ran on for ${(at - hedged.broughtAt).toFixed(1)} ms after its answer had arrived`
    },
  ),
)

/** Checks that a failure becomes the answer only when no other copy can still succeed. @internal */
export const failuresWaitForCopies: Check = conformance(
  perIncarnation(
    'failures-wait-for-copies',
    'hedging',
    () => new Map<number, number>(),
    ({ request, event, ok }: HedgingNote, underWay) => {
      const left = (underWay.get(request) ?? 0) + (event === 'sent' ? 1 : event === 'settled' ? -1 : 0)
      underWay.set(request, left)
      if (event !== 'brought' || ok || left === 0) return undefined
      return `request ${request} was answered with a failure while ${left} of its copies were still running`
    },
  ),
)

/** Checks that no request is cancelled while its caller still waits. @internal */
export const onlyCallersCancel: Check = guarantee(
  perIncarnation(
    'only-callers-cancel',
    'visit',
    () => null,
    ({ code, wanted }: VisitNote) =>
      code === 'cancelled' && wanted
        ? 'a request was cancelled although its caller still waited for the answer'
        : undefined,
  ),
)

/** Checks that n requests cause at most n + reserve + ratio · n attempts, whatever fails. @internal */
export function boundedAmplification({ ratio, reserve }: { ratio: number; reserve: number }): Check {
  const begin = (): { requests: number; retries: number } => ({ requests: 0, retries: 0 })
  return guarantee(
    perIncarnation('bounded-amplification', 'retry', begin, ({ attempt }: RetryNote, seen) => {
      if (attempt === 1) seen.requests++
      else seen.retries++
      const { requests, retries } = seen
      if (retries <= reserve + ratio * requests + 1e-6) return undefined
      return `${retries} retries for ${requests} requests; the budget is ${reserve} and ${ratio} for each request`
    }),
  )
}

/**
 * Checks that a request is retried only if it can succeed. A rejection by the service is final, and a cancelled call is not
 * wanted.
 * @internal
 */
export const onlyTransientRetried: Check = guarantee(
  perIncarnation(
    'only-transient-retried',
    'retry',
    () => null,
    ({ after }: RetryNote) => {
      if (after === undefined || ['unavailable', 'deadline-exceeded', 'rejected'].includes(after.code))
        return undefined
      return `another attempt was made after "${after.code}" (${after.reason})`
    },
  ),
)

/** Checks that no attempt begins after the deadline of its request. @internal */
export const noAttemptAfterDeadline: Check = guarantee(
  perIncarnation(
    'no-attempt-after-deadline',
    'retry',
    () => null,
    ({ attempt, remaining }: RetryNote) =>
      attempt > 1 && remaining <= 0
        ? `attempt ${attempt} began after the deadline of its request`
        : undefined,
  ),
)

/** Options of `boundedAttempts`. The options of `fullJitter` are only needed to judge the pauses, ms. @internal */
export interface AttemptLimits extends Partial<GrowingBackoff> {
  readonly attempts: number
}

/**
 * Checks that no request has too many attempts. With `base` and `most`, it also checks the pauses of full jitter: none is too
 * long, and attempts do not follow each other without pauses. A single random pause can be close to 0. But 16 pauses in a row,
 * each as a share of the longest possible one, add up to less than 1 only with a probability of 1/16!, some 5 in 10^14.
 * @internal
 */
export function boundedAttempts({ attempts, base, most }: AttemptLimits): Check {
  const begin = (): { shares: number[] } => ({ shares: [] })
  return conformance(
    perIncarnation('bounded-attempts', 'retry', begin, (note: RetryNote, seen) => {
      const { attempt, request, pause, remaining, waited = pause } = note
      if (attempt > attempts)
        return `attempt ${attempt} of request ${request}; at most ${attempts} are allowed`
      if (attempt === 1 || base === undefined || most === undefined) return undefined
      const longest = Math.min(most, base * 2 ** (attempt - 2))
      if (pause > longest)
        return `attempt ${attempt} of request ${request} came after a pause of ${pause.toFixed(1)} ms; at most ${longest} ms are allowed`
      // Pauses that would pass the deadline never appear. Therefore the others count as a share of the remaining time.
      seen.shares.push(Math.min(1, waited / Math.min(longest, remaining + waited)))
      if (seen.shares.length > PAUSES_IN_A_ROW) seen.shares.shift()
      const sum = seen.shares.reduce((total, share) => total + share, 0)
      if (seen.shares.length < PAUSES_IN_A_ROW || sum >= 1) return undefined
      return `attempts follow failures without a pause: the last ${PAUSES_IN_A_ROW} pauses together are shorter than a single longest one`
    }),
  )
}

/** The number of pauses in a row that are judged together. */
const PAUSES_IN_A_ROW = 16

/** Checks that an attempt times out only when its time is over. @internal */
export function timesOutWhenDue({ timeout }: { readonly timeout: number }): Check {
  return conformance(
    perIncarnation(
      'times-out-when-due',
      'retry',
      () => null,
      ({ after, took = Infinity, attempt, request }: RetryNote) =>
        after?.code === 'deadline-exceeded' && took < timeout - CLOCK_GRAIN
          ? `attempt ${attempt - 1} of request ${request} timed out after ${took.toFixed(1)} ms; it has ${timeout} ms`
          : undefined,
    ),
  )
}
