import type { File, Inode } from '../machine/files/inodes.js'
import type { Memory } from './memory.js'
import { errorWithoutPlace } from './panics.js'

/** A part of a file that a program reads as memory. */
export interface Mapping {
  readonly file: File
  /** The path of the file as the program sees it. */
  readonly name: string
  /** The position of its first byte in the file. */
  readonly offset: number
  readonly length: number
  readonly address: number
  /** The bytes of memory behind it. A mapping that is much longer than its file has fewer than `length`. */
  readonly room: number
}

/**
 * The read-only mappings of one program. WebAssembly cannot share memory with a file, so a mapping is a copy that each change of the file updates. Memory
 * beyond the end of the file contains zeros.
 */
export class Mappings {
  /** The mappings by address, each with the size of its file at the last update. */
  private readonly all = new Map<number, Mapping & { size: number }>()

  constructor(private readonly memory: Memory) {}

  add(mapping: Mapping): void {
    this.all.set(mapping.address, { ...mapping, size: mapping.file.size })
    mapping.file.readInto(this.part(mapping, 0, mapping.file.size), mapping.offset)
  }

  remove(address: number): void {
    const mapping = this.all.get(address)!
    this.all.delete(address)
    this.assertUnchanged(mapping, 0, mapping.file.size)
    this.part(mapping, 0, mapping.file.size).fill(0)
  }

  /** Runs a change of the bytes of a file between two positions, and shows it in the mappings of the file. */
  change<T>(inode: Inode, from: number, to: number, apply: () => T): T {
    if (this.all.size === 0) return apply()
    const mappings = [...this.all.values()].filter(({ file }) => file === inode)
    for (const mapping of mappings) this.assertUnchanged(mapping, from, Math.min(to, inode.size))
    const result = apply()
    for (const mapping of mappings) {
      const { file, name, offset, length, room } = mapping
      if (room < length && file.size > offset + room)
        throw errorWithoutPlace(
          `fatal error: out of memory: ${name} has grown beyond the ${room >> 20} MiB that seedbed reserves for its mapping of ${length} bytes. Map less at first`,
        )
      file.readInto(this.part(mapping, from, to), Math.max(from, offset))
      this.part(mapping, file.size, mapping.size).fill(0)
      mapping.size = file.size
    }
    return result
  }

  /** Returns the memory of a mapping that shows the file between two positions. */
  private part({ offset, address, room }: Mapping, from: number, to: number): Buffer {
    const [start, end] = [from, to].map((position) => Math.min(Math.max(position - offset, 0), room))
    return this.memory.bytes(address + start, Math.max(end - start, 0))
  }

  /** Ends a program that has written to a mapping. WebAssembly cannot protect memory, so this shows later than on Linux. */
  private assertUnchanged(mapping: Mapping, from: number, to: number): void {
    const shown = this.part(mapping, from, to)
    if (!mapping.file.has(shown, Math.max(from, mapping.offset)))
      throw errorWithoutPlace(
        `fatal error: the program has written to its read-only mapping of ${mapping.name}, which is a segmentation fault on Linux`,
      )
  }
}
