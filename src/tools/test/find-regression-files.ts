/** Finds a project's regression files, including those whose tests have moved. */
import { type Dirent, readdirSync } from 'node:fs'
import { join, sep } from 'node:path'
import { projectOf } from '../files/project.js'
import { REGRESSIONS } from '../files/regressions.js'

/** The maximum number of directories to scan, in breadth-first order. */
const MAX_FOLDERS = 5_000
const GENERATED_FOLDER_NAMES = /^(\..*|node_modules|dist|build|out|coverage|target|vendor)$/

/** Returns the project's test files that have a regression file. The test files themselves may no longer exist. */
export function findTestFilesWithFailures(testFile: string): string[] {
  const found: string[] = []
  const folders = [projectOf(testFile)]
  // The loop appends to the array that it iterates.
  for (const folder of folders)
    for (const entry of tryReadDirectory(folder)) {
      const path = join(folder, entry.name)
      if (entry.isFile() && entry.name.endsWith(REGRESSIONS)) found.push(path.slice(0, -REGRESSIONS.length))
      if (!entry.isDirectory()) continue
      if (
        testFile.startsWith(path + sep) ||
        (folders.length < MAX_FOLDERS && !GENERATED_FOLDER_NAMES.test(entry.name))
      )
        folders.push(path)
    }
  return found.sort()
}

function tryReadDirectory(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch {
    return []
  }
}
