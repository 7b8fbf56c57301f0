import {
  at,
  callers,
  constant,
  scenario,
  seconds,
  type Check,
  type Clients,
  type Operation,
  type ProcessFactory,
  type RandomStream,
  type Scenario,
} from 'seedbed'
import type { FaultSource } from 'seedbed/faults'
import { lab, type Part, type Property, type Talk } from 'seedbed/lab'
import { atTheEnd, manyRestarts, Neighbour } from '../common/clients'
import { allComeBack, storm } from '../common/faults'
import { CROWD, crowdsOf, large, LARGE, OUTAGE } from '../common/large'
import { conversation, ever, LONG, MANY, PROMPT } from '../common/talk'
import { countdown, NUMBERS } from '../common/values'

type Request = (n: number, client: string, random: RandomStream) => object

const five = (process: ProcessFactory) => ({ count: 5, process, quorum: 5 })

/** One client for each server, which asks only its own server. After the faults they only read, because a new value could carry the lost ones with it. */
function neighbours(request: Request, count = 5): Clients {
  const clients = callers(Neighbour as never, {
    count,
    requests: 6,
    request: ({ client, n, random }) => request(n, client, random),
  })
  return { ...clients, workload: { ...clients.workload, probe: () => ({ f: 'read' }) } }
}

const cluster =
  (name: string, request: Request, check: Check, faults: readonly FaultSource[] = [], count = 5) =>
  (server: ProcessFactory): Scenario =>
    scenario({
      name,
      servers: { count, process: server, quorum: count },
      clients: neighbours(request, count),
      faults,
      faultModel: allComeBack,
      duration: seconds(3),
      // Each client has a server of its own, which is always fast.
      schedules: false,
      checks: [answered(faults === restarts ? 10 : 0), check],
      defaultChecks: false,
    })

/** Runs five, three and seven servers without faults. */
const clusters = (name: string, request: Request, check: Check): Part[] =>
  [5, 3, 7].map((count) => ({ seeds: count === 5 ? 3 : 1, test: cluster(name, request, check, [], count) }))

const storms = (request: Request, check: Check): Part => ({
  seeds: 30,
  publicSeeds: true,
  test: (server) =>
    storm({ servers: five(server), clients: neighbours(request), duration: seconds(2), checks: [check] }),
})

/**
 * Crashes a server after each of its first effects from a request to n1 on. Then n1 gets another request, before any server can tell it what it
 * has sent.
 */
const crashesAfterARequest = (f: string, field: string, check: Check): Part[] =>
  ['n1', 'n2'].flatMap((node) =>
    [1, 2, 3, 4, 5, 6, 7].map((afterEffects) => ({
      seeds: 1,
      publicSeeds: true,
      test: (server: ProcessFactory) =>
        scenario({
          name: 'crash',
          servers: five(server),
          clients: {
            count: 1,
            process: Neighbour,
            workload: {
              // The last number is smaller, so that a sum with the second one would hide it.
              draw: () => [300, 4000, 20].map((one, n) => ({ at: 10 + 600 * n, input: { f, [field]: one } })),
              probe: () => ({ f: 'read' }),
            },
          },
          network: { latency: constant(1) },
          faults: [
            at(610).fault('crash', { node, afterEffects, restartAfter: 0 }).until(1200),
            at(node === 'n1' ? 610 : 1250).fault('loss', { rate: 1, from: ['server'], to: ['n1'] }),
          ],
          duration: 1300,
          checks: [check],
          defaultChecks: false,
        }),
    })),
  )

/** Sends no request after the faults, because any request could wake a server that has stopped sending. */
class QuietNeighbour extends Neighbour {
  override async invoke(request: object | null): Promise<void> {
    return request === null ? this.env.ok() : super.invoke(request)
  }
}

/** Cuts one server off while n1 gets requests: for long, for many requests, and across a restart of n1. */
const catchesUp = (f: string, field: string, check: Check): Part[] =>
  ['n1', 'n5'].flatMap((away) =>
    [
      { requests: 3, duration: LONG, faults: [] },
      { requests: 120, duration: 3000, faults: [] },
      ...(away === 'n5' ? [{ requests: 1, duration: OUTAGE, faults: [] }] : []),
      { requests: 3, duration: 3000, faults: [at(2000).crash('n1', { restartAfter: 50 })] },
    ].map(({ requests, duration, faults }) => ({
      rule: 'A server that was cut off gets all that it has missed, however much that is and however long it was away. No further request is needed.',
      seeds: 1,
      publicSeeds: true,
      test: (server: ProcessFactory) =>
        scenario({
          name: 'catching-up',
          servers: five(server),
          clients: {
            count: 1,
            process: QuietNeighbour,
            workload: {
              draw: () =>
                Array.from({ length: requests }, (_, n) => ({
                  at: 10 * n + 10,
                  input: { f, [field]: n + 1 },
                })),
              probe: () => null,
            },
          },
          network: { latency: constant(1) },
          faults: [
            at(0).partition(
              [away],
              ['n1', 'n2', 'n3', 'n4', 'n5'].filter((id) => id !== away),
            ),
            ...faults,
          ],
          duration,
          checks: [check],
          defaultChecks: false,
        }),
    })),
  )

