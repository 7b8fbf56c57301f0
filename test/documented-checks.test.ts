// Each check and story of the guides catches the bug that its text names, and accepts a correct system.
// The tutorials show both themselves, and `test/services/documented-checks.test.ts` has the examples with programs.
import { describe, expect, it } from 'vitest'
import {
  at,
  callers,
  type Check,
  Durable,
  type Env,
  linearizable,
  nemesis,
  type RequestSite,
  scenario,
  services,
  story,
} from 'seedbed'
import { checkLinearizability, kv } from 'seedbed/check'
import { explore } from 'seedbed/explore'
import { clientMutants } from '../protocols/raft/mutants/clients.js'
import { exampleOf, outcomeOf } from './page-example.js'

const guide = (name: string): string => `docs/guides/${name}.md`

interface Pair {
  readonly page: string
  /** The check, which also selects the block. */
  readonly check: string
  /** The export with the scenario. */
  readonly of: string
  /** The edits that give the system its bug, and those that remove it. */
  readonly bug?: Record<string, string>
  readonly fix?: Record<string, string>
  readonly text?: string
}

const PAIRS: Pair[] = [
  {
    page: 'README.md',
    check: 'one-leader',
    of: 'election',
    fix: { 'this.leads = true': "this.leads = this.env.id === 'n1'" },
  },
  {
    page: guide('write-a-check'),
    check: 'never-oversold',
    of: 'selling',
    fix: { 'this.stock--': 'if (this.stock > 0) this.stock--' },
  },
  {
    page: guide('write-a-check'),
    check: 'one-leader-a-term',
    of: 'throne',
    fix: { 'term = 1': 'constructor(env) { this.term = Number(env.id[1]) }' },
  },
  {
    page: guide('write-a-scenario'),
    check: 'stock-not-negative',
    of: 'selling',
    bug: { "if (this.stock.value === 0) return 'sold out'": '' },
  },
  { page: guide('write-a-scenario'), check: 'covered', of: 'default', bug: { 'amount: 1 }': 'amount: 2 }' } },
  {
    page: guide('write-a-fault'),
    text: 'recordedOnce',
    check: 'charges-recorded-once',
    of: 'default',
    fix: { 'this.paid.includes(order)': "this.env.disk.read('charges').includes(order)" },
  },
  {
    page: guide('replicated-services'),
    check: 'linearizable',
    of: 'counting',
    bug: { 'this.count.once(id, () => ': '(' },
  },
  {
    page: guide('replicated-services'),
    check: 'linearizable',
    of: 'counting',
    bug: { "new Durable(env, 'count', 0)": 'new Durable(env, `count-${env.now()}`, 0)' },
  },
  {
    page: guide('clock-scheduler-trace'),
    text: 'byHand',
    check: 'story',
    of: 'byHand',
    bug: { 'this.pings++': 'this.pings += 2' },
  },
  {
    page: guide('stories'),
    text: 'restartAlone',
    check: 'story',
    of: 'remembers',
    fix: { 'this.items.add(item) // not saved': 'this.save(item)' },
  },
]

it.each(PAIRS)(
  'in $page, the example check $check catches its bug and passes the correct system',
  async ({ page, check, text = check, of, bug = {}, fix = {} }) => {
    expect(await outcomeOf((await exampleOf(page, text, { edits: bug }))[of], 30)).toBe(check)
    expect(await outcomeOf((await exampleOf(page, text, { edits: fix }))[of], 5)).toBe('pass')
  },
)

