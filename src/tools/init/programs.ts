import { basename, dirname, join } from 'node:path'
import { type Call, callsOf, type Shell } from './commands.js'
import type { Service } from './compose.js'
import { type Image, imageIn } from './dockerfile.js'
import { fileAt } from './entry.js'
import type { Variables } from './env-files.js'
import { isFile, isFolder, nameOf, namesIn, type Package, packageIn, textOf } from './files.js'
import { hostName, imageName, kindOf, KINDS, UNSUPPORTED } from './servers.js'
import { isStep } from './set-up.js'

/** A program of the project, and how it is started. */
export interface Start {
  readonly name: string
  readonly call: Call
  /** The commands that run before it. */
  readonly before: readonly Call[]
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
/** Matches the commands of programs that run in a browser or on a phone, and of tools that start other packages. */
const NO_SERVICE =
  /^(react-scripts|craco|ng|vue-cli-service|webpack(-dev-server)?|parcel|expo|react-native|gatsby|docusaurus|storybook|turbo|lerna|nx|serve|http-server|jest|mocha|vitest)\b/
/** Matches libraries with which a package serves requests or takes jobs. */
const OF_SERVICE =
  /^(express|fastify|koa|hono|restify|polka|@hapi\/hapi|@nestjs\/core|@grpc\/grpc-js|socket\.io|ws|amqplib|kafkajs|bull|bullmq|@apollo\/server)$/

/** Returns the root package, and its workspaces. Without workspaces, these are the packages up to two folders below. */
export function packagesIn(root: string): Package[] {
  const top = packageIn(root)
  const below = (folder: string): string[] =>
    namesIn(folder)
      .flatMap((name) =>
        /^(\.|node_modules$|(dist|build|tests?|e2e|examples?|docs?)$)/.test(name) ? [] : [join(folder, name)],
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
    const others = services.filter((service) => kindOf(service) === undefined)
    const found = others.map((service) => (service.isOptional ? undefined : this.ofService(service)))
    const jobs = found.flatMap((start) =>
      start !== undefined && isStep(start.call) ? [...start.before, start.call] : [],
    )
    const starts = found.filter((start) => start !== undefined).filter(({ call }) => !jobs.includes(call))
    const every = starts.length > 0 ? starts : this.ofPackages()
    const backEnds = every.filter(({ call }) => !isFrontEnd(packageIn(call.folder)))
    const all = backEnds.length > 0 ? backEnds : every
    for (const service of others.filter(
      (one, i) => !one.isOptional && !jobs.includes(found[i]?.call as Call) && !all.includes(found[i]!),
    ))
      this.notes.push(
        UNSUPPORTED.test(imageName(service))
          ? `seedbed has no server for ${service.name} (${imageName(service)}): programs that need it will fail`
          : `${service.name} of the compose file is left out. If a program needs it, add a stub() with its name`,
      )
    return all.map((start) => ({
      ...start,
      before: [...jobs.filter(({ folder }) => folder === start.call.folder), ...start.before],
    }))
  }

  private ofService(service: Service): Start | undefined {
    const { build, volumes, workingDir } = service
    const mounted = volumes
      .filter(({ target }) => workingDir === undefined || target === workingDir)
      .map(({ source }) => source)
    const isNode = /^(node|bun)/.test(imageName(service))
    const folders = build === undefined ? (isNode ? mounted : []) : [dirname(build.dockerfile), build.context]
    // A service may use the published image of a package.
    const named = this.packages
      .filter(
        ({ folder, name }) => build === undefined && [name, basename(folder)].includes(imageName(service)),
      )
      .map(({ folder }) => folder)
    const own = [...folders, ...named].filter((folder) => isFile(join(folder, 'package.json')))
    if (own.length === 0) return undefined
    const image = imageIn(build?.dockerfile ?? '', build?.target)
    const command = [service.entrypoint ?? image.entrypoint, service.command ?? image.command].join(' ')
    const outer = new Map([...this.variables, ...image.environment, ...service.environment])
    for (const folder of own) {
      const calls = callsOf(command, { ...this.shellIn(folder), outer })
      const last = calls.at(-1)
      const start =
        last !== undefined && isStep(last) ? { call: last, before: calls.slice(0, -1) } : startIn(calls)
      if (start === undefined) continue
      // The container of a workspace may start it from the root.
      const nearest = start.call.file === undefined ? folder : this.folderOf(start.call.file)
      const call = nearest.startsWith(join(start.call.folder, '/'))
        ? { ...start.call, folder: nearest }
        : start.call
      return { name: hostName(service.name), ...start, call, service, image }
    }
    const start = this.ofPackage(packageIn(own[0]), true)
    return start && { ...start, name: hostName(service.name), service, image }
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
  private ofPackage(
    { folder, name, main, scripts, dependencies }: Package,
    isProgram: boolean,
  ): Start | undefined {
    const image = imageIn(join(folder, 'Dockerfile'))
    const procfile = join(folder, 'Procfile')
    const commands = [
      [image.entrypoint, image.command].join(' '),
      ...SCRIPTS.filter((script) => scripts.has(script)).map((script) => `npm run ${script}`),
      (isFile(procfile) && /^web:(.*)/m.exec(textOf(procfile))?.[1]) || '',
    ]
    const shell = this.shellIn(folder)
    const isTop = folder === this.packages[0].folder
    const own = { name: hostName((isTop ? name : undefined) ?? basename(folder)), image }
    const lists = commands.map((command) => callsOf(command, shell))
    for (const calls of lists) {
      const start = startIn(calls)
      if (start !== undefined) return { ...own, ...start }
    }
    const [unknown] = lists.flat().filter((call) => !NO_SERVICE.test(call.text) && !isStep(call))
    if (unknown !== undefined)
      this.notes.push(
        `the command "${unknown.text}" in the folder "${nameOf(folder)}" names no existing Node program`,
      )
    const serves =
      dependencies.some((one) => OF_SERVICE.test(one)) &&
      (isTop || scripts.has('start') || scripts.has('dev'))
    const file = [main ?? '', ...USUAL_FILES]
      .map((one) => (one === '' ? undefined : fileAt(folder, one)))
      .find(Boolean)
    return file !== undefined && (isProgram || serves)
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

/** Returns whether a package is a web page, which would need a build and a browser. */
const isFrontEnd = ({ dependencies, installed }: Package): boolean =>
  installed.some((name) => /^(react-dom|react-native|vue|svelte|@angular\/core)$/.test(name)) &&
  !dependencies.some((name) => OF_SERVICE.test(name) || KINDS.some(({ client }) => client.test(name)))

/** Returns the last program among the commands of a line. */
function startIn(calls: readonly Call[]): Pick<Start, 'call' | 'before'> | undefined {
  const isProgram = (call: Call): boolean =>
    call.file !== undefined && !NO_SERVICE.test(call.text) && !/^prisma/.test(call.text)
  const at = calls.findLastIndex(isProgram)
  return at === -1 || calls.slice(at + 1).some((call) => !NO_SERVICE.test(call.text) && isStep(calls[at]))
    ? undefined
    : { call: calls[at], before: calls.slice(0, at) }
}
