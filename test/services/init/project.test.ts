import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { interpolateVariables } from '../../../src/engine/input/index.js'
import { code, comment } from '../../../src/services/init/code.js'
import { shop, written } from './written.js'

describe('programs', () => {
  it.each([
    ['node dist/main', "file: 'src/main.ts'"],
    ['nest start --watch', "file: 'src/main.ts'"],
    [
      'tsc && cross-env A=1 nodemon -L --watch src server.js --inspect | pino-pretty',
      "file: 'server.js', cwd: '.', env: { NODE_ENV: 'development', A: '1' }",
    ],
    ['nodemon --exec "ts-node -r tsconfig-paths/register" src/main.ts', "file: 'src/main.ts', cwd"],
    [
      'dotenv -e .env -- tsx watch src/main.ts --port ${PORT:-80}',
      "file: 'src/main.ts', args: ['--port', '80']",
    ],
    ['node -r dotenv/config -r ./trace.js server', "file: 'server.js', preload: ['trace.js']"],
    ['yarn serve -- b', "file: 'server.js', args: ['a', 'b']"],
    ['sh run.sh', "file: 'server.js', args: ['a']"],
    ['pm2-runtime start ecosystem.config.js', "file: 'src/main.ts'"],
  ])('follow the command %s', async (start, expected) => {
    const files = {
      'src/main.ts': '',
      'trace.js': '',
      'run.sh': '#!/bin/sh\nset -e\nexec npm run serve\n',
      'ecosystem.config.js': "module.exports = { apps: [{ script: 'dist/main.js' }] }",
    }
    expect(await written({ ...shop({ start, serve: 'node server.js a' }), ...files })).toContain(expected)
  })

  it('are the workspaces that start a service', async () => {
    const text = await written({
      'package.json': { workspaces: ['apps/*'], scripts: { start: 'turbo start' } },
      'apps/api/package.json': { scripts: { start: 'node .' }, main: 'a.js' },
      'apps/api/a.js': '',
      'apps/library/package.json': { main: 'a.js' },
      'apps/library/a.js': '',
    })
    expect(text).toContain("api: { file: 'apps/api/a.js', cwd: 'apps/api'")
    expect(text).not.toContain('library')
  })

  it('are found by the name of their file if scripts only call each other', async () => {
    await expect(
      written({ ...shop({ start: 'npm run dev', dev: 'npm start' }), 'server.js': '' }),
    ).resolves.toContain("file: 'server.js'")
  })
})

it('sets the variables that the code needs for its servers', async () => {
  const text = await written({
    ...shop({ start: 'node server.js' }, 'mongoose', 'redis'),
    '.env.example': 'MONGO_PASSWORD=\nREDIS_URL=cache\nREDIS_PASSWORD=a\n',
    'server.js': 'mongoose.connect(process.env.store); sign(process.env.JWT_SECRET, process.env.LEVEL)',
  })
  expect(text).toContain(
    "MONGO_PASSWORD: 'mongodb-password', REDIS_URL: 'redis', REDIS_PASSWORD: '', JWT_SECRET: 'seedbed-placeholder-0123456789ab', store: 'mongodb://mongodb:27017/app' } }, mongodb: mongodb({ password: 'mongodb-password' })",
  )
})

it('runs a workspace in its folder, leaves a web page out, and makes a job a set-up step', async () => {
  const text = await written({
    'package.json': { workspaces: ['apps/*'] },
    'compose.yaml': `services:
  api: { build: ., command: node apps/api/dist/main.js }
  web: { build: apps/web }
  migrate: { build: ., command: node apps/api/migrate.js }`,
    'apps/api/package.json': {},
    'apps/api/src/main.ts': '',
    'apps/api/migrate.js': '',
    'apps/web/package.json': { dependencies: { 'react-dom': '1' } },
    'apps/web/src/index.js': '',
  })
  expect(text).toContain(
    "programs({ api: { file: 'apps/api/src/main.ts', cwd: 'apps/api', setUp: ['apps/api/migrate.js'], env: { NODE_ENV: 'development' } } })",
  )
})

