import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, inject, it, onTestFinished } from 'vitest'
import { folder, objects, seedbed, warm } from '../command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

writeFileSync(
  join(cwd, 'shop.mjs'),
  `import { createServer } from 'node:http'
createServer(async (request, response) => {
  const reply = await fetch(process.env.STOCK + request.url, { signal: AbortSignal.timeout(300) }).catch(() => undefined)
  if (reply === undefined && process.env.CARELESS) throw new Error('no stock')
  response.writeHead(reply?.status ?? 503).end()
}).listen(3000)
`,
)
writeFileSync(
  join(cwd, 'store.cjs'),
  "require('node:http').createServer((_, response) => response.end('7')).listen(4000)\n",
)
writeFileSync(
  join(cwd, 'raw.cjs'),
  "require('node:net').createServer((socket) => socket.on('error', () => {})).listen(7)\n",
)
writeFileSync(join(cwd, 'broken.cjs'), "throw new Error('not configured')\n")
writeFileSync(
  join(cwd, 'guarded.cjs'),
  "require('node:http').createServer(({ headers }, response) => response.writeHead(headers.token ? 200 : 401).end()).listen(80)\n",
)

const both = ['node', 'shop.mjs', 'stock=store.cjs', '--env', 'STOCK=http://stock:4000']

it('simulates the programs of a project that has another copy of seedbed', async () => {
  const [modules, own] = [join(inject('project'), 'node_modules'), join(inject('project'), 'second-copy')]
  for (const part of ['package.json', 'dist'])
    cpSync(join(modules, 'seedbed', part), join(own, 'node_modules/seedbed', part), { recursive: true })
  onTestFinished(() => rmSync(own, { recursive: true }))
  writeFileSync(join(own, 'package.json'), '{}')
  writeFileSync(join(own, 'app.cjs'), 'console.log(new Date().toISOString())')
  writeFileSync(
    join(own, 'app.scenario.mjs'),
    `import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
export default scenario({ name: 'app', servers: programs({ app: './app.cjs' }), duration: 100, checks: [] })
`,
  )
  // The other copy refuses them. The command then loads the scenario with its own.
  const { code, stdout } = await seedbed(['run', 'app.scenario.mjs', '--seed', '1', '--trace', '5'], own)
  expect(stdout).toContain('log 2030-01-01T00:00:00.000Z')
  expect(code).toBe(0)
})

