import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text as bodyOf } from 'node:stream/consumers'
import { expect, inject, it, onTestFinished } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { Host, seedbed, text } from '../command.js'

const SCENARIO = `
import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { redis } from 'seedbed/redis'
export default scenario({ name: 'shop', servers: programs({ shop: './shop.cjs', db: redis() }), duration: 1000, checks: [] })`
const BODY = { a: 739184, b: 'plum "ladder" é otter', c: 'marzipan', item: 'green tea' }
const PRIVATE = /739184|ladder|marzipan|bWFyemlwYW4|Hn4Tq8|walrus|5582013/i

/** Returns a service that logs, stores and answers with all that it gets. */
const service = (accepts: string, key: string) => `
const redis = new (require('ioredis'))('redis://db:6379').on('error', () => {})
require('http').createServer(async (req, res) => {
  const body = await require('stream/consumers').json(req)
  const all = JSON.stringify([req.url, req.headers['x-d'], body, btoa(body.c), body.c.toUpperCase()])
  console.log(all)
  process.stdout.write(all + '\\n')
  if (req.url === '/refused' || !(${accepts})) return res.writeHead(400).end(all)
  await redis.hset('last', body.c, all, 'state', body.a)
  await redis.set(${key}, Number(await redis.get(${key})) + 1)
  res.writeHead(201).end(all)
}).listen(3000)`

async function searched(accepts: string, key = '"orders"') {
  const cwd = mkdtempSync(join(inject('project'), 'private-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  mkdirSync(join(cwd, 'node_modules'))
  symlinkSync(join(root, 'node_modules/ioredis'), join(cwd, 'node_modules/ioredis'))
  const entries = ['/orders/5582013?k=Hn4Tq8Lm2Zx', '/refused'].map((path) => ({
    request: {
      method: 'POST',
      url: `http://localhost:3000${path}`,
      headers: [{ name: 'x-d', value: 'walrus' }],
      postData: { mimeType: 'application/json', text: JSON.stringify(BODY) },
    },
    response: { status: 201, content: { text: '{"item":"green tea"}' } },
  }))
  writeFileSync(join(cwd, 'flow.har'), JSON.stringify({ log: { entries } }))
  writeFileSync(join(cwd, 'shop.cjs'), service(accepts, key))
  writeFileSync(join(cwd, 'shop.scenario.mjs'), SCENARIO)
  // A process remembers private values. Searches, replays and the studio must each learn them themselves.
  const [searches, replays] = [new Host(), new Host()]
  for (const host of [searches, replays]) onTestFinished(host.end)
  /** Returns a function that runs a command, and checks what it has printed and written. */
  const checked =
    (start: typeof seedbed) =>
    async (...words: string[]) => {
      const result = await start(words, cwd)
      expect(result.stdout + result.stderr).not.toMatch(PRIVATE)
      for (const name of readdirSync(join(cwd, 'out')))
        expect(PRIVATE.exec(text(cwd, `out/${name}`))?.[0], name).toBeUndefined()
      return result
    }
  const [run, alone] = [checked(replays.run), checked(seedbed)]
  const races = (...more: string[]) =>
    checked(searches.run)('races', '--requests', 'flow.har', '--out', 'out', ...more)
  const found = await races(
    ...(key === 'body.c' ? [] : ['--no-interrupt']),
    '--report',
    'out/r.html',
    '--junit',
    'out/j.xml',
  )
  expect(found).toMatchObject({ code: 1, stdout: expect.stringContaining('green tea') })
  const [finding] = JSON.parse((await races('--json', '--no-interrupt', '--workers', '2')).stdout).findings
  expect((await run('replay', finding.file, '--metrics', 'out/m.txt')).stdout).toContain(
    'reproduced: same digest',
  )
  expect((await run('shrink', finding.file)).code).toBe(0)
  await alone('studio', finding.file, '--no-open', '--out', 'out/studio.html')
  return { cwd, run, alone, races, replays, finding }
}

it(
  'replaces the values that a race does not need, so that it replays without the recording',
  { timeout: 600_000 },
  async () => {
    const { cwd, alone, finding } = await searched('true')
    rmSync(join(cwd, 'flow.har'))
    const traced = await alone(
      'replay',
      finding.file,
      '--report',
      'out/run.html',
      '--export',
      'out/run.mmd',
      '--trace',
    )
    expect(traced).toMatchObject({ code: 1, stdout: expect.stringContaining('reproduced: same digest') })
  },
)

it('refers to the values that a race needs', { timeout: 600_000 }, async () => {
  const accepts = `body.a === ${BODY.a / 2} * 2 && body.b.includes('é')`
  const { cwd, run, races, replays, finding } = await searched(accepts, 'body.c')
  expect(finding.requests[0].body).toMatch(
    /^\{"a":\{\{recorded-value-\d\}\},"b":"\{\{recorded-value-\d\|json\}\}"/,
  )
  expect((await run('replay', finding.file, '--trace')).code).toBe(2)

  for (const id of [finding.id, 'data in db/marzipan: POST /orders/{id} twice']) {
    writeFileSync(join(cwd, 'accepted.txt'), id)
    const { stdout } = await races('--json', '--no-interrupt', '--accepted', 'accepted.txt')
    expect(JSON.parse(stdout)).toMatchObject({ findings: [{ isAccepted: true }], unusedAccepted: [] })
  }

  const received: string[] = []
  const server = createServer(
    (request, response) => void bodyOf(request).then((body) => response.end(void received.push(body))),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const env = {
    ...process.env,
    RECORDED_VALUE_5: String(BODY.a),
    RECORDED_VALUE_6: BODY.b,
    RECORDED_VALUE_7: BODY.c,
  }
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  await once(spawn(process.execPath, [finding.scriptFile, address], { cwd, env, stdio: 'ignore' }), 'exit')
  expect(received[0]).toBe(JSON.stringify(BODY))

  writeFileSync(join(cwd, 'shop.cjs'), service(accepts, 'body.c + ":" + body.a'))
  await replays.end()
  expect((await run('replay', finding.file)).stdout).toContain('differs')
  await run('replay', finding.file, '--json')
})
