import { describe, expect, it } from 'vitest'
import { at, callers, run, scenario, type Env, type NodeView, type RunView } from 'seedbed'
import type { Recovery } from 'seedbed/check'
import type { Operation } from 'seedbed/history'
import { eachEnds } from '../../common/settling.js'
import {
  doneAsAsked,
  Journal,
  JournalReader,
  Outbox,
  Projection,
  settles,
  written,
} from 'seedbed/protocols/journal'
import { WrittenReader } from '../journal.js'

describe('a journal', () => {
  const fails = (at: 'append' | 'flush') => ({
    recover: () => [],
    append: () => {
      if (at === 'append') throw new Error('no space')
    },
    flush: () => {
      throw new Error('the power went')
    },
  })

  it.each(['append', 'flush'] as const)('lets nothing take effect whose %s did not succeed', (at) => {
    const seen: number[] = []
    const journal = new Journal<number>(fails(at), 'file', (entry) => seen.push(entry))
    expect(() => journal.commit(1)).toThrow()
    expect(seen).toEqual([])
  })
})

describe('an outbox', () => {
  it('delivers all that was put into it, also before it started again', async () => {
    const taken: string[] = []
    class Sender {
      constructor(private readonly env: Env) {}

      async start(): Promise<void> {
        const mails = new Outbox<string>(this.env, 'mails', async (mail) => {
          taken.push(mail)
          return true
        })
        const life = this.env.disk.recover('mails').length + 1
        mails.put(`early-${life}`)
        this.env.setTimer(`late-${life}`, 10)
        this.put = (mail) => mails.put(mail)
        await mails.start()
      }

      put = (_mail: string): void => {}

      timeout(mail: string): void {
        this.put(mail)
      }
    }
    const faults = [at(200).crash('n1').lasting(100)]
    await run(
      scenario({ name: 'mails', servers: { count: 1, process: Sender }, duration: 500, faults, checks: [] }),
      { seed: 1 },
    )
    expect(taken).toEqual(['early-1', 'late-1', 'early-3', 'late-3'])
  })
})

const node = (entries: unknown[], id = 'n1') => ({
  id,
  up: true,
  incarnation: 1,
  version: 0,
  readDisk: () => entries,
})

describe('a reader of journals', () => {
  it('tells each entry once, and begins anew after a restart', () => {
    const restarted: string[] = []
    const entries = [1, 2]
    const view = node(entries)
    const reader = new JournalReader<number>('file', (id) => restarted.push(id))
    const next = () => reader.next(view as unknown as NodeView)
    expect([next(), next()]).toEqual([[1, 2], []])
    entries.push(3)
    expect(next()).toEqual([3])
    view.up = false
    entries.pop()
    expect(next()).toEqual([])
    Object.assign(view, { up: true, incarnation: 2 })
    expect([next(), restarted]).toEqual([[1, 2], ['n1']])
  })
})

describe('a reader for all checks', () => {
  const seenBy = (reader: WrittenReader<number>) => (view: object) => reader.of(view as NodeView)

  it('answers all of them alike, and each time with what is new', () => {
    const of = seenBy(new WrittenReader<number>('file'))
    const [one, other] = [[1, 2], [10]]
    const [n1, n2] = [node(one), node(other, 'n2')]
    expect([of(n1), of(n1), of(n2)].map(({ entries }) => entries)).toEqual([[1, 2], [1, 2], [10]])
    one.push(3)
    n1.version++
    expect([of(n1), of(n1)].map(({ entries }) => entries)).toEqual([[3], [3]])
    // Another file was written to.
    n1.version++
    expect(of(n1).entries).toEqual([])
    // The same version again, and somebody else was asked about in between.
    of(n2)
    expect(of(n1).entries).toEqual([])
  })

  it('says when it begins anew', () => {
    const of = seenBy(new WrittenReader<number>('file'))
    const entries = [1, 2]
    const view = node(entries)
    expect(of(view)).toEqual({ entries: [1, 2], anew: false })
    entries.pop()
    Object.assign(view, { up: false, version: 1 })
    expect(of(view)).toEqual({ entries: [], anew: false })
    Object.assign(view, { up: true, incarnation: 2, version: 2 })
    expect(of(view)).toEqual({ entries: [1], anew: true })
    view.version++
    expect(of(view)).toEqual({ entries: [], anew: false })
  })

  it('is one for each run and file', () => {
    const [run, other] = [{}, {}] as RunView[]
    expect(written(run, 'file')).toBe(written(run, 'file'))
    expect(written(run, 'file')).not.toBe(written(run, 'other'))
    expect(written(run, 'file')).not.toBe(written(other, 'file'))
  })
})

