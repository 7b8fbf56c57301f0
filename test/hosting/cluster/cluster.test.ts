import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { at, callers, ensure, nemesis, run, scenario, type ScenarioOptions } from 'seedbed'
import { oneLeader } from 'seedbed/check'
import { cluster, memberClient, type MemberClientOptions, programs, stub, visitors } from 'seedbed/node'
import { paxosInvariants } from 'seedbed/protocols/paxos'
import { asRaft, electionSafety } from 'seedbed/protocols/raft'
import { decisiveLines } from 'seedbed/report'
import { campaign, describePlan, failureOf, shrink } from 'seedbed/search'
import { causesIn } from '../../../src/hosting/campaign/findings/causes-in.js'

const folder = mkdtempSync(join(tmpdir(), 'cluster-'))
afterAll(() => rmSync(folder, { recursive: true }))

let files = 0
function program(code: string): string {
  const file = join(folder, `member-${files++}.cjs`)
  writeFileSync(
    file,
    `const net = require('net'), NAME = require('os').hostname(); setInterval(() => {}, 1e5)\n${code}`,
  )
  return file
}

type Parts = Partial<ScenarioOptions>
const of = (servers: ScenarioOptions['servers'], parts: Parts = {}) =>
  scenario({ name: 'members', servers, duration: 1000, checks: [], ...parts })
const ran = (servers: ScenarioOptions['servers'], parts?: Parts) =>
  run(of(servers, parts), { seed: 0, trace: true })
const view = ({ state }: { state: object }) => state
const leaders = (terms: Record<string, number>, more = '') =>
  program(`exports.state = { role: 'follower', term: 0 }
    const term = ${JSON.stringify(terms)}[NAME]
    if (term) setTimeout(() => (exports.state = { role: 'Leader', term }), 100)
    ${more}`)