describe('the examples in write-a-check.md', () => {
  const page = guide('write-a-check')
  const shopWith = (check: Check, shop: (env: Env) => object, more: object = {}) =>
    scenario({
      name: 'shop',
      servers: services({ shop, mail: () => ({ receive() {} }) }),
      clients: callers('shop', { requests: 5, timeout: 5000, request: ({ client, n }) => `${client}-${n}` }),
      duration: 1000,
      checks: [check],
      ...more,
    })

  it('answered-in-time fails a slow server and passes a fast one', async () => {
    const { answeredInTime } = await exampleOf(page, 'answered-in-time')
    const taking = (ms: number) => shopWith(answeredInTime, (env) => ({ serve: () => env.sleep(ms) }))
    expect(await outcomeOf(taking(2500), 1)).toBe('answered-in-time')
    expect(await outcomeOf(taking(300), 10)).toBe('pass')
  })

  it('confirmed-once fails a server that confirms duplicates and passes one that deduplicates', async () => {
    const { confirmedOnce } = await exampleOf(page, 'confirmed-once')
    const confirming = (remembers: boolean) => {
      const shop = (env: Env) => {
        const known = new Set<string>()
        return {
          serve(order: string) {
            if (!known.has(order)) env.send('mail', { order })
            if (remembers) known.add(order)
          },
        }
      }
      return shopWith(confirmedOnce, shop, { faults: [at(0).duplicate(0.5)] })
    }
    expect(await outcomeOf(confirming(false), 3)).toBe('confirmed-once')
    expect(await outcomeOf(confirming(true), 3)).toBe('pass')
  })

  it('the state "sold out" is not reached while items are in stock', async () => {
    const { reached } = await exampleOf(page, 'sold out', { edits: { 'stock = 10': 'stock = 1000' } })
    expect(reached).not.toContain('sold out')
  })

  it('four-seats misses a fifth sale unless it reads `.value`, as the guide says', async () => {
    const outcomeWith = async (edits: Record<string, string>, seats: number) => {
      const before = "import { ensure } from 'seedbed'\nexport default"
      const office = (env: Env) => {
        const sales = new Durable<string[]>(env, 'sales', [])
        return { sales, serve: (id: string) => sales.value.length < seats && sales.set([...sales.value, id]) }
      }
      const checks = [(await exampleOf(page, 'four-seats', { before, edits })).default]
      const clients = callers('office', { request: () => 'seat' })
      return outcomeOf(
        scenario({ name: 'seats', servers: services({ office }), clients, duration: 500, checks }),
        1,
      )
    }
    const repaired = { 'sales.length': 'sales.value.length' }
    expect(await outcomeWith({}, 5)).toBe('pass')
    expect(await outcomeWith(repaired, 5)).toBe('four-seats')
    expect(await outcomeWith(repaired, 4)).toBe('pass')
  })
})

describe('the examples in stories.md', () => {
  it('the deposed-leader script catches a Raft mutant with stale reads and passes correct Raft', async () => {
    const [, raftKv, , script] = (await exampleOf(guide('stories'), 'no stale read')).tested
    const mutant = clientMutants.find(({ name }) => name === 'reads-from-memory')!
    expect(await outcomeOf(story(raftKv, script), 3, { mutant })).toBe('story')
    expect(await outcomeOf(story(raftKv, script), 10)).toBe('pass')
  })

  it.each([
    [false, 'linearizable'],
    [true, 'pass'],
  ])(
    'the any-one-fault script passes only a store that flushes (flushes: %s, result: %s)',
    async (flushes, outcome) => {
      const before = 'export let tested\nconst simTest = (...all) => (tested = all)\nconst raftKv = null'
      const [, , options, script] = (await exampleOf(guide('stories'), 'any one fault', { before })).tested
      const store = (env: Env) => ({
        serve({ f, value }: { f: string; value: unknown }) {
          if (f === 'get') return env.disk.read('x').at(-1) ?? null
          env.disk.append('x', value)
          if (flushes) env.disk.flush()
          return null
        },
      })
      const request = ({ client, n, random }: RequestSite) =>
        random.chance(0.5) ? { f: 'get', key: 'x' } : { f: 'put', key: 'x', value: client + n }
      const of = scenario({
        name: 'store',
        servers: services({ store }),
        clients: callers('store', { count: 2, request }),
        faults: nemesis({ only: ['crash'] }),
        duration: 1000,
        checks: [linearizable(kv())],
      })
      expect(await outcomeOf(story(of, script, options), 1)).toBe(outcome)
    },
  )
})

