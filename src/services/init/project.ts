import { basename, join, posix, resolve } from 'node:path'
import { InputError } from '../../engine/input/index.js'
import { mapValues } from '../requests/index.js'
import { urlOf } from './addresses.js'
import type { Call } from './call.js'
import { type Companion, type ExportedServer, forwardTo, type Requested } from './companion.js'
import { composeFilesIn, servicesIn } from './compose.js'
import { containerFiles } from './container-files.js'
import { installedAt, standaloneServer } from './entry.js'
import { PLACEHOLDER, type Variables } from './env-files.js'
import { environmentOf, inventedIn, isNext, type Program } from './environment.js'
import { firstFile, isFile, nameOf, packageIn, readText, type Sources, sourcesIn } from './files.js'
import { isDatabase, kindsWith } from './kinds.js'
import { dependenciesOf } from './products.js'
import { packagesIn, Starts } from './programs.js'
import { collected, type Decision, isAmong } from './rules.js'
import type { Declared, SetUpProgram, System } from './scenario-text.js'
import { companionOf } from './server-options.js'
import { hostName, nodeFor, serversFor } from './servers.js'
import { leftOut, type Preparation, preparationAmong } from './set-up.js'
import { VariableFiles } from './variable-files.js'
import { variablesRead } from './variables-read.js'
import { rewritten } from './variables.js'

/** The user's choices. Files replace those that would be found. */
export interface Chosen {
  readonly programs: Readonly<Record<string, { readonly file: string; readonly args: readonly string[] }>>
  readonly compose?: readonly string[] | undefined
  readonly envFile?: string | undefined
  /** The servers that the scenario gets in any case. */
  readonly requested?: readonly Requested[]
  /** Servers of other packages, which the project may use. */
  readonly offered?: readonly ExportedServer[]
}

/** The system that the files of a project describe. */
export interface Project extends System {
  readonly name: string
  /** The files that were read, besides package.json and sources. */
  readonly files: readonly string[]
  /** Sentences about what could not be worked out. */
  readonly notes: readonly string[]
  /** For each program, the variables and files whose values the project does not give. */
  readonly invented: ReadonlyMap<string, Readonly<Record<string, string>>>
  /** The servers with the SQL migrations of the project, if set-up steps are to apply these instead. */
  readonly withSql?: readonly Companion[] | undefined
  /** Returns the servers with statements before their SQL migrations. */
  readonly afterSql: (statements: readonly string[]) => readonly Companion[]
  /** The URL of each database, by its name. */
  readonly urls: ReadonlyMap<string, string>
  /** The facts with which a failed start of each program is repaired. */
  readonly hints: ReadonlyMap<string, Hints>
}

export interface Hints {
  readonly sources: Sources
  /** The variables that the code reads, and that have no value and no default. */
  readonly unset: readonly string[]
  /** Another command that may start the program. */
  readonly otherStart?: SetUpProgram | undefined
}

/**
 * Reads a project. It runs none of its code.
 *
 * @param fromScenario - returns the path of a file, relative to the folder of the scenario
 * @throws InputError when a file is invalid, or there is no program
 */
