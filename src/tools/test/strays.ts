/** Finds the files of stored failures whose tests have moved. */
import { type Dirent, existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { REGRESSIONS } from '../files/regressions.js'

/** The most folders to read, those nearest to the root first. */
const MOST_FOLDERS = 5_000
const GENERATED = /^(\..*|node_modules|dist|build|out|coverage|target|vendor)$/

/** Returns the folder of the project that contains a test: that of its workspace, or else of its package. */
export function projectOf(testFile: string): string {
  let root: string | undefined
  for (let folder = dirname(testFile); folder !== dirname(folder); folder = dirname(folder)) {
    const has = (name: string): boolean => existsSync(join(folder, name))
    if (has('package.json') || has('node_modules')) root ??= folder
    if (has('pnpm-workspace.yaml') || textOf(join(folder, 'package.json')).includes('"workspaces"'))
      return folder
    if (has('.git')) return root ?? folder
  }
  const cwd = process.cwd()
  return root ?? (testFile.startsWith(cwd + sep) ? cwd : dirname(testFile))
}

/** Returns the paths of all test files in the project of a test that have stored failures. These test files may be gone. */
export function testFilesWithFailures(testFile: string): string[] {
  const found: string[] = []
  const folders = [projectOf(testFile)]
  // The loop adds items to the list that it reads.
  for (const folder of folders)
    for (const entry of entriesOf(folder)) {
      const path = join(folder, entry.name)
      if (entry.isFile() && entry.name.endsWith(REGRESSIONS)) found.push(path.slice(0, -REGRESSIONS.length))
      if (!entry.isDirectory()) continue
      if (testFile.startsWith(path + sep) || (folders.length < MOST_FOLDERS && !GENERATED.test(entry.name)))
        folders.push(path)
    }
  return found.sort()
}

function entriesOf(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}

/** Returns the text of a file, or an empty text if it cannot be read. */
export function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
