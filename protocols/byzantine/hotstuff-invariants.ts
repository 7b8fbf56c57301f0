import type { Check, MessageView, NodeId } from 'seedbed'
import { certificatesAreSigned } from './certificates.js'
import { answersMatchChain } from './chain-rules.js'
import type { HotStuffOptions } from './hotstuff.js'
import type { ChainedBlock, HotStuffMessage } from './hotstuff-messages.js'
import { votesFollowTheRules } from './hotstuff-rules.js'
import { viewsKeepTheirTimeouts } from './hotstuff-timeouts.js'
import { agreement, correctServers, quorumOf, transactionsCommitOnce, votesOnce } from './invariants.js'
import { checkList } from '../common/kinds.js'
import { byOptionsOfServers } from '../common/options-of-servers.js'

type Sent = MessageView<HotStuffMessage>

/** Returns the view in which a proposal, a vote or a timeout was signed. */
const viewOf = (message: HotStuffMessage): number | undefined =>
  message.type === 'proposal' ? message.block.view : 'view' in message ? message.view : undefined

const voteOf = (message: HotStuffMessage) => {
  if (message.type === 'vote') return { on: `vote of view ${message.view}`, vote: message.block }
  if (message.type === 'proposal')
    return { on: `proposal of view ${message.block.view}`, vote: message.block.id }
  return undefined
}

/** Checks that a correct server signs nothing for an earlier view, and does not vote in a view that it has given up. */
const viewsIncrease = (byzantine: readonly NodeId[]): Check => ({
  name: 'views-increase',
  kind: 'conformance',
  monitor(run) {
    const isCorrect = correctServers(run, byzantine)
    const last = new Map<NodeId, { readonly view: number; readonly type: string }>()
    const givenUp = new Map<NodeId, number>()
    return {
      sent({ from, body }: Sent) {
        const view = viewOf(body)
        if (view === undefined || !isCorrect(from)) return undefined
        const before = last.get(from)
        last.set(from, { view, type: body.type })
        if (body.type === 'timeout') givenUp.set(from, view)
        if (body.type === 'vote' && givenUp.get(from) === view)
          return `${from} sent a timeout in view ${view}, and then a vote`
        return before !== undefined && view < before.view
          ? `${from} sent a ${before.type} in view ${before.view}, and then a ${body.type} in view ${view}`
          : undefined
      },
    }
  },
})

/** Checks that a server that has voted for a block does not vote for one whose parent is older than the grandparent of the first. */
const locksHold = (byzantine: readonly NodeId[]): Check => ({
  name: 'locks-hold',
  kind: 'conformance',
  monitor(run) {
    const isCorrect = correctServers(run, byzantine)
    const blocks = new Map<string, ChainedBlock>()
    const locks = new Map<NodeId, ChainedBlock['justify']>()
    return {
      sent({ from, body }: Sent) {
        if (body.type === 'proposal') blocks.set(body.block.id, body.block)
        if (body.type === 'branch') for (const block of body.blocks) blocks.set(block.id, block)
        if (body.type !== 'vote' || !isCorrect(from)) return undefined
        const parent = blocks.get(body.block)?.justify
        if (parent === undefined) return `${from} voted for ${body.block}, which no server has proposed`
        const lock = locks.get(from)
        if (lock !== undefined && parent.view < lock.view)
          return `${from} has locked ${lock.block} of view ${lock.view}, and voted for ${body.block}, whose parent is of view ${parent.view}`
        const grandparent = blocks.get(parent.block)?.justify
        if (grandparent !== undefined && grandparent.view > (lock?.view ?? 0)) locks.set(from, grandparent)
        return undefined
      },
    }
  },
})

/** Checks that a leader extends the block of the last view, or a block that is as new as the certificates in the timeouts of a quorum. */
const preparedBlocksStay = (byzantine: readonly NodeId[]): Check => ({
  name: 'prepared-blocks-stay',
  kind: 'conformance',
  monitor(run) {
    const isCorrect = correctServers(run, byzantine)
    const quorum = quorumOf(run)
    /** By view and server: the view of the oldest certificate in its timeouts. */
    const timeouts = new Map<number, Map<NodeId, number>>()
    return {
      sent({ from, body }: Sent) {
        if (body.type === 'timeout') {
          const reported = timeouts.get(body.view) ?? new Map<NodeId, number>()
          timeouts.set(
            body.view,
            reported.set(from, Math.min(body.qcHigh.view, reported.get(from) ?? Infinity)),
          )
        }
        if (body.type !== 'proposal' || !isCorrect(from)) return undefined
        const { view, justify } = body.block
        if (justify.view === view - 1) return undefined
        const reported = [...(timeouts.get(view - 1) ?? [])]
        if (reported.filter(([, high]) => high <= justify.view).length >= quorum) return undefined
        const list = reported.map(([id, high]) => `${id}: ${high}`).join(', ') || 'none'
        return `${from} extended a block of view ${justify.view} in view ${view}, but no quorum has timed out with certificates that old (${list})`
      },
    }
  },
})

/**
 * Returns the checks of HotStuff. They read messages and disks.
 *
 * @param options - the options of servers that do not extend `HotStuff`. For all others, the checks read the options themselves
 * @public
 */
export function hotStuffInvariants(options: HotStuffOptions = {}): readonly Check[] {
  const read = ({ timeout = 1_500, emptyBlocks = true, leaders = [], byzantine }: HotStuffOptions) => ({
    timeout,
    emptyBlocks,
    leaders,
    byzantine: Object.keys({ ...options.byzantine, ...byzantine }),
  })
  const checks = byOptionsOfServers(
    read(options),
    ({ byzantine, ...rest }) => createChecks(rest, byzantine),
    ({ options: own }: { options?: HotStuffOptions }) => (own?.leaders === undefined ? undefined : read(own)),
  )
  return checkList(checks)
}

function createChecks(options: HotStuffOptions, byzantine: readonly NodeId[]): Check[] {
  return [
    agreement,
    votesOnce(voteOf, byzantine),
    viewsIncrease(byzantine),
    locksHold(byzantine),
    preparedBlocksStay(byzantine),
    transactionsCommitOnce,
    certificatesAreSigned(byzantine),
    votesFollowTheRules(options.leaders ?? [], byzantine),
    viewsKeepTheirTimeouts(options, byzantine),
    answersMatchChain(byzantine),
  ]
}
