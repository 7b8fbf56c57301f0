import { callers, type Check, type Env, nemesis, type Process, scenario } from 'seedbed'
import { duration, recovery } from './common.js'
import { advance, type Dotted, merge, NOTHING, valuesOf } from './dots.js'
import { drop, inputs, type Proof } from './proof.js'

/** The period of gossip, ms. */
const GOSSIP = 100

interface Update {
  readonly f: 'add' | 'remove'
  readonly element: string
}

/** An update, and the ids of the earlier updates of its element that the replica had seen. */
type Event = Update & { readonly id: string; readonly saw: readonly string[] }

interface State {
  readonly set: Dotted
  /** The updates that have reached this replica. Only the check needs them. */
  readonly events: readonly Event[]
}

/**
 * A replica of an observed-remove set without tombstones (ORSWOT). It sends its whole state to the others.
 *
 * The flaw `orswot`: a merge keeps an element that both sides have. But each side may have removed the addition that the other one still has.
 */
class Replica implements Process {
  state: State = { set: NOTHING, events: [] }

  constructor(
    readonly env: Env<State>,
    readonly fixed: boolean,
  ) {}

  start(): void {
    this.state = this.env.disk.recover<State>('state').at(-1) ?? this.state
    this.env.setTimer('gossip', this.env.random('gossip').int(1, GOSSIP))
  }

  timeout(): void {
    for (const peer of this.env.peers) this.env.send(peer, this.state)
    this.env.setTimer('gossip', GOSSIP)
  }

  serve({ f, element }: Update): string[] {
    const { id } = this.env
    const { set, events } = this.state
    const without = { ...set, dots: set.dots.filter(({ value }) => value !== element) }
    const saw = events.filter((event) => event.element === element).map((event) => event.id)
    this.save({
      set: f === 'add' ? advance(without, id, element) : without,
      events: [...events, { f, element, id: `${id}.${events.length}`, saw }],
    })
    return valuesOf(this.state.set)
  }

  receive(other: State): void {
    const { set, events } = this.state
    const theirs = valuesOf(other.set)
    const inBoth = valuesOf(set).filter((element) => theirs.includes(element))
    const merged = merge(set, other.set, this.fixed ? [] : inBoth)
    const known = new Set(events.map(({ id }) => id))
    const news = other.events.filter(({ id }) => !known.has(id))
    if (news.length > 0 || JSON.stringify(merged) !== JSON.stringify(set))
      this.save({ set: merged, events: [...events, ...news] })
  }

  private save(state: State): void {
    this.state = state
    this.env.disk.replace('state', [state])
    this.env.disk.flush()
    this.env.note('holds', [valuesOf(state.set), state.events])
  }
}

/** A replica has an element exactly if it knows of an addition that none of its known removals has seen. */
const observedRemove: Check = {
  name: 'observed-remove',
  monitor: () => ({
    kinds: ['holds'],
    noted({ id }, _kind, [elements, events]: [string[], Event[]]) {
      const removed = new Set(events.flatMap(({ f, saw }) => (f === 'remove' ? saw : [])))
      const additions = events.filter((event) => event.f === 'add' && !removed.has(event.id))
      const expected = [...new Set(additions.map(({ element }) => element))].sort().join()
      return elements.join() !== expected
        ? `${id} has {${elements.join()}}, but its updates give {${expected}}`
        : undefined
    },
  }),
}

export default scenario({
  name: 'or-set',
  parameters: { bug: 'orswot', fixed: false },
  choices: { bug: ['orswot'] },
  build: ({ fixed }) => ({
    servers: { count: 3, process: (env: Env<State>) => new Replica(env, fixed) },
    clients: callers(['n1', 'n2', 'n3'], {
      request: ({ random }) => ({ f: random.pick(['add', 'remove']), element: random.pick(['x', 'y', 'z']) }),
      timeout: 250,
    }),
    faults: nemesis(),
    duration,
    checks: [observedRemove, recovery],
  }),
})

/** n1 and n2 each add x. n3 learns the addition of n1, which then removes it and learns that of n2. n2 removes its own. Then n1 hears from both. */
export const orswot: Proof = {
  operations: inputs(
    ['c1', 500, { f: 'add', element: 'x' }],
    ['c2', 500, { f: 'add', element: 'x' }],
    ['c1', 1200, { f: 'remove', element: 'x' }],
    ['c2', 2000, { f: 'remove', element: 'x' }],
  ),
  faults: [
    drop('n1', 'n2', '', 0),
    drop('n3', 'n2', '', 0),
    drop('n2', 'n3', '', 0),
    drop('n1', 'n3', '', 1000),
    drop('n2', 'n1', '', 0, 1500),
    drop('n2', 'n1', '', 1800, 2700),
    drop('n3', 'n1', '', 0, 2200),
  ],
  violates: 'observed-remove',
  seeds: [0, 1, 2],
}
