import { createHash } from 'node:crypto'
import { InputError } from '../../engine/input/index.js'
import { binaryOf, type Compiled, exportOf, Module, withMemoryLimit } from './binary.js'
import {
  hashedParts,
  OWN_CALLS,
  resumable,
  STEP_CALL,
  TESTED,
  TESTED_RANGE,
  trapWithoutOverlay,
  versionOf,
  withSteps,
} from './internals.js'
import type { Calls } from './memory.js'

const WASI = 'wasi_snapshot_preview1'

/** The memory of a program, bytes. With a fixed limit, a program runs out of memory at the same point on every machine. */
const MAX_MEMORY = 2 ** 30

export const NEEDS_OVERLAY =
  'uses the network or os/signal, which work only in modules that seedbed builds: give the folder of the Go package instead of the .wasm file'

/** A Go program that is ready to start. */
export interface GoModule {
  /** The version of Go and the hash of the module, as plans record them. */
  readonly name: string
  readonly compiled: Compiled
  readonly imports: readonly { readonly module: string; readonly name: string }[]
  /** Whether it was built with the overlay, and so can use the network and signals. */
  readonly hasOverlay: boolean
  /** The import paths of the user's packages. */
  readonly ownPackages: readonly string[]
  /** For tests: the files with the code that they test. */
  readonly tested?: readonly string[]
  /** For tests: whether they can start processes. */
  readonly hasProcesses?: boolean
}

/**
 * Returns the imports of an instance.
 *
 * @param refill - returns the number of steps that the instance may take next, given its function and the place in it
 */
export function importsFor(
  { imports }: GoModule,
  callOf: (name: string) => Calls[string],
  refill: (position: number, place: number) => number = () => 2 ** 30,
): object {
  const all: Record<string, Record<string, unknown>> = { [WASI]: {}, [OWN_CALLS]: {} }
  for (const { module, name } of imports) all[module][name] = callOf(name)
  const call = callOf(STEP_CALL)
  all[WASI][STEP_CALL] = (one: number, two: number) => (one < 0 ? refill(-1 - one, two) : call(one, two))
  return all
}

/**
 * Throws an InputError unless this version of Go is tested, or the user wants to try it.
 *
 * @param version - such as `go1.26.3`
 * @param subject - the beginning of the message
 * @param advice - how to use another version
 */
export function assertTested(field: string, version: string, subject: string, advice: string): void {
  if (TESTED.includes(/\d+\.\d+/.exec(version)?.[0] ?? '') || process.env.SEEDBED_UNTESTED_GO === '1') return
  throw new InputError(
    field,
    `${subject} ${version}, and seedbed is tested with ${TESTED_RANGE}. ${advice}. To try this version anyway, set SEEDBED_UNTESTED_GO=1`,
  )
}

function compiledOrRefused(bytes: Buffer, refuse: (problem: string) => never): Compiled {
  try {
    return new Module(bytes)
  } catch {
    return refuse(
      bytes.toString('latin1', 0, 4) === '\0asm'
        ? 'is incomplete or damaged: build it again'
        : 'is not a WebAssembly module; expected a Go package, or a module that Go has built',
    )
  }
}

/**
 * Checks and compiles a module.
 *
 * @param file - its name in errors
 * @throws InputError when seedbed cannot run it
 */
export function moduleOf(
  field: string,
  file: string,
  bytes: Buffer,
  ownPackages: readonly string[],
): GoModule {
  const refuse = (problem: string): never => {
    throw new InputError(field, `${file} ${problem}`)
  }
  const imports = Module.imports(compiledOrRefused(bytes, refuse))
  const binary = binaryOf(bytes)
  const hash = hashedParts(binary).reduce((all, part) => all.update(part), createHash('sha256'))
  const version =
    versionOf(binary) ?? refuse('was not built by Go; seedbed runs no other WebAssembly modules')
  const foreign = imports.find(({ module }) => module !== WASI && module !== OWN_CALLS)
  if (foreign?.module === 'gojs')
    refuse('was built with GOOS=js; expected GOOS=wasip1, or the folder of the Go package')
  if (foreign !== undefined)
    refuse(`imports ${foreign.name} from "${foreign.module}"; expected only calls of WASI preview 1`)
  if (exportOf(binary, '_start') === undefined)
    refuse('is a library; expected a program, built without -buildmode')
  assertTested(field, version, `${file} was built by`, 'Build it with one of these versions')
  const hasOverlay = imports.some(({ module }) => module === OWN_CALLS)
  if (!hasOverlay && !trapWithoutOverlay(binary)) refuse(NEEDS_OVERLAY)
  const code = resumable(binary) ?? refuse(`has a layout that seedbed does not know; use ${TESTED_RANGE}`)
  const counted = withSteps(
    binaryOf(code),
    imports.findIndex(({ name }) => name === STEP_CALL),
  )
  return {
    name: `Go ${version.slice(2)} (module ${hash.digest('hex').slice(0, 12)})`,
    compiled: new Module(withMemoryLimit(binaryOf(counted), MAX_MEMORY)),
    imports,
    hasOverlay,
    ownPackages,
  }
}
