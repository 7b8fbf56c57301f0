import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { callers, type Env, type ProcessFactory } from 'seedbed'
import { multiPaxos } from 'seedbed/protocols/multi-paxos'
import { kv, raft, raftOperator } from 'seedbed/protocols/raft'
import { logClient } from 'seedbed/protocols/replicated-log'
import type { RealNode, RealNodeOptions, RealTransport } from 'seedbed/real'
import { localNodes } from './nodes.js'

const patient = { timeout: 20_000 }
const counter = ({ disk }: Env) => ({
  admissions: 0,
  admitted() {
    this.admissions++
  },
  serve: () => (disk.append('calls', 1), disk.flush(), disk.read('calls').length),
})
const tokenIn = (text: string) => /admit: '(.*)'/.exec(text)![1]
const reasonOf = (node: Promise<RealNode>) => node.then(({ stopped }) => stopped).then(() => '', String)

describe.each(['TCP', 'a custom transport'])('real nodes connected by %s', (way) => {
  /** Returns the means to start the servers a, b and c, and their clients. */
  async function cluster(usual: ProcessFactory = counter) {
    const { start, ports, root, logs } = await localNodes()
    const ends = new Set<readonly [string, Parameters<RealTransport['start']>[0]]>()
    function transportOf(id: string): RealTransport {
      let end: Parameters<typeof ends.add>[0]
      return {
        start: (receive) => void ends.add((end = [id, receive])),
        send: (to, bytes) => [...ends].map(([name, receive]) => name === to && receive(id, bytes)),
        stop: () => void ends.delete(end),
      }
    }
    return {
      ports,
      folder: (name: string) => join(root, name),
      start: (id: string, options: Partial<RealNodeOptions> = {}, process = usual) =>
        start(id, process, {
          servers: ports,
          ...(way !== 'TCP' && { transport: transportOf(id) }),
          ...options,
        }),
      logged: (text: string) => vi.waitUntil(() => logs.find((line) => line.includes(text)), patient),
    }
  }
  const ask = (node: RealNode, to: string) => vi.waitFor(() => node.call(to, 0, { timeout: 300 }), patient)

  it('reject a server that lost its data folder until it presents a single-use admit token', async () => {
    const { start, folder } = await cluster()
    const [a, b] = [await start('a'), await start('b')]
    await ask(a, 'b')
    await b.stop()
    rmSync(folder('b'), { recursive: true })
    const refusal = await reasonOf(start('b'))
    expect(refusal).toContain('a knows b with the disk')
    await expect(start('b')).rejects.toThrow('a knows b with the disk')
    const admit = tokenIn(refusal)
    for (const admissions of [1, 0]) {
      const again = await start('b', { admit })
      expect([await ask(a, 'b'), again.process.admissions]).toEqual([expect.any(Number), admissions])
      await again.stop()
    }
    expect(readdirSync(folder('b'))).toEqual(['journal', expect.stringMatching(/^journal-/)])
    rmSync(folder('b'), { recursive: true })
    expect(tokenIn(await reasonOf(start('b', { admit })))).not.toBe(admit)
  })

  it('detect the replaced disk of a server that they know only through a peer', async () => {
    const { start, folder } = await cluster()
    const [a, b] = [await start('a'), await start('b')]
    await ask(a, 'b')
    await b.stop()
    const c = await start('c')
    await ask(c, 'a')
    await Promise.all([a.stop(), c.stop()])
    await start('c')
    expect(await reasonOf(start('b', { folder: folder('empty') }))).toContain('c knows b with the disk')
  })

  it('reject a server with the data folder of another cluster, and keep running', async () => {
    const { start, folder, logged } = await cluster()
    const others = [
      await start('a', { folder: folder('other-a') }),
      await start('b', { folder: folder('other-b') }),
    ]
    await ask(others[0], 'b')
    await Promise.all(others.map((node) => node.stop()))
    const [a, b] = [await start('a'), await start('b')]
    await ask(a, 'b')
    await b.stop()
    const stranger = await start('b', { folder: folder('other-b') })
    const admit = tokenIn(await logged('refuses b: it has the disk'))
    await expect(a.call('b', 0, { timeout: 200 })).rejects.toThrow('no reply')
    await stranger.stop()
    await expect(start('b', { folder: folder('other-b'), admit })).rejects.toThrow('expected an empty folder')
    await start('b')
    await ask(a, 'b')
  })

  it('reject an outdated data folder even after they restart, and keep its data once it is admitted', async () => {
    const { start, folder } = await cluster()
    const [a, b] = [await start('a'), await start('b')]
    await ask(a, 'b')
    cpSync(join(folder('b'), 'journal'), join(folder('copy'), 'journal'))
    const count = await ask(a, 'b')
    await Promise.all([a.stop(), b.stop()])
    const again = await start('a')
    const refusal = await reasonOf(start('b', { folder: folder('copy') }))
    expect(refusal).toContain('old or incomplete copy')
    await start('b', { folder: folder('copy'), admit: tokenIn(refusal) })
    expect(await ask(again, 'b')).toBeGreaterThanOrEqual(count)
    expect(readdirSync(folder('copy')).filter((name) => name.startsWith('journal'))).toEqual(['journal'])
  })

  it('reject a server list that differs from the stored one or from that of a peer', async () => {
    const { start, ports, logged } = await cluster((env: Env) => ({ ...counter(env), peers: env.peers }))
    const servers = { a: ports.a, b: ports.b }
    await (await start('a', { servers })).stop()
    await expect(start('a')).rejects.toThrow(
      'the process counts a, b, c, but its folder was written with a, b',
    )
    const a = await start('a', { servers })
    await Promise.all([start('b'), start('c1')])
    for (const name of ['b', 'c1']) await logged(`refuses ${name}: it counts a, b, c, and this node a, b`)
    await expect(a.call('b', 0, { timeout: 200 })).rejects.toThrow('no reply')
  })

  it('accept different server lists if firstMembers is the same', async () => {
    const { start, ports } = await cluster((env: Env) => ({ ...counter(env), firstMembers: ['a'] }))
    await (await start('a', { servers: { a: ports.a } })).stop()
    await start('a')
    await ask(await start('b', { servers: { b: ports.b, a: ports.a } }), 'a')
    await ask(await start('c1', { servers: { a: ports.a } }, counter), 'a')
  })

  it('let clients without a data folder share a name, but reject a known client with a different folder', async () => {
    const { start, folder, ports } = await cluster()
    const servers = { a: ports.a }
    await start('a', { servers }, raft({ stateMachine: kv }))
    const client = (id: string, folder: string | undefined) =>
      start(id, { servers, folder }, logClient(patient))
    const append = (node: RealNode, value: string) => node.invoke({ f: 'append', key: 'x', value })
    const guests = await Promise.all([
      client('c1', undefined),
      client('c1', undefined),
      client('web', folder('web')),
    ])
    await Promise.all(guests.map((guest) => append(guest, 'g')))
    const listed = await client('c1', folder('c1'))
    await append(listed, 'l')
    await listed.stop()
    const forgetful = await client('c1', folder('empty'))
    expect((await append(forgetful, 'f')).outcome).not.toBe('ok')
    await expect(forgetful.stopped).rejects.toThrow('Leave out the option folder')
    expect(await guests[0].invoke({ f: 'get', key: 'x' })).toEqual({ outcome: 'ok', output: 'gggl' })
    await expect(start('d', {}, raft({ stateMachine: kv }))).rejects.toThrow(
      '"d" is not a server or a client',
    )
    expect(readdirSync(folder('d'))).toEqual([])
  })

  it('serve a callers() client that is not in the configured client list', async () => {
    const { start } = await cluster()
    await Promise.all(['a', 'b', 'c'].map((id) => start(id)))
    const { process } = callers(['a', 'b', 'c'], { request: () => 0, timeout: 300, retries: 60 })
    const guest = await start('web', { folder: undefined }, process)
    expect(await guest.invoke(0)).toMatchObject({ outcome: 'ok' })
  })

  it('let a client detect that its only server has lost its data folder', async () => {
    const { start, folder, ports, logged } = await cluster()
    const servers = { a: ports.a }
    const [a, client] = [await start('a', { servers }), await start('web', { servers, folder: undefined })]
    await ask(client, 'a')
    await a.stop()
    await start('a', { servers, folder: folder('empty') })
    await expect(client.call('a', 0, { timeout: 300 })).rejects.toThrow('no reply')
    await logged('refuses a: it has the disk')
  })
})

