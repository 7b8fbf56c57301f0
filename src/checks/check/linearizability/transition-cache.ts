import { MAP_ENTRY_BYTES, measurePrimitive, StateSizeEstimator } from '../memory-budget.js'
import { callModelStep, type Lookahead, type Model } from '../model.js'
import { toCacheKey } from '../values.js'
import type { OperationEquivalenceClass } from './search-problem.js'

/** The result of {@link TransitionCache.step} for an impossible operation. */
export const ILLEGAL_TRANSITION = -1

const UNCACHED_TRANSITION = -2

/** The memory of a state's entries in the tables of the cache, and in those of a `DeadEndDetector`. */
const ENTRY_BYTES = MAP_ENTRY_BYTES + 40
const LOOKAHEAD_BYTES = 250

const INITIAL_SLOTS = 256
const SLOT_BYTES = 12
/** A smaller table of transitions grows fourfold, and a larger one twofold. */
const LARGE_TABLE_SLOTS = 2 ** 18

/** Returns the hash of a string after an append, given its hash before. */
function extendHash(hash: number, suffix: string): number {
  for (let i = 0; i < suffix.length; i++)
    hash = Math.imul(hash ^ (hash >>> 15) ^ (suffix.charCodeAt(i) + 1), 0x01000193)
  return hash
}

/**
 * Memoizes `model.step` for the linearizability search. States get numeric ids, and the model runs only once for each combination of
 * state, input and output, until the cache forgets them.
 */
export class TransitionCache {
  readonly states: unknown[] = []
  /** For each string that an append has produced: the id of the state before, and what was appended. */
  readonly origins = new Map<number, { readonly before: number; readonly suffix: string }>()
  /** Present if appends are known. Strings then get their ids from a hash that an append extends, so its cost is that of the suffix. */
  private readonly prefixes: Lookahead['prefixes']
  private readonly hashes: number[] = []
  private readonly byHash = new Map<number, number>()
  private readonly numbers = new Map<unknown, number>()
  private readonly identity: (state: unknown) => unknown
  private keys = new Float64Array(INITIAL_SLOTS).fill(-1)
  private values = new Int32Array(INITIAL_SLOTS)
  private used = 0
  /** The keys and values of the transitions that were set without the model. They and the first `permanent` states are never forgotten. */
  private readonly fixed: number[] = []
  private permanent = 0
  private readonly estimator = new StateSizeEstimator()
  /** The bytes of each state; 0 for an id that is free. */
  private readonly sizes: number[] = []
  private stateBytes = 0
  private readonly lastUses: number[] = []
  private clock = 0
  private readonly free: number[] = []

  constructor(
    private readonly model: Model,
    private readonly classes: readonly OperationEquivalenceClass[],
  ) {
    this.identity = model.identity?.bind(model) ?? toCacheKey
    if (model.proven === model.step && !model.identity) this.prefixes = model.lookahead?.prefixes
  }

  get bytes(): number {
    return this.stateBytes + this.keys.length * SLOT_BYTES
  }

  sizeOf(state: number): number {
    return this.sizes[state]
  }

  /** Marks a state as recently used. */
  touch(state: number): void {
    this.lastUses[state] = ++this.clock
  }

  /**
   * Forgets all transitions, and the least recently used states beyond `bytes`. Their ids will be reused.
   *
   * @returns a test of whether an id was kept, valid until a state is added
   */
  forget(bytes: number, needed: ReadonlySet<number>): (state: number) => boolean {
    const { states, sizes, lastUses, fixed } = this
    const candidates: number[] = []
    this.stateBytes = 0
    for (let id = this.permanent; id < states.length; id++)
      if (needed.has(id)) this.stateBytes += sizes[id]
      else if (sizes[id] > 0) candidates.push(id)
    for (const id of candidates.sort((a, b) => lastUses[b] - lastUses[a])) {
      if (this.stateBytes + sizes[id] <= bytes) this.stateBytes += sizes[id]
      else {
        states[id] = undefined
        sizes[id] = 0
        this.free.push(id)
      }
    }
    const isKept = (id: number): boolean => sizes[id] > 0
    for (const [key, id] of this.numbers) if (!isKept(id)) this.numbers.delete(key)
    // A gap in a run of colliding hashes can only give one string two ids, which costs time.
    for (const [hash, id] of this.byHash) if (!isKept(id)) this.byHash.delete(hash)
    for (const [id, { before }] of this.origins) if (!isKept(id) || !isKept(before)) this.origins.delete(id)
    this.keys = new Float64Array(INITIAL_SLOTS).fill(-1)
    this.values = new Int32Array(INITIAL_SLOTS)
    this.used = 0
    for (let i = 0; i < fixed.length; i += 2) this.set(fixed[i], fixed[i + 1])
    return isKept
  }

