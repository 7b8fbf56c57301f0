/** What tests need from the system on which they run. */
import { mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, sep } from 'node:path'

export const isWindows = process.platform === 'win32'

/** Returns whether tests must be skipped because they need this part of Unix, and prints the reason. */
export function lacksUnix(what: string): boolean {
  if (isWindows) console.warn(`skipped: tests that need ${what}, which Windows lacks`)
  return isWindows
}

/** Links to a folder. On Windows, only a junction needs no special rights. */
export const linkFolder = (target: string, path: string): void => symlinkSync(target, path, 'junction')

/** Returns whether tests with `linkFolder` must be skipped, as under Wine, and prints the reason. */
export function lacksLinks(): boolean {
  const folder = mkdtempSync(join(tmpdir(), 'seedbed-link-'))
  try {
    linkFolder(mkdtempSync(join(folder, 'target-')), join(folder, 'link'))
    return false
  } catch {
    console.warn('skipped: tests that need links to folders, which this disk lacks')
    return true
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Lists everything below a folder, with slashes on every system. */
export const pathsBelow = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((path) => path.replaceAll(sep, '/'))
