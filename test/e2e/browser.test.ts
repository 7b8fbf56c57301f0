import { execFileSync } from 'node:child_process'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, inject, it } from 'vitest'

const project = inject('project')
copyFileSync(join(import.meta.dirname, 'fixtures/after-a-promise.mjs'), join(project, 'after-a-promise.mjs'))

/** Runs the acts of the fixture in a Node that looks like a browser: it has only the functions that browsers have. */
function violations(before: string): unknown {
  const program = `
    process.getBuiltinModule = undefined
    delete globalThis.setImmediate
    process.on('unhandledRejection', () => {})
    ${before}
    const { violations } = await import('./after-a-promise.mjs')
    console.log(JSON.stringify(await violations()))
    process.exit()`
  const args = ['--input-type=module', '--eval', program]
  return JSON.parse(execFileSync(process.execPath, args, { cwd: project, encoding: 'utf8' }))
}

const atOnce = expect.stringMatching(
  /^n1: n1 called Math\.random\(\) \(after-a-promise\.mjs:8\) while handling a timer at 5 ms/,
)

/** Between turns, listeners for messages call what handlers must not. */
const beside = `
  const listeners = [() => (Math.random(), Date.now())]
  globalThis.addEventListener = (_type, listener) => void listeners.unshift(listener)
  const { port1, port2 } = new MessageChannel()
  port1.onmessage = () => (listeners.forEach((listener) => listener()), port2.postMessage(0))
  port2.postMessage(0)`

it('in a web worker, nondeterministic calls in handlers are detected even after an await', () => {
  expect(violations(`globalThis.WorkerGlobalScope = class {}; ${beside}`)).toEqual({
    atOnce: [atOnce],
    leftAlone: [
      expect.stringMatching(/^n1: n1 called Math\.random\(\) \(after-a-promise\.mjs:9\) .* a timer at 5 ms/),
    ],
    afterSleep: [
      expect.stringMatching(/^n1: n1 called Date\.now\(\) \(after-a-promise\.mjs:12\) .* at 7 ms/),
    ],
  })
})

// Unlike a browser, Node settles no promises between two listeners. runtimes.test.ts has a real page.
it("in a web page, nondeterministic calls are detected only before a handler's first await, and not in the page's own code", () => {
  expect(violations(beside)).toEqual({
    atOnce: [atOnce],
    leftAlone: [],
    afterSleep: [],
  })
})