it('gives a program a .env file and the folders of its volumes', async () => {
  const compose =
    'services:\n  api: { build: ., volumes: [data:/var/shop], environment: [STORE=/var/shop/a.bin] }'
  const text = await written({ ...shop({ start: 'node server.js' }, 'dotenv'), 'compose.yaml': compose })
  expect(text).toContain("files: { '.env': '', '/var/shop/.keep': '' }")
})

describe('set-up', () => {
  it('has the scripts that migrate and seed, and none that write or undo migrations', async () => {
    const scripts = {
      start: 'node server.js',
      'migrate:make': 'knex migrate:make',
      'migrate:down': 'knex migrate:down',
      migrate: 'knex migrate:latest',
      seed: 'node seed.js',
    }
    expect(await written({ ...shop(scripts, 'knex', 'pg'), 'seed.js': '' })).toContain(
      "setUp: [{ file: 'node_modules/knex/cli.js', args: ['migrate:latest'] }, 'seed.js']",
    )
  })

  it("gives Prisma's migrations to PostgreSQL", async () => {
    const text = await written({
      ...shop({ start: 'prisma migrate deploy && node server.js' }, 'prisma', '@prisma/client'),
      'prisma/schema.prisma': 'datasource db {\n provider = "postgresql"\n}',
      'prisma/migrations/1_init/migration.sql': '',
    })
    expect(text).toContain("postgres: postgres({ schema: 'prisma/migrations' })")
    expect(text).not.toContain('setUp')
  })
})

describe('the SQL server', () => {
  const withEnv = (env: string, ...dependencies: string[]): Promise<string> =>
    written({ ...shop({ start: 'node server.js' }, ...dependencies), '.env.example': env, 'schema.sql': '' })

  it('is MySQL with its driver, and gets the name of the database', async () => {
    const text = await withEnv('DB_HOST=localhost\nDB_USER=\nDB_NAME=shop\nDB_DIALECT=mysql', 'mysql2', 'pg')
    expect(text).toContain("DB_HOST: 'mysql', DB_USER: 'root', DB_NAME: 'shop', DB_DIALECT: 'mysql'")
    expect(text).toContain("mysql: mysql({ database: 'shop', schema: 'schema.sql' })")
    expect(text).not.toContain('postgres')
  })

  it('decides the dialect', async () => {
    expect(await withEnv('DEV_DB_DIALECT=mysql', 'pg')).toContain("DEV_DB_DIALECT: 'postgres'")
  })

  it('follows a URL if the driver is no direct dependency', async () => {
    const text = await withEnv('DATABASE_URL=mysql://a:b@localhost:3306/shop')
    expect(text).toContain("DATABASE_URL: 'mysql://root:root@mysql:3306/shop'")
  })
})

const ENV = 'DB_HOST=localhost\nDB_PORT=5433\nGREETING=a b\nCACHE=redis://:pw@localhost:6379/1\n'
const COMPOSE = `services:
  api:
    build: .
    env_file: .env
    environment:
      LEVEL: info
      VERSION: '1.10'
  db:
    image: postgres
    ports: ['5433:5432']
  cache:
    image: redis
`
const project = (env: string | Buffer, compose: string | Buffer): Promise<string> =>
  written({ '.env.example': env, 'compose.yaml': compose })
const windows = (text: string): string => `\uFEFF${text.replaceAll('\n', '\r\n')}`

