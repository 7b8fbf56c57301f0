/**
 * Gives each function of the user that judges each malformed answer, and a true violation. None of them may pass without a warning, and the
 * verdict must be the same however the function is written.
 */
import { transformSync } from 'esbuild'
import { describe, expect, it, vi } from 'vitest'
import { callers, run, scenario, services, story, typed } from 'seedbed'
import { judgeCampaign } from 'seedbed/campaign'
import * as check from 'seedbed/check'
import * as explore from 'seedbed/explore'
import * as lab from 'seedbed/lab'
import { limitFurtherSeeds } from '../further-seeds.js'

const shop = (env) => ({
  start: () => env.note('opened', 1),
  serve() {
    const id = env.disk.read('booked').length
    env.disk.append('booked', { id, copy: id })
    env.disk.append('sent', { id, copy: -1 })
    env.note('booked', { id })
    env.disk.flush()
    return 7
  },
})
const parts = {
  name: 'shop',
  servers: services({ shop }),
  clients: callers('shop', {
    count: 1,
    requests: 2,
    request: ({ n }) => (n % 2 === 0 ? { f: 'write', value: 7 } : { f: 'read' }),
  }),
  duration: 100,
}

let lastScenario

/** A state or an answer that a check needs and never gets fails a campaign. */
async function verdictOf(given) {
  lastScenario = given
  const { verdict, reached } = await run(given, { seed: 1 })
  const isIdle = given.options({}).sometimes.some(({ name }) => !reached.includes(name))
  return verdict === 'pass' && isIdle ? 'idle' : verdict
}
export const checked = (make) => (judge) => verdictOf(scenario({ ...parts, checks: [make(judge)] }))
/** Two members that have each request at once. */
const member = (env) => ({
  served: new Set(),
  serve(request) {
    for (const id of env.nodes('server')) env.send(id, request)
  },
  receive(request) {
    this.served.add(request)
  },
})
const ofMembers = (make) => (judge) =>
  verdictOf(scenario({ ...parts, servers: services({ shop: member, other: member }), checks: [make(judge)] }))
export const reached = (make) => (judge) =>
  verdictOf(scenario({ ...parts, checks: [], sometimes: [make(judge)] }))
const told = (script) => (judge) => verdictOf(story(scenario({ ...parts, checks: [] }), script(judge)))
const byHook = (name, way) =>
  Object.fromEntries(
    ['changed', 'wrote', 'noted', 'sent', 'received', 'end'].map((hook) => [`${name}, ${hook}`, way(hook)]),
  )

const operation = (id, input, output) => ({
  id,
  process: 0,
  input,
  output,
  outcome: 'ok',
  invoked: id,
  completed: id,
})
const history = [operation(0, { f: 'write', value: 7 }), operation(1, { f: 'read' }, 7)]
const modelWith = (step) => ({ name: 'own', init: () => 7, step })
const judgedBy = (checker) => (step) => (checker(history, modelWith(step)).verdict === 'ok' ? 'pass' : 'fail')

const flips = (property) => ({
  name: 'flips',
  properties: [{ name: 'own', ...property }],
  initial: () => [0],
  successors: (n, visit) => visit('flip', 1 - n),
  key: (n) => n,
})
const worldWith = (property, more) =>
  explore.worldModel({
    name: 'idle',
    servers: { count: 1, process: class {} },
    properties: [property],
    ...more,
  })
class Asker {
  constructor(env) {
    this.env = env
  }
  invoke() {
    this.env.ok(7)
  }
}
const graded = async (test) => (await lab.judge({ name: 'own', points: 1, rule: '', test }, shop)).verdict
export const within = { within: 100 }

const DATA = ['an empty list', 'a list of booleans', 'a misspelt verdict', 'NaN']

/** The forms of answers, each with a right answer, a violation, and the mistakes that are right answers in this form. */
const forms = {
  condition: { right: () => true, violation: () => false },
  forbidden: { right: () => false, violation: () => true, allows: ['false for a violation'] },
  finding: { right: () => undefined, violation: () => 'it is wrong' },
  transition: { right: () => undefined, violation: () => ({ wrong: 'it is wrong' }) },
  script: { right: async () => {}, violation: async () => false, allows: [...DATA, 'no return'] },
  key: { right: ({ id }) => id, violation: () => 'the same' },
  link: {
    right: ({ id }) => id,
    violation: ({ copy }) => copy,
    allows: [...DATA, 'a sentence after ||', 'false for a violation'],
  },
  claim: { right: (_, { id }) => id, violation: () => true },
  possession: { right: ({ served }, request) => served.has(request), violation: () => false },
  names: { right: ({ served }) => (served.size > 0 ? ['shop', 'other'] : []), violation: () => ['shop'] },
  replica: {
    right: ({ served }) => ({ index: served.size, data: served.size }),
    violation: (_, { id }) => ({ index: 0, data: id }),
  },
  list: { right: () => ['a'], violation: () => [] },
  view: { right: ({ id }) => ({ output: id }), violation: () => ({ output: 1 }) },
  step: {
    right: (state, _, output) => ((output ?? state) === state ? state : undefined),
    violation: () => undefined,
  },
}

