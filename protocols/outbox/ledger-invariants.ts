import { type Check, type CheckResult, type MessageView, sometimes, type Sometimes } from 'seedbed'
import { written } from 'seedbed/protocols/journal'
import { checkOfReplies, pairCalls, replies } from '../common/replies.js'
import type { BookieRecord, BookieRequest, ReadAnswer } from './bookie.js'
import type { MetadataEntry, MetadataRequest } from './ledger-metadata.js'
import type { Append, Appended } from './ledger-writer.js'
import { guarantee } from '../common/kinds.js'
import { nodeOf } from '../common/nodes.js'

/** A value whose writer has confirmed it to a client. */
interface Confirmed {
  readonly value: string
  readonly ledger: number
  readonly entry: number
  readonly writer: string
}

const show = ({ value, ledger, entry, writer }: Confirmed): string =>
  `${writer} has confirmed "${value}" as entry ${entry} of ledger ${ledger}`

/**
 * Checks that each entry that a writer has confirmed is in its ledger: the ledger is not closed before it, and a bookie has it. A fenced
 * writer that confirms further entries also violates this.
 * @internal
 */
export const confirmedInLedger: Check = {
  name: 'confirmed-in-ledger',
  kind: 'guarantee',
  monitor(run) {
    const metadata = written<MetadataEntry>(run, 'ledgers')
    const closed = new Map<number, number>()
    const confirmed: Confirmed[] = []
    const beyond = (one: Confirmed): string | undefined => {
      const last = closed.get(one.ledger)
      return last !== undefined && one.entry > last
        ? `${show(one)}, which was closed at entry ${last}`
        : undefined
    }
    const isStored = ({ value, ledger, entry }: Confirmed): boolean =>
      run.nodes.some((node) =>
        node
          .readDisk<BookieRecord>('entries')
          .some(
            (one) => 'value' in one && one.ledger === ledger && one.entry === entry && one.value === value,
          ),
      )
    return {
      ...pairCalls(
        ({ body }: MessageView<Append>) => ('takeOver' in body ? body.value : undefined),
        ({ from, body }: MessageView<Appended | undefined>, value) => {
          if (body === undefined || body === 'fenced') return undefined
          const one = { value, ledger: body.ledger, entry: body.entry, writer: from }
          confirmed.push(one)
          return beyond(one)
        },
      ),
      wrote(node) {
        for (const { ledger, last } of metadata.of(node).entries) {
          if (last === null || closed.has(ledger)) continue
          closed.set(ledger, last)
          const lost = confirmed.map(beyond).find((message) => message !== undefined)
          if (lost !== undefined) return lost
        }
        return undefined
      },
      end(): CheckResult {
        const lost = confirmed.find((one) => !isStored(one))
        return lost === undefined
          ? { verdict: 'pass' }
          : { verdict: 'fail', message: `${show(lost)}, but no bookie has it` }
      },
    }
  },
}

/**
 * Makes a check that an ack quorum has stored each entry that counts: each entry of a closed ledger, and each one up to an entry that was
 * confirmed to a client or to a bookie. Otherwise the loss of one disk leaves a gap in the log.
 * @internal
 */
export const closedLedgersAreComplete = (ackQuorum: number): Check =>
  guarantee(
    checkOfReplies<BookieRequest | MetadataRequest | (Append & { readonly type?: undefined }), unknown>(
      'closed-ledgers-are-complete',
      () => {
        const copies = new Map<string, Set<string>>()
        /** By ledger: the number of its first entries that are on an ack quorum. */
        const complete = new Map<number, number>()
        const gap = (ledger: number, last: number, claim: string): string | undefined => {
          for (let entry = complete.get(ledger) ?? 0; entry <= last; complete.set(ledger, ++entry)) {
            const count = copies.get(`${ledger} ${entry}`)?.size ?? 0
            if (count < ackQuorum)
              return `ledger ${ledger} ${claim} entry ${last}, but ${count} of the bookies had stored entry ${entry} instead of ${ackQuorum}`
          }
          return undefined
        }
        return ({ server, request, answer }) => {
          if (answer === null || answer === 'fenced') return undefined
          if (request.type === 'close') return gap(request.ledger, answer as number, 'was closed with')
          if (request.type === 'fence')
            return gap(request.ledger, answer as number, `is, according to ${server}, confirmed up to`)
          if (request.type === undefined) {
            const { ledger, entry } = answer as Exclude<Appended, 'fenced'>
            return gap(ledger, entry, 'was confirmed to a client up to')
          }
          if (request.type !== 'add') return undefined
          const { ledger, entry, confirmed } = request.added
          copies.set(
            `${ledger} ${entry}`,
            (copies.get(`${ledger} ${entry}`) ?? new Set<string>()).add(server),
          )
          return gap(ledger, confirmed, `was confirmed to ${server} up to`)
        }
      },
    ),
  )

