import { readFileSync, realpathSync, statSync } from 'node:fs'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { parse as parseEnv } from 'dotenv'
import { decodeConfiguration } from '../../engine/input/decode-text.js'
import { parseComposeEnv, invalidValue } from '../../engine/input/index.js'
import { located } from '../../tools/system/callers-folder.js'
import { isGo } from '../go/load.js'
import { inGo } from '../go/runtime.js'
import type { ProgramOptions } from '../machine/options.js'
import type { Running } from '../machine/program.js'
import { validateReplace } from '../node/graph/replacements.js'
import { inNode } from '../node/runtime.js'
import { declareVariables, SCENARIO } from '../../runs/secrets/variables.js'

export const optionsOfPrograms: Record<keyof ProgramOptions, true> = {
  args: true,
  cwd: true,
  preload: true,
  env: true,
  envFile: true,
  valuesFrom: true,
  files: true,
  restartAfter: true,
  mayExit: true,
  mayFail: true,
  localhost: true,
  forward: true,
  replace: true,
}

/** Throws an InputError unless `forward` assigns ports to some of these servers. */
export function checkForward(
  field: string,
  { forward = {} }: ProgramOptions,
  servers: readonly string[],
): void {
  if (typeof forward !== 'object' || forward === null)
    throw invalidValue(`${field}.forward`, "an object such as { 9092: 'kafka' }", forward)
  for (const [port, name] of Object.entries(forward)) {
    if (!/^[1-9]\d*$/.test(port) || Number(port) > 65_535)
      throw invalidValue(`${field}.forward`, 'keyed by ports from 1 to 65535', port)
    if (!servers.includes(name))
      throw invalidValue(`${field}.forward.${port}`, `one of ${servers.join(', ')}`, name)
  }
}

/** Reads files of variables, and keeps their values out of all output. Later files take precedence. */
function readVariables(
  field: string,
  files: ProgramOptions['envFile'] = [],
  folder: string,
  parse: (text: string, earlier: ReadonlyMap<string, string>) => Iterable<readonly [string, string]>,
): Map<string, string> {
  const values = new Map<string, string>()
  for (const file of [files].flat().map((one) => located(field, one, folder))) {
    const own = [...parse(decodeConfiguration(readFileSync(file), file), values)]
    declareVariables(own, path.relative(folder, file).replaceAll(path.sep, '/'))
    for (const [name, value] of own) values.set(name, value)
  }
  return values
}

/** Returns a function that replaces `${NAME}` by these variables. Other names stay. */
function fillerFrom(values: ReadonlyMap<string, string>): <T>(value: T) => T {
  return (value) =>
    typeof value === 'string'
      ? (value.replace(/\$\{([\w.-]+)\}/g, (whole, name: string) => values.get(name) ?? whole) as never)
      : value
}

/**
 * Combines the options of a program. Later ones replace earlier ones; the variables of all `env` and the modules of all `replace` apply.
 *
 * @param field - the option that contains the path, for errors
 * @param folder - the folder to which paths are relative
 * @throws InputError when a file does not exist
 */
export function prepared(
  field: string,
  file: string | URL,
  folder: string,
  ...options: readonly ProgramOptions[]
): Running & { readonly file: string } {
  const all = Object.assign({}, ...options) as ProgramOptions
  const filled = fillerFrom(
    readVariables(`${field}.valuesFrom`, all.valuesFrom, folder, (text, earlier) =>
      parseComposeEnv(text, undefined, earlier),
    ),
  )
  const given = options
    .flatMap((one) => Object.entries(one.env ?? {}))
    .map(([name, value]) => [name, filled(value)] as const)
  const env = Object.fromEntries([
    ...readVariables(`${field}.envFile`, all.envFile, folder, (text) => Object.entries(parseEnv(text))),
    ...given,
  ])
  declareVariables(given, SCENARIO)
  for (const { replace } of options) validateReplace(field, replace, false)
  const replaced = Object.assign({}, ...options.map((one) => one.replace)) as Record<string, string>
  for (const [name, by] of Object.entries(replaced))
    if (/^\.{0,2}\//.test(by)) replaced[name] = located(`${field}.replace.${name}`, by, folder)
  const { cwd, preload = [] } = all
  if (!Array.isArray(preload)) throw invalidValue(`${field}.preload`, 'an array of files', preload)
  return withRuntime(field, {
    ...all,
    env,
    statedEnv: Object.assign({}, ...options.map((one) => one.env)) as Running['env'],
    ...(Array.isArray(all.args) && { args: all.args.map(filled) }),
    replace: replaced,
    replaceFrom: folder,
    file: located(field, file, folder),
    preload: preload.map((one: string) => located(`${field}.preload`, one, folder)),
    ...(cwd !== undefined && { cwd: workingDirectory(`${field}.cwd`, cwd, folder) }),
  })
}

/**
 * Adds the runtime that the file of a program needs. A Go program is built here.
 *
 * @throws InputError when it cannot be built or run
 */
export function withRuntime<T extends ProgramOptions & { readonly file: string }>(
  field: string,
  program: T,
): T & Running {
  return isGo(program.file) ? inGo(field, program) : inNode(program)
}

/** Returns the absolute path of a folder without symbolic links, as `process.cwd()` does. */
function workingDirectory(field: string, cwd: unknown, folder: string): string {
  const isUrl = cwd instanceof URL
  const found = isUrl ? fileURLToPath(cwd) : typeof cwd === 'string' ? path.resolve(folder, cwd) : undefined
  if (found === undefined || statSync(found, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw invalidValue(field, 'the path of a folder that exists', found ?? cwd)
  return realpathSync.native(found)
}
