import { basename, dirname, join } from 'node:path'
import type { Call, Shell } from './call.js'
import { callsOf } from './commands.js'
import type { Service } from './compose.js'
import { commandOf, imageOf, workingFolders } from './container.js'
import { type Image, imageIn } from './dockerfile.js'
import { fileAt } from './entry.js'
import type { Variables } from './env-files.js'
import { isFile, isFolder, nameOf, namesIn, type Package, packageIn, readText } from './files.js'
import { hasClient, type Kind } from './kinds.js'
import { collected, type Decision, hasWord, isAmong, type Listing, listOf, wordsIn } from './rules.js'
import { hostName, imageName, kindOfService } from './servers.js'
import { isNative, isNoService, isStep } from './steps.js'

/** A program of the project, and how it is started. */
export interface Start {
  readonly name: string
  readonly call: Call
  /** The commands that run before it. */
  readonly before: readonly Call[]
  /** The commands that follow it on its line. */
  readonly after?: readonly Call[]
  readonly service?: Service
  readonly image?: Image
}

const SCRIPTS = [
  'start',
  'start:prod',
  'start:dev',
  'dev',
  'serve',
  'server',
  'dev:server',
  'start:server',
  'develop',
]
const USUAL_FILES = ['.', 'src'].flatMap((folder) =>
  ['server', 'main', 'index', 'app'].map((name) => `${folder}/${name}`),
)

/** The lines that may start a package, the most reliable first. */
export const START_LINES: readonly Decision<Package & { readonly image: Image }, string[]>[] = [
  {
    name: 'start-of-dockerfile',
    reason: 'The Dockerfile starts the program as production does.',
    decide: ({ image }) => [commandOf(image)],
  },
  {
    name: 'start-script',
    reason: 'Most packages have a script with a usual name.',
    decide: ({ scripts }) =>
      SCRIPTS.filter((script) => scripts.has(script)).map((script) => `npm run ${script}`),
  },
  {
    name: 'start-of-procfile',
    reason: 'Heroku starts the line `web` of the Procfile.',
    decide: ({ folder }) =>
      isFile(join(folder, 'Procfile'))
        ? /^web:(.*)/m.exec(readText(join(folder, 'Procfile')))?.slice(1)
        : undefined,
  },
]

export const OF_SERVICE: readonly Listing[] = [
  {
    name: 'library-of-service',
    reason: 'A package that serves requests or takes jobs is a program, even without a script.',
    list: 'express fastify koa hono restify polka @hapi/hapi @nestjs/core @grpc/grpc-js socket.io ws amqplib kafkajs bull bullmq @apollo/server',
  },
]

export const OF_PAGE: readonly Listing[] = [
  {
    name: 'library-of-page',
    reason: 'A web page would need a build and a browser.',
    list: 'react-dom react-native vue svelte @angular/core',
  },
]

export const UNSUPPORTED: readonly Listing[] = [
  {
    name: 'missing-server',
    reason: 'A stub cannot replace these servers, unlike a proxy or a page for administrators.',
    list: 'mssql* elasticsearch opensearch nats nats-streaming cassandra memcached neo4j clickhouse clickhouse-server keycloak',
  },
]

const serves = ({ dependencies }: Package): boolean =>
  dependencies.some((name) => isAmong(name, listOf(OF_SERVICE)))

/** Returns the root package, and its workspaces. Without workspaces, these are the packages up to two folders below. */
export function packagesIn(root: string): Package[] {
  const top = packageIn(root)
  const below = (folder: string): string[] =>
    namesIn(folder)
      .flatMap((name) =>
        isAmong(name, '.* node_modules dist build test tests e2e example examples doc docs')
          ? []
          : [join(folder, name)],
      )
      .filter(isFolder)
  const matching = (pattern: string): string[] =>
    pattern
      .split('/')
      .reduce(
        (folders, part) => folders.flatMap((one) => (part.includes('*') ? below(one) : [join(one, part)])),
        [root],
      )
  const folders = (top.workspaces.length > 0 ? top.workspaces : ['*', '*/*']).flatMap(matching)
  return [
    top,
    ...[...new Set(folders)]
      .filter((one) => one !== root && isFile(join(one, 'package.json')))
      .map(packageIn),
  ]
}

