import { basename, dirname, join, posix, resolve } from 'node:path'
import { InputError } from '../../engine/input/index.js'
import { type Companion, companionFor, forwardTo } from './companion.js'
import type { Declared, Step, System } from './scenario-text.js'
import type { Call } from './commands.js'
import { composeFilesIn, servicesIn } from './compose.js'
import { installedAt } from './entry.js'
import {
  exampleIn,
  isExample,
  PLACEHOLDER,
  privateFileIn,
  type Variables,
  variablesIn,
  withoutSecrets,
} from './env-files.js'
import { isFile, matchesIn, nameOf, packageIn, type Sources, sourcesIn, textOf } from './files.js'
import { packagesIn, type Start, Starts } from './programs.js'
import { databaseOf, type Found, isSql, hostName, nodeFor, serversFor, type User } from './servers.js'
import { firstSqlOf, preparationOf } from './set-up.js'
import { Addresses, MONGODB_PASSWORD, urlsRead, variablesRead } from './variables.js'

/** The files that the user has named in place of those that would be found. */
export interface Chosen {
  readonly programs: Readonly<Record<string, { readonly file: string; readonly args: readonly string[] }>>
  readonly compose?: readonly string[] | undefined
  readonly envFile?: string | undefined
}

/** The system that the files of a project describe. */
export interface Project extends System {
  readonly name: string
  /** The files that were read, besides package.json and sources. */
  readonly files: readonly string[]
  /** Sentences about what could not be worked out. */
  readonly notes: readonly string[]
  /** The facts from which the requests of each program are guessed. */
  readonly hints: ReadonlyMap<string, Hints>
}

export interface Hints {
  readonly sources: Sources
  readonly variables: Variables
  readonly healthCheck: string
  /** The variables that the code reads, and that have no value and no default. */
  readonly unset: readonly string[]
}

interface Program extends Start, User {
  /** The private file from which it gets further variables when it runs. */
  readonly envFile: string | undefined
  /** The variables of that file, without their secrets. */
  readonly hidden: Variables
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
  const envFiles = new EnvFiles(root, chosen.envFile, composeFiles)
  const outer = envFiles.forCompose()
  const services = servicesIn(composeFiles, outer)
  const packages = packagesIn(root)
  const finder = new Starts(packages, outer)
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
  const found = starts.map((start) => ({
    ...start,
    ...envFiles.of(start),
    dependencies: packageIn(start.call.folder).installed,
    sources: sources.get(start.call.folder)!,
  }))
  const servers = serversFor(services, found)
  const taken = new Set(servers.map(({ name }) => name))
  const all = found.map((one): Program => {
    let name = one.service === undefined ? one.name : nodeFor(one.service, found)
    while (taken.has(name)) name += '-app'
    taken.add(name)
    return { ...one, name }
  })

  const notes = [...finder.notes, ...all.flatMap(missingFor)]
  const sql: string[] = []
  const unset = new Map<string, string[]>()
  const programs = all.map((program, i): [string, Declared] => {
    const { call, before, sources: own } = program
    const isFirst = all.findIndex((other) => other.call.folder === call.folder) === i
    const preparation = isFirst
      ? preparationOf(packageIn(call.folder), own, finder.shellIn(call.folder), before, servers)
      : undefined
    notes.push(...(preparation?.notes ?? []))
    sql.push(...(preparation?.sql ?? []))
    const env = environmentOf(program, all, servers)
    const read = [...variablesRead(own)].filter(
      ([name, hasDefault]) => !hasDefault && !env.get(name) && !program.hidden.has(name),
    )
    unset.set(
      program.name,
      read.map(([name]) => name),
    )
    const guessed = [...env].flatMap(([name, value]) => (value === PLACEHOLDER ? [name] : []))
    if (guessed.length > 0) notes.push(`${program.name} has placeholders for ${guessed.join(', ')}`)
    const setUp = (preparation?.steps ?? []).map((step): Step => ({
      ...commandOf(step),
      ...(step.folder !== call.folder && { cwd: step.folder }),
      ...(step.env.size > 0 && {
        env: Object.fromEntries(new Addresses(step.env, servers, []).rewritten()),
      }),
    }))
    const { envFile } = program
    return [
      program.name,
      {
        ...commandOf(call),
        cwd: call.folder,
        ...(setUp.length > 0 && { setUp }),
        ...(envFile && { envFile }),
        files: filesFor(program, env),
        env: Object.fromEntries(env),
      },
    ]
  })
  const companions = await Promise.all(
    servers.map((server) =>
      companionOf(
        server,
        servers,
        programs.map(([, { env }]) => env!),
        sql,
        fromScenario,
      ),
    ),
  )
  return {
    name: hostName(packages[0].name ?? basename(root)),
    programs: Object.fromEntries(programs),
    companions,
    // Libraries read some variables themselves, such as PGHOST. Others would override the defaults in the code.
    env: Object.fromEntries(
      companions.flatMap(({ env }) => Object.entries(env).filter(([name]) => /^(PG|AWS_)/.test(name))),
    ),
    forward: forwardTo(companions.toReversed()),
    files: [...composeFiles, ...envFiles.read].map(nameOf),
    notes: [...new Set(notes)],
    hints: new Map(
      all.map(({ name, sources: own, variables, service, image }) => [
        name,
        {
          sources: own,
          variables,
          unset: unset.get(name)!,
          healthCheck: `${service?.healthCheck ?? ''} ${image?.healthCheck ?? ''}`,
        },
      ]),
    ),
  }
}

