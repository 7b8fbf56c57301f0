import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { entries, root } from '../../scripts/entries.mjs'
import { UserProject } from './user-project.js'

const project = new UserProject()
afterAll(() => rmSync(project.folder, { recursive: true, force: true }))

/** Entries without code in CommonJS, whose types are there for both: `require` loads the ESM. */
const onlyEsm = entries()
  .filter(({ needsNode }) => needsNode)
  .map(({ specifier }) => specifier.replace('seedbed', '.'))
const specifiers = entries().map(({ specifier }) => specifier)
const imports = specifiers.map((name, i) => `import * as _${i} from '${name}'\n`).join('')
const requires = specifiers.map((name, i) => `import _${i} = require('${name}')\n`).join('')

/** What the compiler says of programs that take every entry, its declarations included. */
function complaints(
  files: Record<string, string>,
  options: object,
  compiler = 'typescript-7',
): Promise<{ code: number; text: string }> {
  for (const [file, text] of Object.entries(files)) project.write(file, text)
  const compilerOptions = {
    ...{ strict: true, noEmit: true, target: 'es2022', skipLibCheck: false },
    ...{ types: ['node'], typeRoots: [join(root, 'node_modules/@types')] },
    ...options,
  }
  project.write('tsconfig.json', JSON.stringify({ compilerOptions, files: Object.keys(files) }))
  return project.shell(`node ${join(root, 'node_modules', compiler, 'bin/tsc')}`)
}

it('each package export points to type declarations in the same module format as its code', () => {
  const { exports } = JSON.parse(project.read('node_modules/seedbed/package.json')) as {
    exports: Record<string, null | string | Record<'import' | 'require', { types: string; default: string }>>
  }
  for (const [entry, target] of Object.entries(exports)) {
    if (target === null || typeof target === 'string') continue
    const { import: esm, require: cjs } = target
    expect(esm.types).toBe(esm.default.replace(/\.js$/, '.d.ts'))
    if (onlyEsm.includes(entry))
      expect(cjs.default).toBe(
        entry === './vitest' ? esm.default : esm.default.replace('index.js', 'require.cjs'),
      )
    else expect(cjs.types).toBe(cjs.default.replace(/\.cjs$/, '.d.cts'))
  }
})

it('each entry point type-checks through both import and require', async () => {
  const files = { 'imports.mts': imports, 'requires.cts': requires }
  expect(await complaints(files, { module: 'node16' })).toEqual({ code: 0, text: '' })
})

it('each entry point type-checks with exactOptionalPropertyTypes', async () => {
  const files = { 'imports.mts': imports, 'requires.cts': requires }
  const options = { module: 'node16', exactOptionalPropertyTypes: true }
  expect(await complaints(files, options)).toEqual({ code: 0, text: '' })
})

it('each ready check has the optional fields of Check, and not the type of its object literal', async () => {
  const text = `${imports}
type Result<T> = T extends (...given: never) => infer R ? R : T
type Lacks<T> = T extends readonly (infer One)[] ? Lacks<One> : T extends { name: string; monitor: Function } ? ('kind' extends keyof T ? never : true) : never
type Narrow<M> = { [K in keyof M]: true extends Lacks<Result<M[K]>> ? K : never }[keyof M]
export const none: never[] = [${specifiers.map((_, i) => `null! as Narrow<typeof _${i}>`).join(', ')}]
export const literal: Narrow<{ check: { name: string; monitor(): void } }> = 'check'`
  const options = { module: 'node16', skipLibCheck: true }
  expect(await complaints({ 'checks.mts': text }, options)).toEqual({ code: 0, text: '' })
})

it('the types of faults include io-error', async () => {
  const text = `import { at, nemesis, onlyFaults, type Fault, type Sim } from 'seedbed'
import { defaultFaultModel } from 'seedbed/faults'
export const literal: Fault = { at: 1, fault: 'io-error', node: 'n1' }
export const model = onlyFaults(...defaultFaultModel.survives, 'io-error')
export const faults = nemesis({ only: ['io-error'], except: ['io-error'] })
export const plan: Fault[] = [at(1).fault('io-error', { node: 'n1', nth: 2 }).until(2)]
export const inject = (sim: Sim) => sim.inject('io-error', { node: 'n1', on: 'read' })
// @ts-expect-error
at(1).fault('io-error', { node: 'n1', on: 'write' })`
  expect(await complaints({ 'faults.mts': text }, { module: 'node16' })).toEqual({ code: 0, text: '' })
})