it('the invariant in clock-scheduler-trace.md holds only without duplicates', async () => {
  const holdsWith = async (edits: Record<string, string>) => {
    const code = { edits, after: 'export const holds = deliveredOnce([...trace!])' }
    return (await exampleOf(guide('clock-scheduler-trace'), 'deliveredOnce', code)).holds
  }
  expect([await holdsWith({}), await holdsWith({ 'at(0).duplicate(1)': '' })]).toEqual([false, true])
})

it('the commands in fast-check.md find a write that is lost', async () => {
  const edits = {
    "key: 'x', value })": "key: 'x', value: Math.min(value, 99) })",
    'numRuns: 10': 'numRuns: 30, seed: 1',
  }
  await expect(exampleOf(guide('fast-check'), 'fc.commands', { edits })).rejects.toThrow(
    /Counterexample: \[put\(100\),get/,
  )
})

it("the example in lessons.md passes, and fails if the leader's crash is removed", async () => {
  const played = async (edits: Record<string, string>) => {
    const { default: lesson } = await exampleOf(guide('lessons'), 'A leader crashes', { edits })
    return outcomeOf(
      story(lesson.scenario, (sim) => lesson.play(sim)),
      1,
    )
  }
  expect(await played({})).toBe('pass')
  expect(await played({ 'sim.crash(first)': '' })).toBe('story')
})

it.each([
  ['at most two', 'world', 'fail', { 'this.count++': 'this.count += 2' }],
  ['one-inside', 'lock', 'pass', { "where === 'looked')": "where === 'looked' && !locked)" }],
])(
  'the example "%s" in explore.md gets the opposite verdict when its bug is added or fixed',
  async (text, of, verdict, edits) => {
    expect(explore((await exampleOf(guide('explore'), text, { edits }))[of]).verdict).toBe(verdict)
  },
)

it('the example history in judge-histories.md is linearizable once its read returns null', async () => {
  const edits = { '"never written"': 'null' }
  const { history } = await exampleOf(guide('judge-histories'), 'never written', { edits })
  expect(checkLinearizability(history, kv()).verdict).toBe('ok')
})

describe('the built-in checks in clusters.md', () => {
  /** Members that send each other their writes, and know who is alive. Each flaw breaks one of the checks. */
  const member = (flaw: string) => (env: Env) => ({
    isLeader: env.id === 'n1' || flaw === 'two leaders',
    seen: [] as string[],
    alive: [env.id],
    start: () => env.setTimer('gossip', 500),
    timeout() {
      for (const peer of env.peers) env.send(peer, flaw === 'keeps writes' ? [] : [...this.seen])
      this.start()
    },
    receive(ids: string[], from: string) {
      this.seen = [...new Set([...this.seen, ...ids])]
      if (flaw !== 'ignores n3' || from !== 'n3') this.alive = [...new Set([...this.alive, from])]
    },
    serve({ id }: { id: string }) {
      this.seen.push(id)
    },
  })

  it.each([
    ['two leaders', 'one-leader'],
    ['keeps writes', 'reaches-all'],
    ['ignores n3', 'agree-on-members'],
    ['no flaw', 'pass'],
  ])('evaluate members with the flaw "%s" as "%s"', async (flaw, outcome) => {
    const { checks } = await exampleOf(guide('clusters'), 'agreeOnMembers(')
    const of = scenario({
      name: 'members',
      servers: { count: 3, quorum: 3, process: member(flaw) },
      clients: callers('n1', { requests: 2, request: ({ client, n }) => ({ id: client + n }) }),
      faults: nemesis({ only: ['loss'] }),
      duration: 1000,
      checks,
    })
    expect(await outcomeOf(of, 2)).toBe(outcome)
  })
})
