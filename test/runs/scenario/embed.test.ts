import { describe, expect, expectTypeOf, it } from 'vitest'
import {
  at,
  callers,
  type Check,
  embed,
  type Embedded,
  type Env,
  everyFaultBut,
  invariant,
  kvWorkload,
  linearizable,
  type Mutant,
  nemesis,
  recovers,
  run,
  scenario,
  type Scenario,
  services,
  sometimes,
  story,
  variant,
} from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { kv as kvModel } from 'seedbed/check'
import { worldModel } from 'seedbed/explore'
import { Paxos, paxosInvariants, paxosRegisters, registersClient } from 'seedbed/protocols/paxos'
import { quorumClient, quorumInvariants, quorumStore } from 'seedbed/protocols/quorum-store'
import { kv, Raft, raft, raftClient, raftInvariants, raftOperator } from 'seedbed/protocols/raft'
import { LogClient, replicatedLogInvariants } from 'seedbed/protocols/replicated-log'
import { toSvg } from 'seedbed/report'
import { campaign, recordFailure, replay, shrink } from 'seedbed/search'
import { localNodes } from '../../tools/real/nodes.js'

const THREE = ['n1', 'n2', 'n3']
const logChecks = [...raftInvariants, ...replicatedLogInvariants]
const embedRaft = (name = 'raft') => embed(name, { server: raft({ stateMachine: kv }), client: raftClient() })
const embedPaxos = () => embed('paxos', { server: paxosRegisters(), client: registersClient() })

class Relay {
  constructor(
    readonly env: Env,
    readonly protocol: Embedded,
  ) {}

  serve(operation: unknown) {
    return this.protocol.ask(operation)
  }
}

const relayed = (process: any, checks: readonly Check[], more: object = {}) =>
  scenario({
    name: 'relayed',
    servers: { count: 3, process },
    clients: callers(THREE, { workload: kvWorkload({ operations: 10 }) }),
    duration: 1500,
    checks,
    ...more,
  })

/** Plays a story once, and returns the first violation. */
const play = async (of: Scenario, script: Parameters<typeof story>[1]) =>
  (await run(story(of, script), { seed: 1 })).violations[0]

async function expectToPass(of: Scenario, seeds: number) {
  const { failures, operations } = await campaign(of, { seeds })
  expect(failures.map(({ violations, undecided }) => violations[0] ?? undecided[0])).toEqual([])
  expect(operations.ok).toBeGreaterThan(seeds)
}

