import { describe, expect, it } from 'vitest'
import {
  at,
  callers,
  Durable,
  type Env,
  kvWorkload,
  linearizable,
  nemesis,
  Pending,
  type ProcessFactory,
  Refusal,
  run,
  scenario,
  services,
  Sessions,
  variant,
} from 'seedbed'
import { counter, kv } from 'seedbed/check'
import { explore, worldModel } from 'seedbed/explore'
import { campaign } from 'seedbed/search'
import { buildExplanation } from '../../../../src/tools/campaign/failure-record.js'

const refuse = (leader?: string): never => {
  throw new Refusal('not the leader', { leader })
}

const counting = (process: ProcessFactory) =>
  scenario({
    name: 'counting',
    servers: services({ counter: process }),
    clients: callers('counter', {
      retries: 2,
      timeout: 50,
      request: ({ n }) => (n % 2 ? { f: 'add', value: 1 } : { f: 'read' }),
    }),
    faults: nemesis(),
    duration: 1000,
    checks: [linearizable(counter())],
  })

const counterWith = (add: (count: Durable<number>, id: string, env: Env) => unknown) => (env: Env) => {
  const count = new Durable(env, 'count', 0)
  return {
    serve: ({ f }: { f: string }, _: string, id?: string) =>
      f === 'read' ? count.value : add(count, id!, env),
  }
}
const failures = async (process: ProcessFactory): Promise<number> =>
  (await campaign(counting(process), { seeds: 60, bail: true })).failed

describe('a counter service that persists its value with the class Durable', () => {
  it('is linearizable under random faults if it uses once()', async () => {
    expect(await failures(counterWith((count, id) => count.once(id, () => count.set(count.value + 1))))).toBe(
      0,
    )
  })

  it('fails without once(), or if request ids are stored in a separate file from the value', async () => {
    expect(await failures(counterWith((count) => count.set(count.value + 1)))).toBe(1)
    const apart = counterWith((count, id, env) =>
      new Durable(env, 'ids', 0).once(id, () => count.set(count.value + 1)),
    )
    expect(await failures(apart)).toBe(1)
  })

  it('fails if it throws a Refusal after changing its value', async () => {
    expect(await failures(counterWith((count) => (count.set(count.value + 1), refuse())))).toBe(1)
  })
})

describe('the explanation of a failure', () => {
  const store = (takesId: boolean) => () => {
    let value: unknown = null
    const serve = ({ from, to }: any): boolean => value === from && Boolean((value = to))
    return {
      serve: takesId ? (op: unknown, _from: string, _id?: string) => serve(op) : serve,
      toJSON: () => ({ value }),
    }
  }
  const hintOf = async (takesId: boolean) => {
    const of = scenario({
      name: 'store',
      servers: services({ store: store(takesId) }),
      clients: callers('store', { workload: kvWorkload(), retries: 1, timeout: 50 }),
      duration: 500,
      checks: [linearizable(kv())],
      defaultChecks: false,
    })
    const operations = [{ id: 1, client: 'c1', at: 10, input: { f: 'cas', key: 'k', from: null, to: 'a' } }]
    const faults = [
      at(0)
        .fault('loss', { rate: 1, from: ['store'] })
        .until(40),
    ]
    const result = await run(of, { seed: 1, plan: { faults, operations }, trace: true })
    expect(result.verdict).toBe('fail')
    return buildExplanation(result).hint?.join(' ')
  }

  it('suggests request ids if a server that ignores them executed a retry twice', async () => {
    expect(await hintOf(false)).toMatch(/^store got a request of c1 at .* again at .* gets a request id/)
    expect(await hintOf(true)).toBeUndefined()
  })

  it('suggests request ids if a server executed a network duplicate twice', async () => {
    const careless = counting(() => {
      const own = { count: 0, serve: ({ f }: { f: string }) => (f === 'read' ? own.count : void own.count++) }
      return own
    })
    const copying = variant(careless, { faults: nemesis({ only: ['duplicate'] }) })
    const [{ seed }] = (await campaign(copying, { seeds: 20, bail: true })).failures
    expect(buildExplanation(await run(copying, { seed, trace: true })).hint?.[1]).toContain('request id')
  })
})

function fakeDisk() {
  const disk = { records: [] as unknown[], flushes: 0, isFull: false }
  const env: any = {
    disk: {
      recover: () => disk.records,
      replace(_: string, records: unknown[]) {
        if (disk.isFull) throw new Error('full')
        disk.records = records
      },
      flush: () => disk.flushes++,
    },
  }
  return { disk, env }
}

