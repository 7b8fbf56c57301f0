import { askMajority, randomInt, type Surroundings } from './surroundings.js'

/** The number of failed ballots after which a proposer gives up. */
const ATTEMPTS = 5

interface Register {
  readonly promised: number
  /** The ballot of `value`. */
  readonly accepted: number
  readonly value: string | null
}

type Call =
  | { type: 'prepare'; key: string; ballot: number }
  | { type: 'accept'; key: string; ballot: number; value: string | null }

/** An acceptor's answer, with its register as it was before the call. */
type Reply = Register & { readonly ok: boolean }

/**
 * An acceptor of Paxos with one register for each key.
 *
 * The flaw `accept2`: accepting a ballot does not raise the acceptor's promise, so an older proposal can overwrite the vote.
 */
export class Acceptor {
  constructor(
    private readonly store: Surroundings['store'],
    private readonly fixed: boolean,
  ) {}

  serve(call: Call): Reply {
    const { key, ballot } = call
    const register = this.store.get<Register>(key) ?? { promised: 0, accepted: 0, value: null }
    if (ballot < register.promised) return { ...register, ok: false }
    if (call.type === 'prepare') this.store.set(key, { ...register, promised: ballot })
    else
      this.store.set(key, {
        promised: this.fixed ? ballot : register.promised,
        accepted: ballot,
        value: call.value,
      })
    return { ...register, ok: true }
  }
}

/** The two phases of Paxos. */
class Proposer {
  /** The highest ballot that this proposer has used or seen. */
  private highest: number

  constructor(
    protected readonly around: Surroundings,
    private readonly acceptors: readonly string[],
  ) {
    this.highest = around.store.get('ballot') ?? 0
  }

  /** Begins a new ballot. Returns it with the value of the latest vote of a majority; null if no majority has promised. */
  protected async prepare(key: string): Promise<{ ballot: number; value: string | null } | null> {
    const { id, members, store } = this.around
    const ballot = (Math.floor(this.highest / members.length) + 1) * members.length + members.indexOf(id)
    store.set('ballot', (this.highest = ballot))
    const promises = await this.ask({ type: 'prepare', key, ballot })
    return promises && { ballot, value: promises.reduce((a, b) => (b.accepted > a.accepted ? b : a)).value }
  }

  /** Returns whether a majority has accepted the value. */
  protected async accept(key: string, ballot: number, value: string | null): Promise<boolean> {
    return (await this.ask({ type: 'accept', key, ballot, value })) !== null
  }

  protected backOff(): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, randomInt(1, 50)))
  }

  private async ask(call: Call): Promise<Reply[] | null> {
    const replies = await askMajority<Reply>(this.around, this.acceptors, call).catch(() => null)
    for (const { promised } of replies ?? []) this.highest = Math.max(this.highest, promised)
    return replies?.every(({ ok }) => ok) ? replies : null
  }
}

/** Appends a value to a log without a leader. It runs Paxos for one slot after the other, until one chooses its value. */
export class Appender extends Proposer {
  async append(own: string): Promise<void> {
    const { note, store } = this.around
    // The stored slot is the first whose value this proposer does not know.
    for (let slot = store.get<number>('slot') ?? 1, failures = 0; failures < ATTEMPTS;) {
      const latest = await this.prepare(`${slot}`)
      const value = latest?.value ?? own
      if (latest !== null && (await this.accept(`${slot}`, latest.ballot, value))) {
        note('applied', [slot++, value])
        store.set('slot', Math.max(slot, store.get('slot') ?? 1))
        if (value === own) return
      } else {
        failures++
        await this.backOff()
      }
    }
    throw new Error('the outcome is unknown')
  }
}

type Operation = { key: string } & (
  | { f: 'get' }
  | { f: 'put'; value: string }
  | { f: 'cas'; from: string | null; to: string }
)

function outcomeOf(input: Operation, value: string | null): { next: string | null; result: unknown } {
  if (input.f === 'get') return { next: value, result: value }
  if (input.f === 'put') return { next: input.value, result: null }
  return value === input.from ? { next: input.to, result: true } : { next: value, result: false }
}

/**
 * A proposer of CASPaxos (Rystsov, 2018). Each operation reads a register in the first phase, and writes it in the second.
 *
 * The flaw `retry`: the proposer begins again if no majority has accepted its change. But a minority may have, and a later ballot may complete
 * the change. A compare-and-set then reports a mismatch although it has written. The repair reports that the outcome is unknown.
 */
export class CasProposer extends Proposer {
  constructor(
    around: Surroundings,
    acceptors: readonly string[],
    private readonly fixed: boolean,
  ) {
    super(around, acceptors)
  }

  async execute(input: Operation): Promise<unknown> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const latest = await this.prepare(input.key)
      if (latest !== null) {
        const { next, result } = outcomeOf(input, latest.value)
        if (await this.accept(input.key, latest.ballot, next)) return result
        if (this.fixed && next !== latest.value) break
      }
      await this.backOff()
    }
    throw new Error('the outcome is unknown')
  }
}
