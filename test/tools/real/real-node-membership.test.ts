// Follows the section "Add, replace and remove a server" of the guide, with real processes under load. REAL_MB=20 stores more.
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { checkLinearizability, kv } from 'seedbed/check'
import { HistoryRecorder } from 'seedbed/history'
import { raftOperator } from 'seedbed/protocols/raft'
import type { RealNode } from 'seedbed/real'
import { findFreePorts } from '../../../src/tools/cli/real/server-process.js'
import { localNodes } from './nodes.js'

const MEGABYTES = Number(process.env.REAL_MB ?? 3)
const patient = { timeout: 120_000, interval: 100 }
const bulkOf = (n: number) => String(n % 10).repeat(250_000)

it(
  'a cluster of real processes loses no write while it grows, replaces a disk and shrinks',
  { timeout: 600_000 },
  async () => {
    const { start, root } = await localNodes()
    const five = Object.fromEntries((await findFreePorts(5)).map((port, i) => [`n${i + 1}`, port]))
    const children = new Map<string, { child: ChildProcess; said: any[] }>()
    let servers: Record<string, number | null> = { n1: five.n1, n2: five.n2, n3: five.n3 }
    let kills = 0

    async function kill(id: string) {
      const child = children.get(id)?.child
      children.delete(id)
      if (child?.kill('SIGKILL')) await once(child, 'exit').then(() => kills++)
    }
    async function restart(id: string, options = {}) {
      await kill(id)
      const words = [JSON.stringify({ id, servers, folder: join(root, id), ...options })]
      const child = fork(new URL('fixtures/server.mjs', import.meta.url), words, { execArgv: [] })
      const said: any[] = []
      children.set(id, { child: child.on('message', (one) => said.push(one)), said })
      await once(child, 'message')
      return said
    }
    async function stateOf(id: string) {
      const { child } = children.get(id)!
      child.send('state')
      return (await once(child, 'message'))[0]
    }
    onTestFinished(async () => void (await Promise.all([...children.keys()].map(kill))))

    const client = () => start('app', raftOperator({ timeout: 10_000 }), { servers: five, folder: undefined })
    const must = (node: RealNode, input: object, isRight = (_: unknown) => true) =>
      vi.waitUntil(
        async () => node.invoke(input).then((one) => one.outcome === 'ok' && isRight(one.output) && one),
        patient,
      )
    const operator = await client()
    const change = (members: object) => must(operator, { f: 'changeMembership', ...members }, Boolean)

    const history = new HistoryRecorder()
    const acknowledged: string[] = []
    let isOver = false
    async function load(node: RealNode, name: string) {
      for (let [n, unknown] = [0, 0]; !isOver; n++) {
        const [key, value] = [`k${n % 50}`, `${name}.${n} `]
        const input =
          n % 3 === 0
            ? { f: 'get', key }
            : n % 3 === 1
              ? { f: 'put', key, value }
              : { f: 'put', key: value, value }
        const id = history.invoke(`${name}.${unknown}`, input, performance.now())
        const { outcome, output } = await node.invoke(input)
        history.complete(id, outcome, output, performance.now())
        if (outcome === 'info') unknown++
        if (outcome === 'ok' && input.key === value) acknowledged.push(value)
      }
    }
    /** Waits for further writes, and until each server has applied them. */
    async function step(text: string) {
      const count = acknowledged.length + 100
      await vi.waitUntil(() => acknowledged.length >= count, patient)
      const applied = async () =>
        (await Promise.all([...children.keys()].map(stateOf))).map((state) => state.applied)
      const most = Math.max(...(await applied()))
      await vi.waitUntil(async () => Math.min(...(await applied())) >= most, patient)
      console.log(`${text}: ${[...children.keys()].sort().join(' ')} have applied ${most} entries`)
    }
    async function killLeader() {
      const roleOf = async (id: string) => ((await stateOf(id)).role === 'leader' ? [id] : [])
      await restart(
        await vi.waitUntil(
          async () => (await Promise.all([...children.keys()].map(roleOf))).flat()[0],
          patient,
        ),
      )
    }

    for (const id in servers) await restart(id)
    for (let n = 0; n < 4 * MEGABYTES; n++)
      await must(operator, { f: 'put', key: `bulk${n}`, value: bulkOf(n) })
    const loads = await Promise.all([1, 2, 3, 4].map(client)).then((nodes) =>
      nodes.map((node, i) => load(node, `c${i}`)),
    )
    onTestFinished(() => void (isOver = true))
    await vi.waitUntil(() => acknowledged.length > 700, patient)
    await step('three servers')

    servers = five
    for (const id in servers) await restart(id)
    await change({ add: ['n4', 'n5'] })
    await killLeader()
    await step('grown')

    await kill('n2')
    rmSync(join(root, 'n2'), { recursive: true })
    const said = await restart('n2')
    const { error } = await vi.waitUntil(() => said.find((one) => one.error), patient)
    await restart('n2', { admit: /admit: '(.*)'/.exec(error)![1] })
    await killLeader()
    await step('replaced')

    await change({ remove: ['n1', 'n5'] })
    await Promise.all(['n1', 'n5'].map(kill))
    servers = { n1: null, n2: five.n2, n3: five.n3, n4: five.n4 }
    await Promise.all([...children.keys()].map((id) => restart(id)))
    await step('shrunk')

    isOver = true
    await Promise.all(loads)
    const readers = await Promise.all(Array.from({ length: 8 }, client))
    const read = async (key: string, i: number) => (await must(readers[i % 8], { f: 'get', key })).output
    for (let at = 0; at < acknowledged.length; at += 80)
      expect(await Promise.all(acknowledged.slice(at, at + 80).map(read))).toEqual(
        acknowledged.slice(at, at + 80),
      )
    for (let n = 0; n < 4 * MEGABYTES; n++) expect((await read(`bulk${n}`, 0)) === bulkOf(n)).toBe(true)
    const operations = history.operations()
    expect(checkLinearizability(operations, kv()).verdict).toBe('ok')
    console.log(
      `${MEGABYTES} MB, ${kills} kills, ${operations.length} operations: linearizable; ${acknowledged.length} keys that were written once are all there`,
    )
  },
)