/** Finds the programs of a project: those of its compose file, or else those of its packages. */
export class Starts {
  readonly notes: string[] = []

  constructor(
    private readonly packages: readonly Package[],
    private readonly variables: Variables,
    private readonly kinds: readonly Kind[],
  ) {}

  shellIn(folder: string): Shell {
    return {
      folder,
      env: new Map(),
      envFiles: [],
      outer: this.variables,
      packages: this.packages,
      scripts: [],
    }
  }

  all(services: readonly Service[]): Start[] {
    const others = services.filter((service) => kindOfService(this.kinds, service) === undefined)
    const found = others.map((service) => (service.isOptional ? undefined : this.ofService(service)))
    const jobs = found.flatMap((start) =>
      start !== undefined && isStep(start.call) ? [...start.before, start.call] : [],
    )
    const starts = found.filter((start) => start !== undefined).filter(({ call }) => !jobs.includes(call))
    const every = starts.length > 0 ? starts : this.ofPackages()
    const backEnds = every.filter(({ call }) => !isFrontEnd(packageIn(call.folder), this.kinds))
    const all = backEnds.length > 0 ? backEnds : every
    for (const service of others.filter(
      (one, i) => !one.isOptional && !jobs.includes(found[i]?.call as Call) && !all.includes(found[i]!),
    ))
      this.notes.push(
        isAmong(imageName(service), listOf(UNSUPPORTED))
          ? `seedbed has no server for ${service.name} (${imageName(service)}): programs that need it will fail`
          : `${service.name} of the compose file is left out. If a program needs it, add a stub() with its name`,
      )
    return all.map((start) => ({
      ...start,
      before: [...jobs.filter(({ folder }) => folder === start.call.folder), ...start.before],
    }))
  }

  /** Returns the programs of a package's scripts that have another file than this call. */
  others({ folder, file }: Call): Call[] {
    return SCRIPTS.filter((script) => packageIn(folder).scripts.has(script))
      .flatMap((script) => startIn(callsOf(`npm run ${script}`, this.shellIn(folder)))?.call ?? [])
      .filter((one) => one.file !== file && one.folder === folder)
  }

  /** Returns the folders of the packages that a service may run. */
  private foldersOf(service: Service): string[] {
    const { build, volumes, workingDir } = service
    if (build !== undefined) return [dirname(build.dockerfile), build.context]
    const image = imageName(service)
    const mounted = volumes.filter(({ target }) => workingDir === undefined || target === workingDir)
    // A service may use the published image of a package.
    const named = this.packages.filter(({ folder, name }) => [name, basename(folder)].includes(image))
    const isNode = hasWord(wordsIn(image), 'node nodejs bun')
    return [...(isNode ? mounted.map(({ source }) => source) : []), ...named.map(({ folder }) => folder)]
  }

  private ofService(service: Service): Start | undefined {
    const own = this.foldersOf(service).filter((folder) => isFile(join(folder, 'package.json')))
    const image = imageOf(service)
    const working = workingFolders(image, service).filter(
      (folder) => own.length > 0 || (service.build && isFile(join(folder, 'package.json'))),
    )
    if (own.length + working.length === 0) return undefined
    const command = commandOf(image, service)
    const outer = new Map([...this.variables, ...image.environment, ...service.environment])
    for (const folder of new Set([...working, ...own])) {
      const start = this.ofContainer(callsOf(command, { ...this.shellIn(folder), outer }), folder)
      if (start !== undefined) return { name: hostName(service.name), ...start, service, image }
    }
    const start = this.ofPackage(
      packageIn(working.find((one) => isFile(join(one, 'package.json'))) ?? own[0]),
      true,
    )
    return start && { ...start, name: hostName(service.name), service, image }
  }

