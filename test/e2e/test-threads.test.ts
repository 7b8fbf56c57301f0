// @module-tag long
import { readFileSync, rmSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

// Each run blocks for PAUSE ms, so that other threads start long before the failure.
project.write(
  'rare.js',
  `import { appendFileSync } from 'node:fs'
import { ensure, scenario } from 'seedbed'
import { isLucky } from './luck.js'
export const limits = { least: 0 }
const server = (env) => ({ luck: env.random('luck').int(0, 999) })
const slow = { name: 'slow', monitor: () => ({ end() {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(process.env.PAUSE ?? 0))
  appendFileSync('threads.txt', process.getBuiltinModule('node:worker_threads').threadId + '\\n')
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
  return (await project.shell(`node_modules/.bin/vitest run ${name}.test.js`, { PAUSE: '5', ...env })).text
}

it('SEEDBED_SEEDS=auto finds the failure of the command, in several threads, and writes its report', async () => {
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
  ['variable', 'limits.least = 1', 'limits.least has another value'],
  ['mock', "vi.mock('./luck.js', () => ({ isLucky: (luck) => luck > 0 }))", 'its file uses mocks'],
])('a test that changes its scenario stays in one thread, and fails: %s', async (name, change, reason) => {
  const text = await vitest(
    name,
    `${change}\nsimTest(rare, { seeds: 'auto', workers: 2, shrink: 0, report: false })`,
  )
  expect(text).toContain(`runs in one thread, because ${reason}`)
  expect(text).toContain(`seed     ${SEED}\n`)
  expect(text).toMatch(/replay +SEEDBED_REPLAY=/)
})

it('the test at the top of the README finds its fault', async () => {
  project.write(
    'readme.test.ts',
    /```typescript\n(.*?)```/s.exec(readFileSync(`${root}README.md`, 'utf8'))![1],
  )
  const { text } = await project.shell('node_modules/.bin/vitest run readme')
  const shown = /```text\n(.*?)```/s.exec(readFileSync(`${root}README.md`, 'utf8'))![1]
  for (const part of shown.split('…')) expect(text).toContain(part.trim())
})
