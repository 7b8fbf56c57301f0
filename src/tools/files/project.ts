/** Finds the package and the project of a test file. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, isAbsolute, join, relative, sep } from 'node:path'

export function foldersAbove(file: string): string[] {
  const folder = dirname(file)
  return folder === dirname(folder) ? [] : [folder, ...foldersAbove(folder)]
}

/** Returns the nearest folder with a `package.json`, or else that of the project. */
export const packageOf = (testFile: string): string =>
  foldersAbove(testFile).find((folder) => existsSync(join(folder, 'package.json'))) ?? projectOf(testFile)

/** Returns the folder of the project that contains a test: that of its workspace, or else of its package. */
export function projectOf(testFile: string): string {
  let root: string | undefined
  for (const folder of foldersAbove(testFile)) {
    const has = (name: string): boolean => existsSync(join(folder, name))
    if (has('package.json') || has('node_modules')) root ??= folder
    if (has('pnpm-workspace.yaml') || textOf(join(folder, 'package.json')).includes('"workspaces"'))
      return folder
    if (has('.git')) return root ?? folder
  }
  const cwd = process.cwd()
  return root ?? (testFile.startsWith(cwd + sep) ? cwd : dirname(testFile))
}

/** Returns whether a path is inside the project of a test, or inside its Git repository. */
export function isInProject(path: string, testFile: string): boolean {
  const repository = foldersAbove(testFile).find((folder) => existsSync(join(folder, '.git')))
  return [projectOf(testFile), repository ?? packageOf(testFile)]
    .map((folder) => relative(folder, path))
    .some((way) => way.split(sep)[0] !== '..' && !isAbsolute(way))
}

/** Returns the text of a file, or an empty text if it cannot be read. */
export function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}
