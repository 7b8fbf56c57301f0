import { describe, expect, it } from 'vitest'
import {
  at,
  constant,
  invariant,
  run,
  scenario,
  services,
  type Check,
  type ClientEnv,
  type Env,
  type Scenario,
} from 'seedbed'
import { leadsToRecord } from 'seedbed/check'
import { rowTexts } from '../table-text.js'

const network = { latency: constant(5) }

async function storyOf(of: Scenario, most?: number): Promise<string> {
  const result = await run(of, { seed: 1, trace: true, outsideModel: true })
  expect(result.verdict, result.undecided.join()).toBe('fail')
  return rowTexts(result, most === undefined ? {} : { most }).join('\n')
}

/** Numbers are given when a row is begun; a reader goes on after the largest that it has seen. */
class Table {
  private next = 1
  constructor(private readonly env: Env) {}

  async serve({ row, after }: { row?: string; after?: number }) {
    const { disk } = this.env
    if (after !== undefined) return disk.read<{ id: number }>('rows').filter(({ id }) => id > after)
    const id = this.next++
    await this.env.sleep(row === 'slow' ? 100 : 10)
    disk.append('rows', { id, row })
    disk.flush()
    return id
  }
}

class Reader {
  constructor(private readonly env: Env) {}

  start() {
    this.env.setTimer('poll', 40)
  }

  async timeout() {
    const seen = this.env.disk.read<{ id: number }>('copies')
    const after = Math.max(0, ...seen.map(({ id }) => id))
    for (const row of await this.env.call<object[]>('table', { after }, { timeout: 30 }))
      this.env.disk.append('copies', row)
    this.env.disk.flush()
    this.env.setTimer('poll', 40)
  }
}

class Writer {
  constructor(private readonly env: ClientEnv) {}

  /** The next row is begun while this one is written. */
  invoke(row: string) {
    this.env.call('table', { row }, { timeout: 300 }).catch(() => undefined)
    this.env.ok(undefined)
  }
}

