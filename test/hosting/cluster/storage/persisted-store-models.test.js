import { describe, expect, it } from 'vitest'
import { ensure, run } from 'seedbed'
import { alone, of, restart } from '../members.js'
import { Db } from './stores.js'

/** Returns the last note of a run with a crash while the disk is slow. */
async function readAfterCrash(start, storageModel) {
  const faults = [
    { fault: 'disk-slow', node: 'n1', at: 1, until: 400, by: 200 },
    { fault: 'crash', node: 'n1', at: 150, until: 410 },
  ]
  const plan = { faults, operations: [], ...(storageModel && { nodeDefaults: { storageModel } }) }
  const { trace, violations } = await run(of(alone(start)), { seed: 0, plan, trace: true })
  expect(violations).toEqual([])
  return [...trace].findLast(({ payload }) => payload?.kind === 'found').payload.data
}

describe('a plan of 1.4.0 still shows a bug that new plans miss', () => {
  const withoutAwait =
    (createAdapter) =>
    async ({ persist, store, note }) => {
      const adapter = await persist(createAdapter(store), [], { callbacks: [] })
      note('found', store.get('vote') ?? 'lost')
      setTimeout(() => void adapter.put('vote', 'saved', () => {}), 100)
    }
  const helperChangesRow = async ({ persist, note }) => {
    const db = new Db()
    db.count = async function () {
      const row = await this.get('row')
      row.state = 'saved'
      return (await this.get('row')).state
    }
    await persist(db, ['put', 'set'])
    db.set('row', { state: 'lost' })
    note('found', await db.count())
  }

  it.each([
    [
      'an adapter with a field',
      withoutAwait((store) => ({ store, put: async (key, value) => store.set(key, value) })),
    ],
    [
      'an adapter with a method that is not async',
      withoutAwait((store) => ({ put: async (key, value) => store.set(key, value), close() {} })),
    ],
    ['a method that changes the result of another', helperChangesRow],
  ])('%s', async (_, start) => {
    expect([await readAfterCrash(start, 3), await readAfterCrash(start)]).toEqual(['lost', 'saved'])
  })

  it('but both show it in an adapter that has only async methods', async () => {
    const start = withoutAwait((store) => ({ put: async (key, value) => store.set(key, value) }))
    expect([await readAfterCrash(start, 3), await readAfterCrash(start)]).toEqual(['lost', 'lost'])
  })
})

it('the portfolio of 1.4.0 keeps its storage model, so that its journals resume', async () => {
  const switchesOf = async (strategy) => (await run(of(alone(() => {})), { seed: 0, strategy })).plan.legacy
  expect(await switchesOf('portfolio-6')).toContain('visible-writes-unflushed')
  expect(await switchesOf(undefined)).toBeUndefined()
})

describe('two lines of a start that persist stores with one name', () => {
  const judge = (use) => {
    const servers = alone(async ({ persist }) => {
      const first = await persist(new Db(), ['put'], { name: 'db' })
      await first.put('a', 1)
      const second = await persist(new Db(), ['put'], { name: 'db' })
      return { isRight: await use(first, second) }
    })
    return run(of(servers, { ...restart(), checks: [ensure('right', ({ n1 }) => n1.view.isRight)] }), {
      seed: 0,
    })
  }

  it('get separate data', async () => {
    const result = await judge(
      async (first, second) => (await first.get('a')) === 1 && !(await second.get('a')),
    )
    expect([result.verdict, result.gaps ?? []]).toEqual(['pass', []])
  })

  it('leave a failure undecided if the second may have been meant to reopen the first', async () => {
    const { verdict, undecided } = await judge(async (_, second) => (await second.get('a')) === 1)
    expect([verdict, undecided[0]]).toEqual(['undecided', expect.stringContaining('from the same line')])
  })
})
