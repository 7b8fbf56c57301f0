import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { type Shown, UserProject } from '../user-project.js'

const [, copyCommand, code] = /## I have an implementation.*?`(cp .*?)`.*?```typescript\n(.*?)```/s.exec(
  readFileSync(`${root}README.md`, 'utf8'),
)!

/** Follows the README with the packed tarball, after removing a line from the Raft. */
async function followReadme(removed?: RegExp): Promise<Shown> {
  const project = new UserProject()
  onTestFinished(() => rmSync(project.folder, { recursive: true, force: true }))
  linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
  await project.shell(copyCommand)
  if (removed) project.write('raft.ts', project.read('raft.ts').replace(removed, ''))
  project.write('raft.test.ts', removed ? code.replace(/\)\n$/, ', { seeds: 100, shrink: 0 })') : code)
  return project.shell('node_modules/.bin/vitest run')
}

describe('the cluster test of the README', { timeout: 300_000 }, () => {
  it('passes on examples/raft.ts without a warning', async () => {
    const { code, text } = await followReadme()
    expect(code, text).toBe(0)
    expect(text).not.toMatch(/ \[[a-z-]+\]$/m)
  })

  it.each([
    ['leadership check', /if \(this.role !== 'leader'\) throw .*/],
    ['flush', /this.storage.flush\(\)/],
  ])('finds a missing %s within 100 seeds', async (_, line) => {
    const { code, text } = await followReadme(line)
    expect(text).toMatch(/violates linearizable/)
    expect(code).toBe(1)
  })
})

it('c8 sees only the copies that the test itself has loaded, and stack traces of programs keep their names', async () => {
  const project = new UserProject()
  onTestFinished(() => rmSync(project.folder, { recursive: true, force: true }))
  linkFolder(`${root}node_modules/@swc`, `${project.folder}/node_modules/@swc`)
  const source = 'exports.fail = async function fail() { for (;;) throw new Error("thrown") }'
  for (const file of ['static.cjs', 'loaded.cjs', 'with space.cjs']) project.write(file, source)
  project.write(
    'main.cjs',
    "require('./with space.cjs').fail().catch(({ stack }) => Promise.reject(new Error(stack.match(/at .*/)[0])))",
  )
  project.write(
    'covered.js',
    `import { scenario } from 'seedbed'
import { cluster } from 'seedbed/node'
import './static.cjs'
const servers = cluster(({ loadModule }) => loadModule(() => import('./loaded.cjs')))
export default scenario({ name: 'covered', servers, duration: 10, checks: [] })`,
  )
  project.write(
    'covered.test.js',
    `import { run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { assertPasses } from 'seedbed/test'
import covered from './covered.js'
await assertPasses(covered, { seeds: 1, lines: true })
const servers = programs({ main: './main.cjs' })
const { violations } = await run(scenario({ name: 'throws', servers, duration: 10, checks: [] }), { seed: 1 })
console.log(violations[0].message)`,
  )
  const { code: exitCode, text } = await project.shell('node covered.test.js', { NODE_V8_COVERAGE: 'v8' })
  expect(text).toContain('at Object.fail (with space.cjs:1:55)')
  expect(exitCode).toBe(0)
  const urls = readdirSync(join(project.folder, 'v8')).flatMap((file) =>
    (JSON.parse(project.read(`v8/${file}`)) as { result: { url: string }[] }).result.map(({ url }) => url),
  )
  const names = urls.flatMap((url) => /(?:static|loaded|space|\/main)\.cjs$/.exec(url)?.[0] ?? [])
  expect(names).toEqual(['static.cjs'])
})