/** Each mistake is the source of a function, which may call the `violation` of its form. */
const mistakes = {
  'a promise': 'async (...given) => violation(...given)',
  'a rejected promise': "() => Promise.reject(new Error('it is wrong'))",
  'a function': '() => violation',
  'a generator': 'function* () { yield violation() }',
  'an error that is not thrown': "() => new Error('it is wrong')",
  'no return': "(given) => { given === 'right' }",
  'an empty list': '() => []',
  'a list of booleans': '() => [true, false]',
  'a misspelt verdict': "() => ({ verdict: 'failed' })",
  NaN: '() => NaN',
  'a sentence after ||': "(given) => given === 'right' || 'oversold'",
  'false for a violation': "(given) => { if (given !== 'right') return false }",
  'a true violation': '(...given) => violation(...given)',
}

/** Each returns a script that sets `judge`. */
const writings = {
  plain: (source) => `judge = ${source}`,
  minified: (source) => transformSync(`judge = ${source}`, { minify: true }).code,
  'behind a helper': (source) => `const helper = ${source}; judge = (...given) => helper(...given)`,
  async instrumented(source) {
    // `npm ci` does not install this package.
    const name = 'istanbul-lib-instrument'
    const { createInstrumenter } = await import(name)
    const options = { coverageGlobalScope: 'counters', coverageGlobalScopeFunc: false }
    return createInstrumenter(options).instrumentSync(`judge = ${source}`, 'judge.js')
  },
}
const scripts = new Map()

async function written(writing, source, violation) {
  const key = `${writing} ${source}`
  if (!scripts.has(key)) scripts.set(key, await writings[writing](source))
  // eslint-disable-next-line no-implied-eval -- the test decides how the function is written
  return new Function('violation', 'counters', `let judge; ${scripts.get(key)}; return judge`)(violation, {})
}

const { always, ensure, eventually, invariant, leadsTo, never } = check
const ofTyped = typed()

/** Each way by its exported name, and then by the form of its answer or by its parts. */
export const ways = {
  condition: {
    ensure: checked((judge) => ensure('own', judge)),
    settles: checked((judge) => check.settles('own', judge, within)),
    always: checked((judge) => always('own', judge)),
    eventually: checked((judge) => eventually('own', judge, within)),
    'leadsTo, when': checked((judge) => leadsTo('own', judge, () => true, within)),
    'leadsTo, then': checked((judge) => leadsTo('own', () => true, judge, within)),
    'typed, always': checked((judge) => ofTyped.always('own', judge)),
    'typed, eventually': checked((judge) => ofTyped.eventually('own', judge, within)),
    ...byHook('sometimes', (hook) => reached((judge) => check.sometimes('own', () => ({ [hook]: judge })))),
    'story, until': told((judge) => (sim) => sim.until(judge, within)),
    lesson: told(
      (judge) => (sim) =>
        lab
          .lesson({ title: '', scenario: scenario({ ...parts, checks: [] }) }, (_, say) =>
            say('So it is.', judge),
          )
          .play(sim),
    ),
    'explore, always': (holds) => explore.explore(flips({ kind: 'always', holds })).verdict,
    'explore, sometimes': (holds) => explore.explore(flips({ kind: 'sometimes', holds })).verdict,
    exploring: (holds) => explore.exploring(flips({ holds })).next().value.verdict,
    walk: (holds) => (explore.walk(flips({ holds }), { seed: 1, walks: 1 }).counterexample ? 'fail' : 'pass'),
    worldModel: (holds) => explore.explore(worldWith({ name: 'own', holds })).verdict,
    judge: (judge) =>
      graded((server) =>
        scenario({ ...parts, servers: services({ shop: server }), checks: [always('own', judge)] }),
      ),
  },
  forbidden: {
    never: checked((judge) => never('own', judge)),
    'typed, never': checked((judge) => ofTyped.never('own', judge)),
  },
  finding: {
    invariant: checked((judge) => invariant('own', () => judge)),
    'typed, invariant': checked((judge) => ofTyped.invariant('own', () => judge)),
    recordInvariant: checked((judge) => check.recordInvariant('own', () => judge)),
    ...byHook('an object', (hook) =>
      checked((judge) => ({ name: 'own', monitor: () => ({ [hook]: judge }) })),
    ),
    eachAnswer: checked((judge) => check.eachAnswer('own', judge)),
  },
  transition: {
    'monitor, on': checked((opened) =>
      check.monitor('own', { start: 'a', states: { a: { on: { opened } } } }),
    ),
    'monitor, after': checked((after) => check.monitor('own', { start: 'a', states: { a: { after } } })),
  },
  script: {
    story: told((judge) => judge),
    conversation: (judge) => graded(lab.conversation(judge)),
  },
  key: {
    recordedOnce: checked((key) => check.recordedOnce('booked', key)),
    atMostOnce: checked((key) => check.atMostOnce('booked', key)),
    atMostOnceAnswered: checked((key) => check.atMostOnceAnswered('own', key)),
  },
  claim: { oneLeader: ofMembers((holds) => check.oneLeader(holds, within)) },
  possession: { reachesAll: ofMembers((has) => check.reachesAll(has, within)) },
  replica: { sameState: ofMembers((applied) => check.sameState(applied)) },
  names: { agreeOnMembers: ofMembers((alive) => check.agreeOnMembers(alive, within)) },
  link: {
    leadsToRecord: checked((key) => check.leadsToRecord('booked', 'sent', { key, ...within })),
  },
  view: {
    uniqueIds: checked((view) => check.uniqueIds({ view })),
  },
  step: {
    linearizable: checked((step) => check.linearizable(modelWith(step))),
    checkLinearizability: judgedBy(check.checkLinearizability),
    checkSequentialConsistency: judgedBy(check.checkSequentialConsistency),
    linearizableWorld: (step) =>
      explore.explore(
        worldWith(explore.linearizableWorld(modelWith(step)), {
          clients: { process: Asker, operations: [history.map(({ input }) => input)] },
        }),
      ).verdict,
  },
}

