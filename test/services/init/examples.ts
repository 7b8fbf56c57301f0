import { type Files, shop, START, withEnv } from './written.js'

/** A project, and a text that its scenario has only with the rule. After `not`, it has the text only without the rule. */
type Example = readonly [files: Files, text: string] | readonly [files: Files, not: 'not', text: string]

const PLACEHOLDER = "'seedbed-placeholder-0123456789ab'"
const compose = (...services: string[]): Files => ({
  'compose.yaml': `services:\n${services.map((one) => `  ${one}\n`).join('')}`,
})
const code = (text: string, ...dependencies: string[]): Files => ({
  ...shop(START, ...dependencies),
  'server.js': text,
})
/** A package whose start should lead to run.js. */
const starting = (start: string, ...dependencies: string[]): Files => ({
  ...shop({ start, go: 'node run.js' }, ...dependencies),
  'run.js': '',
})
const RUNS = "file: 'run.js', cwd"
/** A package with PostgreSQL, in which only a.js should be a set-up step. */
export const scripts = (own: object, ...dependencies: string[]): Files => ({
  ...shop({ ...START, ...own }, 'pg', ...dependencies),
  'a.js': '',
  'b.js': '',
})
/** A package that starts a dependency, which has these clients through a second package. */
const product = (...clients: string[]): Files => ({
  ...shop({ start: 'cms start' }, 'cms'),
  'node_modules/cms/package.json': { bin: 'cli.js', dependencies: { core: '1' } },
  'node_modules/core/package.json': {
    optionalDependencies: Object.fromEntries(clients.map((one) => [one, '1'])),
  },
})
const STEP = "setUp: ['a.js']"
const TWO_PROGRAMS = (environment: string): Files =>
  compose(
    `api: { build: ., environment: [${environment}] }`,
    "stock: { build: ., container_name: store, ports: ['81:80'] }",
  )