describe('Durable, a value persisted on disk', () => {
  it('writes the changes and the result of once() atomically, and rolls them back after an error', () => {
    const { disk, env } = fakeDisk()
    const state = new Durable(env, 'state', { a: 0, b: 0 })
    const change = (): string => (state.update({ a: 1 }), state.update({ b: state.value.a + 1 }), 'done')
    disk.isFull = true
    expect(() => state.once('x', change)).toThrow('full')
    expect(() => state.once('x', () => (change(), refuse()))).toThrow('not the leader')
    expect(state.value).toEqual({ a: 0, b: 0 })
    disk.isFull = false
    state.once('x', change)
    const again = new Durable(env, 'state', {})
    expect([again.value, again.once('x', () => 'twice'), disk.flushes]).toEqual([{ a: 1, b: 2 }, 'done', 1])
  })

  it('restores a stored undefined instead of the initial value', () => {
    const { env } = fakeDisk()
    new Durable<unknown>(env, 'state', 1).set(undefined)
    expect(new Durable(env, 'state', 1).value).toBeUndefined()
  })

  it('rejects changes that would not reach the disk', () => {
    const { env } = fakeDisk()
    const state = new Durable(env, 'state', { log: [1] })
    expect(() => state.value.log.push(2)).toThrow(TypeError)
    expect(() => Object.assign(state, { value: {} })).toThrow(TypeError)
    expect(() => new Durable(env, 'state', new Map())).toThrow('an instance of Map')
    expect(() => new Durable(env, 'list', [1]).update({} as never)).toThrow('Use set')
    expect(() => new Durable(undefined as never, 'state', 0)).toThrow('create the Durable in the constructor')
  })
})

describe('Sessions, a table that deduplicates requests', () => {
  it('keeps the latest result per client, skips older duplicates, and keeps the results of all other ids', () => {
    const [sessions, restored] = [new Sessions(), new Sessions()]
    for (const id of [
      'request 1 of c1',
      'request 2 of c1',
      'call 9 of n1',
      'call 3 of n1',
      'c1',
      '__proto__',
    ])
      expect(sessions.once(id, () => id)).toBe(id)
    restored.restore(JSON.parse(JSON.stringify(sessions.snapshot())))
    const answers = ['request 1 of c1', 'request 2 of c1', 'call 9 of n1'].map((id) =>
      restored.once(id, () => 'again'),
    )
    expect(answers).toEqual([undefined, 'request 2 of c1', 'call 9 of n1'])
    expect((sessions.snapshot() as { latest: [] }).latest).toHaveLength(5)
  })

  it('rejects a missing id and an async function', () => {
    expect(() => new Sessions().once(undefined as never, () => 1)).toThrow('the third parameter of serve')
    expect(() => new Sessions().once('a', () => Promise.resolve())).toThrow('has returned a promise')
  })
})

describe('Pending, a table of requests that await a response', () => {
  const waiting = (settle: (pending: Pending, id: string) => void) => (env: Env) => {
    const pending = new Pending()
    return {
      serve: (_: unknown, __: string, id?: string) => (env.setTimer(id!, 20), pending.wait(id!)),
      timeout: (id: string) => settle(pending, id),
    }
  }
  const outcomeOf = async (process: ProcessFactory) => {
    const faults = [at(0).fault('duplicate', { rate: 1 }).until(100)]
    const clients = callers('a', { count: 1, requests: 1, request: () => 0 })
    const of = scenario({
      name: 'later',
      servers: services({ a: process }),
      clients,
      faults,
      duration: 100,
      checks: [],
      defaultChecks: false,
    })
    const operations = [{ id: 1, client: 'c1', at: 10, input: 0 }]
    const { history, violations } = await run(of, { seed: 1, plan: { faults, operations } })
    return [history[0].outcome, history[0].output, ...violations]
  }

  it('can answer or abandon a request from a later timer handler', async () => {
    expect(await outcomeOf(waiting((pending, id) => pending.answer(id, 7)))).toEqual(['ok', 7])
    expect(await outcomeOf(waiting((pending) => pending.abandon('deposed')))).toEqual(['info', 'deposed'])
  })
})

it('a process with a Durable field can be model-checked, and reports show the stored value', async () => {
  class Starter {
    readonly starts: Durable<number>
    constructor(env: Env) {
      this.starts = new Durable(env, 'starts', 0)
    }
    start() {
      this.starts.set(this.starts.value + 1)
    }
  }
  const servers = { count: 1, process: Starter }
  const of = scenario({ name: 'starts', servers, duration: 10, checks: [] })
  const { states } = await run(of, { seed: 1, states: { from: 0, to: 10 } })
  expect(states!.changes.at(-1)!.fields).toEqual({ starts: '{on disk: 1}' })
  const once = { name: 'one start', holds: ({ nodes }: any) => (nodes[0].process?.starts.value ?? 0) <= 1 }
  const verdictWith = (crashes: number) =>
    explore(worldModel({ name: 'starts', servers, budgets: { crashes }, properties: [once] })).verdict
  expect([verdictWith(0), verdictWith(1)]).toEqual(['pass', 'fail'])
})
