/** Compiles a module of the user for jiti. swc applies the `tsconfig.json`, which jiti ignores. jiti then rewrites the imports. */
import { createRequire } from 'node:module'
import { join, relative, resolve } from 'node:path'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'
import type { TransformOptions, TransformResult } from 'jiti'
import { appendWarningCode } from '../../engine/input/index.js'
import { hasCompiler, mistakeIn } from '../system/compiler/swc.js'
import { translate } from '../system/compiler/translate.js'
import { type CompilerOptions, projectOf, type Tsconfig } from '../system/compiler/tsconfig.js'
import { createJiti } from '../system/jiti.js'
import { isOfPackage, withSteps } from '../system/loops.js'
import { cacheFolder, version } from '../system/own-package.js'
import { editedSource, editsSources } from '../system/edited-sources.js'
import { withResolution } from './resolution.js'

/** Returns code that counts its steps. Lines keep their numbers. */
export function compile(given: TransformOptions): TransformResult {
  const filename = given.filename!
  const project = given.ts ? readableProject(resolve(filename)) : undefined
  const options = project && optionsFor(filename, given.source, project.options)
  const cache = createJiti(import.meta.url, {
    // Loading the compilers takes half the time of a short command.
    fsCache: !editsSources() && join(cacheFolder(), `scenarios-${version()}`),
    transform(): TransformResult {
      const source = editedSource(filename, given.source)
      const input = options ? { source: asJavaScript(filename, source, options), ts: false } : { source }
      const linked = createJiti(import.meta.url, { fsCache: false }).transform({ ...given, ...input })
      return { code: withSteps(filename, linked) }
    },
  })
  // jiti uses `source` as the key of its cache.
  const code = cache.transform({ ...given, source: JSON.stringify([options, given.source]) })
  if (given.ts && !project && code.includes('function _applyDecoratedDescriptor(')) warnOfDecorators(filename)
  return { code: withResolution(filename, code, project) }
}

/** A `tsconfig.json` may extend a package that is not installed. Most scenarios do not depend on it. */
function readableProject(file: string): Tsconfig | undefined {
  try {
    return projectOf(file)
  } catch {
    return undefined
  }
}

/** Returns the options for swc; undefined if it is not installed, and the file has no class that needs it. */
function optionsFor(file: string, source: string, options: CompilerOptions): CompilerOptions | undefined {
  // The reader of `tsconfig.json` has set it for targets from ES2022.
  const { useDefineForClassFields = options.target === undefined && !defaultsToES5(file) } = options
  const isNeeded = source.includes('class') && (!useDefineForClassFields || source.includes('@'))
  return isNeeded || hasCompiler() ? { ...options, useDefineForClassFields } : undefined
}

/** Returns whether the project's TypeScript is older than version 6, which has raised the default of `target`. */
function defaultsToES5(file: string): boolean {
  try {
    return (
      Number.parseInt((createRequire(file)('typescript/package.json') as { version: string }).version) < 6
    )
  } catch {
    return false
  }
}

function asJavaScript(file: string, source: string, options: CompilerOptions): string {
  try {
    return translate({ file, options }, source.replace(/\r\n?/g, '\n'), { isModule: 'unknown' }).code
  } catch (error) {
    const mistake = mistakeIn(error instanceof Error ? error.message : String(error))
    if (mistake === undefined) throw error
    // The syntax errors of jiti have this form.
    throw new Error(`ParseError: ${mistake.message}\n${file}:${mistake.line}:${mistake.column}`, {
      cause: error,
    })
  }
}

/** New threads inherit this mark, so the warning appears once. */
const WARNED = 'seedbed.warned-of-decorators'

function warnOfDecorators(file: string): void {
  if (isOfPackage(file) || getEnvironmentData(WARNED)) return
  setEnvironmentData(WARNED, true)
  process.stderr.write(
    appendWarningCode(
      'decorators-without-tsconfig',
      `seedbed: ${relative('', file)} has no readable tsconfig.json, so its decorators are called as experimental ones. Standard decorators need that file`,
    ) + '\n',
  )
}