/** One example for each rule, by its name. */
export const EXAMPLES: Readonly<Record<string, Example>> = {
  // Files
  'folder-of-copies': [{ 'vendor/a.js': 'process.env.JWT_SECRET' }, 'not', 'JWT'],
  'folder-of-tests': [{ 'test/a.js': 'process.env.JWT_SECRET' }, 'not', 'JWT'],
  'example-file': [{ 'env.sample': 'A=b' }, "A: 'b'"],
  'folder-of-settings': [{ 'configs/.env.example': 'A=b' }, "A: 'b'"],
  'example-of-other-stage': [{ '.env.ci.example': 'A=ci', '.env.latest.example': 'A=b' }, "A: 'b'"],
  'variable-of-container': [{ Dockerfile: 'FROM node\nENV NPM_CONFIG_LOGLEVEL=warn' }, 'not', 'NPM_'],
  'empty-env-file': [shop(START, 'dotenv'), "files: { '.env': '' }"],
  'folder-of-volume': [
    compose('api: { build: ., volumes: [data:/var/shop], environment: [A=/var/shop/a] }'),
    '/var/shop/.keep',
  ],
  'folder-of-sqlite': [withEnv('A=/data/shop.sqlite'), '/data/.keep'],

  // Programs
  'start-of-dockerfile': [{ Dockerfile: 'FROM node\nCMD ["node", "run.js"]', 'run.js': '' }, RUNS],
  'start-script': [starting('node run.js'), RUNS],
  'start-of-procfile': [{ ...shop({}), Procfile: 'web: node run.js', 'run.js': '' }, RUNS],
  'tool-for-pages': [starting('node run.js & serve public', 'serve'), RUNS],
  'tool-for-packages': [starting('node run.js & jest', 'jest'), RUNS],
  'library-of-service': [
    {
      'package.json': { workspaces: ['a', 'b'] },
      'a/package.json': { scripts: START },
      'a/server.js': '',
      'b/package.json': { scripts: { dev: 'unknown' }, dependencies: { koa: '1' } },
      'b/app.js': '',
    },
    'b/app.js',
  ],
  'library-of-page': [
    {
      ...compose('api: { build: . }', 'web: { build: web }'),
      'web/package.json': { dependencies: { vue: '1' } },
      'web/index.js': '',
    },
    'not',
    'web/index.js',
  ],
  'missing-server': [compose('search: { image: elasticsearch }'), 'seedbed has no server for search'],
  'shell-keyword': [starting('if true; then node run.js; fi'), RUNS],
  'needless-command': [starting('node run.js & eslint .', 'eslint'), RUNS],
  wrapper: [starting('cross-env A=1 node run.js'), RUNS],
  'package-manager': [{ ...starting('yarn go'), Dockerfile: 'FROM node\nCMD pnpm go' }, RUNS],
  bun: [starting('bun run go'), RUNS],
  'waits-for-server': [starting('./wait-for-it.sh db:5432 -- node run.js'), RUNS],
  shell: [starting('bash -c "node run.js"'), RUNS],
  'several-commands': [starting('concurrently "tsc -w" npm:go'), RUNS],
  runner: [starting('tsx watch run.js'), RUNS],
  'nest-start': [{ ...starting('nest start'), 'nest-cli.json': { sourceRoot: '.', entryFile: 'run' } }, RUNS],
  'typeorm-variant': [
    scripts({ migrate: 'typeorm-ts-node-commonjs migration:run' }, 'typeorm'),
    "typeorm/cli.js', args: ['migration:run']",
  ],
  'next-start': [starting('next dev', 'next'), "args: ['start']"],
  'fastify-without-watch': [starting('fastify start -w run.js', 'fastify'), "args: ['start', 'run.js']"],
  'preloaded-compiler': [
    { ...starting('node -r dotenv/config run.js'), 'node_modules/dotenv/config.js': '' },
    RUNS,
  ],
  'node-run': [starting('node --run go'), RUNS],
  'nodemon-exec': [{ ...starting('nodemon'), 'nodemon.json': { exec: 'node run.js' } }, RUNS],
  'adonis-ace': [
    { ...starting('node ace serve --hmr'), 'ace.js': '', 'bin/server.ts': '' },
    "file: 'bin/server.ts'",
  ],
  'prisma-seed': [
    {
      ...scripts({ seed: 'prisma db seed' }, 'prisma'),
      'prisma.config.ts': "  migrations: { seed: 'tsx a.js' }",
    },
    STEP,
  ],
  'runner-of-command': [
    scripts({ migrate: 'node node_modules/.bin/knex migrate:up' }, 'knex'),
    'knex/cli.js',
  ],

  // Set-up
  migrates: [scripts({ 'db:migrate': 'node a.js', emigrate: 'node b.js' }), STEP],
  'creates-tables': [scripts({ 'db:init': 'node a.js' }), STEP],
  seeds: [scripts({ 'db:seed': 'node a.js', seedbed: 'node b.js' }), STEP],
  'writes-migrations': [scripts({ 'migrate:new': 'node b.js', 'migrate:apply': 'node a.js' }), STEP],
  'undoes-migrations': [scripts({ 'migrate:undo': 'node b.js', 'migrate:apply': 'node a.js' }), STEP],
  'leaves-database': [scripts({ 'migrate:test': 'node b.js', 'migrate:apply': 'node a.js' }), STEP],
  'native-migrator': [scripts({ migrate: 'prisma migrate deploy' }, 'prisma'), 'starts a native program'],
  'knex-without-script': [{ ...scripts({}, 'knex'), 'knexfile.js': '' }, "args: ['migrate:latest']"],
  'sequelize-without-script': [
    { ...scripts({}, 'sequelize-cli', 'sequelize'), 'migrations/1.js': '' },
    "args: ['db:migrate']",
  ],
  'pg-migrate-without-script': [{ ...scripts({}, 'node-pg-migrate'), 'migrations/1.js': '' }, "args: ['up']"],
  'migrate-mongo-without-script': [
    { ...shop(START, 'mongodb', 'migrate-mongo'), 'migrate-mongo-config.js': '' },
    "args: ['up']",
  ],
  'adonis-without-script': [
    { ...scripts({}, '@adonisjs/lucid'), 'bin/console.ts': '', 'database/migrations/1.ts': '' },
    "{ file: 'bin/console.ts', args: ['migration:run', '--force'] }",
  ],
  'mikro-orm-without-script': [
    { ...scripts({}, '@mikro-orm/cli', 'mikro-orm'), 'src/migrations/1.ts': '' },
    "args: ['migration:up']",
  ],
  'mikro-orm-seeders': [
    { ...scripts({}, '@mikro-orm/seeder', 'mikro-orm'), 'src/DatabaseSeeder.ts': '' },
    "args: ['seeder:run']",
  ],
  'typeorm-seeders': [{ ...scripts({}, 'typeorm-extension'), 'src/seeds/1.ts': '' }, "args: ['seed:run']"],
  'seed-of-prisma': [
    {
      ...scripts({}),
      'package.json': { scripts: START, dependencies: { pg: '1' }, prisma: { seed: 'node a.js' } },
    },
    STEP,
  ],
  'seed-of-tool': [{ ...scripts({}, 'knex'), 'db/seeds/index.js': '' }, "args: ['seed:run']"],
  'seed-file': [{ ...scripts({}), 'prisma/seed.ts': '' }, "setUp: ['prisma/seed.ts']"],
  'drizzle-without-migrations': [
    { ...scripts({ migrate: 'node a.js' }, 'drizzle-kit'), 'drizzle.config.ts': '' },
    "setUp: [ { file: 'node_modules/drizzle-kit/cli.js', args: ['push', '--force', '--config', 'drizzle.config.ts'] } ]",
  ],
  'prisma-without-migrations': [
    { ...scripts({}), 'prisma/schema.prisma': 'provider = "postgresql"' },
    '--from-empty --to-schema prisma/schema.prisma',
  ],
  'script-of-other-script': [scripts({ 'pre:seed': 'node b.js', 'seed:rows': 'node a.js' }), STEP],
  'script-of-other-database': [
    scripts({ 'seed:document': 'node b.js', 'seed:relational': 'node a.js' }),
    STEP,
  ],
  'script-that-applies': [scripts({ migrate: 'node b.js', 'migrate:up': 'node a.js' }), STEP],
  'direction-up': [scripts({ migrate: 'db-migrate' }, 'db-migrate'), "args: ['up']"],
  'migrates-at-start': [
    { ...code("import 'drizzle-orm/node-postgres/migrator'", 'pg'), 'drizzle/1.sql': '' },
    'postgres()',
  ],
  'folder-of-migrations': [{ ...scripts({}), 'db/migrations/1/up.sql': '' }, "schema: 'db/migrations'"],
  'file-with-schema': [{ ...scripts({}), 'definitions.sql': '', 'tables.sql': '' }, "schema: 'tables.sql'"],

  // Servers
  image: [compose("cache: { image: 'docker.io/bitnami/valkey:8' }"), 'cache: redis()'],
  'named-dockerfile': [
    compose('post: { build: { context: mail, dockerfile: maildev.Dockerfile } }'),
    'post: mailbox()',
  ],
  'prisma-provider': [
    { ...shop(START, '@prisma/client'), 'schema.prisma': 'provider = "mysql"' },
    'mysql: mysql()',
  ],
  'url-without-driver': [withEnv('A=mysql://localhost/app'), 'mysql: mysql()'],
  'one-sql-server': [shop(START, 'mysql2', 'pg'), 'not', 'mysql()'],
  'client-and-name': [
    { ...withEnv('REDIS_HOST=localhost', 'ioredis'), ...compose('db: { image: postgres }') },
    'redis: redis()',
  ],
  'dialect-of-product': [
    { ...product('pg', 'mysql2'), '.env.example': 'DB_CLIENT=mysql2' },
    'mysql: mysql()',
  ],
  'address-for-dependency': [{ ...product('nodemailer'), '.env.example': 'SMTP_HOST=a' }, 'mail: mailbox()'],
  'only-database-of-product': [product('pg'), 'postgres: postgres()'],
  'dialect-in-code': [code("({ type: 'mysql' })", 'pg', 'mysql2'), 'mysql: mysql()'],
  'database-elsewhere': [
    { ...shop(START, 'pg'), ...compose('cache: { image: redis }') },
    'postgres: postgres()',
  ],
  'client-alone': [shop(START, 'kafkajs'), 'kafka: kafka()'],

  // Variables
  'read-by-name': [code("config.get('REDIS_HOST')", 'ioredis'), "REDIS_HOST: 'redis'"],
  'read-by-destructuring': [code('const { REDIS_HOST } = process.env', 'ioredis'), "REDIS_HOST: 'redis'"],
  'read-by-schema': [code('z.object({\n  REDIS_HOST: z.string()\n})', 'ioredis'), "REDIS_HOST: 'redis'"],
  'call-of-client': [code('amqp.connect(process.env.BUS)', 'amqplib'), "BUS: 'amqp://rabbitmq:5672'"],
  'call-of-any-sql': [
    code('new Sequelize(process.env.STORE)', 'mysql2'),
    "STORE: 'mysql://root:root@mysql:3306/app'",
  ],
  'url-name': [withEnv('REDIS_DSN=', 'ioredis'), "REDIS_DSN: 'redis://redis:6379'"],
  'brokers-name': [withEnv('KAFKA_BROKERS=a:1,b:2', 'kafkajs'), "KAFKA_BROKERS: 'kafka:9092'"],
  'host-name': [withEnv('SMTP_SERVER=a', 'nodemailer'), "SMTP_SERVER: 'mail'"],
  'port-name': [withEnv('DB_PORT=1', 'pg'), "DB_PORT: '5432'"],
  'user-name': [withEnv('DB_USER=', 'mysql2'), "DB_USER: 'root'"],
  'password-name': [withEnv('DB_PASS=', 'mysql2'), "DB_PASS: 'root'"],
  'database-name': [withEnv('DB_NAME=', 'mysql2'), "DB_NAME: 'app'"],
  'joined-words': [withEnv('DBHOST=a', 'pg'), "DBHOST: 'postgres'"],
  'other-address': [withEnv('MAIL_FROM_ADDRESS=a@b.c', 'nodemailer'), "'a@b.c'"],
  'other-port': [withEnv('MAIL_CLIENT_PORT=1080', 'nodemailer'), "'1080'"],
  'server-in-name': [withEnv('VALKEY_HOST=a', 'ioredis'), "VALKEY_HOST: 'redis'"],
  'database-in-name': [
    withEnv('DB_HOST=a\nDYNAMO_DB_HOST=a', 'pg'),
    "DB_HOST: 'postgres', DYNAMO_DB_HOST: 'a'",
  ],
  'server-at-address': [withEnv('CACHE_HOST=localhost\nCACHE_PORT=6379', 'ioredis'), "CACHE_HOST: 'redis'"],
  'value-to-fill-in': [withEnv('DB_USER=<user>', 'mysql2'), "DB_USER: 'root'"],
  'url-of-server': [withEnv('CACHE=rediss://:a@b/2', 'ioredis'), "CACHE: 'redis://redis:6379/2'"],
  dialect: [withEnv('DB_CLIENT=pg', 'mysql2'), "DB_CLIENT: 'mysql2'"],
  'url-of-program': [TWO_PROGRAMS('STOCK=http://localhost:81/a'), "STOCK: 'http://stock:80/a'"],
  'url-of-other-product': [withEnv('DATABASE_URL=file:./dev.db', 'pg'), "'file:./dev.db'"],
  'host-as-url': [withEnv('REDIS_URL=cache:1', 'ioredis'), "REDIS_URL: 'redis:6379'"],
  'server-url': [withEnv('DATABASE_URL=', 'mongoose'), "'mongodb://mongodb:27017/app'"],
  'server-list': [withEnv('KAFKA_BROKERS=["a:1"]', 'kafkajs'), '["kafka:9092"]'],
  'server-host': [withEnv('PGHOST=a', 'pg'), "NODE_ENV: 'development', PGHOST: 'postgres'"],
  'server-port': [withEnv('MYSQLPORT=1', 'mysql2'), "MYSQLPORT: '3306'"],
  'required-login': [withEnv('REDIS_PASSWORD=a', 'redis'), "REDIS_PASSWORD: ''"],
  'user-for-required-password': [code("process.env.MONGO_USER || ''", 'mongodb'), "MONGO_USER: 'root'"],
  'usual-login': [withEnv('DB_PASSWORD=', 'pg'), "DB_PASSWORD: 'postgres'"],
  'no-invented-login': [withEnv('REDIS_PASSWORD=', 'ioredis'), "REDIS_PASSWORD: ''"],
  'host-of-program': [TWO_PROGRAMS('STOCK_HOST=store'), "STOCK_HOST: 'stock'"],
  'value-stays': [withEnv('PORT=80'), "PORT: '80'"],
  'own-port': [withEnv('PORT='), "PORT: '3000'"],
  'private-value': [{ '.env': 'SALT_ROUNDS=12' }, 'not', 'SALT_ROUNDS'],
  'node-env': [withEnv('NODE_ENV='), "NODE_ENV: 'development'"],
  'token-lifetime': [withEnv('JWT_EXPIRES_IN='), "'3600000'"],
  'salt-rounds': [withEnv('SALT_ROUNDS='), "SALT_ROUNDS: '4'"],
  secret: [code('process.env.JWT_SECRET'), `JWT_SECRET: ${PLACEHOLDER}`],
  'variable-of-definition': [
    withEnv('S3_BUCKET=photos\nAWS_REGION=', 'minio'),
    "S3_BUCKET: 'photos', AWS_REGION: 'us-east-1'",
  ],
}
