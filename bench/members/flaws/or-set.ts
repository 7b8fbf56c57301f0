import { advance, type Dotted, merge, NOTHING, valuesOf } from '../../search/flaws/dots.js'
import { randomInt, type Surroundings } from './surroundings.js'

/** The period of gossip, ms. */
const GOSSIP = 100

interface Update {
  readonly f: 'add' | 'remove'
  readonly element: string
}

interface State {
  readonly set: Dotted
  /** The updates that have reached this replica, each with the earlier updates of its element that it has seen. Only the check needs them. */
  readonly events: readonly (Update & { readonly id: string; readonly saw: readonly string[] })[]
}

/**
 * A replica of an observed-remove set without tombstones (ORSWOT). It sends its whole state to the others.
 *
 * The flaw `orswot`: a merge keeps an element that both sides have. But each side may have removed the addition that the other one still has.
 */
export class OrSet {
  state: State

  constructor(
    private readonly around: Surroundings,
    private readonly fixed: boolean,
  ) {
    this.state = around.store.get('state') ?? { set: NOTHING, events: [] }
    setTimeout(() => this.gossip(), randomInt(1, GOSSIP))
  }

  update({ f, element }: Update): string[] {
    const { id } = this.around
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

  private gossip(): void {
    for (const peer of this.around.peers) this.around.send(peer, this.state)
    setTimeout(() => this.gossip(), GOSSIP)
  }

  private save(state: State): void {
    this.state = state
    this.around.store.set('state', state)
    this.around.note('holds', [valuesOf(state.set), state.events])
  }
}
