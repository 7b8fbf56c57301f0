/** Keeps the folders of a machine out of log lines. They are part of the digest of a run, which must be the same everywhere. */
import path from 'node:path/posix'
import { MACHINE_FOLDERS } from './files/machine-folders.js'
import { hostCwd, onMachine, urlOfPath } from '../../tools/system/paths.js'

/** Returns the working directory of the simulation, as a path of the machine. A program may have another one. */
export const realCwd = (): string => onMachine(hostCwd())

export const PACKAGES = '/node_modules/'
const STORE_OF_PNPM = /node_modules\/\.pnpm\/[^/\s]+\/(?=node_modules\/)/g

/** Returns a log line with relative paths in place of absolute ones. */
export function portable(text: string): string {
  if (!text.includes('/')) return text
  const folder = realCwd()
  let line = text
  if (line.includes(PACKAGES)) {
    // Such as "Cannot find module … imported from …". In a workspace, packages are installed above the project.
    line = line.replace(STORE_OF_PNPM, '')
    for (let above = path.dirname(folder); above !== path.dirname(above); above = path.dirname(above))
      line = line.replaceAll(above + PACKAGES, folder + PACKAGES)
  }
  if (folder === '/') return line
  for (const [name, relative] of namesOf(folder)) line = withRelative(name, relative, line)
  return line
}

const names = new Map<string, readonly (readonly [name: string, relative: string])[]>()

/** Returns the paths and URLs of a folder and of the folders above it, each with its relative path. A path with one name may as well be a route. */
function namesOf(folder: string): readonly (readonly [name: string, relative: string])[] {
  if (!names.has(folder)) {
    const folders = [folder]
    for (let at = path.dirname(folder); !MACHINE_FOLDERS.has(at) && !hasOneName(at); at = path.dirname(at))
      folders.push(at)
    const forms = (one: string): string[] => [...new Set([urlOfPath(one), `file://${one}`, one])]
    names.set(
      folder,
      folders.flatMap((one) => forms(one).map((name) => [name, path.relative(folder, one)] as const)),
    )
  }
  return names.get(folder)!
}

const hasOneName = (folder: string): boolean => folder.lastIndexOf('/') <= 0

/** Replaces a folder at the beginning of paths. The folder `/app` does not begin a path in `http://app/orders`, `/api/app/orders` or `/apple`. */
function withRelative(folder: string, relative: string, line: string): string {
  const [first, ...rests] = line.split(folder)
  return rests.reduce((done, rest) => {
    const before = done.slice(-8)
    // In JSON and in colours, a line break or an escape sequence ends with a letter.
    const begins = !/[\w./-]$/.test(before) || /(\\[nrt]|\[[\d;]*m)$/.test(before)
    if (begins && rest.startsWith('/')) return relative === '' ? done + rest.slice(1) : done + relative + rest
    const isWhole = begins && !hasOneName(folder) && !/^(?:[\w-]|\.\w)/.test(rest)
    return done + (isWhole ? relative || '.' : folder) + rest
  }, first)
}
