import assert from 'node:assert'
import { AsyncLocalStorage } from 'node:async_hooks'
import { afterEach, expect, it } from 'vitest'
import { nemesis } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import { cluster } from 'seedbed/node'
import { hasPromiseAsyncIds } from '../../../src/engine/kernel/guard/host.js'
import { alone, notesOf, of, restart } from './members.js'

type Storage = AsyncLocalStorage<string>

/** Members that fail if they lose their context. */
const membersUsing = (getStorage: () => Storage, onStarted = () => {}) =>
  cluster(({ id }) => {
    const storage = getStorage()
    storage.run(id, () => setInterval(() => assert.equal(storage.getStore(), id), 100))
    onStarted()
  })

afterEach(() => expect(hasPromiseAsyncIds()).toBe(false))

it('a run disables each AsyncLocalStorage that its cluster members created', async () => {
  await notesOf(
    membersUsing(() => new AsyncLocalStorage()),
    restart(),
  )
  expect(hasPromiseAsyncIds()).toBe(false)
})

it('an AsyncLocalStorage shared by members keeps its contexts after a crash and after a concurrent run ends', async () => {
  const shared: Storage = new AsyncLocalStorage()
  const servers = membersUsing(() => shared)
  const runs = [1000, 5000].map((duration) => notesOf(servers, { ...restart(), duration }))
  expect(await Promise.all(runs)).toEqual([[], []])
})

it('an AsyncLocalStorage shared by members is not reported as shared state', async () => {
  const shared: Storage = new AsyncLocalStorage()
  const result = await judgeCampaign(
    of(
      membersUsing(() => shared),
      { faults: nemesis() },
    ),
    { seeds: 5 },
  )
  expect(result).toMatchObject({ verdict: 'pass', warnings: [] })
})

it.each(['before', 'during'])(
  'a test keeps an AsyncLocalStorage context that it enters %s a cluster run',
  async (when) => {
    const shared: Storage = new AsyncLocalStorage()
    let isStarted = false
    const start = () =>
      notesOf(
        membersUsing(
          () => shared,
          () => void (isStarted = true),
        ),
        { duration: 5000 },
      )
    const running = when === 'during' ? start() : undefined
    while (running && !isStarted) await new Promise(setImmediate)
    const context = await shared.run('test', async () => {
      await (running ?? start())
      return shared.getStore()
    })
    shared.disable()
    expect(context).toBe('test')
  },
)

it('an AsyncLocalStorage from an earlier run does not make the next cluster run twice', async () => {
  await notesOf(membersUsing(() => new AsyncLocalStorage()))
  let starts = 0
  await notesOf(alone(() => void setTimeout(() => starts++, 1)))
  expect(starts).toBe(1)
})

it('AsyncLocalStorage.enterWith does not leak its context to earlier timers or other members', async () => {
  const shared: Storage = new AsyncLocalStorage()
  const servers = cluster(({ id, peers, note, send, onMessage }) => {
    const enter = () => {
      if (shared.getStore() !== undefined) note('leaked', `${id} sees ${shared.getStore()}`)
      if (id === 'n1') shared.enterWith(id)
    }
    onMessage(enter)
    for (let time = 1; time <= 200; time++)
      setTimeout(() => {
        enter()
        send(peers[0], time)
      }, time)
  })
  expect(await notesOf(servers)).toEqual([])
})
