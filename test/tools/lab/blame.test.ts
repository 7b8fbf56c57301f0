import assert from 'node:assert'
import { at, scenario, type Check, type ClientEnv, type Env, type ProcessFactory } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { conversation, judge, type JudgeOptions, lab, propertiesOf, type Part, type Talk } from 'seedbed/lab'
import { asRaft, logMatching } from 'seedbed/protocols/raft'
import { describe, expect, it } from 'vitest'

/** Stands for a misspelled name. */
declare const typo: any
const nothing: any = {}

/** Returns the verdict, or the error with which `judge` refuses to give one. */
const outcomeOf = (part: Part, server: ProcessFactory, options?: JudgeOptions): Promise<string> =>
  judge({ name: 'part', points: 1, rule: '', seeds: 1, ...part }, server, options).then(
    ({ verdict }) => verdict,
    (error: Error) => error.message,
  )

const answering =
  (answer: unknown, more: object = {}): ProcessFactory =>
  () =>
    Object.defineProperties({ items: ['a'], serve: () => answer }, Object.getOwnPropertyDescriptors(more))

const correct = answering({ items: ['a'] })
const silent = answering(null, { serve: () => new Promise(() => undefined) })
const throwing = answering(null, {
  serve: () => {
    throw new Error('not written yet')
  },
})

const talking = (script: (talk: Talk) => Promise<any>): Part => ({ test: conversation(script) })

interface Parts {
  readonly monitor?: Check['monitor']
  readonly use?: (answer: any) => unknown
  readonly draw?: () => unknown
  readonly probe?: () => unknown
  readonly faults?: boolean
}

/** A client asks one server once. */
const asking = ({
  monitor = () => ({ end: () => ({ verdict: 'pass' }) }),
  use = (answer) => answer,
  draw,
  probe,
  faults,
}: Parts) => ({
  test: (process: ProcessFactory) =>
    scenario({
      name: 'asking',
      servers: { count: 1, process },
      clients: {
        count: 1,
        process: (env: ClientEnv) => ({
          invoke: async () => env.ok(use(await env.call('n1', 'items', { timeout: 50 }))),
        }),
        workload: { draw: () => [{ at: 10, input: draw?.() ?? 1 }], probe: () => probe?.() ?? 1 },
      },
      faults: faults ? [at(5).crash('n1', { restartAfter: 100 })] : [],
      duration: 200,
      schedules: false,
      checks: [{ name: 'own', monitor }],
    }),
})

const readsItems = talking(async ({ ask, broken }) => {
  const { items } = await ask({})
  if (items.map((item: string) => item.trim())[0] !== 'a') broken('wrong items')
})

const readsState = asking({
  monitor: () => ({ changed: ({ role, process }) => role === 'server' && process.items.includes('b') }),
})

const readsHistory = asking({
  monitor: () => ({
    end: ({ history }) => (history.map(({ output }) => output.items.length), { verdict: 'pass' }),
  }),
})

