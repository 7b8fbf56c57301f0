import { describe, expect, it } from 'vitest'
import { callers, type Env, Refusal, run, scenario, type Sim, story } from 'seedbed'

type Serve = (env: Env, request: any, id: string) => unknown

const cluster = (serve: Serve, options = {}, to: string[] = ['n1', 'n2', 'n3']) =>
  scenario({
    name: 'cluster',
    servers: {
      count: 3,
      process: (env: Env) => ({
        serve: (request: unknown, _: string, id?: string) => serve(env, request, id!),
      }),
    },
    clients: callers(to, { count: 1, request: () => 0, timeout: 100, ...options }),
    duration: 100,
    checks: [],
    defaultChecks: false,
  })

/** Returns the servers that got one request, the ids that they got, and its outcome. */
async function asked(serve: Serve, options = {}, before: (sim: Sim) => unknown = () => 0, to?: string[]) {
  const noting: Serve = (env, request, id) => (env.note(env.id, id), serve(env, request, id))
  let notes: Sim['notes'] = []
  const script = async (sim: Sim): Promise<void> => {
    before(sim)
    const answer = sim.request('c1', 0)
    await sim.until(() => answer.outcome)
    await sim.advance(50)
    notes = sim.notes
  }
  const { history, violations } = await run(story(cluster(noting, options, to) as never, script), { seed: 1 })
  expect(violations).toEqual([])
  return {
    servers: notes.map(({ kind }) => kind).join(' '),
    ids: new Set(notes.map(({ data }) => data)),
    ...history[0],
  }
}

const refuse = (leader?: string): never => {
  throw new Refusal('not the leader', { leader })
}

describe('clients created by callers()', () => {
  it('use the same request id for retries and network duplicates', async () => {
    const fails = (): never => {
      throw new Error('busy')
    }
    const { servers, ids } = await asked(fails, { retries: 1 }, (sim) => sim.inject('duplicate', { rate: 1 }))
    expect([servers.split(' ').sort(), ids.size]).toEqual([['n1', 'n1', 'n2', 'n2'], 1])
  })

  it('keep the id of a request that contains bytes', async () => {
    const ids: string[] = []
    const of = cluster((_, __, id) => void ids.push(id))
    await run(
      story(of, (sim) => sim.ask('c1', new Uint8Array(1) as never)),
      { seed: 1 },
    )
    expect(ids).toEqual(['request 1 of c1'])
  })

  it('follow the leader hint of a Refusal without using a retry, even to a server outside their list', async () => {
    const third: Serve = ({ id }) => (id === 'n3' ? 'done' : refuse('n3'))
    expect(await asked(third)).toMatchObject({ servers: 'n1 n3', outcome: 'ok' })
    expect(await asked(third, {}, undefined, ['n1'])).toMatchObject({ servers: 'n1 n3', outcome: 'ok' })
  })

  it('try each server once if leader hints form a cycle, and then report a definite failure', async () => {
    const circle: Serve = ({ id }) => refuse(id === 'n1' ? 'n2' : 'n1')
    expect(await asked(circle)).toMatchObject({
      servers: 'n1 n2 n3',
      outcome: 'fail',
      output: 'not the leader',
    })
  })

  it('get past a server that keeps naming a dead leader', async () => {
    const outdated: Serve = ({ id }) => (id === 'n3' ? 'done' : refuse('n1'))
    expect(await asked(outdated, { retries: 2 }, (sim) => sim.crash('n1'))).toMatchObject({ outcome: 'ok' })
  })

  it('report an unknown outcome if an earlier attempt or a duplicate may have taken effect', async () => {
    const all: Serve = () => refuse()
    expect((await asked(all, { retries: 1 }, (sim) => sim.hold({ from: 'n1' }))).outcome).toBe('info')
    expect((await asked(all, {}, (sim) => sim.inject('duplicate', { rate: 1, to: ['n2'] }))).outcome).toBe(
      'info',
    )
  })

  it('report an unknown outcome if a Refusal comes from a nested call of their server', async () => {
    const relay: Serve = (env) => (env.id === 'n1' ? env.call('n2', 0, { timeout: 50 }) : refuse('n3'))
    expect(await asked(relay)).toMatchObject({ servers: 'n1 n2', outcome: 'info' })
  })

  it.each([
    [() => new Refusal('no', 'n2' as never), "as in new Refusal('not the leader', { leader: 'n2' })"],
    [() => new Refusal('no', { leader: 2 as never }), 'expected a reason and the name of a server'],
    [() => new Refusal('no', { laeder: 'n2' } as never), 'did you mean "leader"'],
    [() => new Refusal('no', { leader: 'n9' }), 'n9'],
  ])('cause a violation if the server throws an invalid Refusal: %s', async (make, text) => {
    const wrong = cluster(() => Promise.reject(make()))
    expect((await run(wrong, { seed: 1 })).violations[0].message).toContain(text)
  })
})