/** Returns the verdict, or the name of the error with which the judge was refused. */
async function outcomeOf(way, judge) {
  try {
    return await way(judge)
  } catch (error) {
    return error.name
  }
}

/** Returns whether a judge that passes gets a warning or is listed as not examined: by a campaign, or else on the console. */
async function isWarned(way, judge) {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  lastScenario = undefined
  await way(judge)
  const { length } = warn.mock.calls
  warn.mockRestore()
  if (lastScenario === undefined) return length > 0
  const { verdict, warnings, result } = await judgeCampaign(lastScenario, { seeds: 1 })
  return verdict !== 'pass' || warnings.length > 0 || result.notExamined?.length > 0
}

/** @param tag - that of the slow tests. The file of the test must name it */
export function contractSuite(ways, tag) {
  describe.each(Object.entries(ways))('a user callback of the kind "%s"', (name, ofForm) => {
    const form = forms[name]
    const judgeOf = (source, writing = 'plain') => written(writing, source, form.violation)

    /** Returns the outcome of each mistake. */
    async function expectEqualVerdicts(way, others) {
      const outcomes = {}
      for (const [mistake, source] of Object.entries(mistakes)) {
        const plain = await outcomeOf(way, await judgeOf(source))
        for (const writing of others)
          expect(await outcomeOf(way, await judgeOf(source, writing)), `${mistake}, ${writing}`).toBe(plain)
        outcomes[mistake] = plain
      }
      return outcomes
    }

    it.each(Object.entries(ofForm))(
      'given to "%s" passes if satisfied, but not if it reports a violation or is not a function',
      async (_, way) => {
        expect(await outcomeOf(way, form.right), 'a right answer').toBe('pass')
        expect(await outcomeOf(way, form.violation), 'a violation').not.toBe('pass')
        expect(await outcomeOf(way, true), 'no function').not.toBe('pass')
        await expectEqualVerdicts(way, ['behind a helper'])
      },
    )

    it.each(Object.entries(ofForm))(
      'given to "%s" never passes silently with a malformed return value, and keeps its verdict when minified or instrumented',
      { tags: [tag] },
      async (_, way) => {
        limitFurtherSeeds()
        const outcomes = await expectEqualVerdicts(way, ['minified', 'instrumented'])
        const silent = []
        for (const [mistake, source] of Object.entries(mistakes)) {
          const passes = !form.allows?.includes(mistake) && outcomes[mistake] === 'pass'
          if (passes && !(await isWarned(way, await judgeOf(source)))) silent.push(mistake)
        }
        expect(silent).toEqual([])
      },
    )
  })
}
