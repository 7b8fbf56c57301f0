import fs from 'node:fs'
import path from 'node:path'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import { textOf } from './graph/packages.js'

// The original function, because the build is in real files.
const { existsSync } = fs

/**
 * Returns the variable with which `next start` takes its configuration from the build, as the standalone server does. Next.js would compile
 * next.config.ts with a native add-on. Returns no variable for other programs.
 */
export function variablesOfNext(file: string, args: readonly string[], cwd: string): Record<string, string> {
  if (!/[\\/]next[\\/]dist[\\/]bin[\\/]next$/.test(file) || args[0] !== 'start') return {}
  const folder = path.resolve(cwd, /^[^-].*/.exec(args[1] ?? '')?.[0] ?? '.')
  const built = path.join(folder, '.next/required-server-files.json')
  return outsideHandlers((): Record<string, string> => {
    const isTyped = ['ts', 'mts'].some((ending) => existsSync(path.join(folder, `next.config.${ending}`)))
    if (!isTyped || !existsSync(built)) return {}
    const { config } = JSON.parse(textOf(built)) as { readonly config: unknown }
    return { __NEXT_PRIVATE_STANDALONE_CONFIG: JSON.stringify(config) }
  })
}
