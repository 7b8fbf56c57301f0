import { existsSync, readFileSync } from 'node:fs'
import { SourceMap, type SourceMapPayload } from 'node:module'
import { basename, isAbsolute } from 'node:path'
import { fileURLToPath } from 'node:url'
import { STEP } from '../../system/loops.js'
import { builtFile } from '../../system/own-package.js'

/** Matches the source-map paths of the built-in protocols and scenarios, which count as code under test. */
const PROTOCOL_SOURCE_PATH = /^(?:\.\.\/)+((?:protocols|scenarios)\/.+)/

/** A file of the code under test. */
export class ScriptUnderTest {
  private constructor(
    private readonly path: string,
    private readonly map?: SourceMap,
  ) {}

  /** Returns undefined for the code of Node, of installed packages, and of the simulator. */
  static at(url: string): ScriptUnderTest | undefined {
    const path = url.startsWith('file:') ? fileURLToPath(url) : url
    if (!path.startsWith(builtFile('')))
      return isAbsolute(path) && !path.includes('node_modules') ? new ScriptUnderTest(path) : undefined
    if (!existsSync(`${path}.map`)) return undefined
    const map = JSON.parse(readFileSync(`${path}.map`, 'utf8')) as SourceMapPayload
    return map.sources.some((source) => PROTOCOL_SOURCE_PATH.test(source))
      ? new ScriptUnderTest(path, new SourceMap(map))
      : undefined
  }

  /**
   * Returns `file:line` of the first statement from an offset on.
   *
   * @param code - the text that V8 has compiled. Compilers keep the lines of the user's files
   */
  placeOf(code: string, offset: number): string {
    const gap = new RegExp(`(?:[\\s{};]|//.*|${STEP.source})*`, 'y')
    gap.lastIndex = offset
    const lines = code.slice(0, offset + gap.exec(code)![0].length).split('\n')
    const entry = this.map?.findEntry(lines.length - 1, lines.at(-1)!.length)
    if (entry === undefined || !('originalSource' in entry)) return `${basename(this.path)}:${lines.length}`
    const { originalSource, originalLine } = entry
    return `${PROTOCOL_SOURCE_PATH.exec(originalSource)?.[1] ?? basename(originalSource)}:${originalLine + 1}`
  }
}
