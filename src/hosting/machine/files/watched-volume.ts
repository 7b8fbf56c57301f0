import path from 'node:path/posix'
import { Folder, type Inode } from './inodes.js'
import { Volume } from './volume.js'

/** The two kinds of events of `fs.watch`. */
export type Kind = 'rename' | 'change'

/** A watch on a file or a folder. As in Linux, it follows the file when that is renamed. */
export interface FileWatch {
  readonly inode: Inode
  /** The name that events of the watched file itself have. */
  readonly name: string
  readonly recursive: boolean
  report(kind: Kind, name: string): void
}

/** A volume that reports its changes, with the events that Node makes from those of Linux's inotify. */
export class WatchedVolume extends Volume {
  /** Undefined before the first watch, because the constructor of `Volume` already writes. */
  private watches: Set<FileWatch> | undefined

  /** Starts a watch. Returns a function that ends it. */
  watch(watch: FileWatch): () => void {
    const watches = (this.watches ??= new Set())
    watches.add(watch)
    return () => void watches.delete(watch)
  }

  override resize(...given: Parameters<Volume['resize']>): void {
    super.resize(...given)
    this.changed(given[0])
  }

  override keep(...given: Parameters<Volume['keep']>): void {
    super.keep(...given)
    this.changed(given[0])
  }

  override change(change: Parameters<Volume['change']>[0]): void {
    if (this.watches === undefined || 'change' in change) return super.change(change)
    if ('set' in change) {
      super.change(change)
      return this.changed(this.logged.get(change.log)!)
    }
    const from = 'rename' in change ? change.rename : 'remove' in change ? change.remove : undefined
    const to = 'make' in change ? change.make : 'to' in change ? change.to : undefined
    const places = [from, to].flatMap((file) => (file === undefined ? [] : [this.tree.at(file, false)]))
    super.change(change)
    for (const { folder, name } of places) this.inFolder(folder, name)
    if ('link' in change) this.itself(this.tree.at(change.link, false).inode, 'change')
    if ('rename' in change) this.itself(places[0].inode, 'rename')
    const removed = places.at(-1)!.inode
    if (!(removed instanceof Folder)) this.itself(removed, 'change')
    if (!(removed instanceof Folder) && removed?.links !== 0) return
    // One event says that the file was deleted, and one that its watch has ended.
    this.itself(removed, 'rename')
    this.itself(removed, 'rename')
  }

  /** Reports new content or attributes. */
  private changed(inode: Inode): void {
    // Node calls every event of a folder `rename`.
    const kind = inode instanceof Folder ? 'rename' : 'change'
    for (const watch of this.watches ?? [])
      for (const name of pathsTo(inode, watch.inode, watch.recursive)) watch.report(kind, name)
    this.itself(inode, kind)
  }

  /** Reports that a name has appeared or disappeared. */
  private inFolder(folder: Folder, name: string): void {
    for (const watch of this.watches ?? []) {
      if (watch.inode === folder) watch.report('rename', name)
      else if (watch.recursive)
        for (const within of pathsTo(folder, watch.inode, true))
          watch.report('rename', path.join(within, name))
    }
  }

  private itself(inode: Inode | undefined, kind: Kind): void {
    for (const watch of this.watches ?? []) if (watch.inode === inode) watch.report(kind, watch.name)
  }
}

/** Lists the names that a file has in a folder. A folder knows all of its entries that the program has used. */
function pathsTo(inode: Inode, folder: Inode, recursive: boolean): string[] {
  if (!(folder instanceof Folder)) return []
  const found: string[] = []
  for (const [name, entry] of folder.entries) {
    if (entry === inode) found.push(name)
    else if (recursive) found.push(...pathsTo(inode, entry, true).map((rest) => path.join(name, rest)))
  }
  return found
}
