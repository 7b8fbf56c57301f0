/** Gives servers their own contents of the variables that they share, by exchanging these whenever another node acts. No module is loaded again. */
import { type BatchHooks, runInOwnMacrotasks } from '../../../engine/kernel/macrotask.js'
import { captureBindings, type ScopeBreakpoints } from '../reflection/bindings.js'
import { readGlobalVariables, type ServerState } from '../reflection/server-state.js'
import { type Contents, createGlobalSlot, type Slot } from '../reflection/slots.js'

/** One server's contents of each slot. A missing slot has its initial contents. */
export type StateCopy = Map<Slot, Contents>

/** The number of fields that the whole test may compare or restore. */
const MAX_WORK = 10_000_000
/** The number of unchanged fields that are compared for each event. If there are more, they are compared less often. */
const WATCHED_FIELDS_PER_EVENT = 100

export class StateCopies implements BatchHooks {
  /** The slots that runs change. Only these are exchanged. */
  readonly changed: Slot[] = []
  /** The objects that runs change, but that are too large to restore. */
  readonly tooLarge: Slot[] = []
  private unchanged: Slot[]
  private unchangedSize = 0
  private readonly knownGlobals = new Set<string>()
  private readonly breakpoints: ScopeBreakpoints | undefined
  /** The contents for all code besides the runs, such as a concurrent test. */
  private readonly outside: StateCopy = new Map()
  /** The contents for clients, checks and stories. */
  private main: StateCopy = new Map()
  private current = this.outside
  private resting = this.outside
  private isSeparate = (_: Slot): boolean => true
  private work = 0
  private credit = 0

  constructor(private readonly state: ServerState) {
    this.unchanged = [...(state.reachable?.slots ?? [])]
    const bindings = state.reachable?.listAssignable() ?? []
    if (bindings.length === 0) return
    this.breakpoints = captureBindings(bindings, (slot) => {
      this.outside.set(slot, slot.save!())
      this.unchanged.push(slot)
    })
  }

  get isExhausted(): boolean {
    return this.work > MAX_WORK
  }

  close(): void {
    this.breakpoints?.close()
  }

  /**
   * Makes a run that starts with the initial contents. Returns undefined if it has changed a slot for the first time, which all servers then
   * shared, or if it has exhausted the budget.
   *
   * @param isSeparate - selects the slots that `use` exchanges
   */
  async attend<T>(
    makeRun: () => Promise<T>,
    isSeparate = (_: Slot): boolean => true,
  ): Promise<T | undefined> {
    this.findChanges()
    this.findChangedGlobals()
    const { length } = this.changed
    this.main = new Map()
    this.isSeparate = isSeparate
    const result = await runInOwnMacrotasks(makeRun, this)
    // Members exchange their own globals during a run, so those of the test are compared only between runs.
    this.findChangedGlobals()
    return this.changed.length === length && !this.isExhausted ? result : undefined
  }

  /** Puts the contents of a server in place. Without a server, those of clients and checks return. */
  use(copy: StateCopy | undefined): void {
    if (copy === undefined && this.current === this.resting) return
    if (copy === undefined && (this.credit += WATCHED_FIELDS_PER_EVENT) >= this.unchangedSize)
      this.findChanges()
    this.exchange(copy === undefined || this.isExhausted ? this.resting : copy, this.isSeparate)
  }

  begins(): void {
    this.findChanges()
    this.exchange((this.resting = this.main))
  }

  ends(): void {
    this.use(undefined)
    this.findChanges()
    this.exchange((this.resting = this.outside))
  }

  private exchange(next: StateCopy, isSelected = (_: Slot): boolean => true): void {
    const { current } = this
    if (next === current) return
    for (const slot of this.changed.filter(isSelected)) {
      let before = current.get(slot) ?? slot.initial
      if (!before.isSame()) current.set(slot, (before = slot.save!()))
      const after = next.get(slot) ?? slot.initial
      if (after !== before) after.restore()
      this.work += before.size + after.size
    }
    this.current = next
  }

  private findChanges(): void {
    // The current run may still have many events.
    if (this.isExhausted) return
    this.credit = this.unchangedSize = 0
    this.unchanged = this.unchanged.filter((slot) => {
      const isSame = slot.initial.isSame()
      if (isSame) this.unchangedSize += slot.initial.size
      else (slot.save ? this.changed : this.tooLarge).push(slot)
      return isSame
    })
    this.work += this.unchangedSize
  }

  private findChangedGlobals(): void {
    const { globals } = this.state
    for (const [name, [holder, key, value]] of readGlobalVariables()) {
      const initial = globals.get(name)?.[2]
      if (Object.is(value, initial) || this.knownGlobals.has(name)) continue
      this.knownGlobals.add(name)
      this.changed.push(createGlobalSlot(name, holder, key, initial))
    }
  }
}
