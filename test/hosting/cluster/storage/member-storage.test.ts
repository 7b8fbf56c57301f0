import { describe, expect, it } from 'vitest'
import { run, settles } from 'seedbed'
import { alone, notesOf, of, restart, type Start } from '../members.js'

describe('the storage of a cluster member', () => {
  /** Returns what a member finds after a crash, in some seeds. */
  async function afterCrash(start: Start, time = 500): Promise<Set<string>> {
    const found = new Set<string>()
    for (let seed = 0; seed < 12; seed++)
      found.add(JSON.stringify((await notesOf(alone(start), restart('n1', time), seed))[1]))
    return found
  }

  it('keeps flushed values across a crash, and may lose unflushed ones', async () => {
    const writing = (options?: { flush: boolean }) =>
      afterCrash(({ store, note }) => {
        note('found', [store.keys(), store.get('votes')?.get('n1')])
        store.set('gone', 1)
        store.delete('gone')
        store.set('votes', new Map([['n1', 2]]), options)
      })
    expect(await writing()).toEqual(new Set(['[["votes"],2]']))
    expect(await writing({ flush: false })).toContain('[[],null]')
  })

  class Log {
    readonly #entries: unknown[] = []
    get entries() {
      return this.#entries
    }
    add(entry: unknown, done?: () => void) {
      this.#entries.push(entry)
      done?.()
    }
    addAll(entries: unknown[]) {
      for (const entry of entries) this.add(entry)
    }
    async save(entry: unknown) {
      this.#entries.push(entry)
    }
    sync() {}
  }
  const logging = (write: (log: Log) => unknown, options?: { flushedBy: 'sync' }, time?: number) =>
    afterCrash(async ({ persist, note }) => {
      const log = await persist(new Log(), ['add', 'addAll', 'save'], options)
      note('found', log.entries)
      await write(log)
    }, time)

  it('replays each write of a persisted in-memory store exactly once after a crash', async () => {
    const write = async (log: Log) => [log.addAll([1, 2]), log.add(3, () => {}), await log.save(4)]
    expect(await logging(write)).toEqual(new Set(['[1,2,3,4]']))
  })

  it('stalls writes only until the faults end', async () => {
    const took: number[] = []
    const servers = alone(async ({ persist }) => {
      const log = await persist(new Log(), ['save'])
      const state = { batches: 0 }
      const writeBatch = async () => {
        const start = performance.now()
        await Promise.all(Array.from({ length: 20 }, (_, n) => log.save(n)))
        took[state.batches++] = performance.now() - start
      }
      for (const time of [0, 1995, 3000]) setTimeout(() => void writeBatch(), time)
      return state
    })
    const checks = [settles('written', ({ n1 }) => n1.view.batches === 3, { within: 3000 })]
    const stalls = { at: 0, fault: 'setting', name: 'storage stalls', probability: 1 } as const
    await run(of(servers, { duration: 2000, checks, faults: [stalls] }), { seed: 0 })
    const [during, justBeforeEnd, afterEnd] = took
    // Without a stall, a write takes up to 25 ms during the faults, and about 1 ms after them.
    expect(during).toBeGreaterThan(100)
    expect(justBeforeEnd).toBeLessThan(40)
    expect(afterEnd).toBeLessThan(2)
  })

  it('may lose a write in a crash if its promise is pending or it was not flushed', async () => {
    expect(await logging((log) => log.save(1), undefined, 0.5)).toContain('[]')
    const write = (log: Log) => [log.add(1), log.sync(), log.add(2)]
    const found = await logging(write, { flushedBy: 'sync' })
    expect(found).toContain('[1]')
    expect(found).not.toContain('[]')
  })
})
