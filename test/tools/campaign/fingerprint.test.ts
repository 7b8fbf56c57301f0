// @module-tag long
import { runInThisContext } from 'node:vm'
import net from 'node:net'
import os from 'node:os'
import { describe, expect, it, vi } from 'vitest'
import type { Scenario } from 'seedbed'
import {
  findFingerprintMismatch,
  type Fingerprint,
  createFingerprint,
} from '../../../src/tools/campaign/fingerprint.js'
import { readTestPatches } from '../../../src/tools/campaign/test-patches.js'

/** Returns the fingerprint of a scenario whose servers are the variable `server` of some code. */
function of(code: string): Fingerprint | string {
  const text = `(function () { ${code}; return { options: () => ({ servers: { process: server } }) } })()`
  return createFingerprint({
    scenario: runInThisContext(text) as Scenario,
    parameters: {},
    strategy: 'swarm',
  })()
}

const difference = (one: string, other: string): string | undefined =>
  findFingerprintMismatch(of(one) as Fingerprint, of(other) as Fingerprint)

it.each([
  ['a function', 'const price = (n) => n || X, server = () => price(1)'],
  ['a variable', 'const n = X, server = () => { { const n = 0 } return { n } }'],
  ['an inherited method', 'class A {}; A.prototype.m = () => X; class server extends A {}'],
  ['a static field', 'class server {}; server.n = X'],
  ['a private field', 'class A { #n; constructor(n) { this.#n = n } }; const a = new A(X), server = () => a'],
  ['a getter', 'const a = { get n() { return X } }, server = () => a.n'],
  ['a bound argument', 'const server = Math.max.bind(null, X)'],
  ['a map', 'const a = new Map([[0, new Date(X)]]), server = () => a'],
  ['bytes', 'const a = Uint8Array.of(X), server = () => a'],
])("a scenario's fingerprint changes when %s changes", (_, code) => {
  const [one, same, other] = ['1', '1', '2'].map((value) => of(code.replace('X', value)) as Fingerprint)
  expect(findFingerprintMismatch(one, same)).toBeUndefined()
  expect(findFingerprintMismatch(one, other)).toBeTypeOf('string')
})

it("a scenario's fingerprint changes with a global variable that its code reads", ({ onTestFinished }) => {
  onTestFinished(() => void Reflect.deleteProperty(globalThis, 'IS_FAST'))
  const code = 'const server = () => typeof IS_FAST'
  expect(difference(code, `globalThis.IS_FAST = true; ${code}`)).toContain('process')
})

it("a scenario's fingerprint does not depend on how the test runner compiles imports", () => {
  const plain = "const price = (n) => n, server = () => { price('a') }"
  const compiled = 'const m = { __esModule: true, price: n => n }, server = () => { (0, m.price)("a"); }'
  expect(difference(plain, compiled)).toBeUndefined()
})

it.each([
  ['a is a proxy', 'const a = new Proxy({}, {}), server = () => a'],
  ['a is a WeakMap', 'const a = new WeakMap([[Object, 1]]), server = () => a'],
  ['a is a Promise', 'const a = Promise.resolve(), server = () => a'],
  ['uses `import`', 'const server = () => import("x")'],
  ['uses `this`', 'const server = () => this.n'],
  ['all of globalThis', 'const server = (name) => globalThis[name]'],
  ['a very large amount', 'const a = Array.from({ length: 30001 }, () => ({})), server = () => a'],
])('createFingerprint returns the reason if it cannot inspect a scenario: "%s"', (reason, code) => {
  expect(of(code)).toContain(reason)
})

it("a scenario's fingerprint compares module namespaces by their exports, and allows an empty WeakMap", () => {
  const hold = (fields: string): string =>
    `const all = [new Proxy({ [Symbol.toStringTag]: 'Module', cache: new WeakMap(), ${fields} }, {})], server = () => all`
  expect(difference(hold('n: 1'), hold('get n() { return 1 }'))).toBeUndefined()
  expect(difference(hold('n: 1'), hold('n: 2'))).toBeTypeOf('string')
})

describe('the patches of a test', () => {
  const listPatches = () =>
    Object.entries(readTestPatches()!).flatMap(([holder, values]) =>
      Object.keys(values).map((name) => `${holder} ${name}`),
    )

  it.each<[string, object, PropertyKey, PropertyDescriptor]>([
    ['a module of Node os.hostname', os, 'hostname', { value: () => 'test' }],
    ['a module of Node os.uptime', os, 'uptime', { value: vi.fn() }],
    ['a module of Node net.Server.ref', net.Server.prototype, 'ref', { value() {} }],
    ['globalThis hidden', globalThis, 'hidden', { value: 1 }],
    ['globalThis computed', globalThis, 'computed', { get: () => 1 }],
    ['globalThis Symbol(shop)', globalThis, Symbol.for('shop'), { value: 1 }],
  ])('include %s', (name, holder, key, descriptor) => {
    const before = listPatches()
    const original = Object.getOwnPropertyDescriptor(holder, key)
    Object.defineProperty(holder, key, { configurable: true, ...descriptor })
    const added = listPatches().filter((one) => !before.includes(one))
    if (original === undefined) Reflect.deleteProperty(holder, key)
    else Object.defineProperty(holder, key, original)
    expect(added).toEqual([name])
  })
})
