import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import type { Env, ProcessFactory } from 'seedbed'
import type { RealNode, RealNodeOptions } from 'seedbed/real'
import { findFreePorts } from '../../../src/tools/cli/real/server-process.js'
import { localNodes } from './nodes.js'

const patient = { timeout: 30_000 }
const plain = ({ disk }: Env) => ({
  read: () => disk.read('values'),
  serve: (value: unknown) => (value === null ? null : (disk.append('values', value), disk.flush())),
})
const recovering = (env: Env) => ({ ...plain(env), admitted() {} })
const tokenIn = (text: string) => /admit: '(.*)'/.exec(text)![1]
const reasonOf = (node: Promise<RealNode>) => node.then(({ stopped }) => stopped).then(() => '', String)
const reach = (node: RealNode, to: string) => vi.waitFor(() => node.call(to, null, { timeout: 300 }), patient)

/** Starts the servers a, b and c. */
async function cluster(process: ProcessFactory = recovering) {
  const { start: startOne, ports, root, logs } = await localNodes()
  const nodes: Record<string, RealNode> = {}
  const journal = (folder: string) => join(root, folder, 'journal')
  const start = async (id: string, options: Partial<RealNodeOptions> = {}) =>
    (nodes[id] = await startOne(id, process, { servers: ports, ...options }))
  const stop = (...ids: string[]) => Promise.all(ids.map((id) => nodes[id].stop()))
  const copy = (from: string, to: string) => cpSync(journal(from), journal(to))
  /** Writes at a node, and lets the others hear of it. */
  async function write(id: string, value: string, times = 1, all = nodes) {
    for (let n = 0; n < times; n++) await all[id].call(id, value, patient)
    for (const other in all) await reach(all[other], id)
  }
  /** Copies all folders, and lets the copies run on other ports. */
  async function testBackup(writes: number) {
    const [a, b, c] = await findFreePorts(3)
    const trial: Record<string, RealNode> = {}
    for (const id in ports) copy(id, `backup-${id}`)
    for (const id in ports)
      trial[id] = await startOne(id, process, { servers: { a, b, c }, folder: join(root, `backup-${id}`) })
    for (const id in ports) await write(id, 'trial', writes, trial)
    await Promise.all(Object.values(trial).map((node) => node.stop()))
  }
  for (const id in ports) await start(id)
  for (const id in ports) await write(id, 'old')
  return { start, startOne, stop, copy, write, testBackup, nodes, ports, root, logs, journal }
}

it('a real server restored from an old backup is rejected, even if the servers exchanged no application messages', async () => {
  const { start, stop, copy, nodes, journal } = await cluster()
  copy('b', 'backup')
  for (let n = 0; n < 100; n++) await nodes.b.call('b', 'new', patient)
  await vi.waitUntil(() => /,1\d\d,true\]/.test(readFileSync(journal('c'), 'utf8')), patient)
  // This copy is what a kill would leave.
  copy('c', 'killed')
  await stop('a', 'b', 'c')
  copy('killed', 'c')
  copy('backup', 'b')
  await start('c')
  expect(await reasonOf(start('b'))).toContain('c has seen later data of b')
})

it.each([
  ['fewer writes than the cluster', 1, 20],
  ['more writes than the cluster', 20, 1],
  ['writes, while the cluster had none', 5, 0],
])(
  'a backup that ran elsewhere with %s is rejected, is archived on admission, and stops no other server',
  async (_, inTrial, inCluster) => {
    const { start, stop, copy, write, testBackup, nodes, root } = await cluster()
    await testBackup(inTrial)
    for (const id in nodes) await write(id, 'new', inCluster)
    await stop('a')
    copy('backup-a', 'a')
    const refusal = await reasonOf(start('a'))
    expect(refusal).toContain('different histories')
    expect((await start('a', { admit: tokenIn(refusal) })).process.read()).toEqual([])
    expect(readdirSync(join(root, 'a'))).toContainEqual(expect.stringMatching(/^journal-/))
    for (const id of ['b', 'c']) await reach(nodes[id], 'a')
  },
)

it('a real server with a diverged backup stops, even if it starts first or has an admit token', async () => {
  const { start, stop, copy, write, testBackup, nodes, root } = await cluster()
  await testBackup(5)
  await write('a', 'new')
  await stop('a')
  rmSync(join(root, 'a'), { recursive: true })
  const admit = tokenIn(await reasonOf(start('a')))
  for (const options of [{}, { admit }]) {
    await stop('b', 'c')
    copy('backup-a', 'a')
    const { stopped } = await start('a', options)
    await Promise.all([start('b'), start('c')])
    await expect(stopped).rejects.toThrow('different histories')
    await reach(nodes.b, 'c')
  }
})

it('a real server that was stopped by a majority with diverged backups restarts without an admit token', async () => {
  const { start, stop, copy, write, testBackup, nodes } = await cluster()
  await testBackup(5)
  for (const id in nodes) await write(id, 'new')
  await stop('a', 'b', 'c')
  for (const id of ['a', 'b']) copy(id, `own-${id}`)
  for (const id of ['a', 'b']) copy(`backup-${id}`, id)
  await Promise.all([start('a'), start('b')])
  await Promise.all([reach(nodes.a, 'b'), reach(nodes.b, 'a')])
  expect(await reasonOf(start('c'))).toMatch(/has the copy, stop it and start c again/)
  await stop('a', 'b')
  copy('own-a', 'a')
  await start('a')
  await reach(await start('c'), 'a')
  expect(nodes.c.process.read()).toEqual(['old', 'new'])
})

it('admit is rejected without a change of the folder, until the process has a method admitted()', async () => {
  const { start, startOne, stop, copy, write, testBackup, nodes, ports, root, journal } = await cluster(plain)
  await testBackup(1)
  await write('a', 'new')
  await stop('a')
  copy('backup-a', 'a')
  const refusal = await reasonOf(start('a'))
  expect(refusal).toContain('needs a method admitted()')
  const options = { servers: ports, admit: tokenIn(refusal) }
  const writesAtOnce = (env: Env) => (plain(env).serve('early'), plain(env))
  const readFolder = () => [readdirSync(join(root, 'a')), readFileSync(journal('a'), 'utf8')]
  // The first start only updates the journal's mark of complete flushes.
  await expect(startOne('a', plain, options)).rejects.toThrow('startNode.admit: the process needs a method')
  const before = readFolder()
  expect(before).toEqual([['journal'], expect.stringContaining('"trial"')])
  await expect(startOne('a', writesAtOnce, options)).rejects.toThrow('startNode.admit')
  expect(readFolder()).toEqual(before)
  await (await startOne('a', (env: Env) => ({ ...writesAtOnce(env), admitted() {} }), options)).stop()
  // The option has been used, so it no longer needs the method.
  expect((await start('a', options)).process.read()).toEqual(['early'])
  await reach(nodes.b, 'a')
})

it.each([0, 3])(
  'a clone of a running real server stops, and the original continues (%i writes since the copy)',
  async (writes) => {
    const { startOne, copy, write, ports, root, logs } = await cluster()
    copy('b', 'clone')
    await write('b', 'new', writes)
    const [listen] = await findFreePorts(1)
    const clone = startOne('b', recovering, { servers: ports, listen, folder: join(root, 'clone') })
    expect(await reasonOf(clone)).toContain('another process with its name answers at its address')
    await write('b', 'later')
    expect(logs.join()).not.toContain('is refused')
  },
)