export async function projectIn(
  root: string,
  chosen: Chosen,
  fromScenario: (file: string) => string,
): Promise<Project> {
  const composeFiles = chosen.compose?.map((file) => resolve(file)) ?? composeFilesIn(root)
  const envFiles = new VariableFiles(root, chosen.envFile, composeFiles)
  const outer = envFiles.forScripts()
  const services = servicesIn(composeFiles, envFiles)
  const packages = packagesIn(root)
  const kinds = await kindsWith(chosen.requested ?? [], chosen.offered ?? [])
  const finder = new Starts(packages, outer, kinds)
  const named = Object.entries(chosen.programs).map(([name, { file, args }]) =>
    finder.ofFile(name, file, args),
  )
  const starts = named.length > 0 ? named : finder.all(services)
  if (starts.length === 0)
    throw new InputError(
      'init',
      [
        'found no program in the compose file, the Dockerfile or package.json',
        ...new Set(finder.notes),
        'name the files, as in: seedbed init server.js',
      ].join('; '),
    )
  const sources = new Map(
    [...new Set(starts.map(({ call }) => call.folder))].map((folder) => [folder, sourcesIn(folder)]),
  )
  const found = starts.map((start) => {
    const given = envFiles.of(start)
    const dependencies = dependenciesOf(start.call, given.variables, kinds)
    return { ...start, ...given, dependencies, sources: sources.get(start.call.folder)! }
  })
  const servers = serversFor(kinds, services, found)
  const taken = new Set(servers.map(({ name }) => name))
  const all = found.map((one): Program => {
    let name = one.service === undefined ? one.name : nodeFor(one.service, found)
    while (taken.has(name)) name += '-app'
    taken.add(name)
    return { ...one, name }
  })

  const notes = [...finder.notes, ...all.flatMap(missingFor)]
  if (envFiles.unset.size > 0)
    notes.push(
      `the compose file refers to variables without a value, which are empty: ${[...envFiles.unset].join(', ')}`,
    )
  const { privates } = envFiles
  const used = services.flatMap(({ uses }) => uses)
  const hide = (text: string): string => privates.hidden(text, used)
  const invented = new Map<string, Record<string, string>>()
  const preparations: Preparation[] = []
  const prepared = new Set(all.map(({ call }) => call.folder))
  const hints = new Map<string, Hints>()
  const programs = all.map((program, i): [string, Declared] => {
    const { call, before, sources: own } = program
    const isFirst = all.findIndex((other) => other.call.folder === call.folder) === i
    const preparation = isFirst
      ? preparationAmong(
          { own: packageIn(call.folder), sources: own, shell: finder.shellIn(call.folder), kinds, servers },
          before,
          prepared,
        )
      : undefined
    // Programs of one package share its steps.
    const unshared = before.filter(
      ({ text }) => !all.slice(0, i).some((other) => other.before.some((one) => one.text === text)),
    )
    const ofSteps = [...(preparation?.notes ?? leftOut(unshared)), ...leftOut(othersOf(program))]
    notes.push(...ofSteps.map(hide))
    if (preparation !== undefined) preparations.push(preparation)
    const env = environmentOf(program, all, { kinds, servers })
    const read = [...variablesRead(own)].filter(
      ([name, hasDefault]) => !hasDefault && !env.get(name) && !program.hidden.has(name),
    )
    const [otherStart] = (named.length > 0 ? [] : finder.others(call)).map((one) => commandOf(one, hide))
    hints.set(program.name, { sources: own, unset: read.map(([name]) => name), otherStart })
    const setting = { kinds, servers, neighbours: [], dependencies: program.dependencies }
    const mounted = containerFiles(program.service, setting, privates)
    const command = commandOf(call, (text) => privates.hidden(text, program.service?.uses ?? []))
    const args = command.args?.join(' ') ?? ''
    const made: Record<string, string> = {
      ...inventedIn(program, env),
      ...mounted.invented,
      ...(args.includes(PLACEHOLDER) && { args }),
    }
    invented.set(program.name, made)
    const guessed = Object.keys(made).filter((name) => made[name].includes(PLACEHOLDER))
    if (guessed.length > 0) notes.push(`${program.name} has placeholders for ${guessed.join(', ')}`)
    const setUp = (preparation?.steps ?? []).map((step): SetUpProgram => ({
      ...commandOf(step, hide),
      isOptional: !preparation!.migrations.some(({ text }) => text === step.text),
      ...(step.folder !== call.folder && { cwd: step.folder }),
      ...(step.env.size > 0 && {
        env: mapValues(Object.fromEntries(rewritten({ ...setting, given: step.env })), hide),
      }),
    }))
    const valuesFrom = privates.filesFor(JSON.stringify([command, setUp, [...env]]))
    return [
      program.name,
      {
        ...command,
        cwd: call.folder,
        ...(setUp.length > 0 && { setUp }),
        ...filesOption('envFile', program.envFiles),
        ...filesOption('valuesFrom', valuesFrom),
        files: { ...filesFor(program, env), ...mounted.files },
        env: Object.fromEntries(env),
      },
    ]
  })
  const variables = programs.flatMap(([, { env }]) => Object.entries(env!))
  const companionsWith = (sql: readonly string[]) =>
    servers.map((server) => {
      const isFirst = servers.find(({ kind }) => kind === server.kind) === server
      const environment = server.service === undefined ? new Map() : envFiles.ofContainer(server.service)
      return companionOf(server, variables, isFirst ? sql : [], environment, fromScenario)
    })
  const sql = preparations.flatMap((one) => one.sql)
  const spareSql = preparations.flatMap((one) => one.spareSql ?? [])
  const companions = companionsWith(sql)
  return {
    name: hostName(packages[0].name ?? basename(root))
      .replace(/[._-]+/g, '-')
      .replace(/-$/, ''),
    programs: Object.fromEntries(programs),
    companions,
    afterSql: (statements) => companionsWith([...statements, ...sql, ...spareSql]),
    urls: new Map(servers.filter(({ kind }) => isDatabase(kind)).map((one) => [one.name, urlOf(one)])),
    withSql: spareSql.length > 0 ? companionsWith([...sql, ...spareSql]) : undefined,
    // Libraries read some variables themselves, such as PGHOST. Others would override the defaults in the code.
    env: Object.fromEntries(
      companions.flatMap(({ env }, i) =>
        Object.entries(env).filter(([name]) => isAmong(name, servers[i].kind.shared)),
      ),
    ),
    forward: forwardTo(companions.toReversed()),
    files: [...composeFiles, ...envFiles.read].map(nameOf),
    notes: [...new Set([...notes, ...companions.flatMap((one) => one.notes)])],
    invented,
    hints,
  }
}