/**
 * Checks that each ledger has one writer and one end. The metadata store creates it once, after all earlier ones are closed, and closes it once,
 * on disk. Only its creator adds new entries, and each entry has one value.
 * @internal
 */
export const ledgersHaveOneEnd: Check = {
  name: 'ledgers-have-one-end',
  kind: 'guarantee',
  monitor({ nodes }) {
    const metadata = nodeOf(nodes, 'metadata')
    const creators = new Map<number, string>()
    const values = new Map<string, string>()
    return replies<BookieRequest | MetadataRequest, unknown>(({ caller, request, answer }) => {
      if (request.type === 'add') {
        const { ledger, entry, value } = request.added
        if (!request.isRecovery && creators.get(ledger) !== caller)
          return `${caller} writes to ledger ${ledger}, which it has not created`
        const first = values.get(`${ledger} ${entry}`) ?? value
        values.set(`${ledger} ${entry}`, first)
        return first !== value
          ? `entry ${entry} of ledger ${ledger} was written as "${first}" and as "${value}"`
          : undefined
      }
      if (request.type !== 'close' && !(request.type === 'create' && answer === true)) return undefined
      const { ledger } = request
      const log = metadata.readDisk<MetadataEntry>('ledgers')
      const endsOf = (id: number): number[] => [
        ...new Set(log.flatMap((one) => (one.ledger === id ? (one.last ?? []) : []))),
      ]
      if (request.type === 'close') {
        const ends = endsOf(ledger)
        return ends.join() !== String(answer)
          ? `ledger ${ledger} ends at entry ${answer as number} for ${caller}, but on disk at ${ends.join(' and at ') || 'none'}`
          : undefined
      }
      if (creators.has(ledger))
        return `ledger ${ledger} was created for ${creators.get(ledger)}, and again for ${caller}`
      creators.set(ledger, caller)
      if (log.at(-1)?.ledger !== ledger) return `ledger ${ledger} was created for ${caller}, but not on disk`
      return ledger > 0 && endsOf(ledger - 1).length === 0
        ? `ledger ${ledger} was created while ledger ${ledger - 1} was open`
        : undefined
    })
  },
}

/**
 * Makes a check that a writer closes a ledger only after enough bookies have answered that they never had the next entry, and have fenced the ledger
 * before. Then that entry can never be confirmed.
 *
 * @param enough - the number of bookies without which no ack quorum is left
 * @internal
 */
export const recoveriesFindTheEnd = (enough: number): Check => ({
  name: 'recoveries-find-the-end',
  kind: 'conformance',
  monitor() {
    const fenced = new Set<string>()
    /** By writer, ledger and entry: the bookies that have denied it. */
    const denied = new Map<string, Set<string>>()
    const answers = replies<BookieRequest, ReadAnswer | null>(({ server, caller, request, answer }) => {
      if (answer === null || (request.type !== 'fence' && request.type !== 'read')) return undefined
      if (request.type === 'fence' || request.fence) fenced.add(`${server} ${request.ledger}`)
      if (request.type !== 'read' || answer.found !== null || !fenced.has(`${server} ${request.ledger}`))
        return undefined
      const key = `${caller} ${request.ledger} ${request.entry}`
      denied.set(key, (denied.get(key) ?? new Set<string>()).add(server))
      return undefined
    })
    return {
      received: answers.received,
      sent(message: MessageView<MetadataRequest | null | undefined>) {
        const { from, body } = message
        if (body?.type !== 'close') return answers.sent(message)
        const count = denied.get(`${from} ${body.ledger} ${body.last + 1}`)?.size ?? 0
        return count < enough
          ? `${from} closes ledger ${body.ledger} at entry ${body.last}, but only ${count} fenced bookies have denied the next one instead of ${enough}`
          : undefined
      },
    }
  },
})

/** States that a campaign with two writers must reach. @internal */
export const ledgerSometimes: readonly Sometimes[] = [
  sometimes('an entry that a fenced bookie refused', () => ({
    sent: ({ kind, body }: MessageView) => kind === 'reply' && body === 'fenced',
  })),
  sometimes('an entry that a recovery completed', () => ({
    received: ({ kind, body }: MessageView<BookieRequest>) =>
      kind === 'request' && body.type === 'add' && body.isRecovery,
  })),
  sometimes('a ledger that two writers recovered', () => {
    const closers = new Map<number, string>()
    return {
      received({ from, kind, body }: MessageView<MetadataRequest>) {
        if (kind !== 'request' || body.type !== 'close') return false
        const first = closers.get(body.ledger) ?? from
        closers.set(body.ledger, first)
        return first !== from
      },
    }
  }),
]
