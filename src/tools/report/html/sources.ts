/** Maps stack traces to the user's source files, for embedding in a report. */
import { parseStackFrame } from '../../../engine/input/index.js'
import { getUserFrames } from '../../../engine/kernel/guard/calling-line.js'
import { loadBuiltinModule } from '../../../engine/kernel/guard/index.js'
import type { InspectorData, SourceLocation } from './inspected-data.js'

/** Gives access to the user's code. */
export interface SourceReader {
  /** Returns the user's lines in a stack, the innermost first. */
  linesIn(stack: Error): readonly (readonly [path: string, line: number])[]
  /** Returns the content of a file, or undefined to omit it from the report. */
  read(path: string): string | undefined
}

/** The maximum length of an embedded source file. Larger files are assumed to be bundles. */
const MAX_SOURCE_LENGTH = 300_000

/** Returns a reader for source files on the local disk. If `hasSource` is false, it gives only locations. */
export const createDiskSourceReader = (hasSource: boolean): SourceReader => ({
  linesIn: (stack) =>
    getUserFrames(stack)
      .flatMap((text) => parseStackFrame(text) ?? [])
      .map(({ path, line }) => [path, Number(line)]),
  read(path) {
    if (!hasSource) return undefined
    try {
      const files = loadBuiltinModule<{ readFileSync(path: string, encoding: 'utf8'): string }>('node:fs')
      const text = files?.readFileSync(path, 'utf8')
      return text !== undefined && text.length <= MAX_SOURCE_LENGTH ? text : undefined
    } catch {
      // The code was evaluated from a text, or its file is gone.
      return undefined
    }
  },
})

/** The maximum number of stack frames that are kept for one call. */
const MAX_STACK_FRAMES = 4

/** The user's files that occur in the stacks of a run. */
export class SourceFileTable {
  readonly files: InspectorData['files'][number][] = []
  private readonly indexes = new Map<string, number>()

  constructor(private readonly code: SourceReader) {}

  placesOf(stack: Error): SourceLocation[] {
    const frames = this.code.linesIn(stack).slice(0, MAX_STACK_FRAMES)
    return frames.map(([path, line]) => [this.indexOf(path), line])
  }

  private indexOf(path: string): number {
    if (!this.indexes.has(path)) {
      const text = this.code.read(path)?.replace(/\r\n?/g, '\n')
      // Keep only the base name: folders differ between machines, and may reveal a user name.
      this.indexes.set(path, this.files.push({ name: path.slice(path.lastIndexOf('/') + 1), text }) - 1)
    }
    return this.indexes.get(path)!
  }
}
