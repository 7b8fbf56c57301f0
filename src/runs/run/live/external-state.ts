/** Gives each repetition and each copy of a live simulation its own state of the `external` objects that a module has created. */
import type { ScenarioOptions } from '../../scenario/index.js'

interface Snapshot {
  restore(): void
}

/** A simulation that uses the objects. */
interface User {
  readonly isClosed: boolean
}

export class ExternalState {
  private readonly initial: Snapshot
  private readonly saved = new WeakMap<User, Snapshot>()
  private user: User | undefined

  private constructor(private readonly takeSnapshot: () => Snapshot) {
    this.initial = takeSnapshot()
  }

  /** Returns undefined if the scenario reaches no such object, or if the runtime has no inspector. */
  static async of(parts: ScenarioOptions): Promise<ExternalState | undefined> {
    const { findExternalObjects } = await import('../../search/reflection/external-objects.js')
    const takeSnapshot = findExternalObjects({ ...parts, story: undefined })
    return takeSnapshot && new ExternalState(takeSnapshot)
  }

  /** Gives the objects the state in which a simulation has left them. A new simulation gets their initial state. */
  switchTo(user: User = { isClosed: true }): void {
    if (user === this.user) return
    if (this.user?.isClosed === false) this.saved.set(this.user, this.takeSnapshot())
    this.user = user
    ;(this.saved.get(user) ?? this.initial).restore()
  }
}
