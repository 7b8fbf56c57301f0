import fs from 'node:fs'
import Module from 'node:module'
import { fileURLToPath } from 'node:url'
import { isOwnFile } from '../system/callers-folder.js'
import { withSteps } from '../system/loops.js'
import { editedSource } from '../system/edited-sources.js'

type Source = string | Uint8Array

interface Loaded {
  readonly format?: string | null
  readonly source?: Source | null
}

/** The parts of Node's loader that the types of Node 20 lack. */
interface Loader {
  readonly prototype: { _compile: (this: unknown, code: string, file: string, ...rest: unknown[]) => unknown }
  readonly registerHooks?: (hooks: {
    load(url: string, context: object, next: (url: string, context: object) => Loaded): Loaded
  }) => { deregister(): void }
}

const loader = Module as unknown as Loader

function counted(file: string, source: Source): string {
  const code = typeof source === 'string' ? source : new TextDecoder().decode(source)
  return isOwnFile(file) ? code : withSteps(file, editedSource(file, code))
}

/** Makes the JavaScript files count their steps that Node itself loads until `load` has ended. */
export async function countingSteps<T>(load: () => Promise<T>): Promise<T> {
  const undo = [inCommonJs(), loader.registerHooks === undefined ? inFilesOfModules() : inModules()]
  try {
    return await load()
  } finally {
    for (const one of undo) one()
  }
}

/** Replaces a function. Returns the function that restores it, unless other code has replaced it meanwhile. */
function replace<T, K extends keyof T>(owner: T, name: K, by: (before: T[K]) => T[K]): () => void {
  const before = owner[name]
  const own = (owner[name] = by(before))
  return () => {
    if (owner[name] === own) owner[name] = before
  }
}

const inCommonJs = (): (() => void) =>
  replace(
    loader.prototype,
    '_compile',
    (compile) =>
      function (code, file, ...rest) {
        return compile.call(this, counted(file, code), file, ...rest)
      },
  )

function inModules(): () => void {
  const hooks = loader.registerHooks!({
    load(url, context, next) {
      const loaded = next(url, context)
      if (loaded.format !== 'module' || !url.startsWith('file:') || !loaded.source) return loaded
      return { ...loaded, source: counted(fileURLToPath(url), loaded.source) }
    },
  })
  return () => hooks.deregister()
}

/** Before version 22.15, the hooks of Node need a thread of their own. These versions read ES modules with `readFile`. */
const inFilesOfModules = (): (() => void) =>
  replace(
    fs.promises as { readFile: (...given: unknown[]) => Promise<Source> },
    'readFile',
    (read) =>
      (...given) => {
        const [url] = given
        const isModule =
          url instanceof URL &&
          /\.m?js$/.test(url.pathname) &&
          /^.*\n.*\n.*node:internal\/modules\/esm/.test(new Error().stack ?? '')
        return isModule ? read(url).then((source) => counted(fileURLToPath(url), source)) : read(...given)
      },
  )
