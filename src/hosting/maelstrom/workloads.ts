import {
  type Check,
  counterBounds,
  eachAnswer,
  type HistoryCheckOptions,
  kv,
  linearizable,
  listAppend,
  type NodeView,
  PASS,
  rwRegister,
  sameValue,
  setFull,
  type Step,
  uniqueIds,
} from '../../checks/check/index.js'
import { formatValue } from '../../engine/input/index.js'
import { type MaelstromNode } from './node.js'
import type { RandomStream } from '../../engine/kernel/index.js'
import { type Asked, type MaelstromRequestContext, unique, type WorkloadSpec } from './client.js'
import { type Body, KEY_DOES_NOT_EXIST } from './messages.js'
import { kafka } from './kafka.js'

/** Fails if requests were not answered because a program has not answered its first messages, such as `init`. */
export const hasBegun: Check = {
  name: 'has-begun',
  monitor: ({ nodes }) => ({
    end({ recovery }) {
      const everybodyWasAnswered = recovery?.requests.every(({ answered }) => answered !== undefined) ?? true
      const silent = (nodes as readonly NodeView<Partial<MaelstromNode>>[]).find(
        ({ process }) => process?.unanswered !== undefined,
      )
      if (everybodyWasAnswered || silent === undefined) return PASS
      const { id, process } = silent
      return {
        verdict: 'fail',
        message: `${id} has not answered ${formatValue(process!.unanswered)} and receives no other message before that`,
      }
    },
  }),
}

/** Selects the operations to check: all writes, but only final reads, before which the nodes had time to agree. */
export const finalReads: NonNullable<HistoryCheckOptions['view']> = ({ input, output }) => {
  const { f } = input as { f: string }
  if (f === 'read') return undefined
  return { input: f === 'final-read' ? { f: 'read' } : (input as unknown), output: output as unknown }
}

/** Returns a workload for a counter. Final reads must return the sum of all additions. Those with an unknown outcome may be missing. */
const counter = (delta: (random: RandomStream) => number): WorkloadSpec => ({
  request: ({ random }) => (random.chance(0.5) ? { f: 'add', value: delta(random) } : { f: 'read' }),
  body: ({ f, value }) => (f === 'add' ? { type: 'add', delta: value } : { type: 'read' }),
  answers: { read: 'value' },
  fits: Number.isInteger,
  forms: { read: 'an integer' },
  agreesInTheEnd: true,
  checks: [counterBounds({ view: finalReads })],
})

const gCounter = counter((random) => random.int(0, 5))
const pnCounter = counter((random) => random.int(-5, 5))

/** Nodes return the text that they receive. */
const echo: WorkloadSpec = {
  request: ({ client, n, random }) => ({ f: 'echo', value: `${client} says ${n}, ${random.int(0, 127)}` }),
  body: ({ value }) => ({ type: 'echo', echo: value }),
  answers: { echo: 'echo' },
  checks: [
    eachAnswer('echoes', ({ input: { value }, output }) =>
      sameValue(value, output) ? undefined : `${formatValue(value)} came back as ${formatValue(output)}`,
    ),
  ],
}

const common = {
  request: (site) => (site.random.chance(0.5) ? { f: 'add', value: unique(site) } : { f: 'read' }),
  // Go writes an empty list as null, which Maelstrom accepts.
  fits: (value) => value === null || Array.isArray(value),
  forms: { read: 'a list' },
  shows: (value) => value ?? [],
  agreesInTheEnd: true,
  checks: [setFull({ linearizable: true, view: finalReads })],
} satisfies Partial<WorkloadSpec>

/** Each message that a node receives must reach all nodes. */
const broadcast: WorkloadSpec = {
  ...common,
  body: ({ f, value }) => (f === 'add' ? { type: 'broadcast', message: value } : { type: 'read' }),
  answers: { read: 'messages' },
  hasTopology: true,
}

/** A set to which elements are added. */
const gSet: WorkloadSpec = {
  ...common,
  body: ({ f, value }) => (f === 'add' ? { type: 'add', element: value } : { type: 'read' }),
  answers: { read: 'value' },
}

const LIN_KV_KEYS = 3
/** The number of different values. It is small, so that a compare-and-set often succeeds. */
const VALUES = 5

/** A linearizable store of keys and values. */
const linKv: WorkloadSpec = {
  request({ random }) {
    const key = random.int(0, LIN_KV_KEYS - 1)
    const value = (): number => random.int(0, VALUES - 1)
    const f = random.pick(['get', 'get', 'put', 'cas'])
    if (f === 'get') return { f, key }
    return f === 'put' ? { f, key, value: value() } : { f, key, from: value(), to: value() }
  },
  body: ({ f, key, value, from, to }: Asked): Body => {
    if (f === 'get') return { type: 'read', key }
    return f === 'put' ? { type: 'write', key, value } : { type: 'cas', key, from, to }
  },
  answers: { read: 'value' },
  // A missing key is a valid result of a read.
  outputOfError: (code, { f }) => (f === 'get' && code === KEY_DOES_NOT_EXIST ? null : undefined),
  checks: [linearizable(kv())],
}

/**
 * Returns the requests of a workload with transactions.
 *
 * @param key - draws the key of a step
 * @param most - the most steps of a transaction
 */
export const transactions = (
  write: 'append' | 'w',
  key: (site: MaelstromRequestContext) => number = ({ random }) => random.int(1, 5),
  most = 4,
): Omit<WorkloadSpec, 'checks'> => ({
  request(site) {
    const step = (_: unknown, i: number): Step => {
      const at = key(site)
      // No value is written twice, so each value identifies its write. None is 0, which programs may use for a missing value.
      return site.random.chance(0.5)
        ? ['r', at, null]
        : [write, at, (site.number === undefined ? unique(site) : site.number + 1) * most + i]
    }
    return { f: 'txn', value: Array.from({ length: site.random.int(1, most) }, step) }
  },
  body: ({ value }) => ({ type: 'txn', txn: value }),
  answers: { txn: 'txn' },
  // The checkers compare the steps with those of the request.
  fits: Array.isArray,
  forms: { txn: 'a list of steps' },
})

/** Transactions over lists to which elements are appended. */
const txnListAppend: WorkloadSpec = { ...transactions('append'), checks: [listAppend()] }

/** Transactions over registers. */
const txnRwRegister: WorkloadSpec = { ...transactions('w'), checks: [rwRegister()] }

/** Nodes generate unique ids. */
const ids: WorkloadSpec = {
  request: () => ({ f: 'generate' }),
  body: () => ({ type: 'generate' }),
  answers: { generate: 'id' },
  fits: (value) => value !== null,
  forms: { generate: 'any value except null' },
  checks: [uniqueIds()],
}

/** The workloads by Maelstrom's names. */
export const workloads = {
  broadcast,
  echo,
  'g-counter': gCounter,
  'g-set': gSet,
  kafka,
  'lin-kv': linKv,
  'pn-counter': pnCounter,
  'txn-list-append': txnListAppend,
  'txn-rw-register': txnRwRegister,
  'unique-ids': ids,
}