describe('compose and .env files', () => {
  it('give the variables, with the addresses of the nodes', async () => {
    expect(await project(ENV, COMPOSE)).toContain(
      "DB_HOST: 'db', DB_PORT: '5432', GREETING: 'a b', CACHE: 'redis://cache:6379/1', LEVEL: 'info', VERSION: '1.10' } }, db: postgres(), cache: redis()",
    )
  })

  it.each([
    ['BOM and CRLF', windows(ENV), windows(COMPOSE)],
    ['Latin-1 in a comment', Buffer.from(`# café\n${ENV}`, 'latin1'), COMPOSE],
    ['UTF-16', Buffer.from(windows(ENV), 'utf16le'), Buffer.from(windows(COMPOSE), 'utf16le')],
    [
      'export, quotes and comments',
      `# a\n\nexport DB_HOST="localhost" # b\n DB_PORT = '5433'\nGREETING=\${NONE:-a b}\nCACHE=redis://:p$w@\${DB_HOST}:6379/1`,
      COMPOSE,
    ],
    [
      'a list of variables',
      ENV,
      COMPOSE.replace(
        "LEVEL: info\n      VERSION: '1.10'",
        '- LEVEL=info\n      - "VERSION=1.10"\n      - OF_SHELL',
      ),
    ],
    [
      'anchors and merge keys',
      ENV,
      `x-common: &common\n  LEVEL: info\n${COMPOSE.replace('LEVEL: info', '<<: *common')}`,
    ],
    [
      'references',
      ENV,
      COMPOSE.replace('info', '${LEVEL:-${OTHER-info}}').replace('5433', '${DB_PORT:?needed}'),
    ],
    [
      'long forms',
      ENV,
      COMPOSE.replace('build: .', 'build: { context: . }')
        .replace(' .env', ' [{ path: .env, required: false }]')
        .replace("'5433:5432'", '{ target: 5432, published: 5433 }'),
    ],
  ])('give the same scenario with %s', async (_, env, compose) => {
    expect(await project(env, compose)).toBe(await project(ENV, COMPOSE))
  })

  it.each([
    ['A=1\nnot a variable\n', COMPOSE, '.env.example, line 2: expected NAME=value'],
    ['A=1\nB="open\nC="c"\n', COMPOSE, '.env.example, line 2: the value of B has no closing quote'],
    [ENV, COMPOSE.replace('    build', '\tbuild'), 'compose.yaml, line 3: this is not valid YAML: Tabs'],
    [ENV, COMPOSE.replace('info', '*level'), 'compose.yaml, line 6: there is no anchor &level'],
    [ENV, COMPOSE.replace('info', '${LEVEL'), 'compose.yaml, line 6: expected ${NAME}'],
    [ENV, COMPOSE.replace('info', '[a]'), 'compose.yaml, line 6: expected a list of NAME=value'],
    [ENV, COMPOSE.replace('image: redis', 'extends: cache'), 'compose.yaml, line 12: "cache" extends itself'],
    [ENV, COMPOSE.replace(' info', '\u00A0info'), 'compose.yaml, line 6: found a no-break space'],
    [ENV, '', 'compose.yaml, line 1: expected a map with the key "services"'],
  ])('are refused with file, line and cause: %#', async (env, compose, message) => {
    await expect(project(env, compose)).rejects.toThrow(message)
  })

  it('leave the values of a private file out', async () => {
    const text = await written({
      '.env':
        'API_KEY=hunter1\nOTHER=hunter2\nDB_PASSWORD=hunter3\nDATABASE_URL=postgres://hunter4:hunter5@hunter6.com/hunter7\n',
      'compose.yaml': COMPOSE.replace('info', '${OTHER}'),
    })
    expect(text).not.toContain('hunter')
    expect(text).toContain("envFile: '.env'")
    expect(text).toContain("DATABASE_URL: 'postgres://postgres:postgres@db:5432/postgres'")
  })

  it.each([
    ['${A:+x}${E:+y}${E+z}', 'xz'],
    ['${E:-x}${E-y}', 'x'],
    ['$A$$A $', 'a$A $'],
    ['${}', undefined],
  ])('replace the references in %s', (text, expected) => {
    expect(interpolateVariables(text, (name) => ({ A: 'a', E: '' })[name])).toBe(expected)
  })
})

it('names the line of an error in package.json', async () => {
  await expect(written({ 'package.json': '{\n"name": "a"\n"main": "b"\n}' })).rejects.toThrow(
    'package.json, line 3: this is not JSON',
  )
})

it('keeps text as text in code', () => {
  const text = '\'"`${a}\\\n\r\u2028*/\u001b'
  const value = Object.fromEntries([
    [text, [text]],
    ['__proto__', text],
  ]) as object
  expect(runInNewContext(`${comment(text)}\nJSON.stringify(${code(value)})`)).toBe(JSON.stringify(value))
})
