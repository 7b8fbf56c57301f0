// Executes each command of src/tools/files/advise.ts, as the product has printed it.
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { parse } from 'shell-quote'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { COLD, hasGo } from '../../hosting/go/installed.js'
import { folder, seedbed, warm } from '../command.js'
import { type Shown, UserProject } from '../user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))
cpSync(join(root, 'test/e2e/fixtures/pings.ts'), join(project.folder, 'pings.ts'))

async function start(line: string): Promise<Shown> {
  const { code, stdout, stderr } = await warm(parse(line, {}) as string[], project.folder)
  return { code, text: stdout + stderr }
}

/**
 * Executes the command that the first group of the pattern finds in an output, and requires its exit code.
 *
 * @param name - the function of `advise` that has written it. `test/advised-commands.test.ts` requires a call for each
 */
async function follow(
  name: string,
  { text }: Pick<Shown, 'text'>,
  pattern: RegExp,
  code: number,
  needsNewProcess = false,
): Promise<Shown> {
  expect(text, name).toMatch(pattern)
  const command = pattern.exec(text)![1]
  const [, line] = /^npx seedbed (.*)/.exec(command) ?? []
  const shown = await (line === undefined || needsNewProcess ? project.shell(command) : start(line))
  expect(shown.code, `${command}\n${shown.text}`).toBe(code)
  return shown
}

/** Returns an output in which the reader has filled in a placeholder. */
const fill = ({ text }: Shown, placeholder: string, value: string) => ({
  text: text.replaceAll(placeholder, value),
})

