// Runs the first example of each protocol's README as a user would: in vitest, with the packed tarball.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { V8_FLAGS } from '../v8-flags.js'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

const read = (page: string) => (existsSync(root + page) ? readFileSync(root + page, 'utf8') : '')
const findTest = (text: string) => /^```typescript\n([^]*?)^```$/m.exec(text)?.[1]

const folders = readdirSync(`${root}protocols`)
const examples = new Map(
  [
    ['readme', findTest(read('README.md').split('## I want a ready protocol')[1])],
    ...folders.map((name) => [name, findTest(read(`protocols/${name}/README.md`))]),
  ].filter(([, code]) => code?.includes('simTest(')) as [string, string][],
)
for (const [name, code] of examples) project.write(`${name}.test.ts`, code)

it('each protocol with scenarios has a simTest example in its README', () => {
  const families = folders.filter((name) => existsSync(`${root}protocols/${name}/family.ts`))
  expect(['readme', 'circuit-breaker', ...families].filter((name) => !examples.has(name))).toEqual([])
})

it('the examples in the protocol READMEs pass without a warning', async () => {
  project.write('vitest.config.js', `export default ${JSON.stringify({ test: { execArgv: V8_FLAGS } })}`)
  const { code, text } = await project.shell(
    'node_modules/.bin/vitest run --no-isolate --maxWorkers 1 --reporter default',
    {
      // The default runs up to 1,000 seeds of each. The tests of the families search for bugs.
      SEEDBED_SEEDS: '5',
    },
  )
  expect(code, text).toBe(0)
  expect(text).toContain(`Test Files  ${examples.size} passed`)
  expect(text.match(/^.*\[[a-z]+(-[a-z]+)+\]$/gm)).toBeNull()
})
