import path from 'node:path/posix'
import { Device, File, Folder, Link, type Inode } from './inodes.js'
import { Failure } from '../errors.js'
import type { Place } from './tree.js'
import type { Volume } from './volume.js'
import { FILE_CONSTANTS } from '../linux.js'

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDONLY, O_SYNC, O_TRUNC, O_WRONLY } =
  FILE_CONSTANTS
const { R_OK, S_IFDIR, S_IFLNK, S_IFMT, S_IFREG, W_OK } = FILE_CONSTANTS
const rightsFor = (how: number): number => (how === O_RDONLY ? R_OK : how === O_WRONLY ? W_OK : R_OK | W_OK)

/** The mask for the flags that open a file for reading, writing or both. */
const O_ACCMODE = 3
const FIRST_FD = 20

interface OpenFile {
  readonly inode: Inode
  readonly path: string
  readonly flags: number
  position: number
  /** Whether a flush through another descriptor has failed, and this one has not reported that yet. */
  hasUnseenError?: boolean
}

/** @throws Failure when an existing file cannot be opened with these flags */
function checkOpening(inode: Inode, flags: number): void {
  // Linux also empties a file that is opened only for reading.
  const rights = rightsFor(flags & O_ACCMODE) | ((flags & O_TRUNC) === 0 ? 0 : W_OK)
  if (inode instanceof Folder && (rights !== R_OK || (flags & O_CREAT) !== 0)) throw new Failure('EISDIR')
  if (!(inode instanceof Folder) && (flags & O_DIRECTORY) !== 0) throw new Failure('ENOTDIR')
  if (inode instanceof Link) throw new Failure('ELOOP')
  if (!inode.allows(rights)) throw new Failure('EACCES')
}

/** The system calls on the files of one node, with the open files of one program. Methods throw a `Failure` with an error code. */
export class FileSystem {
  private readonly open = new Map<number, OpenFile>()
  private nextFd = FIRST_FD
  /** Returns the permissions that new files do not get. */
  umask = (): number => 0o022

  constructor(private readonly volume: Volume) {
    for (const [fd, name] of ['stdin', 'stdout', 'stderr'].entries()) {
      const file = `/dev/${name}`
      const flags = fd === 0 ? O_RDONLY : O_WRONLY
      this.open.set(fd, { inode: this.inodeAt(file), path: file, flags, position: 0 })
    }
  }

  openFile(file: string, flags: number, mode: number): number {
    const isNew = (flags & O_CREAT) !== 0 && (flags & O_EXCL) !== 0
    if ((flags & O_CREAT) !== 0 && (flags & O_DIRECTORY) !== 0) throw new Failure('EINVAL')
    let { inode } = this.volume.tree.at(file, !isNew && (flags & O_NOFOLLOW) === 0)
    if (inode === undefined) {
      if ((flags & O_CREAT) === 0) throw new Failure('ENOENT')
      inode = this.make(this.volume.tree.at(file), file, S_IFREG | (mode & ~this.umask()))
    } else {
      if (isNew) throw new Failure('EEXIST')
      checkOpening(inode, flags)
      if (inode instanceof File && (flags & O_TRUNC) !== 0) this.volume.resize(inode, file, 0)
    }
    this.open.set(this.nextFd, { inode, path: file, flags, position: 0 })
    return this.nextFd++
  }

  close(fd: number): void {
    this.opened(fd)
    this.open.delete(fd)
  }

  /** Reads from a position, or from the current one if it is null. Returns the number of bytes. */
  read(fd: number, into: Uint8Array, position: number | null): number {
    const file = this.opened(fd)
    if ((file.flags & O_ACCMODE) === O_WRONLY) throw new Failure('EBADF')
    if (file.inode instanceof Device) return 0
    if (!(file.inode instanceof File)) throw new Failure('EISDIR')
    if ((position ?? file.position) < file.inode.size) this.volume.assertIo('read', file.inode)
    const count = file.inode.readInto(into, position ?? file.position)
    if (position === null) file.position += count
    return count
  }

  /** Returns the number of written bytes, which is lower if the disk fills up. */
  write(fd: number, bytes: Uint8Array, position: number | null): number {
    const file = this.opened(fd)
    const { inode } = file
    if (inode instanceof Device && (file.flags & O_ACCMODE) !== O_RDONLY) {
      inode.take(bytes)
      return bytes.byteLength
    }
    if ((file.flags & O_ACCMODE) === O_RDONLY || !(inode instanceof File)) throw new Failure('EBADF')
    const at = (file.flags & O_APPEND) !== 0 ? inode.size : (position ?? file.position)
    const count = bytes.byteLength > 0 ? this.volume.write(inode, file.path, bytes, at) : 0
    if (count > 0 && (file.flags & (O_SYNC | O_DSYNC)) !== 0) this.flush(fd)
    if (position === null) file.position = at + count
    return count
  }

  truncate(fd: number, size: number): void {
    const { inode, flags, path: file } = this.opened(fd)
    if ((flags & O_ACCMODE) === O_RDONLY || !(inode instanceof File)) throw new Failure('EINVAL')
    this.volume.resize(inode, file, size)
  }

  /** Makes the content of this file and all file names durable. As in Linux, each descriptor that is open during a failure reports it once. */
  flush(fd: number): void {
    const file = this.opened(fd)
    const { inode, hasUnseenError } = file
    file.hasUnseenError = false
    try {
      if (inode instanceof File) this.volume.assertIo('flush', inode)
    } catch (error) {
      for (const other of this.open.values())
        if (other !== file && other.inode === inode) other.hasUnseenError = true
      throw error
    }
    this.volume.flush(inode)
    if (hasUnseenError) throw new Failure('EIO')
  }

