import type { MachineResource, HostEnv } from '../../../engine/kernel/host-env.js'
import type { Gap } from '../../../engine/input/gap.js'
import { UnlistedWrites } from './unlisted-writes.js'

/** Identifies a persisted store across restarts. */
interface StoreIdentity {
  readonly name: string | undefined
  /** The `line:column` in the user's code that passed the store to `persist`. It tells unnamed stores apart after a restart. */
  readonly position: string
  readonly writes: readonly string[]
  /** The hashes of the empty store's fields, such as a table name. They tell apart the stores of one line. */
  readonly fingerprint: string
}

export interface StoreFile {
  readonly name: string
  readonly identity: StoreIdentity
  /** How each asynchronous method delivers its result. Disk errors are delivered in the same way. */
  readonly styles: Map<PropertyKey, 'promise' | 'callback'>
  /** Reports that the data restored after a restart may differ from the data written. */
  readonly reportMismatch: (method: string, text: string) => void
  /** Reports a call that takes no time, although it would in production. */
  readonly reportNoDelay: (method: string, text: string) => void
  readonly unlisted: UnlistedWrites
  /** The number of writes that have begun, over all restarts. */
  writeCount: number
  /** Whether a method has called back in Node's style, with an error or null first. */
  usesCallbacks?: boolean
  /** Whether another line has opened a store with this name. False once both have been in use. */
  mayBeReopened?: boolean
}

const STORE_FILES_KEY = 'persisted-stores'

/** Maps a node's persisted stores to their disk files, so that each finds its data even if a restart opens the stores in another order. */
export class StoreFiles implements MachineResource {
  private readonly reported = new Map<string, Gap>()
  private readonly files: StoreFile[] = []

  static of(env: HostEnv): StoreFiles {
    const belongings = env.belongingsOf(env.id)
    if (!belongings.has(STORE_FILES_KEY)) belongings.set(STORE_FILES_KEY, new StoreFiles())
    return belongings.get(STORE_FILES_KEY) as StoreFiles
  }

  get inaccuracy(): string | undefined {
    return this.gaps.find(({ code }) => code === 'persist-cannot-replay')?.message
  }

  get gaps(): Gap[] {
    const ofNames = this.files.flatMap(({ mayBeReopened, identity: { name } }): Gap[] => {
      const message = `two lines of a member's start persist a store with the name "${name}", so they got separate data. Give each its own name, or reopen the store from the same line`
      return mayBeReopened ? [{ code: 'persist-cannot-replay', subject: name!, message }] : []
    })
    const ofWrites = this.files
      .flatMap(({ unlisted }) => unlisted.list())
      .map(({ method, text, isCertain }): Gap => ({
        code: isCertain ? 'persist-cannot-replay' : 'persist-unlisted-write',
        subject: method,
        message: text,
      }))
    return [...this.reported.values(), ...ofNames, ...ofWrites]
  }

  private report(code: Gap['code'], subject: string, message: string): void {
    const key = `${code} ${subject}`
    if (!this.reported.has(key)) this.reported.set(key, { code, subject, message })
  }

  /** @param taken - the files that the member has opened since its last start */
  open(identity: StoreIdentity, taken: readonly string[]): StoreFile {
    const { files } = this
    const { name, position, writes } = identity
    const candidates = files.filter((file) => file.identity.name === name && !taken.includes(file.name))
    const ofLine = candidates.filter(
      ({ identity: other }) => other.position === position && String(other.writes) === String(writes),
    )
    // Falls back to the store's name or a shared write method, because upgraded code may call `persist` on another line or with more
    // methods.
    const known =
      ofLine.find((file) => file.identity.fingerprint === identity.fingerprint) ??
      ofLine[0] ??
      candidates.find(
        ({ identity: other }) => name !== undefined || other.writes.some((method) => writes.includes(method)),
      )
    if (known !== undefined) return known
    files.push({
      name: files.length === 0 ? 'persisted' : `persisted-${files.length + 1}`,
      identity,
      styles: new Map(),
      reportMismatch: this.report.bind(this, 'persist-cannot-replay'),
      reportNoDelay: this.report.bind(this, 'persist-takes-no-time'),
      unlisted: new UnlistedWrites(),
      writeCount: 0,
    })
    return files.at(-1)!
  }

  release(): void {}
}
