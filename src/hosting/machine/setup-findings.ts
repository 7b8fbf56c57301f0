import { type Gap, mergeGaps, toUntestedEntry } from '../../engine/input/gap.js'
import { InputError } from '../../engine/input/index.js'
import type { HostEnv, MachineResource } from '../../engine/kernel/host-env.js'

const FINDINGS_KEY = 'seedbed/setup-findings'

/** Collects what the programs of one run show about the test itself: its mistakes, and what it leaves untested. This adds no events. */
export class SetupFindings implements MachineResource {
  setupError: InputError | undefined
  gaps: readonly Gap[] = []
  errorHint: string | undefined
  /** Null once the run has exercised the subject. */
  private readonly required = new Map<string, Gap | null>()

  private constructor(private readonly isLenient: boolean) {}

  static of(env: HostEnv): SetupFindings {
    const belongings = env.belongingsOf(env.nodes('server')[0] ?? env.id)
    if (!belongings.has(FINDINGS_KEY))
      belongings.set(FINDINGS_KEY, new SetupFindings(env.legacy.has('lenient-setup')))
    return belongings.get(FINDINGS_KEY) as SetupFindings
  }

  /** Makes the run throw an `InputError` at its end. */
  reject(field: string, message: string): void {
    if (!this.isLenient)
      this.setupError ??= Object.assign(new InputError(field, message), { isUnusable: true })
  }

  addGap(gap: Gap): void {
    this.gaps = mergeGaps([this.gaps, [gap]])
  }

  /** Records something that the scenario names. It is a gap of the campaign unless some run calls this with `isExercised`. */
  require(gap: Gap, isExercised: boolean): void {
    const entry = toUntestedEntry(gap)
    if (this.required.get(entry) !== null) this.required.set(entry, isExercised ? null : gap)
  }

  /** Requires each of the versions that follow the first. @param running - the version that starts now */
  requireVersions(owner: string, versions: readonly string[], running: string | undefined): void {
    for (const version of versions.slice(1)) {
      const message = `no run has started the version "${version}" of ${owner}. Add a deployment of it to the faults, or remove the version`
      this.require(
        { code: 'version-never-deployed', subject: `${owner} ${version}`, message },
        version === running,
      )
    }
  }

  listUnused(): Gap[] {
    return [...this.required.values()].filter((gap) => gap !== null)
  }

  release(): void {}
}