/** Returns the parts of a program's line that are neither before it nor the program. */
const othersOf = ({ call, after = [] }: Program): Pick<Call, 'text'>[] => [
  ...(call.dropped ?? []).map((text) => ({ text })),
  ...after,
]

/** @param hide - replaces private values by references */
const commandOf = ({ file, args, preload }: Call, hide: (text: string) => string): SetUpProgram => ({
  file: file!,
  ...(args.length > 0 && { args: args.map(hide) }),
  ...(preload.length > 0 && { preload }),
})

const filesOption = (option: string, files: readonly string[]): object =>
  files.length === 0 ? {} : { [option]: files.length === 1 ? files[0] : files }

/** The empty files that the machine of a program would have. `paths` are the absolute paths among its variables. */
export const EMPTY_FILES: readonly Decision<Program & { readonly paths: readonly string[] }, string[]>[] = [
  {
    name: 'empty-env-file',
    reason: 'Some programs stop if they find no .env file.',
    decide({ call, dependencies, sources }) {
      const loads =
        dependencies.some((name) => isAmong(name, 'dotenv dotenv-*')) ||
        [...sources.code.values()].some((text) => text.includes('loadEnvFile'))
      return loads && !isFile(join(call.folder, '.env')) ? ['.env'] : []
    },
  },
  {
    name: 'folder-of-volume',
    reason: 'Docker creates the folders of volumes, so programs do not.',
    decide: ({ service, paths }) =>
      service?.volumes
        .filter(
          ({ target }) =>
            posix.extname(target) === '' && paths.some((path) => `${path}/`.startsWith(`${target}/`)),
        )
        .map(({ target }) => posix.join(target, '.keep')),
  },
  {
    name: 'folder-of-sqlite',
    reason: 'SQLite creates its file, but not the folder.',
    decide: ({ paths }) =>
      paths
        .filter((path) => isAmong(posix.extname(path), '.sqlite .sqlite3 .db'))
        .map((path) => posix.join(posix.dirname(path), '.keep')),
  },
]

function filesFor(program: Program, env: Variables): Record<string, string> {
  const paths = [...env.values()].filter((value) => /^\/[\w./-]+$/.test(value))
  return Object.fromEntries(collected(EMPTY_FILES, { ...program, paths }).map((file) => [file, '']))
}

/** Returns what the user has to install or build before a program can start. */
function missingFor({ name, call: { folder, text } }: Program): string[] {
  const missing = packageIn(folder).dependencies.filter((one) => installedAt(folder, one) === undefined)
  const listed = `${missing.slice(0, 3).join(', ')}${missing.length > 3 ? ' and others' : ''}`
  return [
    ...(missing.length > 0 ? [`${name} needs packages that are not installed: ${listed}`] : []),
    ...(isNext({ text }) ? missingForNext(name, folder) : []),
  ]
}

function missingForNext(name: string, folder: string): string[] {
  if (standaloneServer(folder) !== undefined) return []
  const config = firstFile(
    folder,
    ['js', 'mjs', 'ts'].map((ending) => `next.config.${ending}`),
  )
  const isBuilt = isFile(join(folder, '.next/BUILD_ID'))
  // With next.config.ts, `next start` takes its configuration from any build.
  if (isBuilt && config?.endsWith('.ts')) return []
  if (
    [config, firstFile(folder, ['Dockerfile'])].some((file) => file && /\bstandalone\b/.test(readText(file)))
  )
    return [
      `${name} needs its standalone build: run npx next build with output: 'standalone', and init again`,
    ]
  return isBuilt ? [] : [`${name} needs a build: run npx next build`]
}
