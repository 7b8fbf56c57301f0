/** The levels below linearizability, on gets and puts. */
import * as checks from '../../../../src/checks/check/index.js'
import type { Operation } from '../../../../src/checks/history/index.js'
import { answered, type History, historiesOf, possible, type Row, somePair, verdictOf } from './row.js'

/** Histories of a store, with reads of any version where they are corrupted. A few writes repeat a value. */
const ofStore = historiesOf((random) => {
  const store: Record<string, number> = {}
  const written: { key: string; value: number }[] = []
  return {
    input() {
      const key = random.chance(0.7) ? 'x' : 'y'
      if (random.chance(0.6)) return { f: 'get', key }
      written.push({ key, value: random.chance(0.05) ? 0 : written.length })
      return { f: 'put', ...written.at(-1) }
    },
    apply: ({ f, key, value }) => (f === 'get' ? (store[key] ?? null) : void (store[key] = value)),
    corrupt: ({ f, key }) =>
      f === 'put'
        ? undefined
        : random.pick([null, ...written.filter((one) => one.key === key).map(({ value }) => value)]),
  }
})

/** Histories of three sessions that pass values on to each other, and often read older ones. Stores as above rarely make such chains. */
const ofSessions: Row['generate'] = (random) => {
  const history: Operation[] = []
  for (let id = 0; id < 10; id++) {
    const key = random.pick(['x', 'y'])
    const outcome: Operation['outcome'] = random.chance(0.85) ? 'ok' : random.pick(['info', 'fail'] as const)
    const common = {
      id,
      process: random.chance(0.8) ? [0, 0, 1, 1, 1, 1, 2, 2, 2, 2][id] : random.below(3),
      invoked: id,
      completed: id + 1,
      outcome,
    }
    const versions = possible(history, 'put').flatMap(({ input }) => (input.key === key ? [input.value] : []))
    const output =
      (random.chance(id < 8 ? 0.85 : 0.3) ? versions.at(-1) : random.pick([null, ...versions])) ?? null
    const isWrite = random.chance([0.9, 0.9, 0.1, 0.1, 0.8, 0.5, 0.1, 0.1, 0, 0][id])
    history.push(
      isWrite
        ? { ...common, input: { f: 'put', key, value: id } }
        : { ...common, input: { f: 'get', key }, output },
    )
  }
  return history
}

const generate: Row['generate'] = (random) => (random.chance(0.3) ? ofStore : ofSessions)(random)

/** The order of a session. An operation with unknown outcome may take effect after the later ones. */
export const inSession = (a: Operation, b: Operation): boolean =>
  a.process === b.process && a.id < b.id && a.outcome === 'ok'

/** The relations of Bouajjani et al. 2017, section 4. */
function relations(history: History) {
  const [reads, writes] = [answered(history, 'get'), possible(history, 'put')]
  const sourceOf = (read: Operation) =>
    writes.find(
      ({ input }) => reads.includes(read) && input.key === read.input.key && input.value === read.output,
    )
  const all = [...reads, ...writes]
  const pastOf = (operation: Operation): Operation[] => {
    const past = new Set(all.filter((one) => inSession(one, operation) || one === sourceOf(operation)))
    for (const later of past)
      for (const one of all) if (inSession(one, later) || one === sourceOf(later)) past.add(one)
    return [...past]
  }
  const pasts = new Map(all.map((operation) => [operation, pastOf(operation)]))
  return { reads, writes, sourceOf, all, causes: (a: Operation, b: Operation) => pasts.get(b)!.includes(a) }
}
type Relations = ReturnType<typeof relations>

/** Returns a judge for a level. Every level needs unique values, and reads whose values were written independently of them. */
const level =
  (holds: (relations: Relations) => boolean): Row['judge'] =>
  (history) => {
    const related = relations(history)
    const { reads, writes, sourceOf, causes } = related
    if (somePair(writes, (a, b) => a.input.key === b.input.key && a.input.value === b.input.value))
      return 'unknown'
    const isImpossible = reads.some((read) => (read.output !== null && !sourceOf(read)) || causes(read, read))
    return verdictOf(isImpossible || !holds(related), reads.length > 0)
  }

