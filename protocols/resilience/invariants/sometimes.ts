import { sometimes, type Sometimes } from 'seedbed'
import type { BreakerNote } from 'seedbed/protocols/circuit-breaker'
import type { HedgingNote } from '../../hedging/hedging.js'
import type { RetryNote } from '../../retry/retry.js'

const breakerReaches = (name: string, is: (note: BreakerNote) => boolean): Sometimes =>
  sometimes(name, () => ({
    kinds: ['circuit-breaker'],
    noted: (_node, _kind, note) => is(note as BreakerNote),
  }))

/** States that a campaign must reach. Without them, the breaker has not been needed. */
export const breakerSometimes: readonly Sometimes[] = [
  breakerReaches('a breaker that opens', ({ event, state }) => event === 'failure' && state === 'open'),
  breakerReaches('a call rejected by a breaker', ({ event }) => event === 'reject'),
  breakerReaches(
    'a probe that closes a breaker',
    ({ event, state, of, era }) => event === 'success' && state === 'closed' && of !== era,
  ),
  breakerReaches('a call cancelled on its way', ({ code }) => code === 'cancelled'),
]

/** States that a campaign with all policies must reach. @internal */
export const resilienceSometimes: readonly Sometimes[] = [
  ...breakerSometimes,
  sometimes('a retry', () => ({
    kinds: ['retry'],
    noted: (_node, _kind, note) => (note as RetryNote).attempt > 1,
  })),
  sometimes('a copy that was faster', () => {
    const sent = new Map<string, number>()
    return {
      kinds: ['hedging'],
      noted(node, _kind, note: HedgingNote) {
        const key = `${node.id}/${node.incarnation}/${note.request}`
        if (note.event === 'sent') sent.set(key, (sent.get(key) ?? 0) + 1)
        return note.event === 'brought' && note.ok === true && sent.get(key) === 2
      },
    }
  }),
]
