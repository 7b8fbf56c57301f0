/** Finds the words that start an installed command from the user's folder. */
import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { builtFile } from '../system/own-package.js'
import { foldersAbove, packageOf, projectOf, textOf } from './project.js'
import { quotedPath } from './quoted.js'

/** The facts about a process that decide how its user starts a command. */
export interface Caller {
  readonly folder: string
  readonly hasPlugAndPlay: boolean
  /** The folder of npm's global packages. */
  readonly prefix: string
}

interface Manifest {
  readonly name?: string
  readonly dependencies?: object
  readonly devDependencies?: object
  readonly devEngines?: { readonly packageManager?: { name?: string } | { name?: string }[] }
}

const isWindows = process.platform === 'win32'

let callerFolder: string | undefined

/** Sets the user's folder in a test runner that the command has started, and whose working directory may differ. */
export function setCallerFolder(folder: string): void {
  callerFolder = folder
}

function getCaller(): Caller {
  const { env, execPath, versions } = process
  return {
    folder: callerFolder ?? process.cwd(),
    hasPlugAndPlay: versions.pnp !== undefined,
    prefix: env.npm_config_prefix ?? env.NPM_CONFIG_PREFIX ?? join(dirname(execPath), isWindows ? '' : '..'),
  }
}

function readManifest(folder: string): Manifest {
  try {
    return Object(JSON.parse(textOf(join(folder, 'package.json')))) as Manifest
  } catch {
    return {}
  }
}

/** Returns the package manager's command for an installed package, or undefined if it would not find that package. */
function findManagerCommand(name: string, { folder, hasPlugAndPlay, prefix }: Caller): string | undefined {
  const file = join(folder, 'package.json')
  const manifest = readManifest(packageOf(file))
  if (hasPlugAndPlay)
    return name in { ...manifest.dependencies, ...manifest.devDependencies } ? `yarn ${name}` : undefined
  const isLocal = foldersAbove(file).some((above) => existsSync(join(above, 'node_modules/.bin', name)))
  // npx stops with an error in a project that requires another package manager.
  const managers = [manifest, readManifest(projectOf(file))]
    .flatMap(({ devEngines }) => devEngines?.packageManager ?? [])
    .map((manager) => manager.name)
  if (managers.length > 0 && !managers.includes('npm'))
    return isLocal && managers.includes('pnpm') ? `pnpm exec ${name}` : undefined
  const isGlobal = existsSync(join(prefix, isWindows ? '' : 'bin', name))
  return isLocal || isGlobal || manifest.name === name ? `npx ${name}` : undefined
}

/** Returns the words that start seedbed. They are `npx seedbed` only if npx finds it, because npx otherwise downloads a package of that name. */
export function findSeedbedLauncher(caller = getCaller()): string {
  const command = findManagerCommand('seedbed', caller)
  if (command !== undefined) return command
  const main = builtFile('cli/main.js')
  const path = relative(caller.folder, main)
  return `${caller.hasPlugAndPlay ? 'yarn node' : 'node'} ${quotedPath(path.startsWith('..') ? main : path)}`
}

/** Returns the words that start a test runner. */
export function findRunnerLauncher(name: 'vitest' | 'jest' | 'node', caller = getCaller()): string {
  if (name === 'node') return caller.hasPlugAndPlay ? 'yarn node' : 'node'
  return (
    findManagerCommand(name, caller) ?? `${caller.hasPlugAndPlay ? 'yarn run --top-level' : 'npx'} ${name}`
  )
}
