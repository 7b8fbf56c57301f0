import { expect, it } from 'vitest'
import { exportsOf } from './modules-project.js'

it.each(['esnext', 'commonjs'])('resolves imports by the aliases of tsconfig.json (%s)', async (module) => {
  const tsconfig = (at: string): string =>
    `{ "compilerOptions": { "module": "${module}", "paths": { "@/*": ["${at}/*"] } } } // with a comment`
  const exported = await exportsOf({
    'src/main.ts':
      "import { word } from '@/lib/word'\nexport { other } from '../tools/other.js'\nexport const said: string = word",
    'tsconfig.json': tsconfig('./src'),
    'src/lib/word.ts': "export const word = 'hello'",
    // Each part of a repository may have its own.
    'tools/tsconfig.json': tsconfig('./inner'),
    'tools/other.ts': "export { word as other } from '@/word'",
    'tools/inner/word.ts': "export const word = 'good bye'",
  })
  expect(exported).toEqual({ said: 'hello', other: 'good bye' })
})

it('resolves by baseUrl, and by the exports and imports of packages', async () => {
  const exported = await exportsOf({
    'main.ts': `export { a } from 'lib'; export { b } from '#inner/b'; export { c } from 'dual'
      export { d } from 'dual/more/d'; export { e } from 'old'; export { f } from 'own/f'`,
    'package.json':
      '{ "name": "own", "imports": { "#inner/*": "./src/*.js" }, "exports": { "./f": "./src/b.js" } }',
    'tsconfig.json': '{ "compilerOptions": { "baseUrl": "src" } }',
    'src/lib/index.ts': 'export const a = 1',
    'src/b.ts': 'export const b = 2, f = 6',
    'node_modules/dual/package.json':
      '{ "exports": { ".": { "require": "./no.cjs", "import": "./yes.mjs" }, "./more/*": { "require": "./*.cjs" } } }',
    'node_modules/dual/yes.mjs': 'export const c = 3',
    'node_modules/dual/d.cjs': 'exports.d = 4',
    'node_modules/old/package.json': '{ "main": "lib" }',
    'node_modules/old/lib/index.js': 'exports.e = 5',
  })
  expect(exported).toEqual({ a: 1, b: 2, c: 3, d: 4, e: 5, f: 6 })
})
