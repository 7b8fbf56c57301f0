import { execFileSync } from 'node:child_process'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { at, ensure, run, scenario } from 'seedbed'
import { programs } from 'seedbed/node'
import { NODE_GLOBALS } from '../../../src/hosting/node/node-globals.js'
import { exportsOf, project } from './modules-project.js'

afterEach(() => void vi.unstubAllGlobals())

describe('a module that keeps its state in a global, and that the test has loaded too,', () => {
  it.each([
    ['globalThis', 'starts'],
    ['globalThis', Symbol.for('starts')],
    ['process', 'starts'],
    ['process', Symbol.for('starts')],
  ])('has separate state in each program and start: %s, %s', async (holder, key) => {
    const name = typeof key === 'string' ? `'${key}'` : `Symbol.for('${key.description}')`
    const folder = project({
      'starts.cjs': `module.exports = ${holder}[${name}] ??= []`,
      'main.cjs': `exports.count = require('./starts.cjs').push('program'); setInterval(() => {}, 1000)`,
    })
    const real = holder === 'process' ? process : globalThis
    onTestFinished(() => void Reflect.deleteProperty(real, key))
    const starts = createRequire(import.meta.url)(join(folder, 'starts.cjs'))
    starts.push('test')
    const main = join(folder, 'main.cjs')
    const counts = new Set()
    const look = ensure<any>('look', ({ a, b }) => !!counts.add(a.exports.count).add(b.exports.count))
    const faults = [at(50).crash('a').lasting(10)]
    const servers = programs({ a: main, b: main })
    const result = await run(scenario({ name: 'globals', servers, faults, duration: 100, checks: [look] }), {
      seed: 1,
    })
    expect([result.violations, [...counts], starts]).toEqual([[], [1], ['test']])
    expect(Reflect.get(real, key)).toBe(starts)
  })
})

it('a program does not see a global of the test, and neither does its worker', async () => {
  vi.stubGlobal('setting', 1)
  const { types } = (await exportsOf({
    'main.cjs': `exports.types = [typeof setting]
      const { Worker } = require('node:worker_threads')
      new Worker(__dirname + '/worker.cjs').on('message', (type) => exports.types.push(type))`,
    'worker.cjs': `require('node:worker_threads').parentPort.postMessage(typeof setting)`,
  })) as { types: string[] }
  expect([types, Reflect.get(globalThis, 'setting')]).toEqual([['undefined', 'undefined'], 1])
})

it('a program keeps a global of Node that the test has assigned', async () => {
  vi.stubGlobal('TextEncoder', TextEncoder)
  expect(await exportsOf({ 'main.cjs': 'exports.type = typeof TextEncoder' })).toEqual({ type: 'function' })
})

it('a program sees the globals of the test runner, but none with a similar name', async () => {
  for (const name of ['expect', 'expected', 'items']) vi.stubGlobal(name, expect)
  expect(
    await exportsOf({ 'main.cjs': 'exports.types = [typeof expect, typeof expected, typeof items]' }),
  ).toEqual({
    types: ['function', 'undefined', 'undefined'],
  })
})

it('the list of the globals of Node has all those of this version', () => {
  const folder = project({ 'main.cjs': 'console.log(Object.getOwnPropertyNames(globalThis).join())' })
  const names = execFileSync(process.execPath, [join(folder, 'main.cjs')], { encoding: 'utf8' })
  expect(
    names
      .trim()
      .split(',')
      .filter((name) => !NODE_GLOBALS.has(name)),
  ).toEqual([])
})
