import { expect, it } from 'vitest'
import { at, callers, run, scenario } from 'seedbed'
import { client, programs } from 'seedbed/node'
// After seedbed/node, because it stores references to the functions of Node.
import WebSocket from 'ws'

it('changes of built-in objects belong to one incarnation of one program, and none outlives the run', async () => {
  const names = ['a', 'b', 'plain']
  const polyfills = (name: string) =>
    [name, { file: './programs/polyfills.cjs', env: { NAME: name } }] as const
  const ask = client(async (name: string) => (await fetch(`http://${name}/`)).json())
  const of = scenario({
    name: 'polyfills',
    servers: programs(Object.fromEntries(names.map(polyfills))),
    clients: {
      count: 1,
      process: ask,
      workload: { draw: () => names.map((input) => ({ at: 500, input })), probe: () => 'a' },
    },
    faults: [at(20).crash('a').until(50)],
    duration: 2000,
    checks: [],
  })
  const untouched = { text: '() => {}' }
  for (const seed of [1, 2]) {
    const { history } = await run(of, { seed })
    expect(history.slice(0, 3).map(({ output }) => output)).toEqual([
      { atStart: untouched, now: { added: 'a', registry: 'a', text: 'a () => {}' } },
      { atStart: untouched, now: { added: 'b', registry: 'b', text: 'b () => {}' } },
      { atStart: untouched, now: untouched },
    ])
  }
  expect(['owner' in [], 'late' in JSON, Symbol.for('test.registry') in Reflect]).toEqual([
    false,
    false,
    false,
  ])
  expect([setTimeout, setImmediate, performance].filter((one) => 'queue' in one)).toEqual([])
  expect(String(Function.prototype.toString)).toContain('[native code]')
})

it('a client from a file gets new modules in each run', async () => {
  const clients = callers(client('./programs/counting-client.cjs'), {
    count: 1,
    requests: 2,
    request: () => 'call',
  })
  const of = scenario({
    name: 'counting',
    servers: { count: 1, process: () => ({}) },
    clients,
    duration: 500,
    checks: [],
  })
  for (const seed of [1, 1])
    expect((await run(of, { seed })).history.slice(0, 2).map(({ output }) => output)).toEqual([
      'call 1',
      'call 2',
    ])
  expect(() => client('./none.js')).toThrow('client: there is no file')
})

it('a client that uses ws gives the same run again', async () => {
  const echo = client(
    () =>
      new Promise((resolve, reject) => {
        const socket = new WebSocket('ws://server:3000').on('error', reject)
        socket
          .on('open', () => socket.send('hi'))
          .on('message', (data: Buffer) => (socket.close(), resolve(String(data))))
      }),
  )
  const of = scenario({
    name: 'echo',
    servers: programs({ server: './programs/ws-echo.cjs' }),
    clients: callers(echo, { count: 2, requests: 2, request: () => 0 }),
    duration: 500,
    checks: [],
  })
  const [first, second] = [await run(of, { seed: 0 }), await run(of, { seed: 0 })]
  expect(first.history[0].output).toBe('hi')
  expect(second.digest).toBe(first.digest)
})
