import { at, callers, kvWorkload, run, scenario } from 'seedbed'
import { describe, expect, it } from 'vitest'

describe('clients created by callers() with several servers', () => {
  const answersOf = async (options: object, down: string[]) => {
    const subject = scenario({
      name: 'several',
      servers: { count: 3, process: (env) => ({ serve: () => env.id }) },
      clients: callers(['n1', 'n2', 'n3'], { request: () => 'who', requests: 2, timeout: 50, ...options }),
      faults: down.map((node) => at(0).kill(node)),
      duration: 1000,
      defaultChecks: false,
      checks: [],
    })
    const { history } = await run(subject, { seed: 1 })
    return ['c1', 'c2', 'c3'].map((client) =>
      history
        .filter(({ process }) => String(process).startsWith(client))
        .map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
        .join(' '),
    )
  }

  it('begin at different servers, and go on to the next after an error', async () => {
    expect(await answersOf({}, ['n3'])).toEqual(['n1 n1', 'n2 n2', 'info n1'])
  })

  it('retry a request at most `retries` times', async () => {
    expect(await answersOf({ retries: 1 }, ['n1', 'n2'])).toEqual(['info n3', 'n3 n3', 'n3 n3'])
  })

  it('accept a workload instead of request options, but not both', () => {
    const workload = kvWorkload()
    expect(callers(['n1'], { workload }).workload).toBe(workload)
    expect(() => callers(['n1'], { workload, requests: 3 } as any)).toThrow('cannot be used with workload')
    expect(() => callers([], { workload })).toThrow('an array of server names')
  })
})
