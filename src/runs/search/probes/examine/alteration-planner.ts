/**
 * To test whether a check can fail, copies of it are given deliberately falsified data. This file chooses which fields to falsify
 * (alter), and how: first each alteration of each field alone, then combinations.
 */
import {
  type Alteration,
  listAlterations,
  type AlterationHints,
} from '../../../../checks/check/altered/alterations.js'
import type { ObservedRead, ReadObserver } from '../../../../checks/check/altered/read-interceptor.js'
import type { PropertyPath } from '../../../../checks/check/altered/property-path.js'
import type { RandomStream } from '../../../../engine/kernel/index.js'

/** One way to falsify a field that a check reads, limited to certain objects and events. */
class ScopedAlteration {
  /** The first read of each distinct object field at this path, in order. `which` is an index into this array. */
  private readonly offered: ObservedRead[] = []

  /**
   * @param which - if several objects have the field, such as `term` on each node, the index of the only one to falsify; undefined for all
   * @param from - the number of the first event in which the alteration applies
   */
  constructor(
    readonly alteration: Alteration,
    readonly which: number | undefined,
    private readonly from = 1,
  ) {}

  /** Returns whether to alter a read. All reads of a field in one event get the same result; otherwise even `x === x` could fail. */
  appliesTo(read: ObservedRead, event: number): boolean {
    const { offered, which } = this
    if (read.path !== this.alteration.path || event < this.from) return false
    if (which === undefined) return true
    const known = offered.findIndex(
      ({ holder, key, node }) => holder === read.holder && key === read.key && node === read.node,
    )
    return known === -1 ? offered.length <= which && offered.push(read) > which : known === which
  }
}

/** One attempt to make a check fail: it intercepts the reads of one copy of the check, and returns falsified values. */
export class AlterationAttempt implements ReadObserver {
  /** Maps each real object to its falsified version during the current event, so that a check that reads it twice gets the same object. */
  private readonly made = new Map<unknown, unknown>()
  private event = 0

  /**
   * @param events - the number of events that the copy gets
   * @param onRead - is called for each read
   */
  constructor(
    readonly parts: readonly ScopedAlteration[],
    private readonly events: number,
    private readonly onRead: (read: ObservedRead, attempt: AlterationAttempt) => void,
  ) {}

  /** Whether the only falsification in this attempt is to set one flag, or to add one item and set its flags. */
  get isFlag(): boolean {
    const paths = [this.parts[0].alteration.path, ...this.parts[0].alteration.path.below()]
    return this.parts.every(({ alteration }) => alteration.isFlag && paths.includes(alteration.path))
  }

  get isOver(): boolean {
    return this.event >= this.events
  }

  nextEvent(): void {
    this.event++
    this.made.clear()
  }

  read(read: ObservedRead): unknown {
    const { holder, key, value: real } = read
    this.onRead(read, this)
    let value = real
    for (const part of this.parts)
      if (part.appliesTo(read, this.event))
        value = this.made.get(real) ?? part.alteration.alter(value, holder, key)
    if (value !== real && typeof real === 'object' && real !== null) this.made.set(real, value)
    return value
  }
}

/** Tracks which ways to falsify one field have been tried on a check. */
interface AlterationProgress {
  /** Other fields that must be falsified before the check reads this one. In `a && b`, it reads `b` only if `a` is made true. */
  opener: readonly ScopedAlteration[]
  /** All ways to falsify this field. `waiting` holds those that the current pass over them has not tried yet. */
  all: readonly Alteration[]
  waiting: [Alteration, isOfOne: boolean][]
  rounds: number
  attempts: number
}

/** The maximum number of fields that are falsified together to steer a check into a branch where it reads one more field. */
const MAX_ENABLING_ALTERATIONS = 4

export class AlterationPlanner {
  private readonly paths = new Map<PropertyPath, AlterationProgress>()
  /** The field paths that the check has read with real data in the current event. */
  private readonly current = new Set<PropertyPath>()
  /** The fields that the check has read only when other fields were falsified, because real data never took that branch. */
  private readonly hidden = new Set<PropertyPath>()
  /** Whether falsifying is limited to setting flags. */
  onlyFlags = false

  constructor(
    private readonly random: RandomStream,
    private hints: Omit<AlterationHints, 'read'>,
  ) {}

  /** The number of attempts so far to make the check fail with falsified data. */
  get count(): number {
    return [...this.paths.values()].reduce((sum, { attempts }) => sum + attempts, 0)
  }

  /** The paths that the check has read, with real or altered data, and that can be altered. */
  get alterable(): PropertyPath[] {
    return [...this.paths].flatMap(([path, { all }]) => (all.length > 0 ? path : []))
  }

  /** Whether every way to falsify every field has been tried since the last call of `restart`. */
  get isThorough(): boolean {
    return [...this.paths.values()].every(
      ({ rounds, waiting }) => rounds > 1 || (rounds === 1 && waiting.length === 0),
    )
  }

