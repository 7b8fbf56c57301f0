import { defineServer, option, type Server } from 'seedbed/server'
import { scriptsOf, sqlOption } from '../common/migrations.js'
import { optionsOfContainer } from './container.js'
import { mysqlData } from './data.js'
import { mysqlMessages } from './describe.js'
import { type Edition, editions, missing } from './installation.js'
import { MysqlNode, type NodeSettings } from './node.js'
import { checkedSettings } from './settings.js'
import { templateOf } from './template.js'

/** Options of `mysql`. @public */
export interface MysqlOptions {
  /** SQL that creates the tables, the path of a `.sql` file with it, a folder of SQL migrations such as `./drizzle`, or a list of these. Default: none. */
  readonly schema?: string | URL | readonly (string | URL)[]
  /** SQL that runs after `schema`, in the same forms. Default: none. */
  readonly seedData?: string | URL | readonly (string | URL)[]
  /** The name of the database that contains the schema. A client that names an unknown database gets a new one with the same schema. Default: `app`. */
  readonly database?: string
  /** The port on which the server listens. Default: 3306. */
  readonly port?: number
  /** Settings of the server, such as `{ transaction_isolation: 'READ-COMMITTED' }`. Default: its own, with the character set utf8mb4. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>
  /** The server to use: `'mariadb'`, `'mysql'`, a major version such as `8`, or the folder that contains it. Default: `true`, the first one that is found. */
  readonly server?: true | number | string
}

const isDatabaseName = (name: unknown): boolean =>
  typeof name === 'string' && /^(?!(mysql|sys|(information|performance)_schema)$)[\w-]{1,64}$/i.test(name)

/**
 * Returns a node that runs an installed MariaDB or MySQL, on Linux. Programs connect with their usual driver. The seed decides how their transactions race: lock
 * waits, deadlocks and lost updates.
 *
 * The first database of a project takes a few seconds to create.
 *
 * @throws InputError when no server is installed, a file does not exist, or the server rejects a statement or a setting
 *
 * @example
 * ```typescript
 * import { mysql } from 'seedbed/mysql'
 * import { programs } from 'seedbed/node'
 *
 * const servers = programs(
 *   { orders: './orders.js', db: mysql({ schema: './schema.sql', seedData: "INSERT INTO stock VALUES ('book', 10)" }) },
 *   { env: { DATABASE_URL: 'mysql://root@db/app' } },
 * )
 * ```
 * @public
 */
export const mysql: Server<MysqlOptions> = defineServer({
  name: 'mysql',
  options: {
    schema: sqlOption,
    seedData: sqlOption,
    database: option.other(
      'app',
      'a name of up to 64 letters, digits, "_" and "-", other than those of the server\'s own databases',
      isDatabaseName,
    ),
    port: option.port(3306),
    settings: option.other<NonNullable<MysqlOptions['settings']>>(
      {},
      "an object such as { transaction_isolation: 'READ-COMMITTED' }",
      (settings) => typeof settings === 'object' && settings !== null && !Array.isArray(settings),
    ),
    server: option.other<NonNullable<MysqlOptions['server']>>(
      true,
      "true, 'mariadb', 'mysql', a major version or a folder",
      (server) => server === true || typeof server === 'string' || Number.isInteger(server),
    ),
  },
  prepare(given, locate): NodeSettings {
    const scripts = (['schema', 'seedData'] as const).flatMap((name) =>
      scriptsOf(`mysql.${name}`, given[name] ?? [], (file) => locate(name, file)),
    )
    const contents = { database: given.database, scripts, settings: checkedSettings(given.settings) }
    const available = editions(given.server)
    if (available.length === 0) throw missing(given.server)
    const templates = new Map<Edition, string>()
    const templateFor = (edition: Edition): string => {
      if (!templates.has(edition)) templates.set(edition, templateOf(edition, contents))
      return templates.get(edition)!
    }
    // Errors in the statements are reported before a run.
    templateFor(available[0])
    return { ...contents, port: given.port, editions: available, templateFor }
  },
  create: (env, settings) => new MysqlNode(env, settings),
  messages: mysqlMessages,
  data: mysqlData,
  argument: { example: 'schema.sql', isPath: true, options: (schema) => ({ schema }) },
  env: (host, { port, database }) => ({
    DATABASE_URL: `mysql://root@${host}:${port}/${database}`,
    MYSQL_HOST: host,
    MYSQL_PORT: String(port),
    MYSQL_USER: 'root',
    MYSQL_DATABASE: database,
  }),
  init: {
    images: ['mysql', 'mysql-server', 'mariadb', 'percona', 'percona-server'],
    packages: [
      'mysql2',
      'mysql',
      'mariadb',
      'loopback-connector-mysql',
      '@prisma/adapter-mariadb',
      '@fastify/mysql',
      '@mikro-orm/mysql',
      '@mikro-orm/mariadb',
    ],
    schemes: ['mysql', 'mariadb'],
    variables: ['MYSQL', 'MARIADB', 'MARIA'],
    calls: ['mysql.createPool', 'mysql.createConnection', 'mysql2.createPool', 'mysql2.createConnection'],
    database: 'sql',
    login: { user: 'root', password: 'root', database: 'app' },
    url: (address, { scheme = 'mysql', database = 'app' }) => `${scheme}://root:root@${address}/${database}`,
    options(project) {
      const { databases, sql } = project
      const database = databases.find(isDatabaseName) ?? 'app'
      return {
        ...(database !== 'app' && { database }),
        ...(sql.length > 0 && { schema: sql.length === 1 ? sql[0] : sql }),
        ...optionsOfContainer(project),
      }
    },
  },
})