describe('a cluster', () => {
  it('passes each member its own address and those of its peers', async () => {
    const file = program(
      `require('dns').lookup(NAME, (_, host) => console.log(host, process.env.ADDRESS, process.env.PEERS, process.argv[2]))`,
    )
    const { trace } = await ran(cluster(file, { port: 81, args: ({ peers }) => [peers[0].name] }))
    const line = [...trace!].find(({ kind, node }) => kind === 'log' && node === 'n2')
    expect(line?.payload).toBe('10.0.0.2 10.0.0.2:81 10.0.0.1:81,10.0.0.3:81 n1')
  })

  it('exposes member state to the Raft checks and to the failure report', async () => {
    const [options, parts] = [
      { view, beside: { other: stub({ 'GET /': {} }) } },
      { checks: [electionSafety] },
    ]
    expect((await ran(cluster(leaders({ n1: 1, n2: 2 }), options), parts)).verdict).toBe('pass')
    const result = await ran(cluster(leaders({ n1: 2, n2: 2 }), options), parts)
    expect(result.violations[0].message).toBe('n1 and n2 were both elected leader in term 2')
    expect(decisiveLines(result).join('\n')).toMatch(/n2 .*role follower → Leader, term 0 → 2/)
  })

  it('passes the result of the view function to oneLeader, or the exports if there is none', async () => {
    const [file, beside] = [leaders({ n1: 1, n3: 2 }), { other: stub({ 'GET /': {} }) }]
    const leads = ({ role }: { role: string }) => role === 'Leader'
    for (const [servers, check] of [
      [cluster(file, { view, beside }), oneLeader(leads)],
      [cluster(file), oneLeader(({ state }) => leads(state))],
      [programs({ n1: file, n3: file }), oneLeader(({ state }) => leads(state))],
    ] as const)
      expect((await ran(servers, { checks: [check] })).violations[0].message).toContain('two members lead')
  })

  it('exposes member state to the Paxos checks', async () => {
    const verdictOf = async (value: string) => {
      const file = program(`exports.state = { promised: 1, accepted: { ballot: 1, value: 'a' }, chosen: null }
        setTimeout(() => (exports.state.chosen = ${value}), 100)`)
      const checks = paxosInvariants.filter(({ name }) => name === 'agreement')
      return (await ran(cluster(file, { view }), { checks })).verdict
    }
    expect([await verdictOf("'a'"), await verdictOf('NAME')]).toEqual(['pass', 'fail'])
  })

  it('is suggested in the error when a check needs a field that a program does not expose', async () => {
    await expect(ran(programs({ a: leaders({}) }), { checks: [electionSafety] })).rejects.toThrow(
      /a shows no "role", but state; .* cluster\(…, \{ view/,
    )
    expect(() => asRaft('./member.js' as never, {})).toThrow('use cluster(file, { view })')
  })

  it.each([
    ['always throws', ({ raft }: any) => raft.state, /the view of n\d threw TypeError/],
    ['throws for a leader', ({ state }: any) => (state.term ? state.a.b : state), /the view of n2 threw/],
  ])('makes the run undecided if its view function %s', async (_, broken, reason) => {
    const { undecided } = await ran(cluster(leaders({ n2: 1 }), { view: broken }))
    expect(undecided.join()).toMatch(reason)
  })

  it('starts its members 1 ms apart, and queues connections to those that have not started', async () => {
    const file = program(`const began = Date.now() % 1000
      net.createServer(() => console.log(NAME, began, process.uptime() < 0.02)).listen(1)
      if (NAME === 'n1') net.connect(1, 'n12')`)
    const { trace } = await ran(cluster(file, { count: 12 }))
    expect([...trace!].flatMap(({ kind, payload }) => (kind === 'log' ? payload : []))).toEqual([
      'n12 11 true',
    ])
  })

  it('does not check a member before it exposes its first state', async () => {
    const servers = cluster(program('setTimeout(() => (exports.state = { n: 1 }), 50)'), { view })
    const checks = [ensure('one', ({ n3 }) => n3.view.n === 1)]
    expect((await ran(servers, { checks })).verdict).toBe('pass')
  })

  it('directs most reactive faults at the member whose view says it is the leader', async () => {
    const file = leaders(
      { n4: 1 },
      `net.createServer((s) => s.resume()).listen(1)
      const socket = net.connect(1, NAME === 'n1' ? 'n2' : 'n1').on('error', () => {})
      setInterval(() => socket.write('x'), 100)`,
    )
    const five = of(cluster(file, { count: 5, view }), { faults: nemesis(), duration: 3000 })
    const struck: string[] = []
    for (let seed = 0; seed < 8; seed++)
      for (const fault of (await run(five, { seed, strategy: 'reactive' })).plan.faults) {
        const { node, from } = fault as { node?: string; from?: string[] }
        struck.push(...(node ? [node] : from?.length === 1 ? from : []))
      }
    expect(struck.filter((id) => id === 'n4').length).toBeGreaterThan(struck.length / 2)
  })

  it('groups the same error from different members under one failure cause', async () => {
    const causeAt = async (name: string, make: (file: string) => ScenarioOptions['servers']) => {
      const one = of(make(restarts), { faults: at(10).crash(name).lasting(10) })
      return (await causesIn(await run(one, { seed: 0, trace: true }), one))[0]
    }
    const restarts = program(`if (Date.now() % 1000 > 5) throw new Error('late')`)
    const plain = (file: string) => programs({ n1: file, n2: file })
    const [first, second] = [await causeAt('n1', plain), await causeAt('n2', plain)]
    expect(first.group).toBe(second.group)
    expect(second.id).toContain('n2 threw')
    expect((await causeAt('n2', cluster)).id).toContain('n* threw')
  })

  it('passes the smoke test if one member serves a route', async () => {
    const file = program(
      `require('http').createServer((_, res) => res.writeHead(NAME === 'n1' ? 200 : 503).end()).listen(80)`,
    )
    const clients = visitors(['http://n1/', 'http://n2/'], { requests: 3 })
    const failed = async (servers: ScenarioOptions['servers']) =>
      (await campaign(of(servers, { clients }), { seeds: 1 })).failed
    expect(await failed(cluster(file, { count: 2 }))).toBe(0)
    // Programs that never talk to each other are no cluster.
    expect(await failed(programs({ n1: file, n2: file }))).toBe(1)
  })

  it.each([
    [{ count: 0 }, 'cluster.count must be an integer from 1 to 100, but got 0'],
    [{ quorum: 4 }, 'cluster.quorum must be an integer from 1 to 3, but got 4'],
    [{ view: {} }, "cluster.view must be a function that returns a member's state, but got {}"],
    [{ beside: { n4: './a.js' } }, 'cluster.beside.n4'],
    [{ veiw: view }, 'view'],
  ])('rejects the invalid options %j', (options, message) => {
    expect(() => cluster(leaders({}), options as never)).toThrow(message)
  })
})

describe('memberClient', () => {
  const asking = (code: string, options?: MemberClientOptions, parts?: Parts) =>
    ran(cluster(leaders({ n2: 1 }, code), { view }), {
      clients: callers(memberClient({ at: 'leader', ...options }), {
        count: 1,
        requests: 8,
        request: ({ n }) => ({ f: n === 8 ? 'last' : 'ask' }),
      }),
      defaultChecks: false,
      duration: 20_000,
      ...parts,
    })
  const answers = async (body: string, options?: MemberClientOptions, parts?: Parts) => {
    const { history } = await asking(
      `let n = 0; exports.any = async () => { ${body} }`,
      { call: 'any', ...options },
      parts,
    )
    return [
      ...new Set(history.flatMap(({ outcome, output }) => (outcome ? `${outcome} ${output}` : []))),
    ].sort()
  }

  it('calls the leader with at: "leader", and any member with at: "any"', async () => {
    expect(await answers('return NAME')).toEqual(['ok n2'])
    expect((await answers('return NAME', { at: 'any' })).length).toBeGreaterThan(1)
  })

  it('records a request as definitely failed only if isRejected matches its error', async () => {
    const rejected = {
      at: 'any',
      isRejected: ({ message }) => message === 'no',
    } satisfies MemberClientOptions
    expect(await answers("throw new Error('no')")).toEqual(['info no'])
    expect(await answers("throw new Error('no')", rejected)).toEqual(['fail no'])
    expect(await answers("if (NAME !== 'n3') throw new Error('no')", rejected)).toEqual(['ok null'])
    expect(await answers('await new Promise(() => {})')).toEqual(['info no answer from n2 within 1000 ms'])
  })

  it('calls a function once if the network duplicates the call', async () => {
    const faults = { at: 0, fault: 'duplicate', rate: 1 } as const
    expect((await answers('return ++n', {}, { faults })).at(-1)).toBe('ok 8')
  })

  it('makes the run undecided if the requested function is missing or does not return plain data', async () => {
    expect((await asking('exports.ask = () => 1')).undecided.join()).toContain('exports no function "last"')
    expect((await asking('exports.ask = exports.last = () => exports')).undecided.join()).toContain(
      'expected plain data',
    )
  })
})

describe('the splitting of TCP writes into chunks', () => {
  const pair = (read: string, network = {}) =>
    of(
      cluster(
        program(`net.createServer((socket) => { ${read} }).listen(1)
      setInterval(() => net.connect(1, process.env.PEER_NAMES).end('{"type":"ping"}'), 15)`),
        { count: 2 },
      ),
      { network },
    )
  const careless = "socket.on('data', JSON.parse)"

  it('is reported as the cause of a parse error, and shrinks to a single split', async () => {
    const result = await run(pair(careless), { seed: 0, trace: true })
    expect((await causesIn(result, pair(careless)))[0].detail).toContain('splitWrites: false')
    expect(decisiveLines(result).join('\n')).toMatch(/split write, \d+ of 15 bytes: \{/)
    const { plan } = (await shrink(failureOf(result, 'members'), pair(careless)))!.failure
    expect(plan.splits).toHaveLength(1)
    expect(describePlan(plan)[0]).toMatch(/^split a TCP write from n\d to n\d/)
  })

  it('can be disabled by the scenario or by the fault plan', async () => {
    const plan = { faults: [], operations: [] }
    expect((await run(pair(careless), { seed: 0, plan })).verdict).toBe('fail')
    expect((await run(pair(careless), { seed: 0, plan: { ...plan, splits: [] } })).verdict).toBe('pass')
    expect((await run(pair(careless, { splitWrites: false }), { seed: 0, plan })).verdict).toBe('pass')
  })

  it('is not reported as the cause of an unrelated failure', async () => {
    const other = pair("socket.resume().on('end', () => process.uptime() > 0.9 && fail())")
    const result = await run(other, { seed: 0, trace: true })
    expect((await causesIn(result, other))[0].detail).toBeUndefined()
    expect((await shrink(failureOf(result, 'members'), other, { runs: 5 }))!.failure.plan.splits).toEqual([])
  })
})

it("a cluster's failure report shows failed connections, datagrams and custom-decoded messages", async () => {
  const file = program(`net.createServer((socket) => socket.resume()).listen(1)
    const socket = require('dgram').createSocket('udp4').bind(1)
    if (NAME === 'n1') {
      net.connect(1, 'n2').write(Buffer.from([7, 42]))
      net.connect(2, 'n2').on('error', () => {})
      net.connect(3, 'nowhere').on('error', () => {})
      socket.send('{"seq":1}', 1, 'n2')
      setTimeout(() => fail(), 100)
    }`)
  const decode = (bytes: Buffer) => (bytes[0] === 7 ? { vote: bytes[1] } : undefined)
  const text = decisiveLines(await ran(cluster(file), { network: { decode } }))
    .join('\n')
    .replace(/ +/g, ' ')
  for (const part of [
    'n2 ← n1 {vote: 42}',
    'n2 ← n1 {seq: 1}',
    'n1 ← n2 connection refused at port 2',
    'finds no host "nowhere"',
  ])
    expect(text).toContain(part)
})
