import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { folder, seedbed, warm } from '../command.js'

const server = `const { readFileSync } = require('node:fs')
const { connect } = require('node:net')
require('node:http').createServer((request, response) => {
  if (request.url === '/health') return response.end('up')
  if (request.method !== 'GET' || request.url !== '/items') return response.writeHead(404).end()
  const items = readFileSync('items.json')
  const socket = connect(6379, process.env.REDIS_HOST, () => socket.write('*2\\r\\n$4\\r\\nINCR\\r\\n$1\\r\\nn\\r\\n'))
  socket.on('data', () => (socket.end(), response.end(items)))
}).listen(8080)
`

function project(files: Readonly<Record<string, string>> = {}): string {
  const cwd = folder()
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  const all = {
    'package.json': JSON.stringify({
      name: 'shop',
      scripts: { start: 'node migrate.cjs && node server.cjs' },
    }),
    'compose.yaml': 'services:\n  cache:\n    image: redis\n',
    'migrate.cjs': "require('node:fs').writeFileSync('items.json', '[]')\n",
    'server.cjs': server,
    ...files,
  }
  for (const [name, text] of Object.entries(all)) writeFileSync(join(cwd, name), text)
  return cwd
}

/** Returns the files of a service with one route behind `check`, which gets the bearer token and may use `verify`. */
const behind = (check: string, env = ''): Record<string, string> => ({
  'compose.yaml': 'services: {}\n',
  '.env.example': env,
  'server.cjs': `const { createPublicKey, verify: isSigned } = require('node:crypto')
const get = (url) => new Promise((resolve, reject) =>
  require(url.split(':')[0]).get(url, (answer) => resolve(require('node:stream/consumers').json(answer))).on('error', reject))
function verify(token, { keys: [key] }, iss, aud) {
  const [head, body, signature] = token.split('.')
  const claims = JSON.parse(Buffer.from(body, 'base64url'))
  return isSigned('sha256', Buffer.from(head + '.' + body), createPublicKey({ key, format: 'jwk' }), Buffer.from(signature, 'base64url'))
    && claims.iss === iss && (aud === undefined || [claims.aud].flat().includes(aud))
}
const { A, B } = process.env
const check = ${check}
require('node:http').createServer(async ({ url, headers: { authorization } }, response) => {
  const isAllowed = url === '/health' || (authorization && (await check(authorization.slice(7)).catch(() => false)))
  response.writeHead(isAllowed ? 200 : 401).end(url === '/health' ? 'up' : '')
}).listen(8080)`,
})