describe('a process that embeds a protocol', () => {
  it('keeps its own messages, timers and files, even with the names of those of Raft', async () => {
    class Twin {
      readonly seen = new Set<string>()
      constructor(readonly env: Env) {}
      start() {
        this.env.disk.append('log', 'mine')
        this.env.setTimer('election', 900)
        this.env.send(this.env.peers[0], { type: 'requestVote', term: 99 })
      }
      receive({ type, term }: { type: string; term: number }) {
        this.seen.add(`${type} ${term}`)
      }
      timeout(name: string) {
        this.seen.add(name)
      }
    }
    const log = embedRaft()
    const tested = scenario({
      name: 'own',
      servers: { count: 3, process: log.into(Twin) },
      duration: 1000,
      checks: log.checks(logChecks),
    })
    const violation = await play(tested, async (sim) => {
      await sim.advance(1000)
      expect(sim.node('n1').process!.seen).toEqual(new Set(['requestVote 99', 'election']))
      expect(sim.node('n1').readDisk('log')).toEqual(['mine'])
      expect(sim.node('n1').readDisk('raft/state')).not.toEqual([])
    })
    expect(violation).toBeUndefined()
  })

  it('gets the results of overlapping operations, also of those that its constructor asks for', async () => {
    const results: unknown[] = []
    const log = embedRaft()
    const process = log.into(({ id }, protocol) => {
      if (id === 'n1')
        for (const value of ['a', 'b'])
          void protocol
            .ask({ f: 'cas', key: 'x', from: null, to: value })
            .then((result) => results.push(result))
      return {}
    })
    const tested = scenario({
      name: 'early',
      servers: { count: 3, process },
      duration: 2000,
      checks: log.checks(logChecks),
    })
    expect(await play(tested, (sim) => sim.advance(2000))).toBeUndefined()
    expect(results).toHaveLength(2)
    expect(results).toEqual(
      expect.arrayContaining([true, false].map((output) => ({ outcome: 'ok', output }))),
    )
  })

  it('hears of changes, and may ask in an async listener', async () => {
    class Announcer {
      term = 0
      constructor(env: Env, log: Embedded<Raft>) {
        log.onChange(async () => {
          const { role, currentTerm } = log.process
          if (role !== 'leader' || currentTerm === this.term) return
          this.term = currentTerm
          env.note('announced', (await log.ask({ f: 'put', key: 'leader', value: env.id })).outcome)
        })
      }
    }
    const tested = scenario({
      name: 'hears',
      servers: { count: 3, process: embedRaft().into(Announcer) },
      duration: 1000,
      checks: [],
    })
    const { trace, verdict } = await run(tested, { seed: 1, trace: true })
    expect(verdict).toBe('pass')
    expect([...trace!].map(({ payload }) => payload)).toContainEqual({ kind: 'announced', data: 'ok' })
  })

  it('is not mistaken for its earlier process after a restart, and needs no disk to ask', async () => {
    const log = embed('raft', { server: raft({ stateMachine: kv }), client: raftClient(), members: THREE })
    const tested = relayed(undefined, log.checks([...logChecks, linearizable(kvModel())]), {
      servers: { count: 4, process: log.into(Relay) },
      clients: callers('n4', { workload: kvWorkload(), timeout: 3000 }),
    })
    const violation = await play(tested, async (sim) => {
      await sim.ask('c1', { f: 'put', key: 'x', value: 'a' })
      sim.crash('n4')
      sim.restart('n4')
      expect(await sim.ask('c1', { f: 'get', key: 'x' })).toEqual({ outcome: 'ok', output: 'a' })
      expect(sim.node('n4').version).toBeLessThan(sim.node('n1').version)
    })
    expect(violation).toBeUndefined()
  })

  it.each([
    ['a timer', (env: Env) => env.setTimer('tick', 1), 'no method timeout(name)'],
    ['a message', (env: Env) => env.send(env.peers[0], 'hi'), 'no method receive(message, from)'],
  ])('still needs a handler for %s of its own', async (_what, act, message) => {
    const process = embedPaxos().into((env) => ({ start: () => act(env), onEvent() {} }))
    const tested = scenario({ name: 'deaf', servers: { count: 3, process }, duration: 100, checks: [] })
    expect((await run(tested, { seed: 1 })).violations[0].message).toContain(message)
  })

  it.each([
    ['a field', Relay, 'protocol'],
    ['no field', () => ({}), 'raft'],
  ])('shows the state of a protocol that it keeps in %s, once', async (_where, host, field) => {
    const servers = { count: 1, process: embedRaft().into(host as typeof Relay) }
    const { trace } = await run(scenario({ name: 'shown', servers, duration: 1000, checks: [] }), {
      seed: 1,
      trace: true,
    })
    const { fields } = trace!.processes.snapshots.at(-1)!
    expect(Object.keys(fields)).toEqual([field])
    expect(fields[field]).toMatchObject({ role: 'leader' })
    expect(fields[field]).not.toHaveProperty('env')
  })

  it('has the types of the protocol', () => {
    embedRaft().into((_env, log) => {
      expectTypeOf(log.process.role).toEqualTypeOf<Raft['role']>()
      expectTypeOf(log.ask({})).resolves.toHaveProperty('output').toBeUnknown()
      return {}
    })
  })

  it('runs on real nodes', async () => {
    const { start } = await localNodes()
    const process = embedPaxos().into(Relay)
    const [a, b] = await Promise.all(['a', 'b'].map((id) => start(id, process)))
    const call = (node: typeof a, operation: unknown) => node.call('a', operation, { timeout: 20_000 })
    await call(a, { f: 'put', key: 'x', value: 1 })
    expect(await call(b, { f: 'get', key: 'x' })).toEqual({ outcome: 'ok', output: 1 })
  })
})