const uniqueIds = atTheEnd('unique-ids', (history) => {
  const known = new Map<string, Operation>()
  for (const operation of history.filter(({ input, outcome }) => input.f === 'id' && outcome === 'ok')) {
    const id = JSON.stringify(operation.output)
    const other = known.get(id)
    if (id === undefined || id === 'null') return `${operation.process} asks for an id, and gets none`
    if (other?.process === operation.process) return `${other.process} gets the id ${id} twice`
    if (other !== undefined) return `${other.process} and ${operation.process} both get the id ${id}`
    known.set(id, operation)
  }
  return undefined
})

/** @param most - the number of requests that may be lost in crashes */
const answered = (most: number) =>
  atTheEnd('answers', (history) => {
    const waiting = history.filter(({ outcome }) => outcome === 'info')
    return waiting.length > most
      ? `${waiting[0].process} gets no answer, although its server is up`
      : undefined
  })

/**
 * Checks what all servers know in the end. Requests without an answer may have been carried out or not.
 *
 * @param of - returns the number in a request
 * @param known - returns what a server knows, as plain data
 * @param isRight - judges it, for the numbers of answered requests and of those without an answer
 */
function knownEverywhere<K>(
  name: string,
  of: (input: any) => number,
  known: (process: any) => K,
  isRight: (known: K, answered: readonly number[], unanswered: readonly number[]) => boolean,
): Check {
  return {
    name,
    needsClients: true,
    fairPhase: seconds(10),
    monitor(run) {
      const servers = run.nodes.filter(({ role }) => role === 'server')
      const states = () => servers.map(({ process }) => JSON.stringify(process && known(process)))
      return {
        // A few seconds without a change are enough.
        waits: () => new Set(states()).size > 1 || run.now() < seconds(5),
        end({ history }) {
          const changes = history.filter(({ input }) => of(input) !== undefined)
          const asked = (wanted: boolean) =>
            changes.filter(({ outcome }) => (outcome === 'ok') === wanted).map(({ input }) => of(input))
          const wrong = servers.find(
            ({ process }) => process === null || !isRight(known(process), asked(true), asked(false)),
          )
          if (wrong === undefined && new Set(states()).size === 1) return { verdict: 'pass' }
          if (wrong === undefined)
            return { verdict: 'fail', message: `in the end, the servers have ${states().join(', ')}` }
          const has = JSON.stringify(wrong.process && known(wrong.process))
          const message = `in the end, ${wrong.id} has ${has}; the answered requests had ${JSON.stringify(asked(true).sort((a, b) => a - b))}`
          return { verdict: 'fail', message }
        },
      }
    },
  }
}

const allValues = knownEverywhere<number[]>(
  'all-values',
  (input) => input?.value,
  ({ values: known }) => [...(known ?? [])].sort((a, b) => a - b),
  (known, answeredValues, others) =>
    new Set(known).size === known.length &&
    answeredValues.every((value) => known.includes(value)) &&
    known.every((value) => answeredValues.includes(value) || others.includes(value)),
)

/** Returns whether some of the numbers have this sum. */
function isSumOfSome(sum: number, numbers: readonly number[]): boolean {
  const sums = new Set([0])
  for (const one of numbers) for (const known of [...sums]) if (known + one <= sum) sums.add(known + one)
  return sums.has(sum)
}

const wholeSum = knownEverywhere<number>(
  'whole-sum',
  (input) => input?.amount,
  ({ total }) => total,
  (total, amountsAnswered, others) =>
    isSumOfSome(total - amountsAnswered.reduce((sum, amount) => sum + amount, 0), others),
)

/** Returns different numbers that a solution cannot know. */
const number = (n: number, client: string, random: RandomStream) =>
  random.int(1, 99) * 100 + Number(client.slice(1)) * 10 + n
const ids: Request = () => ({ f: 'id' })
const values: Request = (...site) => ({ f: 'broadcast', value: number(...site) })
const amounts: Request = (...site) => ({ f: 'add', amount: number(...site) })

