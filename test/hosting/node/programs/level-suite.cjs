// Runs the test suite of an installed abstract package, and prints its failures. The suites need only this part of tape, which has many dependencies.
const assert = require('node:assert')
const tests = []
let passed = 0
const assertions = {
  ...Object.fromEntries(
    ['ok', 'fail', 'throws', 'doesNotThrow', 'ifError'].map((name) => [name, assert[name]]),
  ),
  ...Object.fromEntries(['is', 'equal', 'equals'].map((name) => [name, assert.strictEqual])),
  same: assert.deepStrictEqual,
  deepEqual: assert.deepStrictEqual,
  isNot: assert.notStrictEqual,
  error: assert.ifError,
  pass() {},
}

async function runAll(list) {
  for (const [name, body] of list) {
    const inner = []
    let [count, planned, end] = [0]
    const ended = new Promise((resolve) => (end = resolve))
    const t = { end, plan: (n) => (planned = n), test: (...test) => inner.push(test) }
    for (const [method, check] of Object.entries(assertions))
      t[method] = (...given) => {
        try {
          check(...given)
          passed++
        } catch (error) {
          console.log(`${name}: ${error.message}`)
        }
        if (++count === planned) end()
      }
    const result = body(t)
    await result
    if (planned !== undefined || (!(result instanceof Promise) && inner.length === 0))
      assert.ifError(await ended)
    await runAll(inner)
  }
}

let made = 0
const folder = () => `/data/${made++}`
const test = (...given) => tests.push(given)
if (process.argv[2] === 'leveldown')
  require('abstract-leveldown/test')({
    test,
    factory: () => require('leveldown')(folder()),
    clear: true,
    getMany: true,
  })
else
  require('abstract-level/test')({
    test,
    factory: (options) => new (require('classic-level').ClassicLevel)(folder(), options),
  })
void runAll(tests).then(() => console.log(`${passed} passed`))