it('writes a scenario with a request that does work, and overwrites nothing', async () => {
  const cwd = project({ 'shop.scenario.mjs': '// mine' })
  const { code, stdout } = await seedbed(['init'], cwd)
  expect(stdout).toMatch(/shop +GET \/items +clients +200 ×\d+.*\n\nshop · works without faults/)
  expect(stdout).toMatch(/npx seedbed races shop-2\.scenario\.mjs\n$/)
  expect(code).toBe(0)
  expect(readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8')).toBe('// mine')
  expect(readFileSync(join(cwd, 'shop-2.scenario.mjs'), 'utf8')).toContain("setUp: ['./migrate.cjs']")
  expect(readdirSync(cwd)).not.toContain('items.json')
  expect((await warm(['init', '--out', 'shop.scenario.mjs'], cwd)).code).toBe(2)
})

describe('seedbed init', () => {
  it('allows exits only for a program that exits until it can start', async () => {
    const cwd = project({
      'compose.yaml': 'services: {}\n',
      'late.cjs': `const fs = require('node:fs')
if (!fs.existsSync('tried')) (fs.writeFileSync('tried', ''), process.exit(1))
require('node:http').createServer((_, response) => response.end()).listen(80)`,
      'calm.cjs': "require('node:http').createServer((_, response) => response.end()).listen(81)",
    })
    const { code, stdout } = await warm(['init', 'late.cjs', 'calm.cjs'], cwd)
    expect(code, stdout).toBe(0)
    expect(readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8')).toMatch(
      /late: \{[^]*mayExit: true[^]*calm: (?![^]*mayExit)/,
    )
  })

  it('comments out a step that fails, shows its output, and does not pass', async () => {
    const cwd = project({
      'migrate.cjs': "console.log('no lock'); process.exit(1)\n",
      'server.cjs': server.replace("readFileSync('items.json')", "'[]'"),
    })
    const { code, stdout } = await warm(['init'], cwd)
    expect(stdout).toMatch(/migrate.cjs has failed: exit with code 1\s+last output:\s+no lock/)
    expect(code).toBe(3)
    expect(readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8')).toContain("// './migrate.cjs',")
  })

  it('lets a program reach another one at localhost, shows why it ends, and goes on after the repair', async () => {
    const cwd = project({
      'front.cjs': `require('node:http').createServer(async (_, response) => {
  response.end(await (await fetch('http://localhost:8080/health')).text())
}).listen(80)`,
    })
    const first = await warm(['init', 'front.cjs', 'server.cjs'], cwd)
    expect([first.code, first.stdout]).toEqual([
      3,
      expect.stringMatching(
        /cause +GET \/items: .*ENOENT[^]*does not work yet\n +again +npx seedbed init shop.scenario.mjs\n$/,
      ),
    ])
    writeFileSync(join(cwd, 'items.json'), '[]')
    const flow = join(cwd, 'shop.flow.http')
    writeFileSync(flow, `# Mine.\n${readFileSync(flow, 'utf8')}`.replaceAll('\n', '\r\n'))
    expect((await warm(['init', 'shop.scenario.mjs', '--no-run'], cwd)).code).toBe(2)
    const { code, stdout } = await seedbed(['init', 'shop.scenario.mjs'], cwd)
    expect(readFileSync(flow, 'utf8')).toMatch(/^# Mine.\r\n[^]*\nGET http:\/\/server:8080\/items\r\n/)
    expect(stdout).toMatch(/server +GET \/items +clients +200/)
    expect([code, stdout]).toEqual([0, expect.stringMatching(/front +GET \/ +clients +200/)])
  })

  it('writes nothing if a file is invalid', async () => {
    const cwd = project({ '.env.example': 'A=1\nB\tC\n' })
    const before = readdirSync(cwd)
    const { code, stderr } = await warm(['init'], cwd)
    expect([code, stderr]).toEqual([2, expect.stringContaining('.env.example, line 2: expected NAME=value')])
    expect(readdirSync(cwd)).toEqual(before)
  })

  it('prints one object with --json, and finds the requests of Swagger 2', async () => {
    const schema = { required: ['isbn'], properties: { isbn: { type: 'string' } } }
    const cwd = project({
      'compose.yaml': 'services: {}',
      'swagger.json': JSON.stringify({
        swagger: '2.0',
        paths: { '/books': { post: { parameters: [{ in: 'body', name: 'book', schema }] } } },
      }),
      'server.cjs': `require('node:http').createServer(async (request, response) => {
  const text = await require('node:stream/consumers').text(request)
  response.writeHead(request.url === '/books' && text.includes('isbn') ? 200 : 404).end()
}).listen(80)`,
    })
    const { code, stdout } = await warm(['init', '--json'], cwd)
    expect([code, JSON.parse(stdout)]).toMatchObject([
      0,
      {
        scenario: 'shop.scenario.mjs',
        programs: [{ name: 'shop', file: 'server.cjs', setUp: [{ file: 'migrate.cjs' }] }],
        requests: [{ url: 'http://shop:80/books', body: { isbn: expect.stringMatching(/\w/) } }],
        smokeTest: { verdict: 'pass' },
      },
    ])
  })

  it('adds the server of an installed package, and survives a package that cannot be loaded', async () => {
    const cwd = project({
      'package.json': JSON.stringify({
        name: 'shop',
        scripts: { start: 'node server.cjs' },
        devDependencies: { broken: '1', 'seedbed-nats': '1' },
      }),
      'compose.yaml': 'services:\n  bus:\n    image: nats\n',
      'server.cjs': `const { hostname, port } = new URL(process.env.NATS_URL)
require('node:http').createServer((_, response) => {
  const socket = require('node:net').connect(port, hostname)
  socket.once('data', (info) => (socket.end('CONNECT {}\\r\\n'), response.end(info)))
}).listen(80)`,
    })
    cpSync(
      new URL('../../../examples/nats/seedbed-nats', import.meta.url),
      join(cwd, 'node_modules/seedbed-nats'),
      { recursive: true },
    )
    mkdirSync(join(cwd, 'node_modules/broken'))
    writeFileSync(join(cwd, 'node_modules/broken/package.json'), '{ "peerDependencies": { "seedbed": "1" } }')
    writeFileSync(join(cwd, 'node_modules/broken/index.js'), 'throw new Error("no way")')
    const { code, stdout } = await warm(['init'], cwd)
    expect(stdout).toMatch(/bus: nats\(\)[^]*not used: broken.*no way[^]*answers without faults/)
    expect(code).toBe(0)
  })

  it('adds the servers of --with, and refuses a file that does not exist', async () => {
    const cwd = project()
    const added = await warm(['init', '--no-run', '--with', 's3=photos'], cwd)
    expect(added.stdout).toContain("s3: s3({ buckets: ['photos'] })")
    const { code, stderr } = await warm(['init', '--no-run', '--with', 'postgres=none.sql'], cwd)
    expect([code, stderr]).toEqual([2, 'seedbed: --with: none.sql does not exist\n'])
  })

  it('invents a variable without which the program ends at once, and works without a seed script that fails', async () => {
    const cwd = project({
      'package.json': JSON.stringify({
        name: 'shop',
        scripts: { start: 'node seed.cjs && node server.cjs' },
      }),
      'seed.cjs': "console.log('no photos'); process.exit(1)",
      'server.cjs': `if (!process.env.UI_URL) throw new Error('UI_URL is not set')\n${server.replace("readFileSync('items.json')", "'[]'")}`,
    })
    const { code, stdout } = await warm(['init'], cwd)
    expect(stdout).toMatch(/no photos[^]*failed without UI_URL[^]*works without faults/)
    expect(code).toBe(0)
  })

  it.each([
    [
      'keys at a missing host',
      'async (token) => verify(token, await get(`https://${A}/.well-known/jwks.json`), `https://${A}/`, B)',
      'A=toko.example.com\nB=gudang',
      "'toko.example.com': oidcIssuer({ issuer: 'https://toko.example.com/', audience: 'gudang' })",
    ],
    [
      'keys at any path of its own port',
      'async (token) => verify(token, await (await fetch(A)).json(), B)',
      'A=http://localhost:8080/x/y\nB=penerbit',
      "issuer: oidcIssuer({ issuer: 'penerbit', port: 8080 })",
    ],
    [
      'a discovery document at its start',
      `((found) => async (token) => verify(token, await get((await found).jwks_uri), A))(get(A + '/.well-known/openid-configuration'))`,
      'A=http://localhost:9000/realms/toko',
      "issuer: oidcIssuer({ issuer: 'http://localhost:9000/realms/toko' })",
    ],
    ['a verdict on the token', 'async (token) => (await fetch(A + token)).ok', 'A=http://sso/?t=', undefined],
  ])('decides on an issuer for a service that fetches %s', async (_, check, env, line) => {
    const cwd = project(behind(check, env))
    const { code, stdout } = await warm(['init'], cwd)
    const text = readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8')
    expect([code, /.*: oidcIssuer\(.*\)/.exec(text)?.[0].trim()]).toEqual([0, line])
    expect(stdout.includes('takes tokens from it')).toBe(line !== undefined)
  })

  it('adds a mail server for the missing host that is called at a port of SMTP', async () => {
    const calls = `for (const [port, host] of [[465, 'pos.example.com'], [9999, 'other.example.com']]) connect(port, host).on('error', () => {})`
    const cwd = project({ 'server.cjs': server + calls })
    await warm(['init'], cwd)
    expect(readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8').match(/'.*: mailbox.*/g)).toEqual([
      "'pos.example.com': mailbox({ port: 465 }),",
    ])
  })

  it('runs the start script if the file of the Dockerfile opens no port, and says so if all routes need a login', async () => {
    const cwd = project({
      'compose.yaml': 'services: {}\n',
      Dockerfile: 'FROM node\nCMD node app.cjs\n',
      'app.cjs': '',
      'server.cjs':
        "require('node:http').createServer((_, response) => response.writeHead(401).end()).listen(80)",
    })
    const { code, stdout } = await warm(['init'], cwd)
    expect(stdout).toContain('app.cjs ends without opening a port, so shop runs server.cjs')
    expect([code, stdout]).toEqual([
      3,
      expect.stringMatching(/cause +GET \/: 401[^]*Who may send this[^]*does not work yet/),
    ])
  })

  it('does not keep SQL migrations that the server refuses', async () => {
    const cwd = project({
      'compose.yaml': 'services:\n  cache:\n    image: redis\n  db:\n    image: postgres\n',
      'migrate.cjs': "throw new Error('no native tool')\n",
      'schema.sql': 'CREATE TABLE `items` (`id` integer);\n',
    })
    const { code, stdout } = await warm(['init'], cwd)
    expect(stdout).toMatch(/the SQL migrations are not used: .*syntax error/)
    expect(readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8')).toContain('db: postgres(),')
    expect(code).toBe(3)
  })

  it('does not take a host that the program only demands for the URL of its database', async () => {
    const cwd = project({
      'compose.yaml': 'services:\n  cache:\n    image: redis\n  db:\n    image: mongo\n',
      'server.cjs': `if (!process.env.CLIENT_HOST) throw new Error('a setting is missing')
require('node:net').connect(27017, 'db')
${server}`,
    })
    await warm(['init'], cwd)
    expect(readFileSync(join(cwd, 'shop.scenario.mjs'), 'utf8')).toContain("CLIENT_HOST: 'localhost'")
  })

  it('shows why a program does not start, and asks for what it lacks', async () => {
    const { code, stdout } = await warm(['init'], project({ 'server.cjs': "throw new Error('no settings')" }))
    expect(stdout).toMatch(/cause +shop does not start[^]*no settings[^]*change +Which variable or file/)
    expect(code).toBe(1)
  })

  it('gives the URL of the database to a migration whose error names no variable', async () => {
    const cwd = project({
      'compose.yaml': 'services:\n  cache:\n    image: redis\n  db:\n    image: mongo\n',
      'migrate.cjs': `const { STORE } = process.env
if (!STORE?.startsWith('mongodb:'))
  process.exit(1)`,
    })
    const { stdout } = await warm(['init'], cwd)
    expect(stdout).toContain('shop finds its database by STORE')
    expect(stdout).not.toContain('commented out')
  })
})