const commandOf = ({ file, args, preload }: Call): Step => ({
  file: file!,
  ...(args.length > 0 && { args }),
  ...(preload.length > 0 && { preload }),
})

function environmentOf(program: Program, all: readonly Program[], servers: readonly Found[]): Variables {
  const { variables, hidden, sources, call } = program
  const neighbours = all
    .filter((other) => other !== program)
    .map(({ name, service, variables: own }) => ({
      name,
      service,
      port: Number(own.get('PORT')) || undefined,
    }))
  const rewritten = new Addresses(variables, servers, neighbours).rewritten(
    variablesRead(sources),
    urlsRead(sources),
  )
  // The program gets the other values of a private file from that file.
  const own = [...rewritten].filter(([name, value]) => hidden.get(name) !== value)
  // A developer's shell has no NODE_ENV, which most programs take as development.
  const mode =
    hidden.has('NODE_ENV') || call.text.startsWith('next') ? [] : [['NODE_ENV', 'development'] as const]
  // The simulated Redis has no password. ioredis accepts that, but node-redis throws.
  const passwords = program.dependencies.includes('redis')
    ? [...rewritten.keys()].filter((name) => /REDIS_(PASS|USER)/.test(name))
    : []
  return new Map([...mode, ...own, ...passwords.map((name) => [name, ''] as const)])
}

/** Returns empty files that the machine of a program would have: its `.env`, and one in each folder for its data. */
function filesFor({ call, service, dependencies, sources }: Program, env: Variables): Record<string, string> {
  const loadsEnv =
    dependencies.some((name) => name.startsWith('dotenv')) || matchesIn(sources, /loadEnvFile/g).length > 0
  const paths = [...env.values()].filter((value) => /^\/[\w./-]+$/.test(value))
  const folders = [
    ...(service?.volumes ?? [])
      .map(({ target }) => target)
      .filter((target) => paths.some((path) => `${path}/`.startsWith(`${target}/`))),
    ...paths.filter((path) => /\.(sqlite3?|db)$/.test(path)).map((path) => posix.dirname(path)),
  ].filter((folder) => !/\.\w+$/.test(folder))
  return Object.fromEntries([
    ...(loadsEnv && !isFile(join(call.folder, '.env')) ? [['.env', ''] as const] : []),
    ...folders.map((folder) => [posix.join(folder, '.keep'), ''] as const),
  ])
}

/** Returns what the user has to install or build before a program can start. */
function missingFor({ name, call: { folder, text } }: Program): string[] {
  const missing = packageIn(folder).dependencies.filter((one) => installedAt(folder, one) === undefined)
  const listed = `${missing.slice(0, 3).join(', ')}${missing.length > 3 ? ' and others' : ''}`
  return [
    ...(missing.length > 0 ? [`${name} needs packages that are not installed: ${listed}`] : []),
    ...(text.startsWith('next') && !isFile(join(folder, '.next/BUILD_ID'))
      ? [`${name} needs a build: run npx next build`]
      : []),
    ...(text.startsWith('next') && isFile(join(folder, 'next.config.ts'))
      ? ['Next.js compiles next.config.ts with native code: convert it to next.config.mjs']
      : []),
  ]
}

