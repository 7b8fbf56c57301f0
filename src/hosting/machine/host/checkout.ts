/** Reads a project as a checkout on Linux has it. All paths are those of the host. Call these functions outside programs. */
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import path from 'node:path'

// The originals, before the simulation replaces them.
const { existsSync, readdirSync, readFileSync, statSync } = fs

/** The size up to which line ends are restored, bytes. `stat` must read a file to know its size. */
const LARGEST_TEXT = 2 ** 23

/** Returns whether an existing file has exactly this name. The disks of Windows and macOS also find it in another case. */
export function hasExactName(file: string): boolean {
  const { dir, base } = path.parse(file)
  const other = base === base.toUpperCase() ? base.toLowerCase() : base.toUpperCase()
  if (other === base || !existsSync(path.join(dir, other))) return true
  return readdirSync(dir).some((name) => name.normalize() === base.normalize())
}

const restored = new Map<string, { readonly stamp: string; readonly bytes: Buffer | undefined }>()

/** Returns the committed content of a file whose line ends Git has changed to CRLF. Returns undefined for all other files. */
export function withCommittedLineEnds(file: string): Buffer | undefined {
  if (file.includes(`${path.sep}node_modules${path.sep}`)) return undefined
  try {
    const { size, ctimeMs } = statSync(file)
    const stamp = `${size} ${ctimeMs}`
    if (restored.get(file)?.stamp !== stamp)
      restored.set(file, { stamp, bytes: size > LARGEST_TEXT ? undefined : restore(file) })
    return restored.get(file)!.bytes
  } catch {
    // The file or Git's index cannot be read.
    return undefined
  }
}

function restore(file: string): Buffer | undefined {
  const bytes = readFileSync(file)
  const root = bytes.includes('\r\n') && !bytes.includes(0) ? repositoryOf(file) : undefined
  if (root === undefined || isAlwaysCrlf(file, root)) return undefined
  const withLf = Buffer.from(bytes.toString('latin1').replaceAll('\r\n', '\n'), 'latin1')
  // Each version of the index contains the ids of all files as plain bytes.
  const index = indexOf(root)
  return index.includes(idOf(withLf)) && !index.includes(idOf(bytes)) ? withLf : undefined
}

const idOf = (bytes: Buffer): Buffer =>
  createHash('sha1').update(`blob ${bytes.length}\0`).update(bytes).digest()

function repositoryOf(file: string): string | undefined {
  const folder = path.dirname(file)
  if (folder === file) return undefined
  return existsSync(path.join(folder, '.git')) ? folder : repositoryOf(folder)
}

function indexOf(root: string): Buffer {
  const git = path.join(root, '.git')
  // In a worktree or a submodule, it is a file that names the folder.
  const folder = statSync(git).isFile() ? readFileSync(git, 'utf8').replace('gitdir:', '').trim() : git
  return readFileSync(path.resolve(root, folder, 'index'))
}

/** Returns whether a line such as `*.eml eol=crlf` gives a file CRLF on Linux too. Only the end of each pattern is compared. */
function isAlwaysCrlf(file: string, root: string): boolean {
  const attributes = path.join(root, '.gitattributes')
  const text = existsSync(attributes) ? readFileSync(attributes, 'utf8') : ''
  return [...text.matchAll(/^(?!#)\S*?([^\s*/]*)[ \t].*\beol=crlf/gm)].some(([, end]) => file.endsWith(end))
}
