import { at, linearizable, scenario, seconds, type Sometimes } from 'seedbed'
import { kv } from 'seedbed/check'
import { lab, type Part, type Property, type Talk } from 'seedbed/lab'
import store from '../raft-store/lab'
import { oneStore, storeClients } from '../common/clients'
import {
  append,
  appended,
  BEAT,
  candidacy,
  carryOut,
  command,
  election,
  entriesOf,
  follow,
  followAll,
  get,
  has,
  heartbeat,
  laterTerm,
  leads,
  readAsLeader,
  refuse,
  replacing,
  rulesOf,
  standsDuring,
  vote,
  type Entry,
} from '../common/raft'
import { FIELDS, MESSAGES } from '../common/raft-rules'
import { large, LARGE } from '../common/large'
import { depose, gives, manyAppends, storeLimits } from '../common/store-limits'
import { conversation, ever, fromNow, reaction, SETTLED } from '../common/talk'
import { shown, VALUES } from '../common/values'
import type { Snapshot } from './raft'

const CLIENT = 'c7'

/** A command of one client that appends a text. */
const appending = (talk: Talk, serial: number) => ({
  ...command(talk, 'append'),
  id: `${CLIENT}-${serial}`,
  client: CLIENT,
  serial,
})

type Log = readonly (Entry & { command: ReturnType<typeof appending> })[]

/** Returns a log in which one client appends texts. */
const logOf = (talk: Talk, term: number, length: number): Log =>
  Array.from({ length }, (_, i) => ({ term, command: appending(talk, i + 1) }))

const valueAfter = (log: Log, index = log.length): string =>
  log
    .slice(0, index)
    .map((entry) => entry.command.value)
    .join('')

const snapshotOf = (log: Log, index: number): Snapshot => ({
  lastIncludedIndex: index,
  lastIncludedTerm: log[index - 1].term,
  values: { k: valueAfter(log, index) },
  sessions: { [CLIENT]: { serial: index, result: null } },
})

/** Sends the snapshot of the first entries of a log to n1, which must confirm it. */
async function install(talk: Talk, term: number, log: Log, index: number): Promise<void> {
  const message = { type: 'installSnapshot', term, snapshot: snapshotOf(log, index) }
  const answer = await reaction(talk, 'n2', message, { type: 'appended', to: 'n2' })
  if (answer?.success !== true || !(answer.matchIndex >= index))
    talk.broken(
      `n1 gets a snapshot of ${index} entries, and does not answer success: true, matchIndex: ${index}`,
      'installSnapshot',
    )
}

/** Lets n1 lead. Ends the conversation unless it reads this value. */
async function reads(
  talk: Talk,
  expected: string,
  when: string,
  handling = 'installSnapshot',
): Promise<void> {
  const value = await readAsLeader(talk)
  if (value !== expected)
    talk.broken(`${when}, and reads ${JSON.stringify(value)} instead of "${expected}"`, handling)
}

/**
 * Lets n1 lead with 15 entries, 12 of them applied, while n3 has none. Returns the snapshot that n3 gets.
 *
 * @param fields - replace those of the commands
 */
async function snapshotSent(
  talk: Talk,
  fields = {},
): Promise<{ log: Log; term: number; snapshot: Snapshot }> {
  const before = laterTerm(talk)
  const log = logOf(talk, before - 1, 15).map((entry) => ({
    ...entry,
    command: { ...entry.command, ...fields },
  }))
  await follow(talk, 'n2', append(before, log, 0, 12))
  return { log, ...(await snapshotAsLeader(talk, 12)) }
}

/** Lets n1 lead while n3 has no entries. Returns the snapshot that n3 gets. */
async function snapshotAsLeader(talk: Talk, applied: number): Promise<{ term: number; snapshot: Snapshot }> {
  const term = await election(talk)
  for (let refusals = 0; refusals < 40; refusals++) {
    const sent = await talk.next('n3', ['appendEntries', 'installSnapshot'], BEAT)
    if (sent?.snapshot?.lastIncludedIndex > 0) return { term, snapshot: sent!.snapshot }
    if (sent?.prevLogIndex === 0) break
    await refuse(talk, 'n3', term)
  }
  return talk.broken(
    `n1 has applied ${applied} entries, n3 has an empty log, and n1 sends it no snapshot`,
    'appended',
  )
}

const keepsResults: Part = {
  test: conversation(async (talk) => {
    const { sessions } = (await snapshotSent(talk, { f: 'cas', from: 'never', to: 'new' })).snapshot
    if (sessions?.[CLIENT]?.result !== false)
      talk.broken(
        `the last command of ${CLIENT} is a cas that fails, and the snapshot has the sessions ${JSON.stringify(sessions)}`,
        'appendEntries',
      )
  }),
}

