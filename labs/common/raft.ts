import { type Lab, type Part, type Said, type Talk } from 'seedbed/lab'
import { answeringAll, CROWD } from './large'
import {
  asking,
  conversation,
  ever,
  fromNow,
  PROMPT,
  reaction,
  type Asked,
  type Listener,
  type Sent,
} from './talk'
import { shown } from './values'

/** The longest time until an election, and between two heartbeats, ms. The tasks allow 1000 and 200. */
export const ELECTION = 1200
export const BEAT = 250

/**
 * Returns the conversations of an earlier lab, which a later solution must still pass.
 *
 * @param except - parts of properties that are left out
 */
export const rulesOf = ({ stages }: Lab, except: readonly Part[] = []): Part[] =>
  stages
    .filter(({ name }) => name !== 'all servers')
    .flatMap(({ properties }) => properties)
    .map(({ test, ...property }) => ({
      ...property,
      test: typeof test === 'function' ? test : test.filter((part) => !except.includes(part)),
    }))

/** The messages that the labs about Raft send to the server under test. */
export const requestVote = (term: number, lastLogIndex = 0, lastLogTerm = 0) => ({
  type: 'requestVote',
  term,
  lastLogIndex,
  lastLogTerm,
})
export const vote = (term: number, granted = true) => ({ type: 'vote', term, granted })
export const heartbeat = (term: number) => ({
  type: 'appendEntries',
  term,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
})

/** Draws a term that n1 has not reached itself. */
export const laterTerm = ({ random }: Talk): number => random.int(20, 90)

/** Asks n1 for a vote and returns its answer. A server may ignore candidates while it hears a leader (§6), so the request is repeated then. */
export async function askForVote(talk: Talk, from: string, request: object): Promise<Said> {
  const end = talk.now() + ELECTION + PROMPT
  do {
    const answer = await reaction(talk, from, request, { type: 'vote', to: from })
    if (answer !== undefined) return answer
  } while (talk.now() < end && ever(talk).has({ type: 'appended' }))
  return talk.broken('n1 does not answer a request for a vote', 'requestVote')
}

/** Accepts the requests for votes of a new election. A candidate may repeat those of an earlier one. */
function newElection(talk: Talk): (sent: Sent) => boolean {
  const earlier = new Set(
    ever(talk)
      .all({ type: 'requestVote' })
      .map(({ term }) => term),
  )
  return ({ type, term }) => type === 'requestVote' && !earlier.has(term)
}

/** Waits until n1 starts a new election. */
export async function candidacy(talk: Talk): Promise<Sent> {
  const listener = fromNow(talk)
  const request = await listener.first(newElection(talk), ELECTION)
  const what = listener.has({ type: 'requestVote' })
    ? 'asks for votes in no new term'
    : 'sends no requestVote'
  return request ?? talk.broken(`n1 hears no leader for more than 1 s and ${what}`, 'election')
}

/** Lets n1 win an election. Returns its term. */
export async function election(talk: Talk): Promise<number> {
  const { others, send, broken } = talk
  const { term } = await candidacy(talk)
  await talk.forget()
  const listener = fromNow(talk)
  for (const voter of others.slice(0, Math.ceil(others.length / 2))) await send(voter, vote(term))
  if ((await listener.first({ type: 'appendEntries' }, BEAT)) === undefined)
    broken(`n1 has the votes of a majority in term ${term}, and sends no heartbeat`, 'vote')
  return term
}

/** Returns whether n1 sends a heartbeat, of those that the listener hears. */
export const leads = async (listener: Listener, within = 60): Promise<boolean> =>
  (await listener.first({ type: 'appendEntries' }, within)) !== undefined

/** The term and command of an entry that another leader has created. */
export interface Entry {
  readonly term: number
  readonly command: object | null
}

/** Creates the first command of a new client. */
export const command = ({ random }: Talk, f = 'put', key = 'k') => {
  const client = `c${random.int(10, 1e7)}`
  return { id: `${client}-1`, client, serial: 1, f, key, value: `v${random.int(1, 1e6)}` }
}

/** Creates entries of these terms. */
export const entriesOf = (talk: Talk, ...terms: number[]): Entry[] =>
  terms.map((term) => ({ term, command: command(talk) }))

/** A leader's message with the entries that follow the first `after` of its log. */
export const append = (term: number, log: readonly Entry[], after: number, leaderCommit = 0) => ({
  type: 'appendEntries',
  term,
  prevLogIndex: after,
  prevLogTerm: log[after - 1]?.term ?? 0,
  entries: log.slice(after),
  leaderCommit,
})

export const appended = (term: number, matchIndex: number, success = true) => ({
  type: 'appended',
  term,
  success,
  matchIndex,
})

/** Lets a follower with an empty log refuse. It drops its unread messages, or it would fall behind a leader that repeats quickly. */
export async function refuse(talk: Talk, from: string, term: number): Promise<void> {
  await talk.forget()
  await talk.send(from, appended(term, 0, false))
}

/** Sends a leader's message to n1 and returns the answer. */
export async function follow(talk: Talk, from: string, message: object): Promise<Said> {
  const answer = await reaction(talk, from, message, { type: 'appended', to: from })
  return answer ?? talk.broken('n1 does not answer appendEntries', 'appendEntries')
}

/**
 * Lets n2 send a long log in parts.
 *
 * @param from - the number of entries that n1 has already
 * @param committed - the highest index that n2 commits
 * @param size - the number of entries in a message
 */