  /** Returns the file for a file descriptor. */
  inodeOf(fd: number): Inode {
    return this.opened(fd).inode
  }

  /** Returns the file at a path. */
  inodeAt(file: string, follow = true): Inode {
    const { inode } = this.volume.tree.at(file, follow)
    if (inode === undefined) throw new Failure('ENOENT')
    return inode
  }

  access(file: string, wanted: number): void {
    if (!this.inodeAt(file).allows(wanted)) throw new Failure('EACCES')
  }

  /** Lists the files in a folder with their names. */
  list(file: string): [name: string, inode: Inode][] {
    const folder = this.inodeAt(file)
    if (!(folder instanceof Folder)) throw new Failure('ENOTDIR')
    if (!folder.allows(R_OK)) throw new Failure('EACCES')
    return this.volume.tree.namesIn(folder).flatMap((name) => {
      const inode = this.volume.tree.entry(folder, name)
      return inode === undefined ? [] : [[name, inode]]
    })
  }

  makeFolder(file: string, mode: number): void {
    const place = this.volume.tree.at(file, false)
    if (place.inode !== undefined) throw new Failure('EEXIST')
    this.make(place, file, S_IFDIR | (mode & ~this.umask()))
  }

  removeFolder(file: string): void {
    const { inode } = this.volume.tree.at(file, false)
    if (inode === undefined) throw new Failure('ENOENT')
    if (!(inode instanceof Folder)) throw new Failure('ENOTDIR')
    if (this.volume.tree.namesIn(inode).length > 0) throw new Failure('ENOTEMPTY')
    this.volume.change({ remove: file })
  }

  unlink(file: string): void {
    const { inode } = this.volume.tree.at(file, false)
    if (inode === undefined) throw new Failure('ENOENT')
    if (inode instanceof Folder) throw new Failure('EISDIR')
    this.volume.change({ remove: file })
    // The file was deleted and is not open any more: free its space on the disk.
    if (
      inode.links === 0 &&
      inode.log !== undefined &&
      ![...this.open.values()].some((one) => one.inode === inode)
    )
      this.volume.free(inode.log)
  }

  /** Removes the target of a copy that has failed, as libuv does. */
  removeFailedCopy(file: string): void {
    if (!this.volume.isSimple) this.unlink(file)
  }

  rename(file: string, to: string): void {
    const from = this.volume.tree.at(file, false)
    const old = this.volume.tree.at(to, false).inode
    if (from.inode === undefined) throw new Failure('ENOENT')
    if (from.inode === old) return
    const isFolder = from.inode instanceof Folder
    if (isFolder && to.startsWith(file + path.sep)) throw new Failure('EINVAL')
    if (old instanceof Folder) {
      if (!isFolder) throw new Failure('EISDIR')
      if (this.volume.tree.namesIn(old).length > 0) throw new Failure('ENOTEMPTY')
    } else if (old !== undefined && isFolder) throw new Failure('ENOTDIR')
    this.volume.change({ rename: file, to })
  }

  link(file: string, to: string): void {
    const { inode } = this.volume.tree.at(file, false)
    if (inode === undefined) throw new Failure('ENOENT')
    if (inode instanceof Folder) throw new Failure('EPERM')
    if (this.volume.tree.at(to, false).inode !== undefined) throw new Failure('EEXIST')
    this.volume.change({ link: file, to })
  }

  symlink(target: string, file: string): void {
    const place = this.volume.tree.at(file, false)
    if (place.inode !== undefined) throw new Failure('EEXIST')
    this.make(place, file, S_IFLNK, target)
  }

  readlink(file: string): string {
    const inode = this.inodeAt(file, false)
    if (!(inode instanceof Link)) throw new Failure('EINVAL')
    return inode.target
  }

  realpath(file: string): string {
    return this.volume.tree.realpath(file)
  }

  /** Changes owner or permissions. */
  set(inode: Inode, file: string, set: Partial<Pick<Inode, 'mode' | 'uid' | 'gid'>>): void {
    const { uid = inode.uid, gid = inode.gid, mode = inode.mode } = set
    // Only root may change the owner.
    if (uid !== inode.uid || gid !== inode.gid) throw new Failure('EPERM')
    this.volume.change({
      set: { mode: (inode.mode & S_IFMT) | (mode & 0o7777) },
      log: this.volume.logOf(inode, file),
    })
  }

  /** Sets the access and modification times of a file, ms since 1970. */
  setTimes(inode: Inode, file: string, atime: number, mtime: number): void {
    this.volume.keep(inode, file, { atime, mtime })
    Object.assign(inode, { atime, mtime })
  }

  /** Returns the path with which a file was opened. */
  pathOf(fd: number): string {
    return this.opened(fd).path
  }

  private opened(fd: number): OpenFile {
    const file = this.open.get(fd)
    if (file === undefined) throw new Failure('EBADF')
    return file
  }

  private make({ folder, inode }: Place, file: string, mode: number, target?: string): Inode {
    if (inode !== undefined) throw new Failure('EEXIST')
    if (!folder.allows(W_OK)) throw new Failure('EACCES')
    const change = {
      make: file,
      mode,
      log: this.volume.newLog(file),
      ...(target !== undefined && { target }),
    }
    this.volume.change(change)
    return this.volume.logged.get(change.log)!
  }
}