const leaders: Property[] = [
  { name: 'keeps the rules of the store', points: 10, rule: store.summary, seeds: 1, test: rulesOf(store) },
  {
    name: 'sends a snapshot instead of old entries',
    points: 12,
    rule: 'A server replaces applied entries by a snapshot of the state after exactly these entries. A follower that needs them gets the snapshot, and then the later entries (§7).',
    test: conversation(async (talk) => {
      const { log, term, snapshot } = await snapshotSent(talk)
      const { lastIncludedIndex: index, lastIncludedTerm, values } = snapshot
      if (index > 12 || lastIncludedTerm !== log[0].term || values?.k !== valueAfter(log, index))
        talk.broken(
          `n1 has applied 12 entries of term ${log[0].term}, and its snapshot of ${index} entries of term ${lastIncludedTerm} has the values ${JSON.stringify(values)}`,
          'appendEntries',
        )
      await talk.send('n3', appended(term, index))
      await talk.sleep(SETTLED)
      const sent = await fromNow(talk).first({ type: 'appendEntries', to: 'n3' }, BEAT)
      if (
        !(sent?.prevLogIndex >= index) ||
        (sent!.prevLogIndex === index && sent!.prevLogTerm !== lastIncludedTerm)
      )
        talk.broken(
          `n3 has confirmed the snapshot, and n1 does not continue after entry ${index} of term ${lastIncludedTerm}`,
          'appended',
        )
    }),
  },
  {
    name: 'keeps one session for each client',
    points: 8,
    rule: 'The state of the store includes the serial number and the result of the last command of each client (§8).',
    test: [
      {
        test: conversation(async (talk) => {
          const { sessions, values } = (await snapshotSent(talk)).snapshot
          const serial = String(values?.k).split('v').length - 1
          if (
            Object.keys(sessions ?? {}).length !== 1 ||
            sessions[CLIENT]?.serial !== serial ||
            sessions[CLIENT].result !== null
          )
            talk.broken(
              `a snapshot contains ${serial} appends of ${CLIENT}, and the sessions ${JSON.stringify(sessions)}`,
              'appendEntries',
            )
        }),
      },
      keepsResults,
    ],
  },
]

/** Crashes n1 while it installs a snapshot, or takes one of its committed entries. It must keep all that it has confirmed. */
const restartsWithSnapshot = ({ had = 0, installed = 0, committed = 0 }): Part => ({
  test: conversation(async (talk) => {
    const term = laterTerm(talk)
    const log = logOf(talk, term, Math.max(had, installed))
    await follow(talk, 'n2', append(term, log.slice(0, had), 0))
    const listener = fromNow(talk)
    await talk.crashDuring(async () => {
      await (installed > 0
        ? install(talk, term, log, installed)
        : follow(talk, 'n2', append(term, log, had, committed)))
      await talk.sleep(SETTLED)
    })
    if (installed > had && !listener.has({ type: 'appended', success: true }))
      await install(talk, term, log, installed)
    const when = `n1 confirms ${had} entries and ${installed > 0 ? `a snapshot of ${installed}` : `applies ${committed}`}, restarts`
    const { lastLogIndex } = await candidacy(talk)
    if (lastLogIndex !== log.length)
      talk.broken(`${when}, and asks for votes with lastLogIndex: ${lastLogIndex}`, 'start')
    await reads(talk, valueAfter(log), `${when}, leads`, 'start')
    await carryOut(talk, log.at(-1)!.command)
    if ((await carryOut(talk, get(talk))) !== valueAfter(log))
      talk.broken(`${when}, leads, gets the last command again, and carries it out twice`, 'start')
  }),
})

const replacesTheStore: Part = {
  test: conversation(async (talk) => {
    const term = laterTerm(talk)
    const message = append(term, logOf(talk, term, 2), 0, 2)
    // A server may apply entries when its timer runs out.
    for (let times = 0; times < 4; times++) await Promise.all([follow(talk, 'n2', message), talk.sleep(50)])
    // The client has deleted the key, and then tried a cas.
    const sessions = { [CLIENT]: { serial: 4, result: false } }
    const snapshot = { lastIncludedIndex: 4, lastIncludedTerm: term, values: {}, sessions }
    await reaction(talk, 'n2', { type: 'installSnapshot', term, snapshot }, { type: 'appended' })
    const value = await readAsLeader(talk)
    if (value !== null)
      talk.broken(
        `n1 gets a snapshot in which its only key is deleted, leads, and reads ${JSON.stringify(value)}`,
        'installSnapshot',
      )
    const result = await carryOut(talk, { ...appending(talk, 4), f: 'cas', from: 'old', to: 'new' })
    if (result !== false)
      talk.broken(
        `a snapshot tells that a cas has failed, the client repeats it, and n1 answers ${JSON.stringify(result)}`,
        'installSnapshot',
      )
  }),
}