  /** Returns the id of `state`. Equal states have equal ids. */
  number(state: unknown): number {
    const key = this.identity(state)
    let number = this.numbers.get(key)
    if (number === undefined) {
      const isHashed = this.prefixes !== undefined && typeof state === 'string'
      number = isHashed ? this.numberString(state, extendHash(0, state)) : this.numberApart(state)
      this.numbers.set(key, number)
      const bytes = this.model.stateBytes ?? this.estimator.estimate(state, key)
      this.count(number, bytes + (key === state ? 0 : measurePrimitive(key)))
    }
    return number
  }

  /** Adds a state with a new id, even if an equal state exists. */
  numberApart(state: unknown): number {
    const id = this.free.pop() ?? this.states.length
    this.states[id] = state
    this.sizes[id] = 0
    this.count(id, this.model.lookahead ? ENTRY_BYTES + LOOKAHEAD_BYTES : ENTRY_BYTES)
    this.touch(id)
    return id
  }

  private count(state: number, bytes: number): void {
    this.sizes[state] += bytes
    this.stateBytes += bytes
  }

  /** Returns the id of the state after an operation, or {@link ILLEGAL_TRANSITION}. `classId` identifies the operation's input and output. */
  step(state: number, classId: number): number {
    const key = state * this.classes.length + classId
    const at = this.locate(key)
    if (this.keys[at] === key && this.values[at] !== UNCACHED_TRANSITION) return this.values[at]
    const { input, output } = this.classes[classId]
    const after = callModelStep(this.model, this.states[state], input, output)
    const number = after === undefined ? ILLEGAL_TRANSITION : this.numberAfter(state, input, after)
    this.set(key, number)
    return number
  }

  /** Sets a transition without calling the model. */
  fix(state: number, classId: number, after: number): void {
    const key = state * this.classes.length + classId
    this.set(key, after)
    this.fixed.push(key, after)
    this.permanent = this.states.length
    this.stateBytes = 0
  }

  private numberAfter(before: number, input: unknown, after: unknown): number {
    const text = this.states[before]
    if (after === text) return before
    if (this.prefixes === undefined || typeof text !== 'string') return this.number(after)
    const suffix = this.prefixes.suffix(input)
    if (suffix === undefined) return this.number(after)
    const number = this.numberString(after as string, extendHash(this.hashes[before], suffix))
    this.origins.set(number, { before, suffix })
    return number
  }

  private numberString(text: string, hash: number): number {
    let key = hash
    for (; this.byHash.has(key); key++) {
      const known = this.byHash.get(key)!
      if (this.states[known] !== text) continue
      // A string shares the characters of the state before its append, until a comparison copies them.
      if (this.sizes[known] < text.length && known >= this.permanent) this.count(known, text.length)
      return known
    }
    const number = this.numberApart(text)
    this.byHash.set(key, number)
    this.hashes[number] = hash
    return number
  }

  private locate(key: number): number {
    const mask = this.keys.length - 1
    let at = (Math.imul(key | 0, 0x9e3779b1) >>> 7) & mask
    while (this.keys[at] !== -1 && this.keys[at] !== key) at = (at + 1) & mask
    return at
  }

  private set(key: number, value: number): void {
    if (this.used * 2 >= this.keys.length) this.grow()
    const at = this.locate(key)
    if (this.keys[at] === -1) this.used++
    this.keys[at] = key
    this.values[at] = value
  }

  private grow(): void {
    const { keys, values } = this
    const slots = keys.length * (keys.length < LARGE_TABLE_SLOTS ? 4 : 2)
    this.keys = new Float64Array(slots).fill(-1)
    this.values = new Int32Array(slots)
    for (let i = 0; i < keys.length; i++) {
      if (keys[i] === -1) continue
      const at = this.locate(keys[i])
      this.keys[at] = keys[i]
      this.values[at] = values[i]
    }
  }
}
