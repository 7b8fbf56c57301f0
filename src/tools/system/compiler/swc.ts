/**
 * Calls the binary of swc. Its package `@swc/core` has an install script, at which pnpm stops with an error, so seedbed depends only on the
 * packages with the binaries. They have an exact version, and a test compares these calls with those of `@swc/core`.
 */
import { createRequire } from 'node:module'
import process from 'node:process'
import type * as Swc from '@swc/core'
import { InputError } from '../../../engine/input/index.js'

interface Binary {
  transformSync(source: string, isTree: false, options: Buffer): Swc.Output
  parseSync(source: string, options: Buffer): string
}

const require = createRequire(import.meta.url)

/** The endings of the packages' names. Only the package for the C library of this machine loads. */
const ENDINGS: Readonly<Record<string, readonly string[]>> = {
  linux: ['-gnu', '-musl', '-gnueabihf'],
  win32: ['-msvc'],
}

let loaded: Binary | undefined

/** Returns the first result for the packages that may have this machine's binary. */
function fromPackage<T>(file: string): T {
  const names = (ENDINGS[process.platform] ?? ['']).map(
    (ending) => `@swc/core-${process.platform}-${process.arch}${ending}`,
  )
  const reasons: string[] = []
  for (const name of names) {
    try {
      return require(name + file) as T
    } catch (error) {
      reasons.push((error as Error).message.split('\n', 1)[0])
    }
  }
  const error = new InputError(
    'installation',
    `the compiler swc cannot be loaded: ${reasons[0]}. It is an optional dependency of seedbed, so install without --omit=optional`,
  )
  throw Object.assign(error, { isUnusable: true })
}

const binary = (): Binary => (loaded ??= fromPackage<Binary>(''))
const asBuffer = (options: unknown): Buffer => Buffer.from(JSON.stringify(options))

export const compilerVersion = (): string => fromPackage<{ version: string }>('/package.json').version

export function hasCompiler(): boolean {
  try {
    return compilerVersion() !== ''
  } catch {
    return false
  }
}

export const transformSync = (source: string, options: Swc.Options): Swc.Output =>
  binary().transformSync(source, false, asBuffer(options))

export function parseSync(source: string, options: Swc.ParserConfig | undefined): Swc.Module {
  const parsed = JSON.parse(binary().parseSync(source, asBuffer(options))) as
    | Swc.Module
    | { program: Swc.Module }
  return 'program' in parsed ? parsed.program : parsed
}

/** Reads the text of a syntax error, which quotes numbered lines and underlines the mistake. */
export function mistakeIn(report: string): { message: string; line: number; column: number } | undefined {
  const [, message] = /^\s*[x×] (.*?)\.?$/m.exec(report) ?? []
  const [, number = '1', indent = ''] =
    /^ *(\d+) [|│].*\n *[:·] ( *)\S/m.exec(report) ?? /^ *(\d+) [|│]/m.exec(report) ?? []
  return message === undefined ? undefined : { message, line: Number(number), column: indent.length }
}