const confirmsOnlyTheSnapshot: Part = {
  rule: 'The answer to a snapshot has lastIncludedIndex as matchIndex. Later entries may be different from the leader’s (Figure 2, matchIndex).',
  test: conversation(async (talk) => {
    const term = laterTerm(talk)
    const log = logOf(talk, term - 1, 6)
    await follow(talk, 'n3', append(term - 1, log, 0))
    await install(talk, term, log, 4)
    if (ever(talk).has(({ to, matchIndex }) => to === 'n2' && matchIndex > 4))
      talk.broken(
        'n1 has 6 entries of an earlier leader, gets a snapshot of 4, and confirms more than these',
        'installSnapshot',
      )
  }),
}

const followers: Property[] = [
  {
    name: 'installs a snapshot',
    points: 10,
    rule: 'A snapshot replaces the store, and counts as the entries up to lastIncludedIndex, also in elections (Figure 13, 8).',
    test: [
      {
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          const log = logOf(talk, term, 6)
          await install(talk, term, log, 5)
          const { lastLogIndex, lastLogTerm } = await candidacy(talk)
          if (lastLogIndex !== 5 || lastLogTerm !== term)
            talk.broken(
              `n1 has a snapshot of 5 entries of term ${term}, and asks for votes with lastLogIndex: ${lastLogIndex}, lastLogTerm: ${lastLogTerm}`,
              'election',
            )
          await follow(talk, 'n2', append(term + 5, log, 5, 6))
          await reads(talk, valueAfter(log), 'n1 gets a snapshot and one more entry, leads')
        }),
      },
      replacesTheStore,
      replacing(' by a snapshot', 'installSnapshot', (talk, term) =>
        install(talk, term, logOf(talk, term, 5), 5),
      ),
    ],
  },
  {
    name: 'knows the commands of a snapshot',
    points: 8,
    rule: 'A command whose serial number is not above that of its session has been carried out, also if only the snapshot tells so (§8).',
    test: conversation(async (talk) => {
      const before = laterTerm(talk)
      const log = logOf(talk, before, 5)
      await install(talk, before, log, 5)
      await follow(talk, 'n2', append(before, [...log, log[4], log[2]], 5, 7))
      await reads(talk, valueAfter(log), 'n1 gets a snapshot, then two of its commands again, leads')
    }),
  },
  {
    name: 'ignores an old snapshot',
    points: 6,
    rule: 'A snapshot may arrive late. One that ends before commitIndex changes nothing (Figure 13, 5).',
    test: ['a snapshot of 8 entries', '8 committed entries'].map((first, i) => ({
      test: conversation(async (talk) => {
        const term = laterTerm(talk)
        const log = logOf(talk, term, 8)
        await (i === 0 ? install(talk, term, log, 8) : follow(talk, 'n2', append(term, log, 0, 8)))
        await install(talk, term, log, 3)
        await reads(talk, valueAfter(log), `n1 gets ${first}, then a snapshot of 3, leads`)
      }),
    })),
  },
  {
    name: 'keeps only entries that continue a snapshot',
    points: 8,
    rule: 'If the log has the last entry of a snapshot, with the same term, the later entries stay. Otherwise the whole log is deleted (Figure 13, 6 and 7).',
    test: [
      ...[true, false].map((fits) => ({
        test: conversation(async (talk) => {
          const term = laterTerm(talk)
          const log = logOf(talk, term, 6)
          const own = fits ? log : entriesOf(talk, ...log.map(() => term - 1))
          await follow(talk, fits ? 'n2' : 'n3', append(own[0].term, own, 0))
          await install(talk, term, log, 4)
          if ((await has(talk, term, own, 6)) !== fits)
            talk.broken(
              `n1 has 6 entries, gets a snapshot of 4 ${fits ? 'of them, and deletes' : 'others, and keeps'} the last two`,
              'installSnapshot',
            )
        }),
      })),
      confirmsOnlyTheSnapshot,
    ],
  },
  {
    name: 'accepts entries that overlap its snapshot',
    points: 6,
    rule: 'Entries in a snapshot are committed, so they equal those of any leader. A follower skips them, and appends the others (§7).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      const log = logOf(talk, term, 7)
      await install(talk, term, log, 5)
      const { success, matchIndex } = await follow(talk, 'n2', append(term, log, 2, 7))
      if (!success || matchIndex !== 7)
        talk.broken(
          `n1 has a snapshot of 5 entries, gets entries 3 to 7, and answers success: ${success}, matchIndex: ${matchIndex}`,
          'appendEntries',
        )
      await follow(talk, 'n2', append(term, log.slice(0, 3), 1))
      const { lastLogIndex } = await candidacy(talk)
      if (lastLogIndex !== 7)
        talk.broken(
          `n1 has a snapshot of 5 entries, gets entries 3 to 7 and then 2 to 3, and asks for votes with lastLogIndex: ${lastLogIndex}`,
          'appendEntries',
        )
      await reads(
        talk,
        valueAfter(log),
        'n1 has a snapshot of 5 entries, gets entries 3 to 7, leads',
        'appendEntries',
      )
    }),
  },
  {
    name: 'refuses snapshots of old terms',
    points: 4,
    rule: 'A snapshot from the leader of an older term is refused (Figure 13, 1).',
    test: conversation(async (talk) => {
      const term = laterTerm(talk)
      await follow(talk, 'n3', heartbeat(term))
      const message = {
        type: 'installSnapshot',
        term: term - 1,
        snapshot: snapshotOf(logOf(talk, term - 1, 3), 3),
      }
      if ((await reaction(talk, 'n2', message, { type: 'appended', to: 'n2' }))?.success !== false)
        talk.broken(
          `n1 is in term ${term}, and does not refuse a snapshot of term ${term - 1}`,
          'installSnapshot',
        )
    }),
  },
  {
    name: 'has its snapshot after a restart',
    points: 8,
    rule: 'A snapshot is on the disk before it is confirmed. A restarted server begins with its values and sessions. One flush keeps the snapshot together with the shortened log (§7).',
    test: [
      restartsWithSnapshot({ had: 0, installed: 5 }),
      restartsWithSnapshot({ had: 3, installed: 5 }),
      restartsWithSnapshot({ had: 7, installed: 5 }),
      restartsWithSnapshot({ had: 14, committed: 12 }),
    ],
  },
]