const cutOff = [at(100).partition(['n1', 'n2'], ['n3', 'n4', 'n5']).lasting(2500)]
/** Only servers and the links between them fail, so that each client gets an answer or knows that it has none. */
const unreliable = [
  at(300).partition(['n1', 'n2'], ['n3', 'n4', 'n5']).lasting(1200),
  at(1700).partition(['n1', 'n3', 'n5'], ['n2', 'n4']).lasting(1000),
  at(0).fault('loss', { rate: 0.3, from: ['server'], to: ['server'] }),
  at(0).fault('duplicate', { rate: 0.3, from: ['server'], to: ['server'] }),
]
const restarts = [1, 2, 3, 4, 5].map((n) => at(400 * n).crash(`n${n}`, { restartAfter: 50 }))

/** Tests that a server that hears no other one keeps the numbers that it has confirmed, and has none twice. */
const keeps = (f: string, field: string, known: string) =>
  conversation(
    async (talk) => {
      const numbers = [talk.random.int(1, 99), talk.random.int(1, 99) * 100]
      await talk.crashDuring(async () => {
        for (const request of numbers.map((one) => ({ f, [field]: one })))
          if ((await talk.ask(request, PROMPT)) === undefined)
            talk.broken(`n1 does not answer ${JSON.stringify(request)}`, 'serve')
      })
      const confirmed = numbers.slice(0, ever(talk).all({ to: 'c1' }).length)
      const has = (await talk.ask({ f: 'read' }, PROMPT))?.[known]
      const sum = (some: readonly number[]) => some.reduce((total, one) => total + one, 0)
      // A request without an answer may have been carried out.
      if (![confirmed, numbers.slice(0, confirmed.length + 1)].map(sum).includes(sum([has].flat())))
        talk.broken(
          `n1 confirms ${confirmed.join(' and ') || 'nothing'}, restarts, and reads ${known}: ${JSON.stringify(has)}`,
          'serve',
        )
    },
    { servers: 5 },
  )

/** Asks n1 for ids before and after a crash, two at a time. There are more than a block has that a server may reserve. */
const newIds = (before: number) =>
  conversation(
    async (talk) => {
      const askTwice = () => Promise.all([1, 2].map(() => talk.ask({ f: 'id' }, PROMPT)))
      for (let n = 0; n < before; n += 2) await askTwice()
      await talk.crashDuring(askTwice)
      for (let n = 0; n < before + 4; n += 2) await askTwice()
      const given = talk.said().flatMap(({ to, body }) => (to === 'c1' ? [JSON.stringify(body)] : []))
      const twice = given.find((id, i) => given.indexOf(id) < i)
      if (twice !== undefined) talk.broken(`n1 returns the id ${twice} twice`, 'serve')
    },
    { servers: 5, longest: seconds(30) },
  )

/** Sends many requests to n1, and returns the answers. */
async function answersTo(talk: Talk, requests: readonly object[]): Promise<unknown[]> {
  const answers: unknown[] = []
  for (const crowd of crowdsOf(requests))
    answers.push(...(await Promise.all(crowd.map((request) => talk.ask(request, PROMPT)))))
  if (answers.includes(undefined))
    talk.broken(`n1 gets ${requests.length} requests, and does not answer each`, 'serve')
  return answers
}

const manyIds = large(
  'Ids are different, however many a server returns between two restarts.',
  async (talk) => {
    const requests = countdown(LARGE).map(() => ({ f: 'id' }))
    const before = await answersTo(talk, requests)
    await talk.restarted()
    const given = new Set([...before, ...(await answersTo(talk, requests))].map((id) => JSON.stringify(id)))
    if (given.size < 2 * LARGE)
      talk.broken(
        `n1 returns ${LARGE} ids before a restart and ${LARGE} after it, and only ${given.size} are different`,
        'serve',
      )
  },
  { crash: seconds(2) },
)

const keepsMany = (f: string, field: string, known: string): Part =>
  large(
    'A server keeps all that it has confirmed, however much that is.',
    async (talk) => {
      const numbers = [...NUMBERS, ...countdown(MANY)]
      await answersTo(
        talk,
        numbers.map((one) => ({ f, [field]: one })),
      )
      await talk.restarted()
      const has = [(await talk.ask({ f: 'read' }, PROMPT))?.[known]].flat()
      const expected = known === 'total' ? [numbers.reduce((sum, one) => sum + one)] : numbers
      if (has.length !== expected.length || expected.some((one) => !has.includes(one)))
        talk.broken(`n1 confirms ${numbers.length} requests, restarts, and reads other ${known}`, 'serve')
    },
    { crash: seconds(1) },
  )

/** Two servers get the same numbers, one after the other, so that the others hear of each sum in between. */
const anyNumbers = (f: string, field: string, check: Check): Part => ({
  rule: 'A number may be 0, negative or a fraction, and may be sent again. An equal value is stored once, and an equal amount counts again.',
  seeds: 1,
  publicSeeds: true,
  test: (process) =>
    scenario({
      name: 'any-numbers',
      servers: { count: 3, process, quorum: 3 },
      clients: {
        count: 2,
        process: QuietNeighbour,
        workload: {
          draw: () => [...NUMBERS, -1].map((one, n) => ({ at: 10 + 600 * n, input: { f, [field]: one } })),
          probe: () => null,
        },
      },
      network: { latency: constant(1) },
      duration: seconds(4),
      schedules: false,
      checks: [answered(0), check],
      defaultChecks: false,
    }),
})

