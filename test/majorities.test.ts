// Half of the servers are no majority. Scenarios have three or five servers, where `>=` in place of `>` changes nothing.
import { expect, it } from 'vitest'
import { always, at, type ClientEnv, type ProcessFactory, run, scenario, workloadOf } from 'seedbed'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { paxos } from 'seedbed/protocols/paxos'
import { kv, raft } from 'seedbed/protocols/raft'
import { logClient } from 'seedbed/protocols/replicated-log'
import { ServerReachability } from '../src/runs/search/compare/measure-run.js'

const [ELECTED, END] = [1000, 4000]
const HALVES = ['n1 n2', 'n3 n4']
const THREE_AND_ONE = ['n1 n2 n3', 'n4']

/** Divides four servers at a time, and then lets a client write. Returns whether a server has ever led, and whether the write has succeeded. */
async function divided(server: ProcessFactory, client: ProcessFactory, from: number, groups: string[]) {
  let hasLed = false
  const watchesRoles = always('watches-roles', ({ nodes }) => {
    hasLed ||= nodes.some(({ process }) => process.role === 'leader')
    return true
  })
  const input = { f: 'put', key: 'x', value: 1 }
  const store = scenario({
    name: 'four',
    servers: { count: 4, process: server },
    clients: { count: 1, process: client, workload: workloadOf(() => input, { requests: 0 }) },
    duration: END,
    defaultChecks: false,
    checks: [watchesRoles],
  })
  const sides = groups.map((group) => group.split(' '))
  const faults = [
    at(from)
      .partition(...sides)
      .until(END),
  ]
  const operations = [{ id: 1, client: 'c1', at: from + 1, input }]
  const { history, violations } = await run(store, { seed: 1, plan: { faults, operations } })
  expect(violations).toEqual([])
  return { hasLed, isWritten: history[0].outcome === 'ok' }
}

it.each<[string, ProcessFactory]>([
  ['Raft', raft({ stateMachine: kv })],
  ['Raft with changes of members', raft({ stateMachine: kv, membership: 'joint' })],
  ['Multi-Paxos', multiPaxos({ stateMachine: kv })],
])('%s elects and commits with three of four servers, and not with two', async (_, server) => {
  expect(await divided(server, logClient(), 0, THREE_AND_ONE)).toEqual({ hasLed: true, isWritten: true })
  expect(await divided(server, logClient(), 0, HALVES)).toEqual({ hasLed: false, isWritten: false })
  expect(await divided(server, logClient(), ELECTED, HALVES)).toEqual({ hasLed: true, isWritten: false })
})

it('Paxos chooses a value with three of four servers, and not with two', async () => {
  const client = (env: ClientEnv) => ({
    invoke: () => env.send('n1', { type: 'put', id: 1, value: 'a' }),
    receive: () => env.ok(),
  })
  expect(await divided(paxos(), client, 0, THREE_AND_ONE)).toMatchObject({ isWritten: true })
  expect(await divided(paxos(), client, 0, HALVES)).toMatchObject({ isWritten: false })
})

it('ServerReachability counts two of four servers as a minority', () => {
  const halves = at(0).partition(['n1', 'n2'], ['n3', 'n4']).until(END)
  expect(new ServerReachability([halves], ['n1', 'n2', 'n3', 'n4'], END).during('c1', 10, 20)).toBe(
    'minority',
  )
})