it('run, shrink and replay', async () => {
  const failed = await start(
    "run pings.ts --set limit=5 --seeds 1 --workers 1 --out 'my failures' --report run.html",
  )
  await follow('replay', failed, /replay +(npx .*)/, 1)
  const page = { text: project.read('run.html').replaceAll(/&#(39|x27);/g, "'") }
  await follow('replay', page, /(npx seedbed replay .*? --report run\.html)/, 1)
  const stopped = await start("shrink 'my failures/pings-seed-0.json' --runs 1")
  await follow('shrink', stopped, /go on +(npx .*)/, 0)
  const talked = await start('run pings.ts --set limit=999 --seed 3 --report pass.html')
  expect(talked.code).toBe(0)
  await follow('run', { text: project.read('pass.html') }, /(npx seedbed run .*? --report pass\.html)/, 0)
})

it('a test', async () => {
  const write = (watts: number): void =>
    project.write(
      'lamp.test.js',
      `import { ensure, scenario } from 'seedbed'
      import { simTest } from 'seedbed/vitest'
      class Lamp {
        watts = 0
        constructor(env) { env.setTimer('on', 10) }
        timeout() { this.watts = ${watts} }
      }
      const checks = [ensure('dim', ({ n1 }) => n1.watts <= 60)]
      simTest(scenario({ name: 'lamp', servers: { count: 1, process: Lamp }, duration: 50, checks }), { seeds: 1 })`,
    )
  write(100)
  const red = await project.shell('npx vitest run lamp')
  rmSync(join(project.folder, 'lamp.test.js.seedbed.json'), { force: true })
  expect((await follow('testSeed', red, /rerun +(SEEDBED_SEED=.*)/, 1)).text).toContain('violates dim')
  const adopted = await follow('adopt', red, /and run: (npx .*)/, 0)
  await follow('replay', adopted, /replay +(npx .*)/, 1)
  const [, file] = /file +(\S+\.json)/.exec(red.text)!
  const again = await project.shell('npx vitest run lamp', { SEEDBED_REPLAY: file })
  expect((await follow('vitest', again, /replay +(SEEDBED_REPLAY=.*)/, 1)).text).toContain('violates dim')
})

it('lab', async () => {
  const created = await follow('labInit', await start('lab'), /begin with: (npx .*)/, 0)
  const graded = await follow('lab', created, /then run +(npx .*) --watch/, 1)
  await follow('lab', graded, /with your output: (npx .*)/, 1)
})

it('real', async () => {
  const ended = await start('real raft-kv --set servers=3 --set seconds=1 --kills 0')
  await follow('check', ended, /Check the history: (npx .*)/, 0)
})

it('init and races', async () => {
  const write = (increment: string): void =>
    project.write(
      'shop.cjs',
      `const redis = new (require('ioredis'))('redis://cache').on('error', () => {})
      const count = async () => ${increment}
      require('node:http').createServer((request, response) => {
        if (request.method !== 'POST' || request.url !== '/likes') return response.writeHead(404).end()
        count().then(() => response.end(), () => response.writeHead(503).end())
      }).listen(3000)`,
    )
  write("redis.set('likes', Number(await redis.get('likes')) + 1)")
  project.write('shop.http', 'POST /likes')
  project.write(
    'package.json',
    '{ "name": "shop", "type": "module", "scripts": { "start": "node shop.cjs" }, "dependencies": { "ioredis": "*" } }',
  )
  linkFolder(join(root, 'node_modules/ioredis'), join(project.folder, 'node_modules/ioredis'))
  const written = await follow('init', await start('races'), /write one with `(npx .*?)`/, 0)
  await follow('run', fill(written, '.mjs\n', '.mjs --seeds 1 --workers 1\n'), /faults +(npx .*)/, 0)
  const found = await follow('races', written, /races +(npx .*)/, 1)
  await follow('replay', found, /replay +(npx .*)/, 1)

  let requests = 0
  const instance = createServer((_, response) => response.end(String(requests++)))
  await new Promise<void>((resolve) => instance.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void instance.close())
  const address = `127.0.0.1:${(instance.address() as AddressInfo).port}`
  // The script is undecided, because statuses cannot show this race.
  await follow(
    'raceScript',
    fill(found, 'localhost:3000', address),
    /try it +(node .* http:\/\/127\.0\.0\.1:\d+)$/m,
    3,
  )
  expect(requests).toBeGreaterThan(1)

  await follow('replay', fill(found, '.json', '.json --nearby'), /replay +(npx .*)/, 1)

  write("redis.incr('likes')")
  // The warm process has loaded the old code.
  const fixed = await follow('replay', found, /replay +(npx .*)/, 0, true)
  expect(fixed.text).not.toContain('--nearby')
  await follow('races', fixed, /search again: (npx .*)/, 0, true)
})

it('maelstrom', async () => {
  for (const name of ['maelstrom-local.cjs', 'maelstrom-node.cjs'])
    cpSync(join(root, 'test/hosting/node/programs', name), join(project.folder, name))
  const rejected = await start('run maelstrom:maelstrom-local.cjs')
  const workload = 'txn-rw-register --node-count 2 --rate 3 --time-limit 5 --seeds 2 --workers 1'
  const failed = await follow('maelstrom', fill(rejected, 'WORKLOAD', workload), /run: (npx .*)/, 1)
  await follow('replay', failed, /replay +(npx .*)/, 1)
})

it.skipIf(!hasGo)('go test', { timeout: COLD }, async () => {
  mkdirSync(join(project.folder, 'sum'))
  project.write('go.mod', 'module example.com/sums\n\ngo 1.22\n')
  project.write('sum/sum_test.go', 'package sum\n\nimport "testing"\n\nfunc TestSum(t *testing.T) {}\n')
  await follow('goTest', await start('run go-test:./sum'), /run: (npx .*)/, 0)
})

it('each option that a message or a help text names after a command exists', async () => {
  const sources = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(join(root, 'src', file), 'utf8'))
  const uses = [
    ...sources.join('\n').matchAll(/\bseedbed (go test|[a-z]+)((?: (?!-- )[\w./=*#-]+)* --[a-z][\w-]*)/g),
  ]
  expect(uses.length).toBeGreaterThan(40)
  for (const command of new Set(uses.map(([, name]) => name))) {
    const { text } = await start(`${command} --help`)
    const known = text.match(/(?<=^ {2}(-\w, )?)--[\w-]+/gm)
    const named = uses.flatMap(([, name, rest]) => (name === command ? rest.match(/--[\w-]+/g)! : []))
    expect(
      named.filter((option) => !known?.includes(option)),
      command,
    ).toEqual([])
  }
})

it('a folder in which npx would not find the package', async () => {
  const cwd = folder()
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  const { stdout } = await seedbed(['run', 'pings.ts', '--set', 'limit=5', '--seed', '0'], cwd, {
    npm_config_prefix: cwd,
  })
  expect(stdout).not.toContain('npx')
  const shown = await project.shell(`cd '${cwd}' && ${/replay +(node .*)/.exec(stdout)![1]}`)
  expect(shown).toEqual({ code: 1, text: expect.stringContaining('reproduced: same digest') })
})