export async function followAll(
  talk: Talk,
  term: number,
  log: readonly Entry[],
  { from = 0, committed = log.length, size = CROWD } = {},
): Promise<void> {
  for (let after = from; after < log.length; after += size) {
    const known = log.slice(0, after + size)
    const { success, matchIndex } = await follow(
      talk,
      'n2',
      append(term, known, after, Math.min(committed, known.length)),
    )
    if (success !== true || matchIndex !== known.length)
      talk.broken(
        `n1 has confirmed ${after} entries, gets the next ${known.length - after}, and answers success: ${success}, matchIndex: ${matchIndex}`,
        'appendEntries',
      )
  }
}

/** Returns whether the log of n1 has this entry: a heartbeat that follows the entry succeeds. */
export async function has(talk: Talk, term: number, log: readonly Entry[], index: number): Promise<boolean> {
  const answer = await follow(talk, 'n2', append(term, log.slice(0, index), index))
  return answer.success === true
}

/** Sends a message every 50 ms, for longer than any election timeout. Returns whether n1 starts an election meanwhile. */
export async function standsDuring(
  talk: Talk,
  from: string,
  message: (time: number) => object,
): Promise<boolean> {
  const [listener, isNew] = [fromNow(talk), newElection(talk)]
  for (let time = 0; time < ELECTION / 50; time++) {
    await talk.send(from, message(time))
    await talk.sleep(46)
    if (listener.has(isNew)) return true
  }
  return false
}

/** Returns the index of the last entry in a leader's message. */
export const lastOf = ({ prevLogIndex, entries }: Said): number => prevLogIndex + entries.length

const OWN_FIELDS = ['prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit', 'snapshot', 'to', 'at']

/** Returns the confirmation of a leader's message. It repeats the fields that the solution has added, such as the number of a round. */
export function confirmationOf(message: Said): Said {
  const added = Object.entries(message).filter(([field]) => !OWN_FIELDS.includes(field))
  const index = message.snapshot?.lastIncludedIndex ?? lastOf(message)
  return { ...Object.fromEntries(added), ...appended(message.term, index) }
}

/** A command that the leader n1 has sent to n2. */
export interface Proposed extends Asked {
  readonly index: number
}

/** Sends a command to the leader n1, and waits until n1 sends it to n2. */
export async function propose(talk: Talk, request: { id: string } = command(talk)): Promise<Proposed> {
  const listener = fromNow(talk)
  const asked = asking(talk, request)
  const position = ({ entries }: Said): number =>
    entries?.findIndex((entry: any) => entry?.command?.id === request.id) ?? -1
  const sent = await listener.first((one) => one.to === 'n2' && position(one) >= 0, 2 * BEAT)
  if (sent !== undefined) return Object.assign(asked, { index: sent.prevLogIndex + position(sent) + 1 })
  return talk.broken(
    'n1 leads, gets a command, and does not send it to n2. A leader sends all entries from nextIndex on, without waiting for confirmations',
    'serve',
  )
}

/**
 * Lets another leader replace three commands of the leader n1. Their clients must get no result.
 *
 * @param replace - plays the leader of this term
 */
export const replacing = (
  how: string,
  handling: string,
  replace: (talk: Talk, term: number) => Promise<unknown>,
): Part => ({
  rule: 'A new leader may replace an entry. The client of the old one must not get a result then (§5.3).',
  test: conversation(async (talk) => {
    const term = await election(talk)
    const proposed = [await propose(talk), await propose(talk), await propose(talk)]
    await replace(talk, term + 1)
    await talk.sleep(BEAT)
    if (proposed.some(({ answer }) => 'result' in Object(answer)))
      talk.broken(`a new leader has replaced a command${how}, and n1 confirms it to its client`, handling)
  }),
})

/** The other entries are commands and empty ones. n1 commits them as a follower, or when it leads again. */
export const replacedCommands: Part[] = [
  replacing('', 'appendEntries', (talk, term) => {
    const [first, ...others] = entriesOf(talk, term, term, term, term)
    return follow(talk, 'n2', append(term, [first, { term, command: null }, ...others], 0, 5))
  }),
  replacing(', n1 leads again', 'appended', async (talk, term) => {
    await follow(talk, 'n2', append(term, entriesOf(talk, term, term), 0))
    const own = await election(talk)
    await propose(talk)
    await talk.send('n2', appended(own, (await propose(talk)).index))
  }),
]

/** Returns the fields of a command as JSON, with long texts cut. */
export const shownCommand = (fields: object): string =>
  `{${Object.entries(fields)
    .map(([field, value]) => `"${field}":${shown(value)}`)
    .join(',')}}`

/** Sends a command to the leader n1, and lets n2 confirm all entries until n1 answers. Returns the result. */
export async function carryOut(talk: Talk, request: object): Promise<unknown> {
  let answer: any
  void talk.ask(request, 1000).then((given) => (answer = given ?? null))
  await answeringAll(
    talk,
    (sent) =>
      sent.to === 'n2' && ['appendEntries', 'installSnapshot'].includes(sent.type) && confirmationOf(sent),
    () => answer !== undefined,
  )
  if (answer?.result === undefined)
    talk.broken(
      `a majority has the command ${shownCommand(request)}, and n1 answers ${JSON.stringify(answer)}`,
      'serve',
    )
  return answer.result
}

/** Creates a read of the key `k`. */
export function get(talk: Talk) {
  const { value: _, ...request } = command(talk, 'get')
  return request
}

/** Lets n1 win an election and read the key `k`. */
export async function readAsLeader(talk: Talk): Promise<unknown> {
  await election(talk)
  return carryOut(talk, get(talk))
}