const completeSnapshot = large(
  "A snapshot has all values and sessions, however many they are. 0, '' and false are values, too (§7).",
  async (talk) => {
    const term = laterTerm(talk)
    const log = manyAppends(term).map(({ command: one }, i) => ({
      term,
      command: { ...one, f: 'put', value: VALUES[i % VALUES.length] },
    }))
    await followAll(talk, term, log)
    const sent = await snapshotAsLeader(talk, LARGE)
    await depose(talk, sent.term)
    const { lastIncludedIndex, values, sessions } = sent.snapshot
    if (lastIncludedIndex <= LARGE - 10)
      talk.broken(
        `n1 has applied ${LARGE} entries, and its snapshot has only ${lastIncludedIndex}`,
        'appendEntries',
      )
    for (const { key, value, client } of log.slice(0, lastIncludedIndex).map((entry) => entry.command))
      if (values?.[key] !== value || sessions?.[client]?.serial !== 1)
        talk.broken(
          `${client} has put ${shown(value)} into ${key}, and the snapshot of n1 has the value ${shown(values?.[key])} and the session ${shown(sessions?.[client])}`,
          'appendEntries',
        )
  },
)

const installsAnyValue = large(
  "A server takes all values and results from a snapshot, also 0, '' and false, and has them after a restart (§7).",
  async (talk) => {
    const term = laterTerm(talk)
    const values = Object.fromEntries(VALUES.map((value, i) => [`k${i}`, value]))
    const sessions = { [CLIENT]: { serial: 10, result: false } }
    const snapshot = { lastIncludedIndex: LARGE, lastIncludedTerm: term, values, sessions }
    await reaction(talk, 'n2', { type: 'installSnapshot', term, snapshot }, { type: 'appended' })
    await talk.restarted()
    const late = { term, command: { ...appending(talk, 9), key: 'k0' } }
    const position = { prevLogIndex: LARGE, prevLogTerm: term, leaderCommit: LARGE + 1 }
    await follow(talk, 'n2', { ...heartbeat(term + 20), ...position, entries: [late] })
    await election(talk)
    for (const [key, value] of Object.entries(values)) {
      const result = await carryOut(talk, { ...get(talk), key })
      if (result !== value)
        talk.broken(
          `n1 installs a snapshot with ${shown(value)} in ${key}, restarts, gets an old command again, and reads ${shown(result)}`,
          'installSnapshot',
        )
    }
  },
  { crash: 500 },
)

