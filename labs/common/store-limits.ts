import type { Part, Talk } from 'seedbed/lab'
import { CROWD, large, LARGE } from './large'
import {
  append,
  BEAT,
  carryOut,
  command,
  election,
  follow,
  followAll,
  get,
  heartbeat,
  laterTerm,
  shownCommand,
  type Entry,
} from './raft'
import { answerTo, asking } from './talk'
import { countdown, KEYS, shown, VALUES } from './values'

/** Lets the leader n1 carry out a command. Ends the conversation unless it has this result. */
export async function gives(talk: Talk, fields: object, expected: unknown, when: string): Promise<void> {
  const result = await carryOut(talk, { ...get(talk), ...fields })
  if (result !== expected)
    talk.broken(
      `${when}, and n1 answers ${shown(result)} instead of ${shown(expected)} to ${shownCommand(fields)}`,
      'serve',
    )
}

const anyValues = large(
  "The store keeps any value, also 0, '' and false. Only null stands for no value.",
  async (talk) => {
    await election(talk)
    for (const [i, value] of VALUES.entries()) {
      const when = `the value is ${shown(value)}`
      await carryOut(talk, { ...command(talk), value })
      for (const from of [null, ...VALUES.filter((other) => other !== value).slice(0, 3)])
        await gives(talk, { f: 'cas', from, to: 'wrong' }, false, when)
      await gives(talk, { f: 'get' }, value, when)
      const to = VALUES.at(i - 1)
      await gives(talk, { f: 'cas', from: value, to }, true, when)
      await gives(talk, { f: 'get' }, to, `a cas has stored ${shown(to)}`)
    }
  },
)

const anyKeys = large(
  'Any text is a key of its own. An append to a missing key begins with an empty text.',
  async (talk) => {
    await election(talk)
    for (const key of KEYS) await carryOut(talk, { ...command(talk, 'append', key), value: key })
    for (const key of KEYS) {
      await gives(talk, { f: 'get', key }, key, 'clients have appended each key to itself')
      await carryOut(talk, command(talk, 'delete', key))
      await gives(talk, { f: 'cas', key, from: '', to: 'wrong' }, false, 'the key is deleted')
    }
  },
)

const longTexts = large(
  'Keys and values may have any length, and a value any number of appends.',
  async (talk) => {
    const term = laterTerm(talk)
    const { client } = command(talk)
    const log = Array.from({ length: LARGE }, (_, i) => ({
      term,
      command: {
        id: `${client}-${i + 1}`,
        client,
        serial: i + 1,
        f: 'append',
        key: 'k',
        value: `${i} `.padEnd(CROWD, '.'),
      },
    }))
    await followAll(talk, term, [...log, log[0], log[LARGE - 1]])
    const own = await election(talk)
    const text = log.map((entry) => entry.command.value).join('')
    await gives(
      talk,
      { f: 'get' },
      text,
      `a client appends ${text.length} characters in ${LARGE} commands, and repeats two`,
    )
    const [key, other] = [`${text}a`, `${text}b`]
    const when = `keys and values have ${key.length} characters, and differ in the last one`
    await carryOut(talk, { ...command(talk, 'put', key), value: key })
    await gives(talk, { f: 'append', key: other, value: other }, null, when)
    await gives(talk, { f: 'cas', key, from: other, to: 'wrong' }, false, when)
    await gives(talk, { f: 'cas', key, from: key, to: other }, true, when)
    for (const one of [key, other]) await gives(talk, { f: 'get', key: one }, other, when)
    await depose(talk, own)
  },
)

/** Commands of each kind that writes. Some change nothing if the value is null, others if it is 'old'. */
const WRITES = [
  { f: 'put', value: 'old' },
  { f: 'append', value: 'new' },
  { f: 'append', value: '' },
  { f: 'delete' },
  { f: 'cas', from: null, to: 'new' },
  { f: 'cas', from: 'old', to: 'new' },
]

const anyRepetition = large(
  'A repeated command of any kind changes nothing and has its first result, also if it changed nothing the first time (§8).',
  async (talk) => {
    await election(talk)
    const states = [null, 'old']
    const set = (value: string | null) =>
      carryOut(talk, { ...get(talk), ...(value === null ? { f: 'delete' } : { f: 'put', value }) })
    for (const fields of WRITES)
      for (const first of states) {
        await set(first)
        const request = { ...get(talk), ...fields }
        const result = await carryOut(talk, request)
        for (const later of states) {
          await set(later)
          const when = `${shownCommand(fields)} finds ${shown(first)}, and is sent again when the value is ${shown(later)}`
          await gives(talk, request, result, when)
          await gives(talk, { f: 'get' }, later, when)
        }
      }
  },
)

const answersNothingAlone = large(
  'A leader that is cut off gives no result, also if the key has no value or the command would change nothing. Another leader may have changed the key (§8).',
  async (talk) => {
    await election(talk)
    for (const f of ['put', 'delete']) await carryOut(talk, command(talk, f, 'deleted'))
    await carryOut(talk, { ...command(talk), value: 'same' })
    const commands = [
      ...['missing', 'deleted'].flatMap((key) => ['get', 'delete'].map((f) => ({ f, key }))),
      { f: 'cas', from: 'other', to: 'new' },
      { f: 'put', value: 'same' },
      { f: 'append', value: '' },
    ]
    for (const fields of commands)
      if ('result' in Object(await answerTo(talk, asking(talk, { ...get(talk), ...fields }), BEAT)))
        talk.broken(
          `n1 leads, hears no other server, and gives a result for ${JSON.stringify(fields)}`,
          'serve',
        )
  },
)

/** Ends the leadership of n1. A run continues after its script, and a large snapshot in each heartbeat would take seconds. */
export const depose = (talk: Talk, term: number): Promise<void> => talk.send('n2', heartbeat(term + 1))

/** Returns the entries of many clients, each of which appends to a key of its own. */
export const manyAppends = (term: number) =>
  countdown(LARGE).map((n) => ({
    term,
    command: { id: `c${n}-1`, client: `c${n}`, serial: 1, f: 'append', key: `k${n}`, value: `v${n}` },
  }))

const manyClients = large(
  'The store keeps all keys, and recognises the commands of all clients, however many they are, also after a restart.',
  async (talk) => {
    const term = laterTerm(talk)
    const first = manyAppends(term)
    await followAll(talk, term, first)
    await talk.restarted()
    // By now, n1 has started elections of its own.
    const later = term + CROWD
    const log: Entry[] = [...first, ...manyAppends(later)]
    await follow(talk, 'n2', append(later, first, LARGE))
    await followAll(talk, later, log, { from: LARGE })
    const own = await election(talk)
    for (const { key, value } of first
      .filter((_, i) => i % CROWD === 0 || i === LARGE - 1)
      .map((one) => one.command))
      await gives(
        talk,
        { f: 'get', key },
        value,
        `${LARGE} clients append once, n1 restarts, all repeat their commands`,
      )
    await depose(talk, own)
  },
  { crash: 3000 },
)

/** Tests a store on Raft with unusual values, repeated commands and many clients. */
export const storeLimits: readonly Part[] = [
  anyValues,
  anyKeys,
  longTexts,
  anyRepetition,
  answersNothingAlone,
  manyClients,
]