describe('the events that explain a violation', () => {
  it('include the write of a row that a polling reader skipped, and the row that it read instead', async () => {
    const skips = scenario({
      name: 'skips',
      servers: services({ table: Table, reader: Reader }),
      clients: {
        count: 1,
        process: Writer,
        workload: {
          draw: () => [
            { at: 10, input: 'slow' },
            { at: 12, input: 'quick' },
          ],
          probe: () => 'last',
        },
      },
      network,
      duration: 300,
      checks: [leadsToRecord('rows', 'copies', { key: ({ row }: { row: string }) => row, within: 500 })],
    })
    const story = await storyOf(skips)
    expect(story).toMatch(/table .* writes rows \{id: 1, row: slow\}/)
    expect(story).toMatch(/reader .* writes copies \{id: 2, row: quick\}/)
  })

  it('show a corrupted message as sent and as received, and a write lost in a crash', async () => {
    class Sender {
      constructor(private readonly env: Env) {}
      start() {
        this.env.setTimer('say', 20)
      }
      timeout() {
        this.env.send('receiver', { alive: true })
      }
    }
    class Receiver {
      heard = true
      constructor(private readonly env: Env) {}
      receive({ alive }: { alive: boolean }) {
        this.heard = alive
        this.env.disk.append('heard', { alive })
      }
    }
    const endsWith = (check: Check) =>
      scenario({
        name: 'damaged',
        servers: services({ sender: Sender, receiver: Receiver }),
        network: { ...network, checksums: false },
        faults: [at(10).fault('corrupt', { rate: 1 }), at(50).crash('receiver')],
        duration: 100,
        checks: [check],
      })
    const alive = invariant<Receiver>(
      'alive',
      () =>
        ({ process }) =>
          process?.heard === false ? 'not alive' : undefined,
    )
    const isUp = invariant(
      'up',
      () =>
        ({ id, up }) =>
          up ? undefined : `${id} is down`,
    )
    expect(await storyOf(endsWith(alive))).toContain(
      'message {alive: false}, corrupted: sent as message {alive: true}',
    )
    expect(await storyOf(endsWith(isUp))).toMatch(
      /receiver crashed, and lost a write that was not flushed: heard \{alive: false\}$/m,
    )
  })

  it('include every step of a short run that has an effect, and count the others', async () => {
    class Counter {
      count = 0
      constructor(private readonly env: Env) {}
      start() {
        this.env.setTimer('tick', 10)
      }
      timeout() {
        this.env.log('counted', { count: ++this.count })
        this.env.setTimer('tick', 10)
      }
    }
    const counting = scenario({
      name: 'counting',
      servers: services({ n1: Counter }),
      duration: 100,
      checks: [
        invariant<Counter>(
          'few',
          () =>
            ({ process }) =>
              process?.count === 3 ? 'too many' : undefined,
        ),
      ],
    })
    const lines = (await storyOf(counting)).split('\n')
    expect(lines.slice(3)).toEqual(['3 of 4 steps; pass { most: Infinity } to see all'])
    expect(lines[0]).toMatch(/n1 timer tick count 0 → 1 · logs counted \{"count":1\}$/)
  })

  it("show a node's local time after a clock fault", async () => {
    class Watch {
      ticks = 0
      constructor(private readonly env: Env) {}
      start() {
        this.env.setTimer('tick', 20)
      }
      timeout() {
        this.env.log(`now ${this.env.now().toFixed(3)}`)
        this.ticks++
        this.env.setTimer('tick', 20)
      }
    }
    const watched = scenario({
      name: 'watched',
      servers: services({ n1: Watch }),
      faults: [
        at(30).fault('clock-jump', { node: 'n1', by: 1000 }),
        at(50).fault('clock-drift', { node: 'n1', rate: 2 }).lasting(45),
        at(70).fault('clock-strobe', { node: 'n1', by: 500, every: 7 }).lasting(60),
        at(110).fault('clock-freeze', { node: 'n1' }).lasting(20),
      ],
      duration: 200,
      checks: [
        invariant<Watch>(
          'few',
          () =>
            ({ process }) =>
              process?.ticks === 9 ? 'too many' : undefined,
        ),
      ],
    })
    const logged = (await storyOf(watched, 40)).split('\n').filter((line) => line.includes(' logs '))
    expect(logged[0]).toMatch(/logs now 20\.000$/)
    const changed = logged.slice(1).map((line) => /logs now (\S+) +\[local (\S+) ms\]$/.exec(line) ?? line)
    expect(changed.length).toBeGreaterThan(5)
    for (const [, now, local] of changed) expect(local).toBe(now)
  })

  it('include the opening of a circuit breaker and its first rejection, even among many operations', async () => {
    class Guarded {
      calls = 0
      constructor(private readonly env: Env) {}
      serve() {
        const { env } = this
        const state = ++this.calls > 20 ? 'open' : 'closed'
        env.note('limits', { at: env.now() })
        env.note('attempts', { attempt: 1, pause: 0 })
        env.note('breaker', { event: state === 'open' && this.calls > 21 ? 'reject' : 'admit', state })
        return state
      }
    }
    class Caller {
      constructor(private readonly env: ClientEnv) {}
      async invoke() {
        this.env.ok(await this.env.call('guarded', {}, { timeout: 50 }))
      }
    }
    const opens = scenario({
      name: 'opens',
      servers: services({ guarded: Guarded }),
      clients: {
        count: 1,
        process: Caller,
        workload: {
          draw: () => Array.from({ length: 40 }, (_, i) => ({ at: 10 + 20 * i, input: i })),
          probe: () => 40,
        },
      },
      network,
      duration: 1000,
      checks: [
        invariant<Guarded>(
          'answers',
          () =>
            ({ process }) =>
              process?.calls === 40 ? 'the breaker lets nobody in' : undefined,
        ),
      ],
    })
    const story = await storyOf(opens)
    expect(story).toMatch(/415 guarded .*notes breaker \{event: admit, state: open\}/)
    expect(story).toMatch(/435 guarded .*notes breaker \{event: reject, state: open\}/)
  })

  it('keep the fields in which long messages differ, and include all events of a short shrunk run', async () => {
    const padding = { to: 'every member of the group', note: 'is the same in each message', of: 'k17' }
    class Sender {
      constructor(private readonly env: Env) {}
      start() {
        for (let n = 0; n < 20; n++) this.env.send('receiver', { type: 'hello', n })
        for (const round of [7, 2])
          this.env.send('receiver', { type: 'offer', padding, more: [padding], state: { padding, round } })
      }
    }
    class Receiver {
      offers = 0
      receive({ type }: { type: string }) {
        if (type === 'offer') this.offers++
      }
    }
    const offers = scenario({
      name: 'offers',
      servers: services({ sender: Sender, receiver: Receiver }),
      network,
      duration: 100,
      checks: [
        invariant<Receiver>(
          'once',
          () =>
            ({ process }) =>
              process?.offers === 2 ? '"k17" was offered twice' : undefined,
        ),
      ],
    })
    const result = await run(offers, {
      seed: 0,
      trace: true,
      plan: { faults: [], operations: [], calm: true },
    })
    const story = rowTexts(result).join('\n')
    expect(story.match(/round: \d/g)).toEqual(['round: 7', 'round: 2'])
    expect(story.match(/← sender hello/g)).toHaveLength(20)
  })

  it('show times with days and hours in a run that lasts more than a day', async () => {
    class Daily {
      days = 0
      constructor(private readonly env: Env) {}
      start() {
        this.env.setTimer('day', 26 * 3_600_000 + 4_005)
      }
      timeout() {
        this.days++
      }
    }
    const daily = scenario({
      name: 'daily',
      servers: services({ daily: Daily }),
      duration: 30 * 3_600_000,
      limits: { virtualMs: 48 * 3_600_000 },
      checks: [
        invariant<Daily>(
          'never',
          () =>
            ({ process }) =>
              process?.days === 1 ? 'a day has passed' : undefined,
        ),
      ],
    })
    expect((await storyOf(daily)).split('\n')[0]).toBe('✗ 1 d 02:00:04.005 daily timer day days 0 → 1')
  })

  it('include the promise message that a node sent and then forgot in a crash', async () => {
    type Ask = { type: 'ask' | 'promise'; slot: number }
    /** Promises a slot to whoever asks first, but keeps that in memory. */
    class Desk {
      private given = false
      constructor(private readonly env: Env<Ask>) {}
      receive({ slot }: Ask, from: string) {
        if (this.given) return
        this.given = true
        this.env.send(from, { type: 'promise', slot })
      }
    }
    class Guest {
      seat: number | undefined
      constructor(private readonly env: Env<Ask>) {}
      start() {
        this.env.setTimer('ask', this.env.id === 'ann' ? 20 : 200)
        this.env.setTimer('chat', 10)
      }
      timeout(name: string) {
        if (name === 'ask') this.env.send('desk', { type: 'ask', slot: 7 })
        else {
          this.env.note('chats')
          this.env.setTimer('chat', 2)
        }
      }
      receive({ slot }: Ask) {
        this.seat = slot
      }
    }
    const result = await run(
      scenario({
        name: 'seats',
        servers: services({ desk: Desk, ann: Guest, bob: Guest }),
        network,
        faults: [at(100).crash('desk').until(120)],
        duration: 300,
        checks: [
          invariant<Guest>('one-guest-a-seat', () => {
            const guests = new Map<number, string>()
            return ({ id, process }) => {
              if (process?.seat === undefined) return undefined
              const first = guests.get(process.seat) ?? id
              guests.set(process.seat, first)
              return first === id ? undefined : `${id} has the seat of ${first}`
            }
          }),
        ],
      }),
      { seed: 1, trace: true },
    )
    const story = rowTexts(result).join('\n')
    expect(story).toMatch(/ann +← desk promise \{slot: 7\}.*desk +crashed.*bob +← desk promise \{slot: 7\}/s)
  })
})