  /** Returns the program or the job among the commands of a container. */
  private ofContainer(calls: readonly Call[], folder: string): Pick<Start, 'call' | 'before'> | undefined {
    const last = calls.at(-1)
    const start =
      last !== undefined && isStep(last) ? { call: last, before: calls.slice(0, -1) } : startIn(calls)
    if (start === undefined) return undefined
    // The container of a workspace may start it from the root.
    const nearest = start.call.file === undefined ? folder : this.folderOf(start.call.file)
    return nearest.startsWith(join(start.call.folder, '/')) ||
      !isFile(join(start.call.folder, 'package.json'))
      ? { ...start, call: { ...start.call, folder: nearest } }
      : start
  }

  private ofPackages(): Start[] {
    const [top, ...others] = this.packages
    const root = this.ofPackage(top, false)
    if (root !== undefined && top.workspaces.length === 0 && root.call.folder === top.folder) return [root]
    const starts = others.flatMap((one) => this.ofPackage(one, false) ?? [])
    if (starts.length > 0) return starts
    return [root ?? this.ofPackage(top, true) ?? []].flat()
  }

  /** @param isProgram - whether the package is known to be a program. Otherwise its main file may be that of a library */
  private ofPackage(given: Package, isProgram: boolean): Start | undefined {
    const { folder, name, main, scripts } = given
    const image = imageIn(join(folder, 'Dockerfile'))
    const commands = collected(START_LINES, { ...given, image })
    const shell = this.shellIn(folder)
    const isTop = folder === this.packages[0].folder
    const own = { name: hostName((isTop ? name : undefined) ?? basename(folder)), image }
    const inImage = { ...shell, outer: new Map([...shell.outer, ...image.environment]) }
    const ofImage = workingFolders(image).map((one) => callsOf(commandOf(image), { ...inImage, folder: one }))
    const lists = [
      ...ofImage.map((calls) =>
        calls.map((call) => (isFile(join(call.folder, 'package.json')) ? call : { ...call, folder })),
      ),
      ...commands.map((command) => callsOf(command, inImage)),
    ]
    for (const calls of lists) {
      const start = startIn(calls)
      if (start !== undefined) return { ...own, ...start }
    }
    const [unknown] = lists.flat().filter((call) => !isNoService(call) && !isStep(call))
    if (unknown !== undefined)
      this.notes.push(
        `the command "${unknown.text}" in the folder "${nameOf(folder)}" names no existing Node program`,
      )
    const isService = serves(given) && (isTop || scripts.has('start') || scripts.has('dev'))
    const file = [main ?? '', ...USUAL_FILES]
      .map((one) => (one === '' ? undefined : fileAt(folder, one)))
      .find(Boolean)
    return file !== undefined && (isProgram || isService)
      ? { ...own, ...this.ofFile(own.name, file, [], folder) }
      : undefined
  }

  private folderOf(file: string): string {
    const above = this.packages.map(({ folder }) => folder).filter((one) => file.startsWith(join(one, '/')))
    return above.sort().at(-1) ?? this.packages[0].folder
  }

  /** Returns the start of a file. Its folder is that of the nearest package. */
  ofFile(name: string, file: string, args: readonly string[], folder?: string): Start {
    const shell = this.shellIn(folder ?? this.folderOf(file))
    return { name, before: [], call: { ...shell, text: nameOf(file), file, args, preload: [] } }
  }
}

const isFrontEnd = (own: Package, kinds: readonly Kind[]): boolean =>
  own.installed.some((name) => isAmong(name, listOf(OF_PAGE))) &&
  !serves(own) &&
  !kinds.some((kind) => hasClient(kind, own.dependencies))

/** Returns the last program among the commands of a line. */
function startIn(calls: readonly Call[]): Pick<Start, 'call' | 'before' | 'after'> | undefined {
  const isProgram = (call: Call): boolean => call.file !== undefined && !isNoService(call) && !isNative(call)
  const at = calls.findLastIndex(isProgram)
  return at === -1 || calls.slice(at + 1).some((call) => !isNoService(call) && isStep(calls[at]))
    ? undefined
    : { call: calls[at], before: calls.slice(0, at), after: calls.slice(at + 1) }
}
