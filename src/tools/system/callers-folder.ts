import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { existsSync } from 'node:fs'
import { parseStackFrame, InputError, invalidValue } from '../../engine/input/index.js'
import { isOwnCode, findPackageFolder } from '../../engine/kernel/own-code.js'
import { reportUse } from './used-files.js'
import { fromHostCwd, onMachine, pathOfUrl } from './paths.js'

const PACKAGE_FOLDER = findPackageFolder(pathOfUrl(import.meta.url)) ?? pathOfUrl(import.meta.url)

/** Returns whether a file contains the code of seedbed or of one of its servers. */
export const isOwnFile = (file: string): boolean => isOwnCode(onMachine(file), PACKAGE_FOLDER)

/**
 * Returns the folder of the module that called this package, from the stack trace. Returns the working directory if the stack does not show it. `src/tools/test`
 * has its own `findCallingFile`: code that two entries share is built into chunks that browsers load too, and these must not import Node's modules.
 */
export function callersFolder(): string {
  const frames = new Error().stack!.split('\n').slice(1)
  for (const frame of frames) {
    const file = path.normalize(parseStackFrame(frame)?.path ?? '')
    if (path.isAbsolute(file) && !isOwnFile(file)) return path.dirname(file)
  }
  return process.cwd()
}

/**
 * Returns the absolute path of a program's file.
 *
 * @param field - the option that contains the path, for errors
 * @param folder - the folder to which a path is relative
 * @throws InputError when the file does not exist
 */
export function located(field: string, file: string | URL, folder: string): string {
  if (typeof file !== 'string' && !(file instanceof URL))
    throw invalidValue(field, 'a file path or URL', file)
  const found =
    file instanceof URL || file.startsWith('file:') ? fileURLToPath(file) : path.resolve(folder, file)
  if (!existsSync(found)) throw new InputError(field, `there is no file ${found}`)
  reportUse({ path: found })
  return fromHostCwd(found)
}
