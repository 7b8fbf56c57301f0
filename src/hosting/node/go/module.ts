import { createHash } from 'node:crypto'
import { InputError } from '../../../engine/input/index.js'
import { binaryOf, type Compiled, exportOf, Module } from './binary.js'
import { OWN_CALLS, resumable, TESTED, trapWithoutOverlay, versionOf } from './internals.js'
import type { Calls } from './memory.js'

const WASI = 'wasi_snapshot_preview1'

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
}

/** Returns the imports of an instance. */
export function importsFor({ imports }: GoModule, callOf: (name: string) => Calls[string]): object {
  const all: Record<string, Record<string, unknown>> = { [WASI]: {}, [OWN_CALLS]: {} }
  for (const { module, name } of imports) all[module][name] = callOf(name)
  return all
}

/**
 * Throws an InputError unless this version of Go is tested, or the user wants to try it.
 *
 * @param version - such as `go1.26.3`
 * @param subject - the beginning of the message
 */
export function assertTested(field: string, version: string, subject: string): void {
  if (TESTED.includes(/\d+\.\d+/.exec(version)?.[0] ?? '') || process.env.SEEDBED_UNTESTED_GO === '1') return
  throw new InputError(
    field,
    `${subject} ${version}, and seedbed is tested with Go ${TESTED.join(', ')}. Use one of these versions, or set SEEDBED_UNTESTED_GO=1 to try this one`,
  )
}

function compiledOrRefused(bytes: Buffer, refuse: (problem: string) => never): Compiled {
  try {
    return new Module(bytes)
  } catch {
    return refuse('is not a valid WebAssembly module; expected a Go package, or a module that Go has built')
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
  const hash = createHash('sha256').update(bytes).digest('hex').slice(0, 12)
  const imports = Module.imports(compiledOrRefused(bytes, refuse))
  const binary = binaryOf(bytes)
  const version =
    versionOf(binary) ?? refuse('was not built by Go; seedbed runs no other WebAssembly modules')
  const foreign = imports.find(({ module }) => module !== WASI && module !== OWN_CALLS)
  if (foreign?.module === 'gojs')
    refuse('was built with GOOS=js; expected GOOS=wasip1, or the folder of the Go package')
  if (foreign !== undefined)
    refuse(`imports ${foreign.name} from "${foreign.module}"; expected only calls of WASI preview 1`)
  if (exportOf(binary, '_start') === undefined)
    refuse('is a library; expected a program, built without -buildmode')
  assertTested(field, version, `${file} was built by`)
  const hasOverlay = imports.some(({ module }) => module === OWN_CALLS)
  if (!hasOverlay && !trapWithoutOverlay(binary)) refuse(NEEDS_OVERLAY)
  const code =
    resumable(binary) ?? refuse(`has a layout that seedbed does not know; use Go ${TESTED.join(' or ')}`)
  return {
    name: `Go ${version.slice(2)} (module ${hash})`,
    compiled: new Module(code),
    imports,
    hasOverlay,
    ownPackages,
  }
}
