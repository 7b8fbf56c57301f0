import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, it } from 'vitest'
import { type Files, project } from './modules-project.js'
import { written } from './stand-ins.lab.js'

const resource = (name: string, how = 'dispose'): string => `{ [Symbol.${how}]() { console.log('${name}') } }`

/** Exports `twice`, which calls the import `add` of `./add.mjs`, and the global `answer`. */
const WASM = Buffer.from(
  '0061736d01000000010c0260027f7f017f60017f017f021101092e2f6164642e6d6a73036164640000030201010606017f00412a0b' +
    '071202057477696365000106616e7377657203000a0a0108002000200010000b',
  'hex',
)

const others: Files = {
  'package.json': '{}',
  'data.json': '{ "a": 1 }',
  'add.mjs': 'export const add = (a, b) => a + b\nexport { add as "a + b" }',
  'one.mjs': 'export var Object = 1',
  'many.mjs': "export * from './add.mjs'\nexport function Object() { return 2 }\nexport const three = 3",
  'typed.ts': 'export const two: number = 2\nexport type Two = 2',
}

/** Programs by their file name. Each is compared on the versions of Node that can run it. */
const programs: Files = {
  'using.mjs': `{ using a = ${resource('a')}; console.log('block') }
    for (using b of [${resource('b')}]) console.log('loop')
    using c = ${resource('c')}
    export const last = console.log('end')`,
  'await-using.mjs': `await using a = ${resource('a', 'asyncDispose')}\nconsole.log('end')`,
  'using.cjs': `async function main() { await using a = ${resource('a', 'asyncDispose')}; using timer = setTimeout(console.log, 1, 'late') }\nmain()`,
  'using.ts': `try { using a = { [Symbol.dispose](): void { throw 1 } }; throw 2 } catch (error) { console.log(error.suppressed) }`,
  'attributes.mjs': `import data from './data.json' with { type: 'json' }
    console.log(data, (await import('./data.json', { with: { type: 'json' } })).default)`,
  'sets.mjs': String.raw`console.log(/[\p{L}--[a-z]]/v.test('A'))`,
  'modifiers.mjs': `for (const text of ['Ab', 'AB']) console.log(/(?i:a)b/.test(text), /(?<x>A)|(?<x>B)/.exec(text).groups.x)`,
  'types.mts': `import { two, type Two } from './typed.ts'\nconsole.log(two satisfies number, import.meta.main)`,
  'requires.cjs': `console.log(require('./add.mjs')['a + b'](1, 2), process.mainModule === module)`,
  'own-object.mjs': `import { Object } from './one.mjs'\nimport * as many from './many.mjs'\nconsole.log(Object, many.Object(), many.add(1, many.three))`,
  'meta.mjs': `import { sep } from 'node:path'\nconsole.log(import.meta.filename === import.meta.dirname + sep + 'meta.mjs', process.mainModule)`,
  'detected-by-await.js': 'console.log(await Promise.resolve(1))',
  'detected-by-loop.js': 'for await (const one of [1]) console.log(one)',
  'detected-by-name.js': 'const require = 1\nconsole.log(require)',
  'wasm.mjs': `import { twice, answer } from './twice.wasm'\nconsole.log(twice(4), answer)`,
  'source.mjs': `import source twice from './twice.wasm'
    console.log(WebAssembly.Module.exports(twice).length, twice === (await import.source('./twice.wasm')))`,
}

describe('a program with newer syntax prints the same as in plain Node:', () => {
  it.for(Object.keys(programs))('%s', async (name, { skip }) => {
    const folder = project({ ...others, [name]: programs[name] })
    writeFileSync(join(folder, 'twice.wasm'), WASM)
    const file = join(folder, name)
    const { status, stdout } = spawnSync(process.execPath, [file], { encoding: 'utf8', env: {} })
    skip(status !== 0 && Number.parseInt(process.versions.node) < 24, 'this Node cannot run it')
    expect(await written(pathToFileURL(file))).toMatchObject({
      lines: stdout.trim().split('\n'),
      violations: [],
    })
  })
})