function companionOf(
  server: Found,
  servers: readonly Found[],
  environments: readonly Readonly<Record<string, string>>[],
  sql: readonly string[],
  fromScenario: (file: string) => string,
): Promise<Companion> {
  const { kind, name, port, service } = server
  const given = environments.flatMap((env) => Object.entries(env))
  const isFirst = servers.find((other) => other.kind === kind) === server
  const first = firstSqlOf(server)
  const schema = [
    ...first,
    ...(isFirst ? sql : []).filter((path) => !first.some((file) => file === path || dirname(file) === path)),
  ]
  const buckets = given.flatMap(([key, value]) =>
    /BUCKET(_NAME)?$/.test(key) && /^[a-z\d][a-z\d.-]{2,62}$/.test(value) ? [value] : [],
  )
  const database = databaseOf(server, given)
  const optionsFor = (path: (file: string) => string): object => ({
    ...(port !== kind.port && { port }),
    ...(kind.word === 'mysql' && database !== undefined && database !== 'app' && { database }),
    ...(isSql(kind) &&
      schema.length > 0 && { schema: schema.length === 1 ? path(schema[0]) : schema.map(path) }),
    ...(kind.word === 'mongodb' &&
      given.some(([, value]) => value === MONGODB_PASSWORD) && { password: MONGODB_PASSWORD }),
    ...(kind.word === 'redis' && /--appendonly\W+yes/.test(service?.command ?? '') && { appendonly: true }),
    ...(kind.word === 's3' && buckets.length > 0 && { buckets: [...new Set(buckets)] }),
    ...(kind.word === 'mail' &&
      given.some(([key, value]) => /(MAIL|SMTP)_(USER|PASS)/.test(key) && value === '') && { auth: false }),
  })
  return companionFor(kind.word, name, optionsFor, fromScenario)
}

/** Finds and reads the files with variables. */
class EnvFiles {
  readonly read = new Set<string>()
  private readonly hosts: readonly string[]

  constructor(
    private readonly root: string,
    private readonly chosen: string | undefined,
    private readonly composeFiles: readonly string[],
  ) {
    this.hosts = composeFiles.flatMap((file) =>
      [...textOf(file).matchAll(/^\s+([\w-]+):\s*$/gm)].map(([, name]) => name),
    )
  }

  /** Returns the values for references in the compose file. */
  forCompose(): Variables {
    const folders = new Set([this.root, ...this.composeFiles.map((file) => dirname(file))])
    return this.merged([...folders].flatMap((folder) => this.filesIn(folder)))
  }

  /** Returns the variables of a program, as its files give them. */
  of({ call, service, image }: Start): Pick<Program, 'variables' | 'envFile' | 'hidden'> {
    const own = this.filesIn(call.folder)
    const named = [...(service?.envFiles ?? []), ...call.envFiles].flatMap((file) =>
      [file, `${file}.example`, ...this.filesIn(dirname(file))].filter(isFile),
    )
    const files = [...new Set([...(own.length > 0 ? own : this.filesIn(this.root)), ...named])]
    const open = new Map([
      ...this.merged(files.filter(isExample)),
      ...(service?.environment ?? []),
      ...call.env,
    ])
    const envFile = [...named, ...files].find((file) => !isExample(file))
    const hidden = new Map(
      [...this.merged(envFile === undefined ? [] : [envFile])].filter(([name]) => !open.has(name)),
    )
    const variables = new Map([...(image?.environment ?? []), ...hidden, ...open])
    return { variables, hidden, envFile: hidden.size > 0 ? envFile : undefined }
  }

  private filesIn(folder: string): string[] {
    if (this.chosen !== undefined) return [resolve(this.chosen)]
    return [privateFileIn(folder), exampleIn(folder, this.hosts)].filter((file) => file !== undefined)
  }

  private merged(files: readonly string[]): Variables {
    return new Map(
      files.flatMap((file) => {
        this.read.add(file)
        return [...(isExample(file) ? variablesIn(file) : withoutSecrets(variablesIn(file)))]
      }),
    )
  }
}
