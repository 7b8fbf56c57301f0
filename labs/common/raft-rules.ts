import type { Check, Finding, MessageView } from 'seedbed'
import { betweenNodes } from './checks'

/** The position of an entry in a log. */
interface Position {
  readonly index: number
  readonly term: number
}

const isBehind = (one: Position, other: Position): boolean =>
  one.term < other.term || (one.term === other.term && one.index < other.index)

const lastEntryOf = (request: any): Position => ({ index: request.lastLogIndex, term: request.lastLogTerm })

const show = ({ index, term }: Position): string => `entry ${index} of term ${term}`

/** Returns the value of a key, and creates it at first. */
function valueOf<K, V>(map: Map<K, V>, key: K, initial: () => V): V {
  if (!map.has(key)) map.set(key, initial())
  return map.get(key)!
}

/** Checks each message against the rules of elections. It reads no field of a solution. */
export const electionRules: Check = betweenNodes({
  name: 'rules-of-elections',
  monitor({ nodes }) {
    const servers = new Map(nodes.filter(({ role }) => role === 'server').map((node) => [node.id, node]))
    /** By server: the highest term that it has sent, and the one that it had sent before its last restart. */
    const terms = new Map<string, { incarnation: number; now: number; before: number }>()
    // The keys are a server and a term.
    const candidateOf = new Map<string, string>()
    const votersOf = new Map<string, Set<string>>()
    const leaderOf = new Map<number, string>()

    function keepsItsTerm(id: string, term: number): Finding {
      const { incarnation } = servers.get(id)!
      const sent = valueOf(terms, id, () => ({ incarnation, now: 0, before: 0 }))
      if (sent.incarnation !== incarnation) Object.assign(sent, { incarnation, before: sent.now })
      sent.now = Math.max(sent.now, term)
      return term < sent.before
        ? `${id} sends a message of term ${sent.before}, restarts, and is in term ${term}`
        : undefined
    }

    function votes(id: string, candidate: string, term: number): Finding {
      const first = valueOf(candidateOf, `${id} ${term}`, () => candidate)
      return first !== candidate ? `${id} votes for ${first} and for ${candidate} in term ${term}` : undefined
    }

    function leads(id: string, term: number): Finding {
      const first = valueOf(leaderOf, term, () => id)
      if (first !== id) return `${first} and ${id} both lead term ${term}`
      const count = new Set(votersOf.get(`${id} ${term}`)).add(id).size
      return count <= servers.size / 2
        ? `${id} leads term ${term} with the votes of ${count} of ${servers.size} servers`
        : undefined
    }

    return {
      received({ from, to, body }): undefined {
        if (body?.type === 'vote' && body.granted)
          valueOf(votersOf, `${to} ${body.term}`, () => new Set()).add(from)
      },
      sent({ from, to, body }) {
        if (!TYPES.has(body?.type)) return undefined
        const { type, term, granted } = body
        return (
          keepsItsTerm(from, term) ||
          (type === 'requestVote' && votes(from, from, term)) ||
          (type === 'vote' && granted === true && votes(from, to, term)) ||
          (type === 'appendEntries' ? leads(from, term) : undefined)
        )
      },
    }
  },
})

/** The types of the messages of Raft. */
export const MESSAGES = ['requestVote', 'vote', 'appendEntries', 'appended', 'installSnapshot']

/** The fields of the messages and answers in the labs with a log. */
export const FIELDS = {
  messages: {
    requestVote: ['term', 'lastLogIndex', 'lastLogTerm'],
    vote: ['term', 'granted'],
    appendEntries: ['term', 'prevLogIndex', 'prevLogTerm', 'entries.term', 'entries.command', 'leaderCommit'],
    appended: ['term', 'success', 'matchIndex'],
    installSnapshot: [
      'term',
      'snapshot.lastIncludedIndex',
      'snapshot.lastIncludedTerm',
      'snapshot.values',
      'snapshot.sessions',
    ],
  },
  answers: () => [['result'], ['notLeader']],
}

const TYPES = new Set(MESSAGES)

/** The state of one leader, as its messages show it. */
class Reign {
  /** The terms of its entries, by index. */
  readonly terms = new Map<number, number>()
  /** By follower: the highest index that it has got, and the highest one that the leader has heard it confirm. */
  readonly got = new Map<string, number>()
  readonly confirmed = new Map<string, number>()
}

/** An entry that a leader has sent. */
interface Known {
  readonly id: string | undefined
  /** The term of the entry before it. */
  readonly before: number
}

/** Follows the logs of a run through the messages. */
class Logs {
  private readonly reigns = new Map<number, Reign>()
  /** By index and term. */
  private readonly entries = new Map<string, Known>()
  /** The terms of the entries that a leader may commit, by index, and the ids of their commands. */
  private readonly committed = [0]
  private readonly committedIds = new Set<string | undefined>()
  /** By server: the latest term in which it has heard a leader, and its last confirmation with the term of that leader. */
  private readonly heard = new Map<string, number>()
  private readonly stored = new Map<string, Position & { readonly leader: number }>()
  /** By candidate and term. */
  private readonly candidates = new Map<string, Position>()
  /** By client and number of the call. */
  private readonly requests = new Map<string, any>()

  constructor(private readonly servers: number) {}

