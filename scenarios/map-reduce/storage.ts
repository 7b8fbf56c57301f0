import type { Env, ProcessFactory } from 'seedbed'
import { Journal } from 'seedbed/protocols/journal'
import { Service } from 'seedbed/protocols/service'
import { readyFactory } from '../../protocols/common/ready-factory.js'
import { type Counts } from './word-count.js'

/** The files of a folder, by name. @internal */
export type Folder = Readonly<Record<string, Counts>>

type StorageEntry =
  | { readonly f: 'write'; readonly folder: string; readonly file: string; readonly content: Counts }
  | { readonly f: 'rename'; readonly folder: string; readonly to: string }

/** The file system that all workers share. @public */
export class Storage extends Service {
  private readonly folders = new Map<string, Folder>()
  private readonly journal = new Journal<StorageEntry>(this.env.disk, 'files', (entry) => this.apply(entry))

  start(): void {
    this.journal.open()
  }

  write(file: Omit<StorageEntry & { f: 'write' }, 'f'>): void {
    this.journal.commit({ f: 'write', ...file })
  }

  /** Renames a folder with all its files in one step. Does nothing if the new name exists. */
  rename({ folder, to }: { readonly folder: string; readonly to: string }): void {
    if (this.folders.has(folder) && this.isFree(to)) this.journal.commit({ f: 'rename', folder, to })
  }

  read(folder: string): Folder {
    return this.folders.get(folder) ?? {}
  }

  protected isFree(folder: string): boolean {
    return !this.folders.has(folder)
  }

  private apply(entry: StorageEntry): void {
    const { folder } = entry
    if (entry.f === 'write') {
      this.folders.set(folder, { ...this.folders.get(folder), [entry.file]: entry.content })
      return
    }
    this.folders.set(entry.to, this.folders.get(folder)!)
    this.folders.delete(folder)
  }
}

/** Creates the shared file system. @public */
export const storageServer = readyFactory(
  'storageServer',
  (_options?: object, storage: typeof Storage = Storage): ProcessFactory =>
    (env: Env) =>
      new storage(env),
  { options: {} },
)
