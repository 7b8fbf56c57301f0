/** Finds the file that has called the library, and the module that exports a scenario. */
import { dirname, isAbsolute, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { captureCallSites } from '../../engine/input/capture-stack.js'
import { findPackageFolder, isOwnCode } from '../../engine/kernel/own-code.js'
import { getCreationFiles } from '../../runs/scenario/origin.js'
import type { Reference } from '../files/reference.js'
import type { CodeUnderTest } from './code-under-test.js'
import { getCurrentTest } from './current-test.js'

/** The module that exports a scenario, as a path or `import.meta.url`, and the name of the export if there are several. @public */
export type Home = string | { readonly file: string; readonly export?: string }

/** Returns the given module, or else the one that was being loaded when the scenario was created. */
export async function findScenarioModule(
  { scenario, mutant }: CodeUnderTest,
  given: Home | undefined,
  caller: string | undefined,
  startedFile = getCurrentTest().file,
): Promise<Reference | undefined> {
  if (given !== undefined) {
    const { file, export: member } = typeof given === 'string' ? { file: given } : given
    return { file: resolve(dirname(caller ?? '.'), toFilePath(file)), ...(member && { member }) }
  }
  const calls = getCreationFiles(scenario).map((path) => (isAbsolute(path) ? resolve(path) : path))
  const own = findPackageFolder(toFilePath(import.meta.url)) ?? ''
  const outside = calls.filter((path) => !isOwnCode(path, own))
  // In the stack of the scenario's creation, the module being loaded is the last user file before the frames of the module loader.
  const loader = outside.findIndex((path) => !isUserFile(path))
  const file = (loader === -1 ? outside : outside.slice(0, loader)).at(-1)
  // Never return the test file or main script, because loading it in a worker would run the test again.
  const running = [caller, startedFile && resolve(startedFile), process.argv[1]]
  if (file !== undefined) return running.includes(file) ? undefined : { file }
  const isListed = mutant === undefined || (await import('seedbed/scenarios')).mutants.includes(mutant)
  return calls.length > 0 && isListed ? { name: scenario.name } : undefined
}

const isUserFile = (path: string): boolean =>
  !/[\\/]node_modules[\\/]/.test(path) && /^(file:|\/|\w:)/.test(path)

/** Returns the file of the user's code that called a function; undefined if a test runner made the call. */
export function findCallingFile(called: (...given: never[]) => unknown): string | undefined {
  const file = captureCallSites(50, called)
    .flatMap((site) => site.getFileName() ?? [])
    .find(isUserFile)
  return file && toFilePath(file)
}

export function toFilePath(file: string): string {
  return file.startsWith('file:') ? fileURLToPath(file) : file
}
