import type { Check, NodeView } from 'seedbed'
import { replies } from '../common/replies.js'
import type { BookieRecord, BookieRequest, ReadAnswer } from './bookie.js'
import { nodeOf } from '../common/nodes.js'

const ledgerOf = (request: BookieRequest): number =>
  request.type === 'add' ? request.added.ledger : request.ledger

/**
 * Checks that a bookie has a fence on disk before it answers a fencing request, and then stores no more entries of the old writer, also after a
 * restart.
 * @internal
 */
export const fencesHold: Check = {
  name: 'fences-hold',
  kind: 'conformance',
  monitor({ nodes }) {
    const fenced = new Set<string>()
    return replies<BookieRequest, unknown>(({ server, caller, request, answer }) => {
      if (answer === null) return undefined
      if (request.type === 'fence' || (request.type === 'read' && request.fence)) {
        const { ledger } = request
        if (fenced.has(`${server} ${ledger}`)) return undefined
        fenced.add(`${server} ${ledger}`)
        const records = nodeOf(nodes, server).readDisk<BookieRecord>('entries')
        return !records.some((one) => 'fenced' in one && one.fenced === ledger)
          ? `${server} has fenced ledger ${ledger}, but not on its disk`
          : undefined
      }
      if (request.type !== 'add' || request.isRecovery || answer !== 'stored') return undefined
      const { ledger, entry } = request.added
      return fenced.has(`${server} ${ledger}`)
        ? `${server} has fenced ledger ${ledger}, and then stored its entry ${entry} for ${caller}`
        : undefined
    })
  },
}

/** The answers of a bookie so far. */
interface Answered {
  /** Its entries, as `ledger/entry`. */
  readonly stored: Set<string>
  /** The ledgers for which it has answered, and those among them that were on an earlier disk. */
  readonly ledgers: Set<number>
  readonly lost: Set<number>
}

/**
 * Checks that a bookie never denies an entry that it has stored. After it has lost its disk, it must neither deny nor accept entries of the
 * ledgers that it had, except from a recovery.
 * @internal
 */
export const bookiesRemember: Check = {
  name: 'bookies-remember',
  kind: 'conformance',
  monitor({ nodes }) {
    const answered = new Map(
      nodes.map(({ id }): [string, Answered] => [
        id,
        { stored: new Set(), ledgers: new Set(), lost: new Set() },
      ]),
    )
    const answers = replies<BookieRequest, unknown>(({ server, request, answer }) => {
      if (answer === null || answer === 'fenced' || !['add', 'fence', 'read'].includes(request.type))
        return undefined
      const { stored, ledgers, lost } = answered.get(server)!
      const ledger = ledgerOf(request)
      ledgers.add(ledger)
      if (request.type === 'add') {
        stored.add(`${ledger}/${request.added.entry}`)
        return !request.isRecovery && lost.has(ledger)
          ? `${server} has lost its disk, and still accepts entries of ledger ${ledger}`
          : undefined
      }
      if (request.type !== 'read' || (answer as ReadAnswer).found !== null) return undefined
      const denies = `${server} answers that it never had entry ${request.entry} of ledger ${ledger}`
      if (stored.has(`${ledger}/${request.entry}`)) return `${denies}, but it has stored this entry`
      return lost.has(ledger) ? `${denies}, but it has lost its disk` : undefined
    })
    return {
      ...answers,
      wrote(node: NodeView) {
        const { ledgers, lost } = answered.get(node.id)!
        if (node.readDisk('entries').length === 0) for (const ledger of ledgers) lost.add(ledger)
        return undefined
      },
    }
  },
}
