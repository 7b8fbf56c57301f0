import { lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { dirname, resolve } from 'node:path'

/** The limit of Linux, which ends a cycle. */
const MAX_LINKS = 40

/** Returns the file to which a symbolic link leads, even if it does not exist yet. Returns any other path unchanged. */
export function followLinks(path: string): string {
  let target = path
  for (let i = 0; i < MAX_LINKS && lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink(); i++)
    target = resolve(realpathSync(dirname(target)), readlinkSync(target))
  return target
}
