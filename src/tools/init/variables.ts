import type { Service } from './compose.js'
import { PLACEHOLDER, SECRET, type Variables } from './env-files.js'
import { matchesIn, type Sources } from './files.js'
import { DIALECT_NAME, type Found, isSql, kindOfDialect, kindOfScheme } from './servers.js'

/** Another program of the scenario. */
export interface Neighbour {
  readonly name: string
  readonly service: Service | undefined
  /** The value of its variable `PORT`. */
  readonly port: number | undefined
}

export const MONGODB_PASSWORD = 'mongodb-password'

const URL_NAME = /(URL|URI|DSN|ENDPOINT(_URL_S3)?|CONNECTION(_?STRING)?|CONN_?STR(ING)?)$/
const HOST_NAME = /HOST(NAME)?$|(SERVER|ADDR|ADDRESS|_IP)$/
const BROKERS_NAME = /(BROKERS?|SERVERS)(_LIST)?$/
const DATABASE_NAME = /(^|_)(DB|DATABASE|TYPEORM|SQL)(_|$)|^DB/
/** Variables of a server that are not its address, such as the sender of mails or the address of a web page for it. */
const NO_ADDRESS =
  /(^|_)(FROM|SENDER|UI|WEB|MANAGEMENT|ADMIN|PUBLIC|VERIF\w*|CONFIRM\w*|REGISTRY|CALLBACK|SERVICE|RESET\w*)_?(HOST|URL|ADDRESS)|MAIL_ADDRESS/
/** Values for variables that examples often leave empty, and without which programs fail. */
const USUAL: readonly (readonly [RegExp, string])[] = [
  [/^NODE_ENV$/, 'development'],
  [/(JWT|TOKEN)_.*(EXPIR|LIFETIME)/, '3600000'],
  [/SALT_ROUNDS$/, '4'],
]
const LOCAL = /^(localhost|127\.0\.0\.1|0\.0\.0\.0|host\.docker\.internal)$/