describe('an error of a lab leaves a correct solution unjudged', () => {
  it.each<[string, Part, string]>([
    ['a script throws before it talks', talking(async () => typo.int()), 'typo is not defined'],
    [
      'a script throws beside an answer',
      talking(async ({ ask }) => (await ask({})).items[0] === nothing.a.b),
      "reading 'b'",
    ],
    [
      'a script throws after a silence',
      talking(async ({ next }) => (await next('n2', 'a', 5))?.a ?? nothing.a.a),
      "reading 'a'",
    ],
    [
      'a script misspells a method',
      talking(async ({ ask }) => (await ask({})).items.includs('a')),
      'not a function',
    ],
    ['a script speaks for an unknown server', talking(({ next }) => next('n9', 'a')), 'n9'],
    ['a puppet times out', talking(({ next }) => next('n2', 'a', 20_000)), 'CallTimeoutError'],
    [
      'a script needs more than its time',
      talking(async ({ sleep, ask }) => void (await sleep(15_000), await ask({}))),
      'option longest',
    ],
    [
      'a script never continues',
      talking(({ ask }) => ask({}).then(() => new Promise(() => undefined))),
      'has not ended',
    ],
    ['a script is not deterministic', talking(async () => void Math.random()), 'Math.random'],
    ['a check throws', asking({ monitor: () => ({ sent: () => typo }) }), 'typo is not defined'],
    ['a check throws at the end', asking({ monitor: () => ({ end: () => nothing.a.b }) }), "reading 'b'"],
    [
      'a check misspells a field',
      asking({
        monitor: () => ({ changed: ({ process }) => (process.itms.length > 1 ? 'too many' : undefined) }),
      }),
      "reading 'length'",
    ],
    ['a client throws', asking({ use: (answer) => answer.items[nothing.a.b] }), "reading 'b'"],
    ['a client expects answers during a crash', asking({ faults: true }), 'CallTimeoutError'],
    ['a workload throws', asking({ draw: () => typo }), 'typo is not defined'],
    ['a probe throws', asking({ probe: () => typo }), 'typo is not defined'],
    [
      'a property names an unknown state',
      { ...asking({}), reaches: 'a client that was answerd' },
      'did you mean',
    ],
    [
      'a check throws while a state is sought',
      { ...asking({ monitor: () => ({ sent: () => typo }) }), seeks: 'a client that was answered' },
      'typo is not defined',
    ],
  ])('%s', async (_what, part, error) => {
    expect(await outcomeOf(part, correct)).toContain(error)
  })

  it("a script expects a form that the staff's solution lacks too", async () => {
    const staff = async () => ({ solution: correct, mistakes: {} })
    const misspelled = talking(async ({ ask }) => void (await ask({})).itms.length)
    expect(await outcomeOf(misspelled, correct, { staff })).toContain('the lab has an error')
    expect(await outcomeOf(readsItems, answering({}), { staff })).toBe('fail')
  })
})

describe("the staff's solution decides about an error of a test", () => {
  const staff = async () => ({ solution: correct, mistakes: {} })
  const wrong = answering({ items: [] }, { items: [] })
  const ifWrong = (action: (talk: Talk) => unknown): Part =>
    talking(async (talk) => void ((await talk.ask({})).items[0] === 'a' || (await action(talk))))
  const reject = (): never => {
    throw new Error('wrong answer')
  }
  const readsLast = asking({
    monitor: () => ({
      changed: ({ role, process }) =>
        role === 'server' && process.items.at(-1).length > 1 ? 'too long' : undefined,
    }),
  })

  it.each<[string, Part, string, string]>([
    ['a missing message', ifWrong(({ said }) => said().find(({ to }) => to === 'n2')!.body), 'fail', 'body'],
    ['a thrown error', ifWrong(reject), 'fail', 'wrong answer'],
    ['an empty array in a check', readsLast, 'fail', 'length'],
    ['a part', { test: [ifWrong(reject)] }, 'fail', 'wrong answer'],
    ['a promise that never settles', ifWrong(() => new Promise(() => undefined)), 'fail', 'not ended'],
    ['an error after the time', ifWrong(({ sleep }) => sleep(15_000).then(reject)), 'fail', 'not ended'],
  ])('%s costs the points, and is flagged', async (_what, part, verdict, error) => {
    const stages = [{ name: 'all', properties: [{ name: 'part', points: 1, rule: '', seeds: 1, ...part }] }]
    const [property] = propertiesOf(lab({ name: 'a', summary: 'a', file: 'a', solution: 'A', stages, staff }))
    expect(await judge(property, wrong)).toMatchObject({ verdict, testError: expect.stringContaining(error) })
  })

  it.each<[string, Part]>([
    ['a ReferenceError in a script', ifWrong(() => typo)],
    ['a misspelt function', ifWrong((talk) => (talk as any).delay(100))],
    ['a ReferenceError after the time', ifWrong(({ sleep }) => sleep(15_000).then(() => typo))],
    [
      'a ReferenceError in a check',
      asking({
        monitor: () => ({ changed: ({ process }) => (process.items?.length === 0 ? typo : undefined) }),
      }),
    ],
    ['a solution that is only slow', ifWrong(({ sleep }) => sleep(15_000))],
    ['an error with every solution', talking(async () => reject())],
  ])("%s stays the lab's", async (_what, part) => {
    expect(await outcomeOf(part, wrong, { staff })).toContain('the lab has an error')
  })

  it('a method that the answer lacks costs the points', async () => {
    const part = talking(async ({ ask }) => void (await ask({})).items.includes('a'))
    expect(await outcomeOf(part, answering({ items: 7 }), { staff })).toBe('fail')
  })

  it("does not flag the solution's own ReferenceError", async () => {
    const property = { name: 'part', points: 1, rule: '', ...readsItems }
    const { verdict, testError } = await judge(property, answering(1, { serve: () => typo }), { staff })
    expect([verdict, testError]).toEqual(['fail', undefined])
  })

  it('is not needed if it cannot be loaded', async () => {
    const options = { staff: async () => reject() }
    expect(await outcomeOf(readsItems, answering({}), options)).toBe('fail')
    expect(await outcomeOf(ifWrong(reject), wrong, options)).toContain('the lab has an error')
  })
})

