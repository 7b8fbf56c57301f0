import { basename } from 'node:path'
import type { Service } from './compose.js'
import { imageIn } from './dockerfile.js'
import type { Variables } from './env-files.js'
import { matchesIn, type Sources } from './files.js'

/** The signs by which a project shows that it uses a kind of server. */
export interface Kind {
  /** Its word for `seedbed node --with`. */
  readonly word: string
  readonly port: number
  readonly image: RegExp
  /** Its client libraries. */
  readonly client: RegExp
  /** The scheme of its URLs, and other schemes that mean the same server. */
  readonly scheme: string
  readonly schemes: RegExp
  /** The names of its variables. */
  readonly variable: RegExp
}

export const KINDS: readonly Kind[] = [
  {
    word: 'postgres',
    port: 5432,
    image: /^(postgres(ql)?|postgis|pgvector|timescaledb.*)$/,
    client:
      /^(pg|postgres|pg-promise|slonik|pg-boss|graphile-worker|loopback-connector-postgresql|@(prisma\/adapter-pg|fastify\/postgres|mikro-orm\/postgresql))$/,
    scheme: 'postgres',
    schemes: /^postgres(ql)?$/,
    variable: /POSTGRES|(^|_)PG/,
  },
  {
    word: 'mysql',
    port: 3306,
    image: /^(mysql(-server)?|mariadb|percona(-server)?)$/,
    client:
      /^(mysql2?|mariadb|loopback-connector-mysql|@(prisma\/adapter-mariadb|fastify\/mysql|mikro-orm\/(mysql|mariadb)))$/,
    scheme: 'mysql',
    schemes: /^(mysql|mariadb)$/,
    variable: /MYSQL|MARIA/,
  },
  {
    word: 'mongodb',
    port: 27_017,
    image: /^mongo(db(-community-server)?)?$/,
    client:
      /^(mongodb|mongoose|monk|agenda|loopback-connector-mongodb|@(fastify|mikro-orm)\/mongodb|@(nestjs\/mongoose|typegoose\/typegoose))$/,
    scheme: 'mongodb',
    schemes: /^mongodb(\+srv)?$/,
    variable: /MONGO/,
  },
  {
    word: 'redis',
    port: 6379,
    image: /^(redis(-stack(-server)?)?|valkey|keydb|dragonfly)$/,
    client:
      /^(redis|ioredis|iovalkey|bull|bullmq|bee-queue|@(redis\/client|keyv\/redis|fastify\/redis)|cache-manager-(io)?redis.*)$/,
    scheme: 'redis',
    schemes: /^rediss?$/,
    variable: /REDIS|VALKEY/,
  },
  {
    word: 'rabbitmq',
    port: 5672,
    image: /^(rabbitmq|lavinmq)$/,
    client:
      /^(amqplib|amqp-connection-manager|rascal|rabbitmq-client|@cloudamqp\/amqp-client|@golevelup\/nestjs-rabbitmq)$/,
    scheme: 'amqp',
    schemes: /^amqps?$/,
    variable: /RABBIT|AMQP|RMQ/,
  },
  {
    word: 'kafka',
    port: 9092,
    image: /^((cp-)?kafka(-native)?|cp-server|redpanda)$/,
    client: /^(kafkajs|@platformatic\/kafka)$/,
    scheme: '',
    schemes: /^kafka$/,
    variable: /KAFKA/,
  },
  {
    word: 'mail',
    port: 587,
    image: /^(maildev|mailhog|mailpit|mailcatcher|smtp4dev|inbucket)$/,
    client: /^(nodemailer|@nestjs-modules\/mailer)$/,
    scheme: 'smtp',
    schemes: /^smtps?$/,
    variable: /SMTP|MAIL/,
  },
  {
    word: 's3',
    port: 80,
    image: /^(minio|localstack|s3mock)$/,
    client: /^(@aws-sdk\/client-s3|minio)$/,
    scheme: 'http',
    schemes: /^s3$/,
    variable: /(^|_)S3|MINIO/,
  },
]

/** Matches the images of servers that a service needs, and that seedbed does not have. */
export const UNSUPPORTED =
  /^(mssql|elasticsearch|opensearch|nats|cassandra|memcached|neo4j|clickhouse|keycloak)/

/** A server of the scenario. */
export interface Found {
  readonly kind: Kind
  readonly name: string
  readonly port: number
  /** The service that it stands for. */
  readonly service?: Service
}

/** The facts about a program that show which servers it uses. */
export interface User {
  readonly dependencies: readonly string[]
  readonly variables: Variables
  readonly sources: Sources
}

