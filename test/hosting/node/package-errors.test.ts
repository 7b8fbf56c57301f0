import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { createStoredViolationMatcher } from '../../../src/runs/search/shrink/same-violation.js'

const folder = mkdtempSync(path.join(tmpdir(), 'seedbed-package-errors-'))
afterAll(() => rmSync(folder, { recursive: true }))

function write(name: string, text: string): string {
  const file = path.join(folder, name)
  mkdirSync(path.dirname(file), { recursive: true })
  writeFileSync(file, text)
  return file
}

write(
  'node_modules/@acme/store/lib/get.js',
  `\nmodule.exports = function get(depth) { if (depth > 0) get(depth - 1); throw new Error('no key') }`,
)
write(
  'node_modules/orm/index.js',
  `const get = require('@acme/store/lib/get.js')
exports.find = (depth) => get(depth)
exports.later = () => setTimeout(() => get(0), 1)
exports.each = (visit) => visit()`,
)

async function violationOf(name: string, code: string) {
  const app = write(`${name}.cjs`, `const orm = require('orm')\n${code}`)
  const system = scenario({ name, servers: programs({ app }), duration: 100, checks: [] })
  return (await run(system, { seed: 0 })).violations[0]
}

describe('an uncaught error of a program', () => {
  const inside = 'in the package @acme/store (lib/get.js:2)'

  it.each([
    ['direct', `require('@acme/store/lib/get.js')(0)`, ' at direct.cjs:2', inside],
    ['nested', 'orm.find(0)', ' at nested.cjs:2', `${inside}, through orm`],
    ['deep', 'orm.find(20)', ' at deep.cjs:2', `${inside}, through orm`],
    ['timer', 'orm.later()', '', inside],
    ['callback', `orm.each(() => { throw new Error('no key') })`, ' at callback.cjs:2', 'at callback.cjs:2'],
  ])('names the package that threw it, and the line of the program: %s', async (name, code, place, first) => {
    const violation = await violationOf(name, code)
    expect(violation.message).toBe(`app threw Error: no key${place}`)
    expect(violation.stack!.split('\n')[0]).toBe(first)
    // Earlier releases did not find the line below many calls.
    const stored = `app threw Error: no key${name === 'deep' ? '' : place}`
    expect(createStoredViolationMatcher({ ...violation, message: stored })(violation)).toBe(true)
  })
})
