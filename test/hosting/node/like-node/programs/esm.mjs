import fs, { readFileSync } from 'node:fs'
import * as everything from 'node:path'
import Shop, * as values from './lib/values.mjs'
import { uno, all } from './lib/re-exports.mjs'
import data from './lib/data.json' with { type: 'json' }
import named, { one } from './lib/named.cjs'
import { early } from './lib/circle-b.mjs'
import { seen } from './lib/circle-a.mjs'
import { waited } from './lib/waits.mjs'
import lib from './lib/cases.cjs'

const { cases, described, each } = lib
const top = this
await cases({
  'what is imported'() {
    console.log(
      fs.readFileSync === readFileSync,
      typeof everything.join,
      everything.default === everything.default.posix,
    )
    console.log(uno, all === values, data, one, named.one, Shop.name, waited)
  },
  'live values'() {
    console.log(values.live)
    values.grow()
    console.log(values.live)
  },
  circles() {
    console.log(early, seen())
  },
  'what is wrong': () =>
    each({
      'an import that is missing': () => import('./lib/misses.mjs'),
      'assignment to an unknown name': () => (undeclared = 5),
    }),
  'what there is': () =>
    each({
      this: () => top,
      'import.meta.url': () => import.meta.url.slice(-7),
      'import.meta.dirname': () => import.meta.dirname?.slice(-8),
      'import.meta.filename': () => import.meta.filename?.slice(-7),
      'import.meta.resolve': () => import.meta.resolve('./x.mjs').slice(-5),
      'import.meta.resolve of Node': () => import.meta.resolve('node:fs'),
      // Later versions of Node have it.
      'import.meta.main': () => import.meta.main ?? true,
      'import.meta': () =>
        Object.keys(import.meta)
          .filter((name) => name !== 'main')
          .sort(),
    }),
  'import()': () =>
    each({
      'the same module': async () => (await import('./lib/values.mjs')) === values,
      JSON: async () => (await import('./lib/data.json', { with: { type: 'json' } })).default,
      'wrong code': () => import('./lib/wrong.mjs'),
      'nothing there': async () =>
        described(await import('./lib/none.mjs').catch((error) => error)).slice(0, 40),
      'in strict mode': () =>
        (function () {
          return this
        })(),
    }),
  async 'a namespace'() {
    console.log(values)
    console.log(Object.prototype.toString.call(values), Object.keys(values), values[Symbol.toStringTag])
    await each({
      'a value of a module': () => (values.one = 5),
      'a new value': () => (values.more = 5),
      sealed: () => [Object.isSealed(values), 'one' in values, 'more' in values, delete values.more],
    })
  },
  'names of CommonJS': () =>
    each({
      require: () => typeof require,
      __filename: () => typeof __filename,
    }),
  'unusual imports': () =>
    each({
      'another query': async () => (await import('./lib/values.mjs?again')) === values,
      'a data URL': async () => (await import('data:text/javascript,export default 5')).default,
      'JSON without a type': () => import('./lib/wrong.json'),
    }),
})