const installsManyKeys = large(
  'A server takes all values and sessions from a snapshot, however many they are (§7).',
  async (talk) => {
    const term = laterTerm(talk)
    const log = manyAppends(term)
    const commands = log.map((entry) => entry.command)
    const snapshot = {
      lastIncludedIndex: LARGE,
      lastIncludedTerm: term,
      values: Object.fromEntries(commands.map(({ key, value }) => [key, value])),
      sessions: Object.fromEntries(commands.map(({ client }) => [client, { serial: 1, result: null }])),
    }
    await reaction(talk, 'n2', { type: 'installSnapshot', term, snapshot }, { type: 'appended' })
    const own = await election(talk)
    for (const one of [commands[0], commands[LARGE - 1]]) {
      const when = `n1 installs a snapshot with the appends of ${LARGE} clients`
      await gives(talk, { f: 'get', key: one.key }, one.value, when)
      await carryOut(talk, one)
      await gives(talk, { f: 'get', key: one.key }, one.value, `${when}, ${one.client} repeats its command`)
    }
    await depose(talk, own)
  },
)

const keepsManyEntries = large(
  'All entries that continue a snapshot stay, however many they are, also after a restart (Figure 13, 6).',
  async (talk) => {
    const term = laterTerm(talk)
    const log = logOf(talk, term, LARGE)
    await followAll(talk, term, log, { committed: 0 })
    await install(talk, term, log, 4)
    if (!(await has(talk, term, log, LARGE)))
      talk.broken(
        `n1 has ${LARGE} entries, gets a snapshot of 4 of them, and deletes later ones`,
        'installSnapshot',
      )
    await follow(talk, 'n2', append(term, log, LARGE, 20))
    await talk.restarted()
    const { lastLogIndex } = await candidacy(talk)
    if (lastLogIndex !== LARGE)
      talk.broken(
        `n1 has ${LARGE} entries, applies 20, restarts, and asks for votes with lastLogIndex: ${lastLogIndex}`,
        'start',
      )
  },
  { crash: seconds(3) },
)

const hearsItsLeader = (isNew: boolean): Part =>
  large(
    'A snapshot of the current leader restarts the election timer, also an old one (Figure 2, rules for followers).',
    async (talk) => {
      const term = laterTerm(talk)
      const log = logOf(talk, term, 40)
      await install(talk, term, log, 1)
      const message = (time: number) => ({
        type: 'installSnapshot',
        term,
        snapshot: snapshotOf(log, isNew ? time + 2 : 1),
      })
      if (await standsDuring(talk, 'n2', message))
        talk.broken('n1 gets a snapshot of its leader every 50 ms, and starts an election', 'installSnapshot')
    },
  )

const candidateFollows = large(
  'A candidate that gets a snapshot of its own term becomes a follower (§5.2).',
  async (talk) => {
    const { term } = await candidacy(talk)
    await install(talk, term, logOf(talk, term, 3), 3)
    await talk.send('n3', vote(term))
    if (await leads(ever(talk)))
      talk.broken(
        `n1 installs a snapshot of n2 in term ${term}, and then leads the same term`,
        'installSnapshot',
      )
  },
)

const snapshotArrives: Sometimes = {
  name: 'a follower that gets a snapshot',
  monitor: () => ({ received: ({ body }) => body?.type === 'installSnapshot' }),
}

/** A server misses most commands, and must then replace one of the others. */
const catchesUp: Part = {
  seeds: 3,
  publicSeeds: true,
  requires: snapshotArrives.name,
  test: (process) =>
    scenario({
      name: 'catching-up',
      servers: { count: 3, quorum: 2, process },
      clients: storeClients(),
      faults: [at(0).crash('n3').until(seconds(12)), at(seconds(15)).crash('n1')],
      duration: seconds(20),
      sometimes: [snapshotArrives],
      checks: [linearizable(kv())],
    }),
}

export default lab({
  name: 'raft-snapshots',
  summary: 'snapshots and sessions keep the memory of a Raft store small',
  file: 'raft.ts',
  solution: 'Raft',
  messages: MESSAGES,
  fields: FIELDS,
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'leaders', properties: leaders },
    { name: 'followers', properties: followers },
    {
      name: 'all servers',
      properties: [
        oneStore(
          ...storeLimits,
          completeSnapshot,
          installsAnyValue,
          installsManyKeys,
          keepsManyEntries,
          ...[true, false].map(hearsItsLeader),
          candidateFollows,
          catchesUp,
        ),
      ],
    },
  ],
})
