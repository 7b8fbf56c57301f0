import { PREVIOUS_VALUE_KEY } from '../../../engine/kernel/shown-as.js'
import { type Change, diffValues, isRecord, diffStoredValues } from './changes.js'

/** A write to a file. If it replaces the content, it includes the difference. */
export interface Write {
  /** An operation of the disk, or `begin` for a call whose write reaches the disk in another step, or never. */
  readonly operation: string
  readonly file: string
  readonly payload?: unknown
  readonly changes?: readonly Change[] | undefined
  /** Whether the write comes from a `Durable`. If so, `changes` describes the stored value. */
  readonly isDurable?: true
  /** The key, if a member has called `store.set` or `store.delete`. */
  readonly key?: string
  /** The time at which the write reached the disk, in ms, if that was after its step. */
  readonly doneAt?: number | undefined
}

/** The name of the file behind a member's `store`. */
export const MEMBER_STORE = 'store'

export const isStoreRecord = (
  record: unknown,
): record is { readonly key: string; readonly value?: unknown } =>
  isRecord(record) &&
  typeof record.key === 'string' &&
  Object.keys(record).every((name) => name === 'key' || name === 'value')

/** Tracks the files of each node, so that a report can show a write as a difference. */
export class DiskContents {
  private readonly files = new Map<string | undefined, Map<string, unknown>>()
  /** The `.answers` files in which each `Durable` caches its responses. Reports omit them. */
  private readonly internalFiles = new Set<string>()

  /** Records a write, and returns it with its changes. Returns undefined for a file that reports omit. */
  apply(node: string | undefined, write: Write): Write | undefined {
    const key = `${node} ${write.file}`
    if (this.internalFiles.has(key)) return undefined
    if (Array.isArray(write.payload) && PREVIOUS_VALUE_KEY in write.payload) {
      const [payload] = write.payload as unknown[]
      const changes = diffStoredValues(write.payload[PREVIOUS_VALUE_KEY], payload, write.file)
      this.internalFiles.add(`${key}.answers`)
      return { ...write, payload, changes, isDurable: true }
    }
    const isSingle = Array.isArray(write.payload) && write.payload.length === 1
    const content = isSingle ? (write.payload as unknown[])[0] : write.payload
    if (write.operation === 'append' && write.file === MEMBER_STORE && isStoreRecord(content))
      return {
        ...write,
        key: content.key,
        payload: content.value,
        changes: this.replace(node, `${write.file} ${content.key}`, content.value, content.key),
      }
    const replaces = write.operation === 'replace'
    const changes = this.replace(node, write.file, replaces ? content : undefined)
    return replaces ? { ...write, payload: content, changes } : write
  }

  /** Marks the contents of a node's files as unknown. */
  forget(node: string | undefined): void {
    this.files.delete(node)
  }

  /** Records the new content of a file or key. Returns its differences from the old content; undefined if that is unknown. */
  private replace(node: string | undefined, name: string, content: unknown, path = ''): Change[] | undefined {
    if (!this.files.has(node)) this.files.set(node, new Map())
    const before = this.files.get(node)!.get(name)
    this.files.get(node)!.set(name, content)
    return before === undefined ? undefined : diffValues(before, content, path)
  }
}
