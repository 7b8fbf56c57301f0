// A process remembers the secrets of scenarios and options. So the host ends before a replay that must learn them itself.
import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, inject, it, onTestFinished } from 'vitest'
import { ENV, findLeaks, SECRETS } from '../../made-up-secrets.js'
import { V8_FLAGS } from '../../v8-flags.js'
import { Host, type Printed, seedbed } from '../command.js'

const host = new Host()
afterAll(host.end)

function createProject(files: Record<string, string>) {
  const cwd = mkdtempSync(join(inject('project'), 'secrets-'))
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text)
  const printed: Record<string, string> = {}
  const keep = (name: string, result: Printed) => {
    printed[name] = result.stdout + result.stderr
    return { ...result, text: printed[name] }
  }
  const written = () =>
    readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter(
      (name) => !(name in files) && statSync(join(cwd, name)).isFile(),
    )
  return {
    cwd,
    written,
    read: (name: string) => readFileSync(join(cwd, name), 'utf8'),
    seedbed: async (line: string | string[], env: Record<string, string> = ENV, run = host.run) => {
      const args = typeof line === 'string' ? line.split(' ') : line
      return keep(`${Object.keys(printed).length}: ${args[0]}`, await run(args, cwd, env))
    },
    node: (file: string) =>
      new Promise<Printed & { text: string }>((resolve) => {
        const options = { cwd, env: { ...process.env, NO_COLOR: '1', ...ENV } }
        const child = execFile(process.execPath, [...V8_FLAGS, file], options, (_, stdout, stderr) =>
          resolve(keep(`${Object.keys(printed).length}: node`, { code: child.exitCode!, stdout, stderr })),
        )
      }),
    /** Returns each output and file with the secrets that it contains. */
    leaks: () =>
      [...Object.entries(printed), ...written().map((name) => [name, readFileSync(join(cwd, name), 'utf8')])]
        .map(([name, text]) => [name, findLeaks(text)] as const)
        .filter(([, found]) => found.length > 0),
  }
}

const SERVICE = `
Object.assign(process.env, JSON.parse(require('fs').readFileSync(__dirname + '/loaded.json', 'utf8')))
let charges = 0
require('http').createServer((request, response) => {
  const { BILLING_ACCOUNT, LOGIN, SIGNING_KEY, LOADED_SECRET, PARTNER } = process.env
  const all = JSON.stringify([request.headers.authorization, request.url, BILLING_ACCOUNT, LOGIN, SIGNING_KEY, LOADED_SECRET, PARTNER])
  console.log('test request at 3000:', all)
  if (SIGNING_KEY) console.log('[\\n' + [...Buffer.from(SIGNING_KEY)].map((byte) => '+  ' + byte).join(',\\n') + '\\n]')
  if (++charges === 3) throw new Error('charged again for ' + all)
  response.end(all)
}).listen(3000)`

const PROGRAMS = {
  'shop.cjs': SERVICE,
  'loaded.json': JSON.stringify({ LOADED_SECRET: SECRETS.LOADED_SECRET }),
  'signing.txt': SECRETS.SIGNING_KEY,
  'shop.env': `BILLING_ACCOUNT=${SECRETS.BILLING_ACCOUNT}\nPORT=3000\nMODE=test\n`,
  'compose.env': `MAIL_LOGIN=${SECRETS.MAIL_LOGIN}\n`,
  'shop.mjs': `
import { readFileSync } from 'node:fs'
import { nemesis, scenario } from 'seedbed'
import { programs, smokeTest, visitors } from 'seedbed/node'
const read = (name) => readFileSync(new URL(name, import.meta.url), 'utf8')
const env = { LOGIN: '\${MAIL_LOGIN}', SIGNING_KEY: read('signing.txt') }
const { API_TOKEN, DB_PASSWORD } = process.env
export default scenario({
  name: 'shop',
  servers: programs({ shop: { file: './shop.cjs', envFile: './shop.env', valuesFrom: './compose.env', env } }),
  clients: visitors([
    { url: 'http://shop:3000/a?account=' + read('shop.env').match(/acct_\\w+/)[0], headers: { authorization: 'Bearer ' + API_TOKEN } },
    { url: 'http://shop:3000/b?p=' + encodeURIComponent(DB_PASSWORD), headers: { authorization: 'Basic ' + btoa('ada:' + API_TOKEN) } },
  ]),
  faults: nemesis(),
  duration: 3000,
  checks: [],
})`,
}

const PROCESSES = {
  'vault.mjs': `
import { callers, ensure, scenario } from 'seedbed'
class Vault {
  logins = []
  constructor(env) { this.env = env }
  serve(request) {
    this.logins.push(request.token)
    this.bytes = Buffer.from(request.token)
    this.byToken = { [request.token]: request.password }
    this.env.log('login ' + JSON.stringify(request)) // The token was ${SECRETS.API_TOKEN}.
    this.env.note('login', request)
    for (const peer of this.env.peers) this.env.send(peer, { type: 'seen', ...request })
    return request.password
  }
  receive() {}
}
export default scenario({
  name: 'vault',
  parameters: { token: 'none' },
  build: ({ token }) => ({
    servers: { count: 2, process: Vault },
    clients: callers('n1', { count: 1, request: () => ({ f: 'login', token, password: process.env.DB_PASSWORD, shell: '\${API_TOKEN}' }) }),
    duration: 1000,
    checks: [ensure('one-login', ({ n1 }) => n1.logins.length < 2 || 'second login of ' + n1.logins + ' with ' + Object.values(n1.byToken))],
  }),
})`,
  'test.mjs': `
import { assertPasses } from 'seedbed/test'
import vault from './vault.mjs'
await assertPasses(vault, { seeds: 3, parameters: { token: process.env.API_TOKEN } })`,
  'library.mjs': `
import { run } from 'seedbed'
import * as report from 'seedbed/report'
import { failureOf, parseFailure, replay } from 'seedbed/search'
import vault from './vault.mjs'
const result = await run(vault, { seed: 1, parameters: { token: process.env.API_TOKEN }, trace: true, quiet: true })
for (const name of ['runReport', 'toSvg', 'toMermaid', 'toShiViz', 'toPerfetto', 'toTraces', 'toOpenMetrics', 'decisiveLines'])
  console.log(JSON.stringify(report[name](result)))
console.log(report.traceLines(result.trace), report.logLines(result.trace))
const text = JSON.stringify(failureOf(result, 'vault'))
console.log(text, 'same digest:', (await replay(parseFailure(text), vault)).sameDigest)`,
}