  /** Forgets which falsified values have been tried, so that each field starts over with candidates from the new hints. */
  restart(hints: Omit<AlterationHints, 'read'>): void {
    this.hints = hints
    for (const progress of this.paths.values()) Object.assign(progress, { waiting: [], rounds: 0 })
  }

  nextEvent(): void {
    this.current.clear()
  }

  /** Records a field read that the check made with real data. */
  read({ path, value }: ObservedRead): void {
    const isNew = path.record(value)
    this.current.add(path)
    if (this.hidden.delete(path) || !this.paths.has(path)) this.add(path, [])
    // The field has a type of value that it has not had before. That allows new ways to falsify it, so start over.
    else if (isNew) Object.assign(this.paths.get(path)!, { waiting: [], rounds: 0 })
  }

  /**
   * Chooses a field that the check reads in this event, and returns the next attempt to falsify it; undefined if none is left.
   *
   * @param mayRepeat - whether to accept a path whose alterations have all been tried
   */
  next(mayRepeat: boolean): AlterationAttempt | undefined {
    const isOpen = (path: PropertyPath): boolean =>
      this.current.has(this.paths.get(path)!.opener[0].alteration.path)
    const candidates = [...this.current, ...[...this.hidden].filter(isOpen)].map(
      (path) => [path, this.paths.get(path)!] as const,
    )
    for (const [path, progress] of candidates.sort(([, a], [, b]) => a.attempts - b.attempts)) {
      const isFirst = progress.rounds === 0 || (progress.rounds === 1 && progress.waiting.length > 0)
      if (!isFirst && !mayRepeat) continue
      if (progress.rounds > 0 && progress.all.length === 0) continue
      if (progress.waiting.length === 0) this.beginRound(path, progress)
      if (progress.waiting.length > 0) return this.attemptOf(progress)
    }
    return undefined
  }

  private add(path: PropertyPath, opener: readonly ScopedAlteration[]): void {
    this.paths.set(path, { opener, all: [], waiting: [], rounds: 0, attempts: 0 })
  }

  private beginRound(path: PropertyPath, progress: AlterationProgress): void {
    const all = (progress.all = this.alterationsOf(path))
    const both = [true, false].flatMap((isOfOne) => all.map((one): [Alteration, boolean] => [one, isOfOne]))
    progress.waiting = this.onlyFlags ? both.filter(([{ isFlag }]) => isFlag) : this.random.shuffle(both)
    progress.rounds++
  }

  private attemptOf(progress: AlterationProgress): AlterationAttempt {
    const { random } = this
    const isFirstRound = progress.rounds === 1
    const [alteration, isOfOne] = progress.waiting.pop()!
    progress.attempts++
    const events = random.pick(isFirstRound ? [3, 12] : [3, 12, 12, 50, 200])
    const altering = (one: Alteration, isOne: boolean): ScopedAlteration =>
      isFirstRound
        ? new ScopedAlteration(one, isOne ? 0 : undefined)
        : new ScopedAlteration(
            one,
            isOne ? random.int(0, 4) : undefined,
            random.pick([1, random.int(1, events)]),
          )
    const opener = progress.opener.map((part) => new ScopedAlteration(part.alteration, part.which))
    const parts = [...opener, altering(alteration, isOfOne)]
    for (let more = isFirstRound || this.onlyFlags ? 0 : random.pick([0, 0, 1, 1, 2]); more > 0; more--) {
      const [path, { all: others }] = random.pick([...this.paths])
      if (others.length > 0 && !parts.some((part) => part.alteration.path === path))
        parts.push(altering(random.pick(others), random.chance(0.5)))
    }
    return new AlterationAttempt(parts, events, this.discover)
  }

  private readonly discover = ({ path, value }: ObservedRead, attempt: AlterationAttempt): void => {
    const { parts } = attempt
    // The flag of an item can be set only behind an opener that is a flag too.
    const isBetter =
      this.onlyFlags &&
      this.hidden.has(path) &&
      parts.length === 1 &&
      attempt.isFlag &&
      !this.paths.get(path)!.opener[0].alteration.isFlag
    if (isBetter || (!this.paths.has(path) && parts.length <= MAX_ENABLING_ALTERATIONS)) {
      this.add(path, parts)
      this.hidden.add(path)
    }
    if (this.hidden.has(path)) path.record(value)
  }

  private alterationsOf(path: PropertyPath): Alteration[] {
    const others = [...this.paths.keys()].filter((other) => other !== path && other.key !== 'now()')
    const read = [...new Set(others.flatMap(({ values }) => [...values].slice(0, 3)))]
    const isData = (value: unknown): boolean => typeof value === 'string' || typeof value === 'number'
    return listAlterations(path, {
      ...this.hints,
      read: this.random.shuffle(read.filter(isData)).slice(0, 4),
    })
  }
}