describe('seedbed node', () => {
  it('prints the sentence of a failure once in its result', async () => {
    writeFileSync(
      join(cwd, 'front.cjs'),
      `const http = require('node:http')
http.createServer((_, response) => {
  http.get('http://store:4000', (reply) => reply.pipe(response)).on('error', () => {})
}).listen(3000)
`,
    )
    const given = ['node', 'front.cjs', 'store.cjs', '--seeds', '5', '--workers', '1', '--no-shrink']
    const { stdout } = await warm([...given, '--stats', '--out', 'once'], cwd)
    expect(stdout).toMatch(/1 cause\n.*answers-every-request.*\n( +or .*\n)* +described below\n/)
    expect(stdout.split('was up all the time')).toHaveLength(2)
    expect(stdout).toContain('operations as their clients saw them')
  })

  it('takes a server from a file in another folder, and writes it into the scenario', async () => {
    mkdirSync(join(cwd, 'servers'))
    writeFileSync(
      join(cwd, 'servers/stock.ts'),
      `import { createServer } from 'node:http'
import { defineServer, option, serverProgram } from 'seedbed/server'
export default defineServer({
  name: 'stock',
  options: { port: option.port(4000) },
  create: (env, { port }) => serverProgram(env, { main: () => createServer((_, response) => response.end('7')).listen(port) }),
  env: (host, { port }) => ({ STOCK: \`http://\${host}:\${port}\` }),
})
`,
    )
    const given = ['node', 'shop.mjs', '--seeds', '1', '--out', 'own', '--with']
    const { code, stdout } = await warm([...given, './servers/stock.ts'], cwd)
    expect(stdout).toContain('shop · passed · 1 of 1 runs passed')
    expect(code).toBe(0)
    const written = readFileSync(join(cwd, 'own/shop.scenario.mjs'), 'utf8')
    for (const line of [
      "import stockServer from '../servers/stock.ts'",
      'stock: stockServer(),',
      "STOCK: 'http://stock:4000'",
    ])
      expect(written).toContain(line)
    mkdirSync(join(cwd, 'node_modules/client'), { recursive: true })
    writeFileSync(join(cwd, 'node_modules/client/index.js'), 'exports.connect = () => {}')
    const other = await warm([...given, 'client'], cwd)
    expect(other.stderr).toContain(
      'client exports no result of defineServer; expected such a module, or one of postgres',
    )
    expect(other.code).toBe(2)
  })

  it.concurrent('runs programs without a scenario file, and writes one', async () => {
    const { code, stdout, stderr } = await seedbed([...both, '--seeds', '2', '--out', 'calm'], cwd)
    expect(stderr).toBe('')
    expect(stdout).toContain('shop · passed · 2 of 2 runs passed')
    expect(code).toBe(0)
    const written = readFileSync(join(cwd, 'calm/shop.scenario.mjs'), 'utf8')
    expect(written).toContain("url: 'http://stock:4000/'")
    const again = await warm(['run', 'calm/shop.scenario.mjs', '--seed', '3'], cwd)
    expect(again.stdout).toContain('shop · seed 3 · passed')
    writeFileSync(join(cwd, 'calm/shop.scenario.mjs'), `${written}// my check`)
    const other = await warm([...both, '--seeds', '1', '--out', 'calm'], cwd)
    expect(other.stdout).toContain('calm/shop-2.scenario.mjs')
    expect(readFileSync(join(cwd, 'calm/shop.scenario.mjs'), 'utf8')).toContain('// my check')
  })

  it.concurrent('finds an uncaught error, which replays', async () => {
    const careless = [...both, '--env', 'CARELESS=1', '--ask', 'http://shop:3000/{id}', '--out', 'careless']
    // Shrinking would take hundreds of runs, and nothing is asked of it here.
    const found = await warm([...careless, '--seeds', '1', '--no-shrink', '--json'], cwd)
    expect(found.code).toBe(1)
    const [{ failures }] = objects(found)
    expect(failures[0].check).toBe('no-uncaught-errors')
    const replayed = await warm(['replay', failures[0].file], cwd)
    expect(replayed.stdout).toMatch(/shop threw Error: no stock at shop\.mjs:4/)
  })

  it.concurrent('fails for a program that does not start, with a file that replays', async () => {
    const found = await warm(['node', 'broken.cjs', '--out', 'broken', '--json'], cwd)
    expect(found.code).toBe(1)
    const [{ runs, ended, smokeTest, failures }] = objects(found)
    expect({ runs, ended, verdict: smokeTest.verdict }).toEqual({
      runs: 1,
      ended: 'smoke-test',
      verdict: 'fail',
    })
    expect(failures[0].message).toMatch(
      /^broken does not start, even without faults: broken threw Error: not configured at broken\.cjs:1/,
    )
    expect((await warm(['replay', failures[0].file], cwd)).stdout).toContain('reproduced: same digest')
  })

  it.concurrent('is undecided while every request is refused, also for one seed', async () => {
    const guarded = ['node', 'guarded.cjs', '--seeds', '1', '--out', 'guarded']
    const refused = await warm(guarded, cwd)
    expect(refused.code).toBe(3)
    expect(refused.stdout).toMatch(/guarded +GET \/ +clients +401 ×\d+/)
    expect(readFileSync(join(cwd, 'guarded/guarded.scenario.mjs'), 'utf8')).toMatch(
      /mustSucceed: true.*recovers\(/s,
    )
    const one = await warm(['run', 'guarded/guarded.scenario.mjs', '--seed', '1'], cwd)
    expect(one.stdout).toContain('guarded · seed 1 · undecided')
    expect(one.code).toBe(3)
    expect((await warm([...guarded, '--header', 'Token: 1'], cwd)).code).toBe(0)
    expect((await warm([...guarded, '--expect', '401'], cwd)).code).toBe(0)
  })

  it.concurrent('says what it cannot ask', async () => {
    // The gap makes it run 100 further seeds, so they are short.
    const command = ['node', 'store.cjs', 'raw.cjs', '--seeds', '2', '--duration', '300ms', '--workers', '1']
    const { code, stdout } = await warm([...command, '--out', 'raw'], cwd)
    expect(stdout).toContain('visitors send nothing to raw:7')
    expect(stdout).toContain('no request reached raw, so')
    expect(stdout).toContain('--untested')
    expect(code).toBe(3)
  })

  it.concurrent('gives slow programs more time, and passes with an intended gap', async () => {
    writeFileSync(join(cwd, 'slow.cjs'), "setTimeout(() => require('./store.cjs'), 20_000)\n")
    writeFileSync(join(cwd, 'job.cjs'), 'process.exit(0)\n')
    const command = ['node', 'slow.cjs', 'raw.cjs', 'job.cjs', '--seeds', '2', '--out', 'slow']
    expect((await warm([...command, '--untested', 'unreached-server:raw'], cwd)).code).toBe(0)
    expect(readFileSync(join(cwd, 'slow/slow.scenario.mjs'), 'utf8')).toContain('duration: seconds(30)')
  })

  it.concurrent.each([
    ['a status that is no refusal', ['node', 'store.cjs', '--expect', '500'], /--expect: found "500"/],
    ['a header without a value', ['node', 'store.cjs', '--header', 'token'], /--header must be .*"token"/],
    ['a file that is not there', ['node', 'shp.mjs'], /programs\.shp: there is no file/],
    [
      'a request in no form',
      ['node', 'shop.mjs', '--ask', 'shop'],
      /--ask: "shop" does not have the form \[METHOD\] URL \[JSON\]/,
    ],
    ['two of one name', ['node', 'shop.mjs', 'shop=store.cjs'], /two programs are named "shop"/],
  ])('refuses %s', async (_, args, sentence) => {
    const { code, stderr, stdout } = await warm(args, cwd)
    expect(stderr).toMatch(sentence)
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
  })
})