it('the examples compile with the options of tsc --init', async () => {
  const folder = join(project.folder, 'initial')
  cpSync(`${root}examples`, folder, { recursive: true, filter: (path) => !path.endsWith('node_modules') })
  expect(readdirSync(folder)).toContain('raft.ts')
  const tsc = `cd initial && node ${join(root, 'node_modules/typescript-7/bin/tsc')}`
  await project.shell(`${tsc} --init`)
  const types = `--types node --typeRoots ${join(root, 'node_modules/@types')}`
  expect(await project.shell(`${tsc} --noEmit ${types}`)).toEqual({ code: 0, text: '' })
})

it('each entry point has types with moduleResolution node10, which ignores `exports`', async () => {
  const options = {
    module: 'commonjs',
    moduleResolution: 'node10',
    ignoreDeprecations: '6.0',
    skipLibCheck: true,
  }
  expect(await complaints({ 'imports.ts': imports }, options, 'typescript')).toEqual({ code: 0, text: '' })
})

it('the arbitraries type-check against fast-check in both ESM and CommonJS', async () => {
  const use = `fc.assert(fc.property(own.seeds(), (seed: number) => seed >= 0))\n`
  const files = {
    'property.mts': `import fc from 'fast-check'\nimport * as own from 'seedbed/fast-check'\n${use}`,
    'property.cts': `import fc = require('fast-check')\nimport own = require('seedbed/fast-check')\n${use}`,
  }
  expect(await complaints(files, { module: 'node16' })).toEqual({ code: 0, text: '' })
})

const fixture = (name: string): string => readFileSync(`${root}test/e2e/fixtures/types/${name}`, 'utf8')

it('TypeScript rejects typical API mistakes with short errors, and accepts correct and previously released usage', async () => {
  const correct = fixture('correct.mts')
  const mistakes = JSON.parse(fixture('mistakes.json')) as Record<
    'name' | 'right' | 'wrong' | 'missed',
    string
  >[]
  const files: Record<string, string> = { 'correct.mts': correct, 'released.mts': fixture('released.mts') }
  for (const [i, { right, wrong }] of mistakes.entries()) {
    expect(correct.split(right), right).toHaveLength(2)
    files[`mistake-${i}.mts`] = correct.replace(right, () => wrong)
  }
  const { text } = await complaints(files, { module: 'node16', skipLibCheck: true })
  const errorsIn = (file: string): string =>
    text
      .split(/^(?=\S)/m)
      .filter((error) => error.startsWith(file))
      .join('')
  expect(errorsIn('correct') + errorsIn('released')).toBe('')
  const found = mistakes.map((mistake, i) => ({ ...mistake, errors: errorsIn(`mistake-${i}.`) }))
  expect(found.filter(({ errors, missed }) => (errors === '') !== Boolean(missed))).toEqual([])
  expect(found.filter(({ errors }) => errors.length > 700)).toEqual([])
})

it('a library can export a variant of each ready scenario, and the servers of each protocol', async () => {
  // Such declarations may use only the types that an entry exports. If a ready scenario's client has others, cast it to `ClientFactory`.
  const sources = specifiers.filter((name) => name === 'seedbed/scenarios' || name.includes('/protocols/'))
  project.write(
    'list.mjs',
    `const isListed = ([, value]) => (typeof value === 'function' ? value.with : value?.options && value.name)
const modules = await Promise.all(${JSON.stringify(sources)}.map((name) => import(name)))
console.log(JSON.stringify(modules.map((one) => Object.entries(one).filter(isListed).map(([name]) => name))))`,
  )
  const names = JSON.parse((await project.shell('node list.mjs')).text) as string[][]
  const files: Record<string, string> = {}
  for (const [i, source] of sources.entries()) {
    const use = (name: string) =>
      source.includes('/protocols/') ? `entry.${name}(null!)` : `variant(entry.${name}, {})`
    const lines = names[i].map((name) => `export const ${name} = ${use(name)}\n`)
    files[`exports-${i}.mts`] =
      `import { variant } from 'seedbed'\nimport * as entry from '${source}'\n${lines.join('')}`
  }
  expect(names.flat().length).toBeGreaterThan(200)
  const options = { module: 'node16', skipLibCheck: true, declaration: true }
  expect(await complaints(files, options)).toEqual({ code: 0, text: '' })
})

it('a library that exports scenarios compiles with declaration: true', async () => {
  const small = `import { variant } from 'seedbed'\nimport { raftKv } from 'seedbed/scenarios'\nexport default variant(raftKv, {})\n`
  const options = { module: 'node16', skipLibCheck: true, declaration: true }
  for (const text of [small, fixture('released.mts')])
    expect(await complaints({ 'library.mts': text }, options)).toEqual({ code: 0, text: '' })
})
