import type { Check, Finding, MessageView } from 'seedbed'
import { betweenNodes } from '../../common/checks'

/** The state of one server, as its messages show it. */
class Server {
  /** The ballot that each of its promises reports, by the promised ballot. 0 stands for no accepted proposal. */
  readonly promised = new Map<number, number>()
  readonly accepted = new Set<number>()
  /** The ballots of the proposals that it has got or made. */
  readonly knows = new Set<number>()

  /** Returns a ballot whose promise forbids it to accept this one, because the promise does not report it. */
  promiseAgainst(ballot: number): number | undefined {
    return [...this.promised].find(([promised, reported]) => reported < ballot && ballot < promised)?.[0]
  }
}

/** The state of one ballot, as the messages show it. */
interface Ballot {
  readonly proposer: string
  /** The ballots that the promises for it have reported, by acceptor. */
  readonly reports: Map<string, number>
  /** The value of its proposal, and whether the proposer has sent that. */
  value?: string
  isProposed?: true
}

class Ballots {
  private readonly servers: Map<string, Server>
  private readonly ballots = new Map<number, Ballot>()
  private readonly majority: number
  /** The servers that have reported an acceptance, by ballot and value. */
  private readonly acceptors = new Map<string, Set<string>>()
  private chosen: { readonly ballot: number; readonly value: string } | undefined

  constructor(ids: readonly string[]) {
    this.servers = new Map(ids.map((id) => [id, new Server()]))
    this.majority = Math.floor(ids.length / 2) + 1
  }

  received({ from, to, body }: MessageView): undefined {
    if (body?.type === 'accept') this.servers.get(to)?.knows.add(body.ballot)
    const reports = body?.type === 'promise' ? this.ballots.get(body.ballot)?.reports : undefined
    if (reports?.has(from) === false) reports.set(from, body.accepted?.ballot ?? 0)
  }

  sent({ kind, from, body }: MessageView): Finding {
    const server = this.servers.get(from)
    if (server === undefined) return undefined
    if (kind === 'reply')
      return 'chosen' in Object(body) ? this.answers(from, JSON.stringify(body.chosen)) : undefined
    const { type, ballot, accepted } = body ?? {}
    if (type === 'prepare') return this.uses(from, ballot)
    if (type === 'accept')
      return this.uses(from, ballot) || this.proposes(from, ballot, JSON.stringify(body.value))
    // A proposer may accept its own proposal, and crash before it has sent it.
    const proposal = type === 'promise' ? accepted : type === 'accepted' && body
    const known = this.ballots.get(proposal?.ballot)
    if (known?.proposer === from) known.value ??= JSON.stringify(proposal.value)
    if (type === 'promise' && !server.promised.has(ballot)) server.promised.set(ballot, accepted?.ballot ?? 0)
    else if (type === 'accepted') server.accepted.add(ballot)
    else return undefined
    const hidden = [...server.accepted].find((one) => server.promiseAgainst(one) !== undefined)
    if (hidden === undefined)
      return type === 'accepted' ? this.accepts(from, ballot, JSON.stringify(body.value)) : undefined
    const promised = server.promiseAgainst(hidden)
    return type === 'promise'
      ? `${from} has accepted a proposal with ballot ${hidden}, and promises ballot ${promised} without it`
      : `${from} has promised ballot ${promised}, and accepts a proposal with ballot ${hidden}`
  }

  /** A value is chosen when a majority has accepted it with one ballot, even if no server learns that. */
  private accepts(id: string, ballot: number, value: string): Finding {
    const key = `${ballot} ${value}`
    const acceptors = (this.acceptors.get(key) ?? new Set<string>()).add(id)
    this.acceptors.set(key, acceptors)
    if (acceptors.size < this.majority) return undefined
    const first = (this.chosen ??= { ballot, value })
    return first.value !== value
      ? `two values are chosen: a majority has accepted ${first.value} with ballot ${first.ballot}, and a majority ${value} with ballot ${ballot}`
      : undefined
  }

  private uses(id: string, ballot: number): Finding {
    if (!this.ballots.has(ballot)) this.ballots.set(ballot, { proposer: id, reports: new Map() })
    const { proposer } = this.ballots.get(ballot)!
    return proposer !== id ? `${proposer} and ${id} both use ballot ${ballot}` : undefined
  }

  private proposes(id: string, ballot: number, value: string): Finding {
    const own = this.ballots.get(ballot)!
    if ((own.value ??= value) !== value)
      return `${id} proposes ${own.value} and then ${value}, both with ballot ${ballot}`
    if (own.isProposed) return undefined
    own.isProposed = true
    this.servers.get(id)!.knows.add(ballot)
    const reports = this.reportsFor(ballot)
    if (reports.length < this.majority)
      return `${id} proposes with ballot ${ballot}, which only ${reports.length} servers have promised`
    // The proposer may use any majority of the promises, so the one with the oldest reports decides what is safe.
    const latest = reports[this.majority - 1]
    return latest > this.lastWith(value, id, ballot)
      ? `a promise for ballot ${ballot} reports ${this.ballots.get(latest)?.value} with ballot ${latest}, and ${id} proposes ${value}`
      : undefined
  }

  /** Returns the ballots that the promises for this one report, with that of its proposer, from the lowest to the highest. */
  private reportsFor(ballot: number): number[] {
    const { proposer, reports } = this.ballots.get(ballot)!
    const own = Math.max(0, ...[...this.servers.get(proposer)!.accepted].filter((one) => one < ballot))
    return [...new Map(reports).set(proposer, own).values()].sort((a, b) => a - b)
  }

  /**
   * Returns the highest earlier ballot that may have this value; 0 if there is none. A proposer may have accepted its own proposal, and crashed
   * before any message has shown the value. Such a ballot counts if its promises have allowed the value.
   */
  private lastWith(value: string, id: string, below: number): number {
    let last = 0
    for (const [ballot, one] of [...this.ballots].sort(([a], [b]) => a - b)) {
      if (ballot >= below) break
      const isUnsent = one.value === undefined && one.proposer === id
      if (isUnsent ? this.reportsFor(ballot)[this.majority - 1] <= last : one.value === value) last = ballot
    }
    return last
  }

  private answers(id: string, value: string): Finding {
    const isChosen = [...this.ballots].some(([ballot, { proposer, value: proposed }]) => {
      // A proposer, and the server that answers, may have accepted without a message so far.
      const acceptors = [...this.servers].filter(
        ([one, server]) =>
          server.accepted.has(ballot) ||
          ((one === proposer || one === id) &&
            server.knows.has(ballot) &&
            server.promiseAgainst(ballot) === undefined),
      )
      return proposed === value && acceptors.length >= this.majority
    })
    return !isChosen
      ? `${id} answers that ${value} is chosen, but no majority has accepted it with one ballot`
      : undefined
  }
}

/** Checks each message against the rules of Paxos. It reads no field of a solution. */
export const paxosRules: Check = betweenNodes({
  name: 'rules-of-paxos',
  monitor({ nodes }) {
    const ballots = new Ballots(nodes.filter(({ role }) => role === 'server').map(({ id }) => id))
    return { received: (message) => ballots.received(message), sent: (message) => ballots.sent(message) }
  },
})
