import { createRequire } from 'node:module'
import path from 'node:path'
import type * as Reader from 'get-tsconfig'
import { reportUse } from '../../../../tools/system/used-files.js'
import { isInstalled } from './packages.js'

export type CompilerOptions = Reader.TsConfigJson.CompilerOptions

/** The settings of a `tsconfig.json`, with those that it extends. */
interface Tsconfig {
  readonly options: CompilerOptions
  /** Returns the paths that `paths` and `baseUrl` give for the name of a module. */
  readonly aliases: (id: string) => readonly string[]
}

const require = createRequire(import.meta.url)
const byFolder = new Map<string, Tsconfig | undefined>()
const byFile = new Map<string, Tsconfig>()

/**
 * Returns the nearest `tsconfig.json` of a file. Installed packages have none.
 *
 * @throws Error that names the `tsconfig.json`, when a file that it extends is missing
 */
export function tsconfigOf(file: string): Tsconfig | undefined {
  if (isInstalled(file)) return undefined
  const folder = path.dirname(file)
  if (!byFolder.has(folder)) byFolder.set(folder, nearest(folder))
  return byFolder.get(folder)
}

function nearest(folder: string): Tsconfig | undefined {
  const { createPathsMatcher, findTsconfig, parseTsconfig } = require('get-tsconfig') as typeof Reader
  const file = findTsconfig(folder)
  if (file === undefined) return undefined
  reportUse({ path: file })
  try {
    if (!byFile.has(file)) {
      const config = parseTsconfig(file)
      const aliases = createPathsMatcher({ path: file, config }) ?? (() => [])
      byFile.set(file, { options: config.compilerOptions ?? {}, aliases })
    }
    return byFile.get(file)
  } catch (error) {
    throw new Error(`${file} cannot be read: ${(error as Error).message}`, { cause: error })
  }
}