describe('a solution loses the points for an error that it causes', () => {
  const malformed = [undefined, null, 5, {}, { items: 5 }, { items: {} }, { items: [null] }, { items: [1] }]

  it.each(malformed)('in a script, with the answer %j', async (answer) => {
    expect(await outcomeOf(readsItems, answering(answer))).toBe('fail')
  })

  const sending =
    (to: string): ProcessFactory =>
    (env: Env) => ({ start: () => env.send(to, { type: 'a' }) })
  const callsSolution: Part = {
    test: (server) =>
      asking({
        monitor: () => ({ sent: () => void createProcess(server, { id: 'own' } as Env).serve!('', '') }),
      }).test(correct),
  }

  it.each<[string, Part, ProcessFactory]>([
    ['no answer', readsItems, silent],
    ['an exception instead of an answer', readsItems, throwing],
    ['an exception in its constructor', readsItems, () => typo],
    ['an answer that is no JSON', talking(async ({ ask }) => void JSON.parse(await ask({}))), answering('{')],
    [
      'a message without a field',
      talking(async ({ next }) => void (await next('n2', 'a'))!.items.length),
      sending('n2'),
    ],
    ['a message to a client', readsItems, sending('c1')],
    ['a failed assertion', talking(async ({ ask }) => assert.equal(await ask({}), 1)), answering(2)],
    [
      'a rule that a callback finds broken',
      talking(({ ask, sleep, broken }) => (void ask({}).then(() => broken('no')), sleep(50))),
      correct,
    ],
    ['a malformed answer to a client', asking({ use: (answer) => answer.items }), answering(null)],
    ['no answer to a client', asking({}), silent],
    ['an exception for a client', asking({}), throwing],
    ['a malformed answer in the history', readsHistory, answering({})],
    ['a field of a wrong type', readsState, answering(1, { items: 5 })],
    [
      'a field of a wrong type behind a view',
      { test: (server) => readsState.test(asRaft(server as never, {})) },
      answering(1, { items: 5 }),
    ],
    [
      'an unreadable field',
      { test: (server) => asking({ monitor: logMatching.monitor }).test(asRaft(server as never, {})) },
      answering(1, { log: 5 }),
    ],
    [
      'a getter that throws',
      readsState,
      answering(1, {
        get items() {
          return typo
        },
      }),
    ],
    [
      'a missing field of the task',
      { ...readsState, fields: { server: ['items'] } } as Part,
      () => ({ serve: () => 1 }),
    ],
    ['an exception in a method that a check calls', callsSolution, throwing],
  ])('with %s', async (_what, part, server) => {
    expect(await outcomeOf(part, server)).toBe('fail')
  })

  it('if a script waits for it without end', async () => {
    const polls = talking(async ({ ask, sleep }) => {
      while ((await ask({})) !== 'ready') await sleep(500)
    })
    expect(await outcomeOf(polls, correct)).toBe('fail')
    expect(
      await outcomeOf(
        talking(({ ask }) => ask({}, 1e6)),
        silent,
      ),
    ).toBe('fail')
  })
})