/** Returns the variables that the code reads, and whether each has a default there. */
export function variablesRead(sources: Sources): ReadonlyMap<string, boolean> {
  const read = new Map<string, boolean>()
  const add = (name: string, hasDefault: boolean): unknown =>
    read.set(name, hasDefault && read.get(name) !== false)
  const direct =
    /(?:\benv(?:\.|\[['"])|(?:\bget\w*(?:<\w+>)?|\benv)\(\s*['"])([A-Z][A-Z\d_]+)\b(?:['"][\])]?)?(\s*(?:\|\||\?\?)|(?<=['"]),)?/g
  for (const [, name, other] of matchesIn(sources, direct)) add(name, other !== undefined)
  for (const [, list] of matchesIn(sources, /\{([^{}]{1,2000})\}\s*=\s*process\.env\b/g))
    for (const [, name, other] of list.matchAll(/\b([A-Z][A-Z\d_]+)\b[^,=]*(=)?/g))
      add(name, other !== undefined)
  // Schemas of zod, Joi, envalid and others.
  for (const [, name, rest] of matchesIn(
    sources,
    /^[ \t]*([A-Z][A-Z\d_]+): *((?:\w+\s*\.|str\(|url\(|host\(|port\(|\{\s*type:).*)/gm,
  ))
    add(name, /default|optional/i.test(rest))
  return read
}

/** Returns the variables that the code gives to a client as its URL. They may have any name. Each has the word of its server, or `sql`. */
export function urlsRead(sources: Sources): ReadonlyMap<string, string> {
  const pattern =
    /(mongoose\s*\.(?:connect|createConnection)\(|MongoClient(?:\.connect)?\(|connectionString:|new Sequelize\(|amqp\w*\.connect\(|mysql\w*\.create(?:Pool|Connection)\()\s*(?:`\$\{)?process\.env\.(\w+)(?:\}`)?!?\s*(?:[,)}|?]|as\b)(?!\s*process\.env)/g
  const wordOf = (call: string): string =>
    /mongo/i.test(call) ? 'mongodb' : call.startsWith('amqp') ? 'rabbitmq' : 'sql'
  return new Map(matchesIn(sources, pattern).map(([, call, name]) => [name, wordOf(call)]))
}

/** Rewrites the variables of one program, so that they lead to the nodes of the scenario. */
export class Addresses {
  constructor(
    private readonly given: Variables,
    private readonly servers: readonly Found[],
    private readonly neighbours: readonly Neighbour[],
  ) {}

  /**
   * @param read - the result of `variablesRead`
   * @param urls - the result of `urlsRead`
   */
  rewritten(
    read: ReadonlyMap<string, boolean> = new Map(),
    urls: ReadonlyMap<string, string> = new Map(),
  ): Variables {
    const all = new Map(this.given)
    for (const name of [...this.given.keys(), ...read.keys()]) {
      const value = this.valueOf(name, this.given.get(name) ?? '', read.get(name) === true)
      if (value !== undefined) all.set(name, value)
    }
    for (const [name, word] of urls) {
      const server = this.servers.find(({ kind }) => (word === 'sql' ? isSql(kind) : kind.word === word))
      if (server !== undefined && !all.get(name)?.includes('://')) all.set(name, urlOf(server, ''))
    }
    return all
  }

  /** Returns the new value of a variable, or undefined if it stays as it is. */
  private valueOf(name: string, value: string, hasDefault: boolean): string | undefined {
    const byScheme = kindOfScheme(value)
    if (byScheme !== undefined) {
      const ofKind = this.servers.filter(({ kind }) => kind === byScheme)
      const server = ofKind.find((one) => isAt(one, ...addressIn(value))) ?? ofKind[0]
      return server && urlOf(server, value)
    }
    if (DIALECT_NAME.test(name) && (kindOfDialect(value) !== undefined || (value === '' && !hasDefault)))
      return this.dialectFor(name, value)
    const server = this.serverOf(name, value)
    if (/^https?:\/\//.test(value) && server?.kind.word !== 's3') return this.toNeighbour(value)
    const isUnknown =
      value === '' || value === PLACEHOLDER || /^(<.*>|\*+|\.{3}|x{3,}|your[-_ ].*)$/i.test(value)
    if (server !== undefined && !NO_ADDRESS.test(name) && !/^(?!https?:)\w+:\/\/|^file:/.test(value)) {
      const { kind, name: host, port } = server
      // Some variables for URLs contain only a host.
      const isHost = !isUnknown && /^[\w.-]+(:\d+)?$/.test(value) && !/[_A-Z]/.test(value)
      if (URL_NAME.test(name) && !isHost) return urlOf(server, '')
      if (BROKERS_NAME.test(name)) return value.startsWith('[') ? `["${host}:${port}"]` : `${host}:${port}`
      if (HOST_NAME.test(name) || URL_NAME.test(name)) return /:\d+$/.test(value) ? `${host}:${port}` : host
      if (/(^|_|PG|DB)PORT$/.test(name))
        return /CLIENT|UI|WEB|HTTP|MANAGEMENT|CONSOLE/.test(name) ? undefined : String(port)
      // The simulated MongoDB has one password for all users.
      if (kind.word === 'mongodb' && /(PASS(WORD)?|PWD?)$/.test(name)) return MONGODB_PASSWORD
      if (kind.word === 'mongodb' && /USER(NAME)?$/.test(name) && isUnknown) return 'root'
      if (!isUnknown || hasDefault) return undefined
      if (kind.word === 'postgres' && /(USER(NAME)?|PASS(WORD)?|NAME|DB|DATABASE)$/.test(name))
        return 'postgres'
      if (kind.word === 'mysql' && /(USER(NAME)?|PASS(WORD)?)$/.test(name)) return 'root'
      if (/mongodb|mysql/.test(kind.word) && /(_NAME|_DB|DATABASE)$/.test(name)) return 'app'
      if (kind.word !== 's3') return undefined
    }
    const neighbour = this.neighbours.find(
      ({ service }) => service?.aliases.includes(value) || service?.name === value,
    )
    if (neighbour !== undefined && HOST_NAME.test(name)) return neighbour.name
    // Programs that share a secret need the same value, even if one has a default.
    if (!isUnknown || (hasDefault && !this.given.has(name))) return undefined
    if (/^((APP|HTTP|SERVER|API)_)?PORT$/.test(name)) return '3000'
    const usual = USUAL.find(([pattern]) => pattern.test(name))?.[1]
    if (usual !== undefined) return value === PLACEHOLDER ? undefined : usual
    const isNeeded = this.given.has(name) || /SECRET|JWT|SESSION|COOKIE|TOKEN_KEY$/.test(name)
    return isNeeded && SECRET.test(name) ? PLACEHOLDER : undefined
  }

  /** Returns the dialect of the scenario's SQL server, if the given one is that of a server which it lacks. */
  private dialectFor(name: string, value: string): string | undefined {
    const kinds = this.servers.map(({ kind }) => kind).filter(isSql)
    if (kinds.length === 0 || kinds.includes(kindOfDialect(value)!)) return undefined
    // knex calls it a client, and names the driver.
    return name.endsWith('CLIENT') && kinds[0].word === 'mysql' ? 'mysql2' : kinds[0].word
  }

  /** Returns the server that a variable describes: by the host among its related variables, by its name, or by its port. */
  private serverOf(name: string, value: string): Found | undefined {
    const { servers, given } = this
    const related = (ending: string): string => given.get(name.replace(/(HOST(NAME)?|PORT)$/, ending)) ?? ''
    const [host, ownPort] = addressIn(name.endsWith('PORT') ? related('HOST') : value)
    const port = ownPort ?? (/(HOST(NAME)?|PORT)$/.test(name) ? Number(related('PORT')) : undefined)
    const named = servers.filter(({ kind }) => kind.variable.test(name))
    const databases = servers.filter(({ kind }) => isSql(kind) || kind.word === 'mongodb')
    const isOther = /MYSQL|MARIA|SQLITE|MSSQL|ELASTIC|DYNAMO|INFLUX/.test(name)
    const likely =
      named.length > 0 || isOther || !DATABASE_NAME.test(name) || /MONGO|REDIS|POSTGRES/.test(name)
        ? named
        : databases
    const isAddress =
      name.endsWith('PORT') || HOST_NAME.test(name) || URL_NAME.test(name) || BROKERS_NAME.test(name)
    return (
      (likely.length > 0 || !isAddress ? likely : servers).find((one) => isAt(one, host, port)) ?? likely[0]
    )
  }

  /** Rewrites the URL of another program. */
  private toNeighbour(url: string): string | undefined {
    const [host, port] = addressIn(url)
    for (const { name, service, port: own } of this.neighbours) {
      const published = service?.ports.find((one) => one.published === port)?.target
      const isNamed = [name, service?.name, ...(service?.aliases ?? [])].includes(host)
      const target = isNamed
        ? port
        : LOCAL.test(host)
          ? (published ?? (own === port ? own : undefined))
          : undefined
      if (isNamed || target !== undefined)
        return url.replace(/\/\/[^/?#]*/, `//${name}${target === undefined ? '' : `:${target}`}`)
    }
    return undefined
  }
}

/** Returns the first host in a URL or in `host:port`, and its port. */
function addressIn(text: string): [host: string, port: number | undefined] {
  const [, host, port] = /^(?:[a-z+]+:\/\/)?(?:.*@)?([\w.-]*)(?::(\d+))?/s.exec(text)!
  return [host, port === undefined ? undefined : Number(port)]
}

function isAt({ name, service, port: own }: Found, host: string, port: number | undefined): boolean {
  if (!LOCAL.test(host)) return [name, service?.name, ...(service?.aliases ?? [])].includes(host)
  return service?.ports.length ? service.ports.some(({ published }) => published === port) : own === port
}

/** Returns the URL of a server. It keeps the database of the old URL. Simulated servers need no passwords and no encryption. */
function urlOf({ kind, name, port }: Found, old: string): string {
  if (kind.scheme === '') return `${name}:${port}`
  const [, path] = /^[a-z+]+:\/\/(?:.*@)?[^/]*\/([\w-]+)(?:\?|$)/.exec(old) ?? []
  if (kind.word === 'postgres') {
    const schema = /[?&](schema=\w+)/.exec(old)?.[1]
    const scheme = old.startsWith('postgres:') ? 'postgres' : 'postgresql'
    return `${scheme}://postgres:postgres@${name}:${port}/${path ?? 'postgres'}${schema === undefined ? '' : `?${schema}`}`
  }
  if (kind.word === 'mysql')
    return `${old.startsWith('mariadb:') ? 'mariadb' : 'mysql'}://root:root@${name}:${port}/${path ?? 'app'}`
  const database =
    kind.word === 'mongodb'
      ? (path ?? (old === '' ? 'app' : undefined))
      : kind.word === 'redis'
        ? path
        : undefined
  return `${kind.scheme}://${name}:${port}${database === undefined ? '' : `/${database}`}`
}