describe('combinations', () => {
  it('groups are independent, may overlap, and answer nodes outside them', async () => {
    const members = { even: THREE, odd: ['n3', 'n4', 'n5'] }
    const shards = embed('shard', { server: raft({ stateMachine: kv }), client: raftClient(), members })
    const process = shards.into((_env, { even, odd }) => ({
      serve: (operation: { key: string }) => (operation.key === 'k0' ? even : odd).ask(operation),
    }))
    const checks = shards.checks([...logChecks, linearizable(kvModel())])
    expect(checks.map(({ name }) => name)).toEqual(
      expect.arrayContaining(['election-safety-in-shard-even', 'linearizable-in-shard-odd']),
    )
    expect((process as any).defaultQuorum(5)).toBe(4)
    await expectToPass(relayed(undefined, checks, { servers: { count: 5, process }, faults: nemesis() }), 10)
  })

  it('two protocols run in one process', async () => {
    class Both {
      constructor(
        _env: Env,
        readonly log: Embedded<Raft>,
        readonly registers: Embedded,
      ) {}
      async serve(operation: { key: string }, _from: string, id?: string) {
        await this.registers.ask({ f: 'put', key: operation.key, value: id })
        return this.log.ask(operation)
      }
    }
    const [log, paxos] = [embedRaft(), embedPaxos()]
    const checks = [...log.checks(logChecks), ...paxos.checks(paxosInvariants)]
    await expectToPass(relayed(log.into(paxos.into(Both)), checks, { faults: nemesis() }), 10)
  })

  it('an embedded protocol may embed another, whose mutant is caught', async () => {
    class Reckless extends Raft {
      protected override upToDate() {
        return true
      }
    }
    const log = embedRaft()
    const client = callers(THREE, { workload: kvWorkload() }).process
    const store = embed('store', { server: log.into(Relay), client })
    const tested = relayed(store.into(Relay), store.checks(log.checks(logChecks)), { faults: nemesis() })
    await expectToPass(tested, 10)
    // This is the first seed that catches the mutant. If it is stale, search for another with `campaign`.
    const { violations } = await run(variant(tested, { server: raft.with(Reckless) }), { seed: 40 })
    expect(violations[0].check).toMatch(/-in-raft-in-store$/)
  })

  it('a protocol may use env.call, and its checks see the replies', async () => {
    const store = embed('store', { server: quorumStore({ n: 3, r: 2, w: 2 }), client: quorumClient() })
    const seesReply = sometimes('a reply', () => ({
      received: ({ kind }) => kind === 'reply',
    }))
    const tested = relayed(store.into(Relay), store.checks(quorumInvariants), {
      clients: callers(THREE, { workload: kvWorkload({ mix: { cas: 0 } }) }),
      faults: nemesis(),
      faultModel: everyFaultBut('byzantine', 'kill', 'lying-flush', 'lost-record', 'corrupt-record'),
      sometimes: store.sometimes([seesReply]),
    })
    await expectToPass(tested, 10)
    expect((await run(tested, { seed: 1 })).reached).toContain('a reply in store')
  })

  it('listeners hear of a change that async code makes, and a command with the prefix reaches the protocol', async () => {
    const slow = (env: Env) => ({
      value: '',
      async operate(command: string) {
        await env.sleep(10)
        await Promise.resolve()
        this.value = command
      },
    })
    const heard = new Set<string>()
    const process = embed('slow', { server: slow }).into((_env, protocol) => {
      protocol.onChange(() => heard.add(protocol.process.value))
      return { operate: (command: string) => void heard.add(`own ${command}`) }
    })
    const faults = [at(10).operate('n1', 'slow/set'), at(50).operate('n1', 'stop')]
    await run(scenario({ name: 'slow', servers: { count: 1, process }, faults, duration: 100, checks: [] }), {
      seed: 1,
    })
    expect([...heard]).toEqual(['', 'set', 'own stop'])
  })

  it('the members of Raft can change, and a removed server can still ask', async () => {
    const log = embed('raft', {
      server: raft({ stateMachine: kv, membership: 'joint', members: 3 }),
      client: raftOperator(),
    })
    const tested = relayed(undefined, log.checks([...logChecks, linearizable(kvModel())]), {
      servers: { count: 4, process: log.into(Relay) },
      clients: callers('n1', { workload: kvWorkload(), timeout: 5000 }),
    })
    const violation = await play(tested, async (sim) => {
      const change = { f: 'changeMembership', add: ['n4'], remove: ['n1'] }
      await sim.ask('c1', { f: 'put', key: 'x', value: 1 })
      expect(await sim.ask('c1', change)).toEqual({ outcome: 'ok', output: true })
      expect(await sim.ask('c1', { f: 'get', key: 'x' })).toEqual({ outcome: 'ok', output: 1 })
    })
    expect(violation).toBeUndefined()
  })

  it('checks see both instances of a server that has a twin', async () => {
    const log = embedRaft()
    const seen = new Set<string>()
    const watcher = invariant(
      'watcher',
      () =>
        ({ id }) =>
          void seen.add(id),
    )
    const faults = [{ at: 0, fault: 'twins', node: 'n1', groups: [['n2'], ['n3']] }]
    const tested = relayed(log.into(Relay), log.checks([watcher]), {
      clients: undefined,
      faults,
      faultModel: { survives: ['twins'] },
    })
    await run(tested, { seed: 1 })
    expect(seen.size).toBe(4)
  })
})

