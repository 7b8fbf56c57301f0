import { existsSync, readFileSync, statSync } from 'node:fs'
import { SourceMap, type SourceMapPayload } from 'node:module'
import path from 'node:path'
import { unescape } from 'node:querystring'
import { fileURLToPath } from 'node:url'
import { outsideHandlers } from '../../../engine/kernel/guard/index.js'

interface Mapped {
  readonly map: SourceMap
  /** The paths of its sources that exist, by their names in the map. */
  readonly files: ReadonlyMap<string, string>
}

type Payload = SourceMapPayload & { readonly sections?: readonly { readonly map: SourceMapPayload }[] }

const maps = new Map<string, Mapped | undefined>()

/** Returns the file and the line from which a position was compiled. Without a source map, or without that file, it returns the position itself. */
export function originOf(file: string, line: number, column: number): [file: string, line: number] {
  if (!maps.has(file))
    maps.set(
      file,
      outsideHandlers(() => mapOf(file)),
    )
  const { map, files } = maps.get(file) ?? {}
  const entry = map?.findEntry(line - 1, column - 1)
  if (entry === undefined || !('originalSource' in entry) || entry.generatedLine !== line - 1)
    return [file, line]
  const source = files!.get(entry.originalSource)
  return source === undefined ? [file, line] : [source, entry.originalLine + 1]
}

function mapOf(file: string): Mapped | undefined {
  try {
    const code = readFileSync(file, 'utf8')
    const [, url] =
      /^\/\/# sourceMappingURL=(\S+)/.exec(code.slice(code.lastIndexOf('//# sourceMappingURL='))) ?? []
    if (url === undefined) return undefined
    const isInline = url.startsWith('data:')
    const own = isInline ? file : inBuild(path.resolve(path.dirname(file), decodeURIComponent(url)))
    const text = isInline
      ? Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString()
      : readFileSync(own, 'utf8')
    const payload = JSON.parse(text) as Payload
    const files = [payload, ...(payload.sections ?? []).map(({ map }) => map)].flatMap(
      ({ sources = [], sourceRoot = '' }: Partial<SourceMapPayload>) =>
        sources.flatMap((name) => {
          const found = pathsOf(name, own, sourceRoot).find((one) => existsSync(one))
          return found === undefined ? [] : [[name, found] as const]
        }),
    )
    return files.length === 0 ? undefined : { map: new SourceMap(payload), files: new Map(files) }
  } catch {
    // Packages often name a map that they do not ship.
    return undefined
  }
}

/** Returns the original of a file in the standalone folder of Next.js. That folder lacks most maps, and the paths in the others do not fit it. */
const inBuild = (file: string): string =>
  file.replace(/\.next[\\/]standalone[\\/](?:.*[\\/])?(?=\.next[\\/])/, '')

/** Returns the paths that the name of a source may mean. Bundlers name it from the root of the project, which is above the map. */
function pathsOf(name: string, map: string, root: string): string[] {
  if (name.startsWith('file:')) return [fileURLToPath(name)]
  const inProject = /^(?:webpack:\/\/(?:@[^/]+\/)?[^/]*|turbopack:\/\/\/\[project\])\/([^?]*)/.exec(name)?.[1]
  if (inProject === undefined)
    return [name, unescape(name)].map((one) => path.resolve(path.dirname(map), root, one))
  const parts = path.dirname(map).split(path.sep)
  return parts.map((_, i) =>
    path.resolve(parts.slice(0, parts.length - i).join(path.sep) + path.sep, inProject),
  )
}

const LARGEST_SOURCE = 5_000_000

/** Returns the lines of a source file; none if it cannot be read. */
export function linesIn(file: string): string[] {
  try {
    const stats = statSync(file)
    if (!stats.isFile() || stats.size > LARGEST_SOURCE) return []
    return readFileSync(file, 'utf8')
      .replace(/^\uFEFF/, '')
      .trimEnd()
      .split('\n')
  } catch {
    return []
  }
}
