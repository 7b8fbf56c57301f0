import { readFileSync, rmSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { linkFolder } from '../host.js'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

// Each run blocks for PAUSE ms, so that other threads start long before the failure. Only in those threads, stacks name the module by its URL.
project.write(
  'rare.js',
  `import { appendFileSync } from 'node:fs'
import { ensure, scenario } from 'seedbed'
import { isLucky } from './luck.js'
export const limits = { least: 0 }
const server = (env) => ({ luck: env.random('luck').int(0, 999) })
const slow = { name: 'slow', monitor: () => ({ end() {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(process.env.PAUSE ?? 0))
  appendFileSync('threads.txt', new Error().stack.includes('file://' + process.env.FOLDER + '/rare.js') + '\\n')
  return { verdict: 'pass' }
} }) }
const build = ({ least }) => ({ servers: { count: 1, process: server }, duration: 10, checks: [slow, ensure('lucky', ({ n1 }) => isLucky(n1.luck - least - limits.least))] })
export default scenario({ name: 'rare', parameters: { least: 0 }, build })`,
)
project.write('luck.js', 'export const isLucky = (luck) => luck >= 0')
const SEED = 1470

async function vitest(name: string, code: string, env = {}): Promise<string> {
  const imports =
    "import { simTest } from 'seedbed/vitest'\nimport { vi } from 'vitest'\nimport rare, { limits } from './rare.js'"
  project.write(`${name}.test.js`, `${imports}\n${code}`)
  return (
    await project.shell(`node_modules/.bin/vitest run ${name}.test.js`, {
      PAUSE: '5',
      FOLDER: project.folder,
      ...env,
    })
  ).text
}

it('simTest with SEEDBED_SEEDS=auto and two workers finds the same failure as the CLI, and writes a report', async () => {
  const text = await vitest('auto', 'simTest(rare, { parameters: { least: 1 }, workers: 2 })', {
    SEEDBED_SEEDS: 'auto',
  })
  expect(text).toContain(`seed     ${SEED}\n`)
  expect(text).not.toContain('one thread')
  expect(new Set(project.read('threads.txt').split('\n').slice(0, SEED)).size).toBe(2)
  expect(project.read(/^ +report +(.*)$/m.exec(text)![1])).toMatch(/<h1>rare.*failed/)
  const command = await project.shell(
    'node_modules/.bin/seedbed run rare.js --set least=1 --workers 1 --no-shrink 2>/dev/null',
  )
  expect(command.text).toMatch(/^ {2}violated {2}lucky\n.*1,470 of 1,471 runs passed, 1 failed/s)
})

it.each([
  ['variable', 'limits.least = 1', 'limits differs'],
  ['mock', "vi.mock('./luck.js', () => ({ isLucky: (luck) => luck > 0 }))", 'isLucky differs'],
])(
  'a test that changes its scenario through a %s falls back to one thread, and still finds the failure',
  async (name, change, reason) => {
    const text = await vitest(
      name,
      `${change}\nsimTest(rare, { seeds: 'auto', workers: 2, shrink: 0, report: false })`,
    )
    expect(text).toContain(`runs in one thread, because ${reason}`)
    expect(text).toContain(`seed     ${SEED}\n`)
    expect(text).toMatch(/replay +npx seedbed replay/)
  },
)

it('judgeCampaign loads a scenario module only once by default, whether it passes or fails', async () => {
  project.write('once.js', `${project.read('rare.js')}\nappendFileSync('loads.txt', 'loaded')`)
  project.write(
    'once.mjs',
    `import { judgeCampaign } from 'seedbed/campaign'
import once from './once.js'
for (const least of [0, 500]) console.log((await judgeCampaign(once, { seeds: 20, parameters: { least } })).verdict)`,
  )
  expect((await project.shell('node once.mjs')).text).toBe('pass\nfail\n')
  expect(project.read('loads.txt')).toBe('loaded')
})

it("simTest warns if seedbed's loaders resolve an import differently from a vitest alias", async () => {
  project.write('built.js', 'const all = new Set()\nexport const claim = (id) => all.add(id).size')
  project.write('source.js', 'const all = new Set()\nexport const claim = (id) => all.add(id).has(id)')
  project.write('port.cjs', '')
  project.write('app.cjs', "require('./port.cjs')\nsetInterval(() => {}, 100)")
  project.write(
    'alias.config.js',
    "export default { resolve: { alias: [{ find: /^.*(built.js|port.cjs)$/, replacement: import.meta.dirname + '/source.js' }] } }",
  )
  project.write(
    'claims.js',
    `import { scenario } from 'seedbed'
import { claim } from './built.js'
const process = (env) => ({ start: () => env.send(env.peers[0], claim(env.id)), receive() {} })
export default scenario({ name: 'claims', servers: { count: 2, process }, duration: 10, checks: [] })`,
  )
  project.write(
    'alias.test.js',
    `import { scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { simTest } from 'seedbed/vitest'
import claims from './claims.js'
simTest(claims, { seeds: 2, lines: true })
simTest(scenario({ name: 'app', servers: programs({ app: { file: './app.cjs' } }), duration: 10, checks: [] }), { seeds: 1 })`,
  )
  const { code, text } = await project.shell('node_modules/.bin/vitest run alias.test.js -c alias.config.js')
  expect(text.replace(/\s+/g, ' ')).toMatch(
    /Whether they share it is not tested.*only the test uses code of source\.js/,
  )
  expect(text).toContain('from port.cjs, but the test runner would load source.js')
  expect(code, text).toBe(1)
})

it('the README example of a new protocol prints the failure shown in the README', async () => {
  project.write(
    'readme.test.ts',
    /## I write a new protocol.*?```typescript\n(.*?)```/s.exec(readFileSync(`${root}README.md`, 'utf8'))![1],
  )
  const { text } = await project.shell('node_modules/.bin/vitest run readme')
  const shown = /```text\n(.*?)```/s.exec(readFileSync(`${root}README.md`, 'utf8'))![1]
  for (const part of shown.split('…')) expect(text).toContain(part.trim())
})

it('a cluster test with workers reports a mocked import, and falls back to one thread if the test sets a global', async () => {
  linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
  project.write('member.js', "if (!globalThis.__vitest_worker__) await import('./luck.js')")
  project.write(
    'members.js',
    `import { scenario } from 'seedbed'
import { cluster } from 'seedbed/node'
const servers = cluster(async ({ loadModule }) => void (await loadModule(() => import('./member.js'))), { count: 1 })
const slow = { name: 'slow', monitor: () => ({ end() {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50)
  return { verdict: 'pass' }
} }) }
export default scenario({ name: 'members', servers, duration: 10, checks: [slow] })`,
  )
  const test =
    "import members from './members.js'\nsimTest(members, { seeds: 200, workers: 2, module: './members.js' })"
  const [mocked, global] = await Promise.all([
    vitest('in-worker', `vi.mock('./luck.js')\n${test}`),
    vitest('global', `globalThis.QUORUM = 1\n${test}`),
  ])
  expect(mocked).toContain('"./luck.js", which member.js imports, has a mock')
  expect(global).toContain('one thread, because globalThis differs')
})