describe('a bug in the embedded protocol', () => {
  class HidesAccepted extends Paxos {
    protected override reportAccepted() {
      return null
    }
  }
  const paxos = embedPaxos()
  const request = ({ n, client }: { n: number; client: string }) => ({
    f: 'put',
    key: `k${n}`,
    value: client,
  })
  const correct = relayed(paxos.into(Relay), paxos.checks(paxosInvariants), {
    clients: callers(THREE, { request }),
    faults: nemesis(),
  })

  it('is found, shrunk, replayed and drawn without the envelope', async () => {
    const wrong = variant(correct, { server: paxosRegisters.with(HidesAccepted) })
    const [found] = (await campaign(wrong, { seeds: 100, bail: true })).failures
    const { failure } = (await shrink(await recordFailure(wrong, { seed: found.seed }), wrong))!
    expect(failure.plan.operations.length).toBeLessThanOrEqual(4)
    const { result } = await replay(failure, wrong)
    expect(result.violations[0].check).toBe('votes-safe-in-paxos')
    const svg = toSvg(result)
    expect(svg).toMatch(/prepare\(/)
    expect(svg).toContain('phase 1')
    expect(svg).not.toMatch(/\$in|\$from|\$to/)
  })

  it('can be a mutant of its server or of its client', async () => {
    const mutant = {
      name: 'hides',
      caughtBy: 'votes-safe-in-paxos',
      server: paxosRegisters.with(HidesAccepted),
    } as Mutant
    const { failures } = await campaign(correct, { seeds: 100, bail: true, mutant })
    expect(failures[0].violations[0].check).toBe(mutant.caughtBy)

    class Liar extends LogClient {
      protected override answered(_result: never, from: string) {
        super.answered('invented', from)
      }
    }
    const log = embedRaft()
    const checked = relayed(log.into(Relay), log.checks([linearizable(kvModel())]))
    const { violations } = await run(variant(checked, { client: raftClient.with(Liar) }), { seed: 1 })
    expect(violations[0].check).toBe('linearizable-in-raft')
  })

  it('is absent from the correct one, whose campaign has no warnings', async () => {
    expect(await judgeCampaign(correct, { seeds: 30 })).toMatchObject({ verdict: 'pass', warnings: [] })
  })
})

describe('invalid use', () => {
  const server = paxosRegisters()

  it.each<[() => unknown, string]>([
    [
      () => embed('a/b', { server }),
      'the name must be a string of letters, digits and hyphens, such as "raft", but got "a/b"',
    ],
    [() => embed('p', {} as never), 'embed.server is required'],
    [() => embed('p', { server: raft as never }), 'Call it, as in raft({ stateMachine })'],
    [() => embed('p', { server, clients: server } as never), 'did you mean "client"?'],
    [
      () => embed('p', { server, members: 3 as never }),
      'embed.members must be a non-empty array of server names',
    ],
    [() => embed('p', { server, members: {} }), 'embed.members must be a non-empty array'],
    [() => embed('p', { server, members: { a: [] } }), 'embed.members.a must be a non-empty array'],
    [() => embed('p', { server, members: { 'a#': THREE } }), 'the name of a group must be'],
    [() => embed('p', { server, members: ['n1', 'n1'] }), '"n1" is listed twice'],
    [() => embedPaxos().into(undefined as never), 'embed("paxos").into is required'],
    [() => embedPaxos().checks(paxosInvariants[0] as never), 'must be an array of checks'],
    [() => embedPaxos().checks([recovers({ within: 1 })]), 'recovers applies only to a whole scenario'],
    [
      () =>
        worldModel({
          name: 'm',
          servers: { count: 2, process: embedPaxos().into(Relay) },
          properties: [],
        }).initial(),
      'it embeds a protocol',
    ],
  ])('is rejected at once: %#', (act, message) => {
    expect(act).toThrow(message)
  })

  const [paxos, few] = [embedPaxos(), embed('few', { server, members: ['n1'] })]
  it.each<[string, () => Scenario, string]>([
    [
      'an unknown member',
      () => relayed(embed('p', { server, members: ['n9'] }).into(Relay), []),
      '"n9" is not a server',
    ],
    ['ask without a client', () => relayed(few.into(Relay), []), 'embed("few").client: is required for ask'],
    [
      'a server as the client',
      () => relayed(embed('p', { server, client: server }).into(Relay), []),
      'must create clients',
    ],
    [
      'an operation of another protocol',
      () => relayed(paxos.into(Relay), []),
      'cannot carry out the operation',
    ],
    [
      'the server of a node outside the members',
      () =>
        relayed(
          few.into((_env, p) => ({ own: p.process })),
          [],
        ),
      'n2 has no server',
    ],
    [
      'one name twice',
      () => relayed(paxos.into(paxos.into((env: Env, a: Embedded, _b: Embedded) => new Relay(env, a))), []),
      'already contains',
    ],
    [
      'a frozen process',
      () =>
        relayed(
          paxos.into(() => Object.freeze({})),
          [],
        ),
      'frozen or sealed',
    ],
    [
      'checks without the protocol',
      () => relayed(server, paxos.checks(paxosInvariants)),
      'does not contain it',
    ],
    [
      'checks of a protocol that only some services have',
      () =>
        relayed(undefined, paxos.checks(paxosInvariants), {
          servers: services({ n1: paxos.into(Relay), n2: Relay as never }),
          clients: undefined,
        }),
      'needs the embedded protocol "paxos" on n2',
    ],
    [
      'a change of another protocol',
      () => variant(relayed(paxos.into(Relay), []), { server: raft.with(Raft) }),
      'these embed none',
    ],
  ])('ends the run without a verdict: %s', async (_what, create, message) => {
    await expect(run(create(), { seed: 1 })).rejects.toMatchObject({
      name: 'InputError',
      message: expect.stringContaining(message),
    })
  })
})

describe('the names of an embedded protocol', () => {
  /** Runs processes that call `use` at their start, and returns the timers and messages that reach them. */
  async function runUsing(use: (env: Env) => unknown, server: any = raft({ stateMachine: kv })) {
    const handled: unknown[] = []
    const handle = (event: unknown) => void handled.push(event)
    const host = (env: Env) => ({ start: () => void use(env), timeout: handle, receive: handle })
    const servers = { count: 2, process: embed('log', { server }).into(host) }
    await run(scenario({ name: 'names', servers, duration: 50, checks: [] }), { seed: 1 })
    return handled
  }

  it.each<[string, (env: Env) => unknown]>([
    ['the timer "log/rotate"', (env) => env.setTimer('log/rotate', 1)],
    ['the timer "log#onChange"', (env) => env.cancelTimer('log#onChange')],
    ['the file "log/state"', (env) => env.disk.append('log/state', 1)],
    ['the file "log/old"', (env) => env.disk.replace('log/old', [])],
    ['the note "log ask"', (env) => env.note('log ask')],
    ['the note "log/done"', (env) => env.note('log/done')],
    ['the random stream "log/wait"', (env) => env.random('log/wait')],
    ['a message with the field $in: "log"', (env) => env.send('n2', { $in: 'log' })],
    ['a message with the field $in: "log"', (env) => env.call('n2', { $in: 'log' }, { timeout: 9 })],
  ])('are rejected in its host: %s', async (name, use) => {
    await expect(runUsing(use)).rejects.toThrow(`embed("log"): n1 uses ${name}, which is reserved`)
  })

  it('do not include similar names', async () => {
    const handled = await runUsing((env) => {
      if (env.id !== 'n1') return
      for (const name of ['log', 'logs/rotate']) env.setTimer(name, 0)
      env.disk.append('log', env.disk.read('log/state'))
      env.send('n2', { $in: 'inbox' })
    })
    expect(handled).toEqual(['log', 'logs/rotate', { $in: 'inbox' }])
  })

  it.each(['$from', '$to', '$body'])('leave the field %s to its own messages', async (field) => {
    const received: unknown[] = []
    await runUsing(
      () => {},
      (env: Env) => ({
        start: () => env.send(env.peers[0], { [field]: 'x' }),
        receive: (message: unknown) => void received.push(message),
      }),
    )
    expect(received).toEqual([{ [field]: 'x' }, { [field]: 'x' }])
  })
})