const SET = ['--set', `token=${SECRETS.API_TOKEN}`]
const FILES =
  '--report r.html --metrics m.txt --traces t.json --export f.svg --export f.mmd --export f.log --export f.json'

describe('secrets of variables', () => {
  it('stay out of the outputs of a process, as parameters, messages and fields', async () => {
    const project = createProject(PROCESSES)
    const campaign = [...'run vault.mjs --seeds 4 --workers 2 --resume journal'.split(' '), ...SET]
    const first = await project.seedbed(
      [...campaign, '--junit', 'j.xml', '--report', 'c.html'],
      {
        ...ENV,
        CI: '1',
      },
      seedbed,
    )
    expect(first.text).toContain('second login of ${API_TOKEN},${API_TOKEN} with ${DB_PASSWORD}')
    expect(first.text).toContain('--set "token=${API_TOKEN}"')
    const resumed = await project.seedbed([...campaign, '--json'])
    expect(JSON.parse(resumed.stdout).known).toBeGreaterThan(0)
    const one = await project.seedbed([
      ...`run vault.mjs --seed 1 --history h.json ${FILES}`.split(' '),
      ...SET,
    ])
    expect(one.code).toBe(1)
    const file = 'seedbed-failures/vault-seed-1.json'
    expect(JSON.parse((await project.seedbed(`replay ${file} --json`)).stdout)).toMatchObject({
      sameDigest: true,
    })
    expect((await project.seedbed(`replay ${file} --trace 100`)).code).toBe(1)
    expect((await project.seedbed(`shrink ${file} --out small.json`)).code).toBe(0)
    expect((await project.seedbed('replay small.json')).code).toBe(1)
    expect((await project.seedbed(`studio ${file} --no-open --out s.html`)).text).toMatch(
      /must not contain .* API_TOKEN/,
    )
    expect((await project.node('library.mjs')).text).toContain('same digest: true')
    for (const name of ['h.json', 't.json', 'f.json'])
      expect(() => JSON.parse(project.read(name))).not.toThrow()
    expect(project.leaks()).toEqual([])

    const missing = await project.seedbed(`replay ${file}`, { API_TOKEN: SECRETS.API_TOKEN })
    expect(missing).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('the variable DB_PASSWORD is not set'),
    })
  })

  it('stay out of the files of a test, and of its next run', async () => {
    const project = createProject(PROCESSES)
    expect((await project.node('test.mjs')).code).toBe(1)
    const stored = project.read('test.mjs.seedbed.json')
    expect((await project.node('test.mjs')).text).toContain('it was found before, and runs first')
    const [id] = /(?<="id":")\w+/.exec(stored)!
    expect((await project.seedbed(`replay test.mjs.seedbed.json#${id}`)).code).toBe(1)
    expect(project.leaks()).toEqual([])
  })

  it('stay out of the outputs of programs, from each source', async () => {
    const project = createProject(PROGRAMS)
    const { text } = await project.seedbed(
      'run shop.mjs --seeds 4 --workers 2 --junit j.xml --report c.html --resume journal',
    )
    expect(text).toContain('"${BILLING_ACCOUNT}","${MAIL_LOGIN}","${SIGNING_KEY}","${LOADED_SECRET}"')
    const file = project.written().find((name) => /seedbed-failures.*\.json$/.test(name))!
    await host.end()
    const traced = await project.seedbed(`replay ${file} --trace 100 ${FILES}`)
    expect(traced.text).toContain('test request at 3000')
    for (const text of [traced.text, project.read('r.html')]) expect(text).not.toMatch(/\+ +102,/)
    expect(JSON.parse((await project.seedbed(`replay ${file} --json`)).stdout)).toMatchObject({
      sameDigest: true,
    })
    expect(project.leaks()).toEqual([])
  })

  it('stay out of the scenario that `seedbed node` writes', async () => {
    const project = createProject({ 'shop.cjs': SERVICE, 'loaded.json': '{}' })
    const args = ['node', 'shop.cjs', '--seeds', '2', '--workers', '2', '--env', `PARTNER=${SECRETS.PARTNER}`]
    const header = ['--header', `authorization: Bearer ${SECRETS.API_TOKEN}`]
    expect((await project.seedbed([...args, '--env', 'DB=http://db:5432', ...header])).code).toBe(1)
    expect(project.read('seedbed-failures/shop.scenario.mjs')).toContain(
      "PARTNER: withVariables('${PARTNER}'), DB: 'http://db:5432'",
    )
    const file = project.written().find((name) => name.endsWith('.json'))!
    await host.end()
    expect((await project.seedbed(`replay ${file}`)).stderr).toContain('the variable PARTNER is not set')
    const again = await project.seedbed(`replay ${file} --json`, { ...ENV, PARTNER: SECRETS.PARTNER })
    expect(JSON.parse(again.stdout)).toMatchObject({ sameDigest: true })
    expect(project.leaks()).toEqual([])
  })
})
