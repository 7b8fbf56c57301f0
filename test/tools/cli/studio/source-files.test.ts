import { expect, it } from 'vitest'
import { entries } from '../../../../scripts/entries.mjs'
import { browserModules } from '../../../../scripts/studio.mjs'
import { listImports, runsInBrowser } from '../../../../src/tools/cli/studio/source-files.js'

it('runsInBrowser accepts exactly the package entry points that the browser studio bundles', () => {
  expect(
    entries()
      .map(({ specifier }) => specifier)
      .filter(runsInBrowser),
  ).toEqual(browserModules())
})

it.each([
  ["import a, { b as c } from './a'", ['./a']],
  ['import {\n  a, // the first\n  type B,\n} from "./a";import\'./b\'', ['./a', './b']],
  ["export * as a from './a'\nexport { b } from './b'", ['./a', './b']],
  ["const a = require('./a')", ['./a']],
  ["import type { A } from 'a'\nimport { type B, type C } from 'b'\nimport type D from 'd'", []],
  ["const later = () => import('./staff')", []],
  ["// import a from 'a'\n/*\nimport b from 'b'\n*/\n// require('c')", []],
  ["export class Shop {\n  state: 'closed'\n}\nexport default 'text'", []],
])('listImports() lists only the static value imports of %j', (text, imports) =>
  expect(listImports(text)).toEqual(imports),
)
