import { at, type Env } from 'seedbed'
import { envWith } from '../client.js'
import { describe, expect, it } from 'vitest'
import { LOGS, runCluster } from './cluster.js'

class Account {
  constructor(public balance: number) {}
  double(): number {
    return 2 * this.balance
  }
}

class Row {
  constructor(public value: number) {}
}

const same = (value: any): any => value
const broken = (): never => {
  throw new Error('not implemented')
}

/** Makes counters whose snapshots have one more value. `rebuild` gets that value in `restore`. */
const counterWith = (make: () => unknown, rebuild = same) => ({
  snapshotThreshold: 5,
  stateMachine() {
    let [count, extra] = [0, make()]
    return {
      apply: () => ++count,
      snapshot: () => ({ count, extra }),
      restore: (data: any) => void ([count, extra] = [data.count, rebuild(data.extra)]),
    }
  },
})

const counting = { command: () => ({ f: 'add' }), checks: [], duration: 2_000 }
const faults = [at(1_200).crash('server').lasting(20)]

describe.each(Object.entries(LOGS))('a snapshot of %s', (_, log) => {
  it.each<[string, () => unknown, typeof same?]>([
    ['Map at "extra"', () => new Map([[1, 2]])],
    ['Map at "extra"', () => new Map([[1, 2]]), (data) => new Map(Object.entries(data))],
    ['Set at "extra.0.ids"', () => [{ ids: new Set([1]) }]],
    ['Date at "extra"', () => new Date(5)],
    ['Float64Array at "extra"', () => Float64Array.of(1)],
    ['Function at "extra.f"', () => ({ f: same })],
    ['Account at "extra"', () => new Account(1)],
    ['not implemented', () => 1, broken],
  ])('fails a simulation: %s', async (text, make, rebuild) => {
    const { violations } = await runCluster({ ...counting, server: log(counterWith(make, rebuild)) })
    expect(violations[0].message).toContain(text)
  })

  it.each<[string, () => unknown, typeof same?]>([
    ['all plain data', () => [1n, undefined, NaN, Uint8Array.of(1), { toJSON: 1 }]],
    ['a Date that restore builds again', () => new Date(5), (text) => new Date(text)],
    ['an instance that restore builds again', () => new Account(1), (data) => new Account(data.balance)],
    ['a Set that restore derives in another order', () => new Set([1, 2]), () => new Set([2, 1])],
    ['an instance without methods', () => new Row(1)],
    ['toJSON', () => ({ toJSON: () => [1] })],
  ])('may have %s', async (_, make, rebuild) => {
    const { verdict, violations } = await runCluster({
      ...counting,
      server: log(counterWith(make, rebuild)),
      faults,
    })
    expect({ verdict, violations }).not.toMatchObject({ verdict: 'fail' })
  })

  it('that is refused leaves a real server with its log', async () => {
    const bugs: Error[] = []
    const server = (env: Env) => {
      const real = Object.assign(envWith(env, {}), { survives: (bug: Error) => bugs.push(bug) })
      return log(counterWith(() => 1, broken))(real)
    }
    const { violations, history } = await runCluster({ ...counting, server, servers: 1, faults })
    expect(violations).toEqual([])
    expect(history.at(-1)).toMatchObject({ output: history.length })
    expect(bugs).toHaveLength(2)
  })

  it('of another server that restore cannot read is not stored', async () => {
    const written: string[] = []
    const server = (env: Env) => {
      if (env.id !== 'n3') return log(counterWith(() => 1))(env)
      const disk = envWith(
        env.disk as never,
        {
          replace: (file: string, records: []) => (written.push(file), env.disk.replace(file, records)),
        } as never,
      )
      return log({ ...counterWith(() => 1, broken), electionTimeout: [9_000, 9_000] })(envWith(env, { disk }))
    }
    const { violations } = await runCluster({
      ...counting,
      server,
      faults: [at(100).crash('n3').until(1_500)],
    })
    expect(violations[0].message).toContain('not implemented')
    expect(written).not.toContain('snapshot')
  })

  it('is tried on a machine that is made before that of the server', async () => {
    let [latest, process]: any[] = []
    const options = counterWith(
      () => new Date(5),
      (text) => new Date(text),
    )
    const stateMachine = () => (latest = options.stateMachine())
    const server = (env: Env) => (process = log({ ...options, stateMachine })(env))
    await runCluster({ ...counting, server, servers: 1 })
    expect(latest).toBe(process.stateMachine)
  })
})
