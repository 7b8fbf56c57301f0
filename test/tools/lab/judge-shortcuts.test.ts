import type { Env, ProcessFactory } from 'seedbed'
import { conversation, judge, propertiesOf, type Judgement, type Lab, type Part } from 'seedbed/lab'
import { describe, expect, it } from 'vitest'
import {
  hides,
  misnamesInAnswers,
  misnamesInMessages,
  shortcuts,
  type Shortcut,
} from './fixtures/shortcuts.js'

/** Returns a property or a part with at most three seeds for each test. */
const shortened = <P extends Part>(part: P): P => ({
  ...part,
  seeds: Math.min(part.seeds ?? 3, 3),
  test: typeof part.test === 'function' ? part.test : part.test.map(shortened),
})

async function judged(name: string, shortcut: Shortcut, loses: string, explain: boolean): Promise<Judgement> {
  const { default: lab } = (await import(`../../../labs/${name}/lab.ts`)) as { default: Lab }
  const { solution } = await lab.staff!()
  return judge(shortened(propertiesOf(lab).find((one) => one.name === loses)!), shortcut(solution as never), {
    explain,
  })
}

describe.each(Object.entries(shortcuts))('the lab %s', (name, all) => {
  it.each(Object.entries(all))('deducts points from a solution that %s', async (_what, [shortcut, loses]) => {
    expect((await judged(name, shortcut, loses, false)).verdict).not.toBe('pass')
  })
})

it.each([
  ['deliver-once', 'id', misnamesInMessages('delivered', 'id'), 'stores a text once'],
  ['deliver-once', 'inbox', hides('inbox'), 'all texts arrive once'],
  ['circuit-breaker', 'outcome', misnamesInAnswers('outcome'), 'passes a payment on'],
  ['broadcast', 'total', hides('total'), 'the whole sum'],
  ['primary-backup', 'result', misnamesInAnswers('result'), 'works without a backup'],
  ['paxos', 'accepted', misnamesInMessages('promise', 'accepted'), 'promises'],
  ['raft-elections', 'granted', misnamesInMessages('vote', 'granted'), 'votes'],
  ['raft-elections', 'type', misnamesInMessages('vote', 'type'), 'votes'],
  ['raft-log', 'entries', misnamesInMessages('appendEntries', 'entries'), 'sends commands to the followers'],
  ['raft-log', 'entries', misnamesInMessages('appendEntries', 'entries'), 'keeps the rules of elections'],
  ['two-phase-commit', 'yes', misnamesInMessages('vote', 'yes'), 'votes'],
  ['shards', 'contents', misnamesInMessages('handover', 'contents'), 'hands a shard over'],
])(
  'the feedback of the lab %s names the field "%s" if a solution omits or misspells it',
  async (name, field, shortcut, loses) => {
    const { message, property } = await judged(name, shortcut, loses, true)
    expect(message).toContain(`field "${field}"`)
    expect(property.rule).toMatch(/^Keep the names of the task/)
  },
)

describe('the option anyName of a lab conversation', () => {
  const greeting = (server: ProcessFactory, anyName = true): Promise<Judgement> => {
    const test = conversation(
      async ({ send, next, broken }) => {
        await send('n2', { type: 'hello', names: { n1: 'n2-7' } })
        const answer = await next('n2', 'hello', 10)
        if (answer?.text !== 'n1 greets n2-7') broken('n1 does not greet n2')
      },
      { anyName },
    )
    return judge({ name: 'greets', points: 1, rule: '', test }, server)
  }
  const greeter = (nameOf: (env: Env) => string) => (env: Env) => ({
    receive: ({ names }: any, from: string) =>
      env.send(from, { type: 'hello', text: `${nameOf(env)} greets ${names[env.id]}` }),
  })

  it('runs the server under each node name, and translates the names for the test script', async () => {
    const names = new Set<string>()
    expect((await greeting(greeter(({ id }) => (names.add(id), id)))).verdict).toBe('pass')
    expect([...names].sort()).toEqual(['n1', 'n2', 'n3'])
  })

  it('reports a failure for the name n1, unless it occurs only under another name', async () => {
    expect(await greeting(() => ({}))).toMatchObject({ message: 'n1 does not greet n2', tested: 'n1' })
    expect(await greeting(greeter(() => 'n1'))).toMatchObject({
      message: 'n3 does not greet n1; your server is n3 in this run',
      tested: 'n3',
      method: 'receive',
      heard: [{ from: 'n1' }, { from: 'n3' }],
    })
  })

  it('runs the server only as n1 if it is false', async () => {
    expect(
      (
        await greeting(
          greeter(() => 'n1'),
          false,
        )
      ).verdict,
    ).toBe('pass')
  })
})
