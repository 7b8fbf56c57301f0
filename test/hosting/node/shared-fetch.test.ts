import { EventEmitter } from 'node:events'
import { describe, expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { client, programs } from 'seedbed/node'

/** Lets each client do its operation, one after the other. Returns their outputs, the log and the digest. */
async function inTurn(...operations: (() => unknown)[]) {
  const of = scenario({
    name: 'fetching',
    servers: programs({ greeter: './programs/greeter.cjs' }),
    clients: {
      count: operations.length,
      process: client((n: number) => operations[n]?.()),
      workload: {
        draw: ({ client: id }) => {
          const n = Number(/\d+/.exec(id)![0]) - 1
          return [{ at: 100 * (n + 1), input: n }]
        },
        probe: () => -1,
      },
    },
    duration: 1000,
    checks: [],
  })
  const { history, trace, violations, digest } = await run(of, { seed: 1, trace: true })
  expect(violations).toEqual([])
  const asked = history.filter(({ input }) => input !== -1)
  expect(asked.map(({ outcome }) => outcome)).toEqual(operations.map(() => 'ok'))
  const log = [...trace!].filter(({ kind }) => kind === 'log').map(({ payload }) => String(payload))
  return { outputs: asked.map(({ output }) => output), log, digest }
}

const URL = 'http://greeter:8080/'
const globals = globalThis as any
const agent = () => globals[Symbol.for('undici.globalDispatcher.1')]
const isMarked = async () => 'marked' in (await fetch(URL))
const mark = () => void Object.assign(Response.prototype, { marked: true })

describe('programs that begin by calling fetch', () => {
  it('share its classes, also between runs, and have their own agents', async () => {
    const [classes, agents] = [new Set(), new Set()]
    const ask = async () => {
      const reply = await fetch(URL)
      classes.add(reply.constructor)
      agents.add(agent())
      return reply instanceof Response && reply.headers instanceof Headers
    }
    expect((await inTurn(ask, ask)).outputs).toEqual([true, true])
    await inTurn(ask)
    expect([classes.size, agents.size]).toEqual([1, 3])
  })

  it('run as they would with their own copy', async () => {
    const ask = async () => {
      const body = new FormData()
      body.set('name', 'value')
      const reply = await fetch(new Request(URL, { method: 'POST', body }))
      const refused = await fetch('http://greeter:81/').catch(({ cause }) => cause.code)
      return [await reply.text(), refused]
    }
    const sharing = async () => (await fetch(URL), ask())
    const alone = async () => (void Headers, sharing())
    expect(await inTurn(sharing, sharing)).toEqual(await inTurn(alone, alone))
  })

  it('are each warned once about the method patch', async () => {
    const patch = async () => {
      for (let n = 0; n < 2; n++) await fetch(URL, { method: 'patch' }).catch(() => undefined)
    }
    const first = await inTurn(patch, patch)
    expect(first.log.filter((line) => line.includes('Using `patch`'))).toHaveLength(2)
    expect(await inTurn(patch, patch)).toEqual(first)
  })

  it('leave no changed class to programs that start to fetch later', async () => {
    const marksLate = async () => (await fetch(URL), mark(), isMarked())
    expect((await inTurn(marksLate, isMarked)).outputs).toEqual([true, false])
    await inTurn(marksLate)
    expect((await inTurn(isMarked)).outputs).toEqual([false])
  })

  it('get a new copy after changing a setting that it reads', async () => {
    const classes = new Set()
    const ask = async () => void classes.add((await fetch(URL)).constructor)
    await inTurn(ask, () => ((EventEmitter.defaultMaxListeners = 20), ask()))
    expect(classes.size).toBe(2)
  })
})

it('a program that changes a class before its first fetch changes only its own', async () => {
  const later = async () => {
    await fetch(URL)
    await new Promise((resolve) => setTimeout(resolve, 500))
    return isMarked()
  }
  expect((await inTurn(later, () => (mark(), isMarked()))).outputs).toEqual([false, true])
})

describe('a global that a program adds in a later event', () => {
  const hidden = { value: 1, writable: true }
  it.each<[string, string | symbol, (name: string | symbol) => unknown]>([
    ['assigned', 'added', (name) => (globals[name] = 1)],
    ['assigned under a symbol', Symbol('added'), (name) => (globals[name] = 1)],
    ['Object.defineProperty', 'added', (name) => Object.defineProperty(globalThis, name, hidden)],
    ['Object.defineProperties', 'added', (name) => Object.defineProperties(globalThis, { [name]: hidden })],
    ['Reflect.defineProperty', 'added', (name) => Reflect.defineProperty(globalThis, name, hidden)],
  ])('is its own until it deletes it: %s', async (_, name, add) => {
    const after = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))
    const adds = async () => {
      await after(10)
      await after(10)
      add(name)
      await after(200)
      const before = name in globalThis
      delete globals[name]
      await after(10)
      return [before, name in globalThis]
    }
    expect((await inTurn(adds, () => name in globalThis)).outputs).toEqual([[true, false], false])
    expect(name in globalThis).toBe(false)
  })
})
