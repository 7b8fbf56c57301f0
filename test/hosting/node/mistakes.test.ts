import { expect, it } from 'vitest'
import { at, invariant, run, scenario, type Check, type Fault } from 'seedbed'
import { programs, visitors } from 'seedbed/node'

/** Runs a service that follows another one, while a fault of that other service or of the service itself lasts. */
async function verdictOf(mode: string, kind: string, node: string, fields: object): Promise<string> {
  const of = scenario({
    name: 'feed',
    servers: programs(
      { feed: './programs/feed.cjs', source: './programs/source.cjs' },
      { env: { MODE: mode } },
    ),
    clients: visitors(['http://feed:3000/'], { count: 1, requests: 1, mustSucceed: true }),
    faults: [
      { at: 1000, fault: kind, node, ...fields } as Fault,
      at(1050).fault('reset-connections', { node: 'source' }),
    ],
    duration: 3000,
    checks: [],
  })
  return (await run(of, { seed: 1, outsideModel: true })).verdict
}

it.each([
  ['exit', 'source', { restartAfter: 500 }, 'gives up if refused'],
  ['stop', 'source', { grace: 100, restartAfter: 500 }, 'gives up if refused'],
  ['reset-connections', 'source', {}, 'connects once'],
  ['refuse-connections', 'source', {}, 'gives up if refused'],
  ['dns-failure', 'feed', {}, 'gives up if not found'],
  ['new-address', 'source', { restartAfter: 500 }, 'keeps the address'],
])('%s of %s, with %j, finds a service that %s', async (kind, node, fields, mode) => {
  expect(await verdictOf(mode, kind, node, fields)).toBe('fail')
  expect(await verdictOf('', kind, node, fields)).toBe('pass')
})

it('bad-certificate finds a service that does not check certificates', async () => {
  const verdicts = ['unchecked', 'tls'].map(async (mode) => {
    const of = scenario({
      name: 'feed',
      servers: programs(
        { feed: './programs/feed.cjs', source: './programs/source.cjs' },
        { env: { MODE: mode } },
      ),
      faults: at(0).fault('bad-certificate', { node: 'source', problem: 'expired' }),
      duration: 1000,
      checks: [
        invariant<{ exports?: { heard?(): boolean } }>(
          'trusts-nobody',
          () =>
            ({ process }) =>
              process?.exports?.heard?.() ? 'it trusts an expired certificate' : undefined,
        ),
      ],
    })
    return (await run(of, { seed: 1, outsideModel: true })).verdict
  })
  expect(await Promise.all(verdicts)).toEqual(['fail', 'pass'])
})

it('disk-slow finds a service that answers before its data is written', async () => {
  const kept: Check = {
    name: 'notes-are-kept',
    monitor: ({ nodes }) => ({
      end({ history }) {
        const { stored } = (nodes[0].process as unknown as { exports: { stored: string[] } }).exports
        const [{ input, outcome }] = history as readonly { input: { url: string }; outcome?: string }[]
        const isKept = outcome !== 'ok' || stored.includes(input.url.slice('http://notes:3000/'.length))
        return isKept ? { verdict: 'pass' } : { verdict: 'fail', message: `${input.url} is lost` }
      },
    }),
  }
  const verdicts = ['answers first', ''].map(async (mode) => {
    const of = scenario({
      name: 'notes',
      servers: programs({ notes: './programs/notes.cjs' }, { env: { MODE: mode } }),
      clients: visitors(['http://notes:3000/{id}'], { count: 1, requests: 1 }),
      duration: 1500,
      checks: [kept],
      defaultChecks: false,
    })
    const faults = [
      { at: 0, fault: 'disk-slow', node: 'notes', by: 500 },
      { at: 1200, fault: 'exit', node: 'notes', restartAfter: 0 },
    ] as const
    const plan = {
      faults,
      operations: [{ id: 1, client: 'c1', at: 1000, input: { url: 'http://notes:3000/a' } }],
    }
    return (await run(of, { seed: 1, plan, outsideModel: true })).verdict
  })
  expect(await Promise.all(verdicts)).toEqual(['fail', 'pass'])
})
