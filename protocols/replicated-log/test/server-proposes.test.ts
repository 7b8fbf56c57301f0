import { type Check, type Env, type Process, type ProcessFactory, run, scenario } from 'seedbed'
import { fastPaxosRegisters, fastPaxosInvariants } from 'seedbed/protocols/fast-paxos'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { paxos, paxosInvariants, paxosRegisters } from 'seedbed/protocols/paxos'
import { kv, raft } from 'seedbed/protocols/raft'
import { replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { zab } from 'seedbed/protocols/zab'
import { describe, expect, it } from 'vitest'

const RESPONSES = ['putOk', 'putLost', 'clientReply', 'notLeader']

/** Runs servers of which n1 sends a request to all. `alter` changes it on arrival, as a server with a bug would. */
async function play(server: ProcessFactory, checks: readonly Check[], request: object, alter = {}) {
  let responses = 0
  const process = (env: Env) => {
    const inner = (server as (env: Env) => Process)(env)
    const receive = inner.receive!.bind(inner)
    const timeout = inner.timeout!.bind(inner)
    env.setTimer('propose', 1_500)
    return Object.assign(inner, {
      timeout(name: string) {
        if (name !== 'propose') return timeout(name)
        if (env.id === 'n1') for (const to of env.nodes('server')) env.send(to, { ...request, isOwn: true })
      },
      receive(message: { type: string; isOwn?: true }, from: string) {
        if (!RESPONSES.includes(message.type))
          return receive(message.isOwn ? { ...message, ...alter } : message, from)
        if (message.type !== 'notLeader') responses++
      },
    })
  }
  const parts = scenario({ name: 'proposes', servers: { count: 3, process }, duration: 4_000, checks })
  const { violations } = await run(parts, { seed: 1 })
  return { violated: violations[0]?.check, responses }
}

const put = { type: 'put', id: 1, value: 'n1' }
const command = { type: 'clientRequest', client: 'n1', serial: 1, command: { f: 'put', key: 'x', value: 1 } }
const ofRegister = { alter: { value: 'invented' }, name: 'validity' }
const ofLog = {
  checks: replicatedLogInvariants,
  request: command,
  alter: { serial: 2 },
  name: 'log-validity',
}

describe.each([
  { title: 'Paxos', server: paxos(), checks: paxosInvariants, request: put, ...ofRegister },
  {
    title: 'Fast Paxos',
    server: fastPaxosRegisters(),
    checks: fastPaxosInvariants,
    request: { ...put, register: 'r' },
    ...ofRegister,
  },
  {
    title: 'Paxos registers',
    server: paxosRegisters(),
    checks: paxosInvariants,
    request: { ...put, register: 'r' },
    ...ofRegister,
  },
  { title: 'Raft', server: raft({ stateMachine: kv }), ...ofLog },
  { title: 'Multi-Paxos', server: multiPaxos({ stateMachine: kv }), ...ofLog },
  { title: 'Zab', server: zab({ stateMachine: kv }), ...ofLog },
])('$title', ({ server, checks, request, alter, name }) => {
  it('may choose what a server has proposed', async () => {
    const { violated, responses } = await play(server, checks, request)
    expect(violated).toBeUndefined()
    expect(responses).toBeGreaterThan(0)
  })

  it('must not choose anything else', async () => {
    expect((await play(server, checks, request, alter)).violated).toBe(name)
  })
})

it('a request that a server sends in the name of another node is not valid', async () => {
  const { violated } = await play(raft({ stateMachine: kv }), replicatedLogInvariants, {
    ...command,
    client: 'n2',
  })
  expect(violated).toBe('log-validity')
})

it.each([
  ['a', undefined],
  ['altered', 'validity'],
])('a Paxos server that forwards the value "a" of a client as "%s" violates %s', async (value, violated) => {
  const forwarding = (env: Env) => {
    const inner = (paxos() as (env: Env) => Process)(env)
    const receive = inner.receive!.bind(inner)
    return Object.assign(inner, {
      receive(message: { type: string }, from: string) {
        if (from === 'c1') env.send('n2', { ...message, value })
        else if (!RESPONSES.includes(message.type)) return receive(message, from)
      },
    })
  }
  const client = (env: Env) => ({ start: () => env.send('n1', { ...put, value: 'a' }), invoke() {} })
  const parts = scenario({
    name: 'forwards',
    servers: { count: 3, process: forwarding },
    clients: { count: 1, process: client, workload: { draw: () => [], probe: () => null } },
    duration: 1_000,
    checks: paxosInvariants,
    defaultChecks: false,
  })
  expect((await run(parts, { seed: 1 })).violations[0]?.check).toBe(violated)
})
