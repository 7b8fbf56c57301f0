import type { Check, Finding } from 'seedbed'
import { betweenNodes } from '../../common/checks'

type Decision = 'commit' | 'abort'

/** The state of one transaction in a run. */
interface Transaction {
  readonly id: string
  readonly coordinator: string
  readonly participants: readonly string[]
  /** The participants that have voted yes, those that know the decision, and those that have confirmed it. */
  readonly yes: Set<string>
  readonly informed: Set<string>
  readonly done: Set<string>
  first?: { readonly decision: Decision; readonly how: string }
}

function decides(transaction: Transaction, decision: Decision, how: string): Finding {
  const { id, participants, yes } = transaction
  const first = (transaction.first ??= { decision, how })
  if (first.decision !== decision)
    return `${first.how} ${first.decision} ${id}, and then ${how} ${decision} it`
  const missing = participants.find((participant) => !yes.has(participant))
  return decision === 'commit' && missing !== undefined
    ? `${how} commit ${id}, but ${missing} has not voted yes`
    : undefined
}

/**
 * Checks that the messages of the coordinator, its answer and the field `decisions` of the participants agree, and that each participant that
 * has voted yes has the decision in that field after the faults.
 */
export const atomicity: Check = betweenNodes({
  name: 'atomicity',
  fairPhase: 10_000,
  monitor({ nodes }) {
    const servers = new Map(nodes.map((node) => [node.id, node]))
    const transactions = new Map<string, Transaction>()
    /** By client and number of the call. */
    const requested = new Map<string, Transaction>()
    const uncertain = (): string | undefined => {
      for (const { id, yes, informed } of transactions.values())
        for (const participant of yes) {
          if (!informed.has(participant))
            return `${participant} has voted yes on ${id}, and never learns the decision`
          if (!['commit', 'abort'].includes(servers.get(participant)!.process?.decisions?.[id]))
            return `${participant} has voted yes on ${id} and got the decision, but its field decisions has neither 'commit' nor 'abort' for it`
        }
      return undefined
    }
    return {
      received({ kind, from, to, call, body }): undefined {
        if (kind !== 'request' || !from.startsWith('c')) return
        const { id, participants } = body
        const sets = { yes: new Set<string>(), informed: new Set<string>(), done: new Set<string>() }
        if (!transactions.has(id)) transactions.set(id, { id, coordinator: to, participants, ...sets })
        requested.set(`${from} ${call}`, transactions.get(id)!)
      },
      sent({ kind, from, to, call, body }) {
        const transaction = kind === 'reply' ? requested.get(`${to} ${call}`) : transactions.get(body?.id)
        if (transaction === undefined) return undefined
        if (typeof body?.committed === 'boolean' && kind === 'reply')
          return decides(
            transaction,
            body.committed ? 'commit' : 'abort',
            `${from} tells its client that all`,
          )
        if (body?.type === 'vote' && body.yes) {
          if (transaction.id.includes(`refused-by-${from}`))
            return `${from} cannot commit ${transaction.id}, and votes yes`
          transaction.yes.add(from)
        }
        if (body?.type === 'done') for (const set of [transaction.done, transaction.informed]) set.add(from)
        // A coordinator may forget a confirmed decision, and answer a late inquiry with an abort that the participant ignores.
        if (body?.type !== 'decision' || from !== transaction.coordinator || transaction.done.has(to))
          return undefined
        return decides(transaction, body.commit ? 'commit' : 'abort', `${from} tells ${to} to`)
      },
      changed({ id: server, process }) {
        for (const [id, decision] of Object.entries<Decision>(process?.decisions ?? {})) {
          const transaction = transactions.get(id)
          if (transaction?.participants.includes(server) !== true || !['commit', 'abort'].includes(decision))
            continue
          transaction.informed.add(server)
          const wrong = decides(transaction, decision, `${server} decides to`)
          if (wrong) return wrong
        }
        return undefined
      },
      waits: () => uncertain() !== undefined,
      end() {
        const message = uncertain()
        return message === undefined ? { verdict: 'pass' } : { verdict: 'fail', message }
      },
    }
  },
})