describe('a projection of journals', () => {
  const seen = (applied: number[] = []) => {
    const sums = new Projection<number, { sum: number }>(
      'file',
      () => ({ sum: 0 }),
      (state, entry) => {
        applied.push(entry)
        state.sum += entry
      },
    )
    return (view: object) => sums.of(view as NodeView).sum
  }

  it('brings in each entry once, of each node apart', () => {
    const applied: number[] = []
    const sum = seen(applied)
    const [one, other] = [[1, 2], [10]]
    const views = [node(one), node(other, 'n2')]
    expect(views.map(sum)).toEqual([3, 10])
    one.push(3)
    views[0].version++
    expect(views.map(sum)).toEqual([6, 10])
    expect(applied).toEqual([1, 2, 10, 3])
  })

  it('forgets what a crash has cut off, while the node is down and afterwards', () => {
    const sum = seen()
    const entries = [1, 2, 4]
    const view = node(entries)
    expect(sum(view)).toBe(7)
    Object.assign(view, { up: false, version: 1 })
    entries.splice(1)
    expect(sum(view)).toBe(1)
    entries.push(8)
    view.version++
    expect(sum(view)).toBe(9)
    // The start deletes the half-written entry, and another one replaces it.
    entries.pop()
    entries.push(16)
    Object.assign(view, { up: true, incarnation: 2, version: 3 })
    expect(sum(view)).toBe(17)
  })

  it('is not taken in by a crash and a start between two looks, after which the journal is as long as before', () => {
    const sum = seen()
    const entries = [1, 2]
    const view = node(entries)
    expect(sum(view)).toBe(3)
    entries.splice(1, 1, 32)
    Object.assign(view, { incarnation: 2, version: 2 })
    expect(sum(view)).toBe(33)
  })
})

describe('settles', () => {
  const idle = settles('idle', { within: 100 }, (nodes) =>
    nodes.some(({ process }) => (process as { busy: boolean }).busy) ? 'it works' : undefined,
  )
  const works = (ms: number) =>
    scenario({
      name: 'works',
      servers: {
        count: 1,
        process: (env: Env) => ({
          busy: true,
          start: () => env.setTimer('done', ms),
          timeout() {
            Object.assign(this, { busy: false })
          },
        }),
      },
      duration: 50,
      checks: [idle],
    })

  it('passes what comes to rest in time', async () => {
    expect((await run(works(120), { seed: 1 })).verdict).toBe('pass')
  })

  it('fails what does not, and says what is under way', async () => {
    const { violations } = await run(works(10_000), { seed: 1 })
    expect(violations).toEqual([{ check: 'idle', message: 'faults ended at 50 ms, yet at 250 ms it works' }])
  })
})

describe('liveness checks of a system that is never idle', () => {
  /** Each request replaces the job of the previous one, and fails, so the client keeps sending. */
  const createServer = (stuck: string[]) => () => ({
    jobs: ['job 0', ...stuck],
    count: 0,
    serve() {
      this.jobs[0] = `job ${++this.count}`
      throw new Error('busy')
    },
  })
  const listJobs = (nodes: readonly NodeView[]): string[] =>
    nodes.flatMap(({ process }) => (process as { jobs: string[] }).jobs)
  const each = eachEnds('ends', { within: 2_000 }, (nodes) => listJobs(nodes).map((job) => [job, job]))
  const first = settles('ends', { within: 2_000 }, (nodes) => listJobs(nodes)[0])
  const last = settles('ends', { within: 2_000 }, (nodes) => listJobs(nodes).at(-1))

  it.each([
    ['pass if each item ends', each, [], 'pass'],
    ['fail if an item stays open behind newer ones', each, ['stuck'], 'fail'],
    ['are undecided if a new clause may hide an old one', first, ['stuck'], 'undecided'],
    ['fail if a clause stays the same', last, ['stuck'], 'fail'],
  ])('%s', async (_, check, stuck, expected) => {
    const servers = { count: 1, process: createServer(stuck) }
    const clients = callers('n1', { request: () => ({}) })
    const busy = scenario({
      name: 'busy',
      servers,
      clients,
      duration: 50,
      checks: [check],
      defaultChecks: false,
    })
    const { verdict, violations } = await run(busy, { seed: 1, quiet: true })
    expect(verdict).toBe(expected)
    for (const { message } of violations) expect(message).toMatch(/ ms stuck/)
  })
})

describe('doneAsAsked', () => {
  const check = doneAsAsked('paid-as-asked', {
    asked: (amount: number) => [{ node: 'n1', change: amount }],
    succeeded: (output) => output === 'paid',
    done: (node) => node.readDisk<number>('payments'),
  })
  const asked = (input: number, outcome?: 'ok' | 'fail' | 'info', output?: string): Operation =>
    ({ id: 0, process: 'c1', input, invoked: 0, outcome, output }) as Operation
  const verdict = (payments: readonly number[], history: readonly Operation[]): unknown => {
    const node = { id: 'n1', role: 'server', readDisk: () => payments } as unknown as NodeView
    const recovery = { core: ['n1'] } as unknown as Recovery
    return check.monitor({ nodes: [node] } as unknown as RunView).end!({ history, recovery, faults: {} })
  }

  it('accepts what was asked for, with unknown outcomes made or not', () => {
    const history = [asked(5, 'ok', 'paid'), asked(5, 'info'), asked(7), asked(9, 'ok', 'refused')]
    expect(verdict([5], history)).toEqual({ verdict: 'pass' })
    expect(verdict([5, 5, 7], history)).toEqual({ verdict: 'pass' })
  })

  it.each([
    [[5, 5], 'n1: the change 5 was made 2 times, and clients asked for it once at most'],
    [[], 'n1: the change 5 was made 0 times, and operations with it succeeded once'],
    [[5, 9], 'n1: the change 9 was made once, and clients asked for it 0 times at most'],
  ])('reports the payments %j', (payments, message) => {
    const history = [asked(5, 'ok', 'paid'), asked(9, 'ok', 'refused')]
    expect(verdict(payments, history)).toMatchObject({ verdict: 'fail', message })
  })
})