/** Returns whether some order of the writes keeps causality and passes a test. */
function someOrder(
  rest: Operation[],
  { causes }: Pick<Relations, 'causes'>,
  fits: (order: Operation[]) => boolean,
  order: Operation[] = [],
): boolean {
  if (rest.length === 0) return fits(order)
  return rest.some(
    (next) =>
      !rest.some((other) => causes(other, next)) &&
      someOrder(
        rest.filter((other) => other !== next),
        { causes },
        fits,
        [...order, next],
      ),
  )
}

/** Each read returns the last write in an order of its causal past. With `convergent`, one order serves all reads. */
const causal = (convergent: boolean): Row => ({
  name: convergent ? 'causal, convergent' : 'causal',
  covers: ['checkCausalConsistency'],
  generate,
  judge: level((related) => {
    const { reads, writes, sourceOf, causes } = related
    const sees = (read: Operation) => (write: Operation) =>
      write.input.key === read.input.key && causes(write, read)
    const explains = (order: Operation[], read: Operation) => order.findLast(sees(read)) === sourceOf(read)
    const seen = writes.filter((write) => reads.some((read) => sees(read)(write)))
    return convergent
      ? someOrder(seen, related, (order) => reads.every((read) => explains(order, read)))
      : reads.every((read) => someOrder(writes.filter(sees(read)), related, (order) => explains(order, read)))
  }),
  check: (history) => checks.checkCausalConsistency(history, checks.kv(), { convergent }).verdict,
})

/** No read returns a version before one that its server must have (Terry et al. 1994, section 3). Causality orders the versions. */
const session = (guarantee: checks.SessionGuarantee): Row => ({
  name: guarantee,
  covers: ['checkSessionGuarantees'],
  generate,
  judge: level(({ reads, writes, sourceOf, all, causes }) => {
    const earlier = (operation: Operation) => all.filter((one) => inSession(one, operation))
    const written = (operation: Operation) => earlier(operation).filter((one) => writes.includes(one))
    const seen = (operation: Operation) => earlier(operation).flatMap((one) => sourceOf(one) ?? [])
    const required = {
      'read-your-writes': written,
      'monotonic-reads': seen,
      'monotonic-writes': (read: Operation) => seen(read).flatMap(written),
      'writes-follow-reads': (read: Operation) => seen(read).flatMap(seen),
    }[guarantee]
    return reads.every((read) => {
      const source = sourceOf(read)
      const others = required(read).filter((write) => write !== source && write.input.key === read.input.key)
      const wasLeftFor = (write: Operation) =>
        guarantee === 'monotonic-reads' &&
        earlier(read).some((one) => sourceOf(one) === write && seen(one).includes(source!))
      return !others.some((write) => source === undefined || causes(source, write) || wasLeftFor(write))
    })
  }),
  check: (history) => checks.checkSessionGuarantees(history, checks.kv(), { only: [guarantee] }).verdict,
})

const convergence: Row = {
  name: 'convergence',
  covers: ['checkConvergence'],
  generate,
  judge(history) {
    const late = answered(history, 'get').filter((read) =>
      answered(history, 'put').every(({ completed }) => completed! < read.invoked),
    )
    return verdictOf(
      somePair(late, (a, b) => a.input.key === b.input.key && a.output !== b.output),
      new Set(late.map(({ input }) => input.key)).size < late.length,
    )
  },
  check: (history) => checks.checkConvergence(history, checks.kv()).verdict,
}

const guarantees: Record<checks.SessionGuarantee, typeof session> = {
  'read-your-writes': session,
  'monotonic-reads': session,
  'monotonic-writes': session,
  'writes-follow-reads': session,
}

export const levelRows: readonly Row[] = [
  causal(false),
  causal(true),
  ...Object.entries(guarantees).map(([name, row]) => row(name as checks.SessionGuarantee)),
  convergence,
]