it.each([
  ['Raft', raft({ stateMachine: kv, membership: 'joint', members: 2 }), raftOperator],
  ['Multi-Paxos', multiPaxos({ stateMachine: kv, members: 2 }), logClient],
])(
  '%s on real nodes keeps its data when servers are added and removed and a disk is lost',
  async (_, server, operator) => {
    const { start, ports, root } = await localNodes()
    const startAll = (servers: RealNodeOptions['servers'], ...ids: string[]) =>
      Promise.all(ids.map((id) => start(id, server, { servers })))
    const stopAll = (nodes: RealNode[]) => Promise.all(nodes.map((node) => node.stop()))
    const client = await start('app', operator(), { servers: ports, folder: undefined })
    const gives = (input: object, output: unknown) =>
      vi.waitFor(async () => expect(await client.invoke(input)).toEqual({ outcome: 'ok', output }), patient)

    const two = await startAll({ a: ports.a, b: ports.b }, 'a', 'b')
    await gives({ f: 'put', key: 'x', value: 1 }, null)
    await vi.waitFor(
      async () => expect((await client.invoke({ f: 'changeMembership', add: ['c'] })).outcome).toBe('fail'),
      patient,
    )
    await stopAll(two)
    const three = await startAll(ports, 'a', 'b', 'c')
    await gives({ f: 'changeMembership', add: ['c'], remove: ['a'] }, true)
    for (let n = 0; n < 20; n++) await gives({ f: 'put', key: 'y', value: n }, null)
    await stopAll(three)

    const servers = { ...ports, a: null }
    rmSync(join(root, 'c'), { recursive: true })
    await startAll(servers, 'b')
    await start('c', server, { servers, admit: tokenIn(await reasonOf(start('c', server, { servers }))) })
    await gives({ f: 'get', key: 'x' }, 1)
  },
)

it('Multi-Paxos on a real node applies stored commands from a client that is no longer configured', async () => {
  const { start, ports } = await localNodes()
  const options = { servers: { a: ports.a }, clients: [] }
  const value = { client: 'gone', serial: 1, input: { f: 'put', key: 'x', value: 1 } }
  const writer = ({ disk }: Env) => ({
    start: () => disk.append('votes', { slot: 1, ballot: { round: 1, node: 'a' }, value }),
  })
  await (await start('a', writer, options)).stop()
  await start('a', multiPaxos({ stateMachine: kv }), options)
  const client = await start('app', logClient(patient), { ...options, folder: undefined })
  expect(await client.invoke({ f: 'get', key: 'x' })).toEqual({ outcome: 'ok', output: 1 })
})