/** Returns a name that a node can have. */
export const hostName = (name: string): string =>
  name
    .replace(/^@.*\//, '')
    .replace(/[^\w.-]+/g, '-')
    .replace(/^(?![a-z])|^(?=c\d+$)/i, 'app-')

/** Returns the name of a service's image, without its registry and its version. */
export function imageName({ image, build }: Service): string {
  const from = build === undefined ? image : imageIn(build.dockerfile, build.target).from
  return basename(from).replace(/[:@].*/, '')
}

/** Returns the kind of server that a service is. A project may build the image of a mail server, and name only its Dockerfile after it. */
export function kindOf(service: Service): Kind | undefined {
  const names = [
    imageName(service),
    basename(service.build?.dockerfile ?? '').replace(/\.?Dockerfile\.?/, ''),
  ]
  return KINDS.find(({ image }) => names.some((name) => image.test(name)))
}

export const kindOfScheme = (url: string): Kind | undefined =>
  KINDS.find(({ schemes }) => schemes.test(/^([a-z+]+):\/\//.exec(url)?.[1] ?? ''))

export const isSql = ({ word }: Kind): boolean => word === 'postgres' || word === 'mysql'

/** Matches the names of variables that select the kind of SQL server, such as `DB_DIALECT`. */
export const DIALECT_NAME =
  /(^|_)(DB|DATABASE|TYPEORM|SQL)_(DIALECT|TYPE|CLIENT|DRIVER|ENGINE|CONNECTION)$|^DIALECT$/

/** Returns the server that the value of such a variable means. */
export const kindOfDialect = (value: string): Kind | undefined =>
  KINDS.filter(isSql).find(({ schemes, client }) => schemes.test(value) || client.test(value))

/** Returns the name of a service's node: the one of its host names that the code contains. */
export function nodeFor({ name, aliases }: Service, users: readonly User[]): string {
  const hosts = new Set(
    users.flatMap(({ sources }) =>
      matchesIn(sources, /(?::\/\/|@|host: *['"])([\w.-]+)/g).map(([, host]) => host),
    ),
  )
  return hostName([name, ...aliases].find((one) => hosts.has(one)) ?? name)
}

/** Returns the servers of the compose file, and those that the programs need in addition. */
export function serversFor(services: readonly Service[], users: readonly User[]): Found[] {
  const declared = services.flatMap((service): Found[] => {
    const kind = kindOf(service)
    if (kind === undefined) return []
    const isAt1025 = kind.word === 'mail' && service.ports.some(({ target }) => target === 1025)
    return [{ kind, name: nodeFor(service, users), port: isAt1025 ? 1025 : kind.port, service }]
  })
  const others = KINDS.filter((kind) => !declared.some((server) => server.kind === kind))
  return [
    ...declared,
    ...others.flatMap((kind): Found[] => {
      const urls = users
        .flatMap(({ sources }) => matchesIn(sources, /['"`]([a-z+]+:\/\/)(?:[^\s'"`@]*@)?([\w.-]*)/g))
        .filter(([, scheme]) => kindOfScheme(scheme) === kind)
      const isUsed = ({ dependencies, variables, sources }: User): boolean => {
        const given = [...variables].filter(([, value]) => value !== '')
        const hasUrl = given.some(([, value]) => kindOfScheme(value) === kind)
        // Prisma has its own clients.
        if (dependencies.includes('@prisma/client') && (hasUrl || usesPrismaWith(kind, sources))) return true
        const hasClient = ({ client }: Kind): boolean => dependencies.some((name) => client.test(name))
        // A package may bring the client along. But example files often list the URLs of databases that a project could use instead.
        if (!hasClient(kind))
          return hasUrl && isSql(kind) && declared.length === 0 && !KINDS.filter(isSql).some(hasClient)
        // A project with drivers for both SQL servers uses one of them: the one that it names, or else PostgreSQL.
        const rival = KINDS.find((one) => one !== kind && isSql(kind) && isSql(one) && hasClient(one))
        const isChosen = (one: Kind): boolean =>
          given.some(
            ([name, value]) =>
              kindOfScheme(value) === one || (DIALECT_NAME.test(name) && kindOfDialect(value) === one),
          )
        if (rival !== undefined && !isChosen(kind) && (kind.word === 'mysql' || isChosen(rival))) return false
        const isNamed = hasUrl || urls.length > 0 || given.some(([name]) => kind.variable.test(name))
        // A compose file with servers usually has all that are needed.
        return isNamed || (declared.length === 0 && kind.word !== 's3')
      }
      const host = urls
        .map(([, , one]) => one)
        .find((one) => /^(?!localhost$|host(name)?$)[a-z][\w-]*$/i.test(one))
      return users.some(isUsed) ? [{ kind, name: host ?? kind.word, port: kind.port }] : []
    }),
  ]
}

const usesPrismaWith = ({ word }: Kind, { prisma }: Sources): boolean => prisma.includes(`"${word}`)

/** Returns the name of the database that programs use in a MySQL server: by their variables, or by those of its container. */
export function databaseOf(
  { service }: Found,
  given: readonly (readonly [string, string])[],
): string | undefined {
  const names = [...given, ...(service?.environment ?? [])].map(([name, value]) =>
    /^(MYSQL|MARIADB|DB|DATABASE|TYPEORM)_(DATABASE|DB|NAME)$/.test(name)
      ? value
      : /^(?:mysql|mariadb):\/\/.*\/(.*)/.exec(value)?.[1],
  )
  return names.find((name) => name !== undefined && /^(?!(mysql|sys)$)[\w-]{1,64}$/.test(name))
}
