/** Detects when seedbed's loader and the test runner have loaded different code. This heuristic tolerates compiler changes; `fingerprint.ts` is the strict comparison. */
import { existsSync, realpathSync } from 'node:fs'
import { isAbsolute, relative } from 'node:path'
import { OuterState } from '../../runs/search/verify/outer-state.js'
import { isObject, Scopes } from '../../runs/search/verify/scopes.js'
import { plainPath } from './home.js'
import type { Code } from './code.js'

/** Serialises a scenario's name, parameters, sizes and check names, to identify it among a module's exports. */
export function outlineOf({ scenario, parameters }: Code): string {
  const { servers, clients, duration, checks, sometimes = [] } = scenario.options(parameters)
  const names = [...checks, ...sometimes].map(({ name }) => name)
  return JSON.stringify([scenario.name, scenario.parameters, servers.count, clients?.count, duration, names])
}

/** The values that a scenario's functions can reach, by the names of their variables and fields. */
type Settings = ReadonlyMap<string, ReadonlySet<unknown>>

/** The files and variables of a thread that has loaded a scenario. */
export interface Loaded {
  readonly files: readonly string[]
  readonly globals: readonly string[]
  readonly settings: Settings
}

/** Describes what this thread has loaded. Returns undefined if the runtime cannot inspect it. */
export function loadedWith({ scenario, parameters }: Code): Loaded | undefined {
  const outer = OuterState.latest(scenario, parameters)
  const files = Scopes.use((scopes) => usersFiles(scopes.loadedFiles(), scopes))
  return (
    outer && files && { files, globals: Object.getOwnPropertyNames(globalThis), settings: settingsIn(outer) }
  )
}

/**
 * Describes a mock, file or value that the scenario uses in this thread, but not in the loader's thread.
 *
 * @param changing - the variables that runs change
 */
export function differenceFrom(
  there: Loaded,
  here: OuterState,
  changing: readonly string[],
): string | undefined {
  const functions = here.functions().flatMap(withMethods)
  if (functions.some((one) => isObject(Reflect.get(one, 'mock')))) return 'only the test has a mock function'
  const files = Scopes.use((scopes) =>
    usersFiles(
      functions.flatMap((one) => scopes.fileOf(one) ?? []),
      scopes,
    ),
  )
  const file = files?.find((one) => !there.files.includes(one))
  if (file !== undefined) return `only the test uses code of ${relative('', file)}`
  const words = new Set(
    here
      .sources()
      .join(' ')
      .match(/[\w$]+/g),
  )
  const global = [...words].find((name) => isGlobalSetting(name) && !there.globals.includes(name))
  if (global !== undefined) return `only the test has the global variable ${global}`
  // Compilers add and rename variables, so only names in both threads count.
  for (const [name, values] of settingsIn(here)) {
    if (changing.some((one) => `${name}.`.startsWith(`${one}.`))) continue
    const others = there.settings.get(name) ?? values
    if (new Set([...values, ...others]).size > Math.max(values.size, others.size))
      return `${name} has another value in the test`
  }
  return undefined
}

/** Returns whether a global holds a non-empty primitive. Simulated browsers define empty globals with common names, such as `name` and `status`. */
function isGlobalSetting(name: string): boolean {
  const value: unknown = Object.getOwnPropertyDescriptor(globalThis, name)?.value
  return !isObject(value) && value !== undefined && value !== ''
}

function settingsIn(outer: OuterState): Settings {
  const settings = new Map<string, Set<unknown>>()
  // Skip `name` and `length`: compilers rename functions and change their parameter counts.
  for (const [name, value] of outer.values())
    if (!/\.(name|length)$/.test(name)) settings.set(name, (settings.get(name) ?? new Set()).add(value))
  return settings
}

/** Returns a function, and for a class also its own and inherited methods. */
function withMethods(code: object): object[] {
  const found: unknown[] = [code]
  for (
    let above: unknown = Reflect.get(code, 'prototype');
    isObject(above);
    above = Reflect.getPrototypeOf(above)
  )
    if (Reflect.getPrototypeOf(above) !== null)
      for (const { value } of Object.values(Object.getOwnPropertyDescriptors(above))) found.push(value)
  return found.filter((one) => typeof one === 'function')
}

/** Returns the real paths of the user's scripts. Packages are omitted, because many have separate files for `import` and `require`. */
function usersFiles(scripts: readonly string[], scopes: Scopes): string[] {
  const paths = [...new Set(scripts)].filter((one) => !scopes.isOfLibrary(one)).map(plainPath)
  return paths.filter((path) => isAbsolute(path) && existsSync(path)).map((path) => realpathSync(path))
}