const stoppedClocks = (server: ProcessFactory): Scenario =>
  scenario({
    name: 'stopped-clocks',
    servers: five(server),
    clients: neighbours(ids),
    faults: [at(0).fault('clock-freeze', { node: 'server' }), ...restarts],
    duration: seconds(3),
    checks: [uniqueIds],
    defaultChecks: false,
  })

const property = (
  name: string,
  points: number,
  rule: string,
  test: Property['test'],
  shows?: Property['shows'],
): Property => ({ name, points, rule, test, seeds: 5, ...(shows && { shows }) })

const showsValues = ({ values: known }: any) => `${known.length} values`
const showsTotal = ({ total }: any) => `a total of ${total}`

const ANSWERS: Record<string, string[][]> = {
  broadcast: [['stored']],
  add: [['added']],
  read: [['values', 'total']],
}

export default lab({
  name: 'broadcast',
  summary: 'unique ids, a broadcast and a counter on servers without a leader',
  file: 'broadcast.ts',
  solution: 'Server',
  fields: {
    answers: ({ f }) => ANSWERS[f] ?? [],
    server: ['values', 'total'],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    {
      name: 'ids',
      properties: [
        property(
          'unique ids',
          10,
          'No two requests get the same id, whichever servers they ask.',
          clusters('ids', ids, uniqueIds),
        ),
        property(
          'ids without the others',
          5,
          'A server that is cut off still answers: its ids contain something that no other server has.',
          cluster('ids-alone', ids, uniqueIds, cutOff),
        ),
        property('ids after a restart', 10, 'A restarted server does not begin again with its first id.', [
          { test: newIds(0) },
          { test: newIds(130), seeds: 1 },
          manyIds,
          manyRestarts(LARGE, () => ({ f: 'id' }), uniqueIds),
          { test: cluster('ids-restarted', ids, uniqueIds, restarts) },
          storms(ids, uniqueIds),
          {
            rule: 'The clock of env.now() may stand still or go back, so it cannot make ids different.',
            seeds: 2,
            publicSeeds: true,
            test: stoppedClocks,
          },
        ]),
      ],
    },
    {
      name: 'broadcast',
      properties: [
        property(
          'all values arrive',
          10,
          'Each value reaches all servers, once.',
          [...clusters('values', values, allValues), anyNumbers('broadcast', 'value', allValues)],
          showsValues,
        ),
        property(
          'values after a partition',
          15,
          'Servers that were cut off, or missed a message, get the values later: somebody sends them again.',
          cluster('values-lost', values, allValues, unreliable),
          showsValues,
        ),
        property(
          'values after a restart',
          15,
          'A value is on the disk before a client or another server hears of it. A restarted server goes on sending it.',
          [
            { test: keeps('broadcast', 'value', 'values') },
            keepsMany('broadcast', 'value', 'values'),
            manyRestarts(CROWD, (value) => ({ f: 'broadcast', value }), allValues),
            { test: cluster('values-restarted', values, allValues, restarts) },
            ...crashesAfterARequest('broadcast', 'value', allValues),
            ...catchesUp('broadcast', 'value', allValues),
            storms(values, allValues),
          ],
          showsValues,
        ),
      ],
    },
    {
      name: 'counter',
      properties: [
        property(
          'the whole sum',
          10,
          'All servers know the sum of all amounts.',
          [...clusters('sums', amounts, wholeSum), anyNumbers('add', 'amount', wholeSum)],
          showsTotal,
        ),
        property(
          'each amount once',
          10,
          'A message may arrive twice or late. Send the sum of a server, not the amount: it can be received again without harm.',
          cluster('sums-lost', amounts, wholeSum, unreliable),
          showsTotal,
        ),
        property(
          'the sum after a restart',
          15,
          'An amount is on the disk before a client or another server hears of it. A restarted server goes on sending it.',
          [
            { test: keeps('add', 'amount', 'total') },
            keepsMany('add', 'amount', 'total'),
            manyRestarts(CROWD, (n) => ({ f: 'add', amount: n + 1 }), wholeSum),
            { test: cluster('sums-restarted', amounts, wholeSum, restarts) },
            ...crashesAfterARequest('add', 'amount', wholeSum),
            ...catchesUp('add', 'amount', wholeSum),
            storms(amounts, wholeSum),
          ],
          showsTotal,
        ),
      ],
    },
  ],
})
