import { type Env, run } from 'seedbed'
import { conversation, judge, type Property } from 'seedbed/lab'
import { expect, it } from 'vitest'
import { awaitNamedStep } from '../../src/tools/lab/named-step.js'
import { shoot } from '../engine/live/shoot.js'

/** Returns the method that the judgement names, and the events whose steps the repetitions of its run report. */
async function namedStep(handling: string | undefined, fields?: Property['fields']) {
  let last = ''
  class Server {
    constructor(private readonly env: Env) {}
    receive(message: { type: string; n: number }, from: string) {
      last = `${message.type} ${message.n}`
      if (message.type === 'put') this.onPut(message, from)
    }
    onPut(_message: unknown, from: string) {
      this.env.send(from, { type: 'done' })
    }
  }
  const test = conversation(async ({ send, broken }) => {
    for (const [n, type] of ['ping', 'put', 'put', 'ping'].entries()) await send('n2', { type, n })
    broken('n1 is wrong', handling)
  })
  const property = { name: 'one', points: 1, rule: 'A rule.', test, ...(fields && { fields }) }
  const { method, scenario, result } = await judge(property, Server)
  const reported: string[] = []
  for (let time = 0; time < 2; time++) {
    awaitNamedStep(scenario!, () => reported.push(last))
    await run(scenario!, { seed: result!.seed, plan: result!.plan, quiet: true })
  }
  return [method, ...reported]
}

it('finds the step of the named method, although the test notices the mistake later', async () => {
  expect(await namedStep('put')).toEqual(['onPut', 'put 2', 'put 2'])
  expect(await namedStep(undefined)).toEqual(['receive', 'ping 3', 'ping 3'])
})

it('finds the step that sends the first message without a field of the task', async () => {
  expect(await namedStep(undefined, { messages: { done: ['n'] } })).toEqual(['onPut', 'put 1', 'put 1'])
})

it('explains a stale read with the words of the first lessons', async () => {
  const { broken, checkWords } = await shoot({
    source: { lesson: 'break-copies' },
    moves: [
      { kind: 'partition', groups: [['n1'], ['n2']] },
      { kind: 'request', node: 'c1', input: { f: 'put', key: 'x', value: 1 } },
      { kind: 'advance', ms: 100 },
      { kind: 'request', node: 'c2', input: { f: 'get', key: 'x' } },
      { kind: 'advance', ms: 100 },
    ],
  })
  const [{ check, message }] = broken
  expect(checkWords[check]).toBe('acts like one copy')
  expect(message).toContain("c2 read 0 after c1's write of 1 had completed")
  expect(message).not.toMatch(/\b(key|put|get)\b/)
})