  received({ kind, from, to, call, body }: MessageView): Finding {
    if (kind === 'request') this.requests.set(`${from} ${call}`, body)
    if (body?.type === 'appended' && body.success) return this.onConfirmed(from, body)
    if (body?.type !== 'appendEntries' && body?.type !== 'installSnapshot') return undefined
    const { got } = this.reign(body.term)
    const last = body.snapshot?.lastIncludedIndex ?? body.prevLogIndex + body.entries.length
    got.set(to, Math.max(got.get(to) ?? 0, last))
    this.heard.set(to, Math.max(this.heard.get(to) ?? 0, body.term))
    return undefined
  }

  sent({ kind, from, to, call, body }: MessageView): Finding {
    if (kind === 'reply') return this.answers(from, this.requests.get(`${to} ${call}`), body)
    if (body?.type === 'appendEntries')
      return this.sendsEntries(from, body) || this.commits(from, body.leaderCommit)
    if (body?.type === 'installSnapshot') return this.sendsSnapshot(from, body)
    if (body?.type === 'appended' && body.success) return this.confirms(from, body)
    if (body?.type === 'requestVote') this.candidates.set(`${from} ${body.term}`, lastEntryOf(body))
    if (body?.type === 'requestVote') return this.votes(from, from, body.term)
    return body?.type === 'vote' && body.granted === true ? this.votes(from, to, body.term) : undefined
  }

  private reign(term: number): Reign {
    return valueOf(this.reigns, term, () => new Reign())
  }

  private sendsEntries(id: string, { term, prevLogIndex, prevLogTerm, entries }: any): Finding {
    let [index, before] = [prevLogIndex, prevLogTerm]
    let wrong = this.has(id, term, { index, term: before })
    for (const entry of entries) {
      const position = { index: ++index, term: entry.term }
      const now = { id: entry.command?.id, before }
      const first = valueOf(this.entries, `${index} ${entry.term}`, () => now)
      if (first.id !== now.id || first.before !== before)
        return `${id} sends ${show(position)} with another command or predecessor than it had before`
      wrong ||= this.has(id, term, position)
      before = entry.term
    }
    return wrong
  }

  /** A leader only appends to its log. */
  private has(id: string, leader: number, position: Position): Finding {
    const first = valueOf(this.reign(leader).terms, position.index, () => position.term)
    return first !== position.term
      ? `${id} leads term ${leader}, and replaces its entry ${position.index} of term ${first}`
      : undefined
  }

  private sendsSnapshot(id: string, { term, snapshot }: any): Finding {
    const { lastIncludedIndex: index, lastIncludedTerm } = snapshot
    return this.has(id, term, { index, term: lastIncludedTerm }) || this.commits(id, index)
  }

  private commits(id: string, index: number): Finding {
    const most = this.committed.length - 1
    return index > most
      ? `${id} commits entry ${index}, but only ${most} are confirmed by a majority, up to an entry of the leader's own term`
      : undefined
  }

  private confirms(id: string, { term, matchIndex: index }: any): Finding {
    const { got, terms } = this.reign(term)
    // Each leader has the committed entries.
    if (index > Math.max(got.get(id) ?? 0, this.committed.length - 1))
      return `${id} confirms entry ${index} in term ${term}, which the leader of that term has not sent to it`
    const last = this.stored.get(id)
    const isNews = last === undefined || last.leader < term || (last.leader === term && last.index < index)
    if (isNews && terms.has(index)) this.stored.set(id, { leader: term, index, term: terms.get(index)! })
    return undefined
  }

  /** A server keeps what it has confirmed until it hears a later leader. */
  private votes(id: string, candidate: string, term: number): Finding {
    const [stored, last] = [this.stored.get(id), this.candidates.get(`${candidate} ${term}`)]
    if (last === undefined) return `${id} votes for ${candidate} in term ${term}, in which it has not asked`
    if (stored === undefined || stored.leader >= term || this.heard.get(id) !== stored.leader)
      return undefined
    const does = id === candidate ? 'asks for votes with a log that' : `votes for ${candidate}, whose log`
    return isBehind(last, stored)
      ? `${id} has confirmed ${show(stored)}, and ${does} ends with ${show(last)}`
      : undefined
  }

  /** Finds the entries that the leader may commit. */
  private onConfirmed(follower: string, { term: leader, matchIndex }: any): Finding {
    const { confirmed, terms } = this.reign(leader)
    confirmed.set(follower, Math.max(confirmed.get(follower) ?? 0, matchIndex))
    // The leader has the entries, too.
    const last = [...confirmed.values()].sort((a, b) => b - a)[Math.floor(this.servers / 2) - 1]
    if (terms.get(last) !== leader) return undefined
    for (let [index, term] = [last, leader]; index > 0 && this.committed[index] !== term; index--) {
      if (this.committed[index] !== undefined)
        return `a majority has confirmed entry ${index} of term ${this.committed[index]}, and then one of term ${term} in its place`
      const entry = this.entries.get(`${index} ${term}`)
      this.committed[index] = term
      if (entry === undefined) break
      this.committedIds.add(entry.id)
      term = entry.before
    }
    return undefined
  }

  /** A read need not be in the log. */
  private answers(id: string, request: any, answer: unknown): Finding {
    if (!('result' in Object(answer)) || request?.id === undefined || request.f === 'get') return undefined
    return !this.committedIds.has(request.id)
      ? `${id} confirms the command ${request.id}, which is not committed`
      : undefined
  }
}

/** Checks each message against the rules of the log. It reads no field of a solution. */
export const logRules: Check = betweenNodes({
  name: 'rules-of-the-log',
  monitor({ nodes }) {
    const logs = new Logs(nodes.filter(({ role }) => role === 'server').length)
    return { received: (message) => logs.received(message), sent: (message) => logs.sent(message) }
  },
})
