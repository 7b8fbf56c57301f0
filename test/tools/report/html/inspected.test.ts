import { at, type Env, run, scenario, type Scenario } from 'seedbed'
import { runReport } from 'seedbed/report'
import { expect, it } from 'vitest'
import { rerunWithStates } from '../../../../src/tools/campaign/rerun-with-states.js'
import type { InspectorData } from '../../../../src/tools/report/html/inspected-data.js'
import { renderLogsView } from '../../../../src/tools/report/views/logs.js'

const inspectedIn = (html: string) => JSON.parse(/id="inspected">([^<]*)</.exec(html)![1]) as InspectorData
const traced = async (of: Scenario) => rerunWithStates({ scenario: of }, await run(of, { seed: 0 }))
const alone = (process: new (env: Env) => object) =>
  scenario({ name: 'alone', servers: { count: 1, process }, duration: 50, checks: [] })

class Waiter {
  readonly waiting = new Map<string, unknown>()
  readonly byName: Record<string, unknown> = {}
  readonly queue: unknown[] = []
  answer: unknown = null
  constructor(private readonly env: Env) {}

  start() {
    this.env.setTimer('wait', 10)
  }

  timeout() {
    this.waiting.set('c1', () => 1).set('c2', Promise.resolve())
    this.byName.c3 = { resolve: () => 1 }
    this.queue.push(() => 1)
    this.answer = () => 1
  }
}

it("the report's state inspector shows collection entries that are functions or promises", async () => {
  const result = await traced(alone(Waiter))
  const { steps, texts } = inspectedIn(runReport(result))
  expect(Object.fromEntries(steps[1].changes.map(([path, text]) => [path, texts[text!]]))).toEqual({
    'waiting.c1': 'a function',
    'waiting.c2': 'a promise',
    'byName.c3.resolve': 'a function',
    queue: '[a function]',
    answer: 'a function',
  })
  expect(result.states!.changes.at(-1)!.fields.byName).toBe('{c3: {resolve: a function}}')
})

it('recording states does not change the run digest, and source: false omits source code from the report', async () => {
  const result = await traced(alone(Waiter))
  expect(result.digest).toBe((await run(alone(Waiter), { seed: 0 })).digest)
  const [whole, bare] = [true, false].map((source) => runReport(result, { source }))
  expect(whole).toContain('this.queue.push(')
  expect(bare).not.toContain('this.queue.push(')
  expect(inspectedIn(bare).files).toEqual([{ name: 'inspected.test.ts' }])
})

it("the report omits the source lines of assignments if tracing them changes the process's behaviour", async () => {
  class Curious extends Waiter {
    constructor(private readonly own: Env) {
      super(own)
    }
    override timeout() {
      super.timeout()
      this.own.note('plain', 'value' in Object.getOwnPropertyDescriptor(this, 'answer')!)
    }
  }
  const assigned = async (process: typeof Waiter) =>
    inspectedIn(runReport(await traced(alone(process)))).steps[1].assignments.map((one) => one[2])
  expect([await assigned(Waiter), await assigned(Curious)]).toEqual([['answer'], []])
})

it('the HTML report shows both values of a committed log entry that was overwritten', async () => {
  class Forgetful {
    value = 'first'
    constructor(private readonly env: Env) {}
    start() {
      this.value = this.env.now() > 0 ? 'second' : 'first'
      this.env.note('applied', [1, this.value])
    }
    toView() {
      return { log: [{ text: this.value, index: 1, isFinal: true }] }
    }
  }
  const noted = (_node: unknown, _kind: string, data: unknown) =>
    String(data).includes('second') ? 'index 1 has first and second' : undefined
  const html = runReport(
    await traced(
      scenario({
        name: 'forgetful',
        servers: { count: 1, process: Forgetful },
        faults: [at(10).crash('n1').until(20)],
        duration: 50,
        checks: [{ name: 'agreement', monitor: () => ({ noted }) }],
      }),
    ),
  )
  const text = html.replaceAll(/<[^>]*>/g, ' ').replaceAll(/ +/g, ' ')
  expect(text).toContain('was first ✓ now second ✓')
})

it('renderLogsView() shows the part of long replicated logs that has their first conflict', () => {
  const server = (id: string, second: number) => {
    const log = [1, second, 3, 3, 3, 3, 3, 3].map((term, i) => ({
      text: '',
      term,
      index: i + 1,
      isFinal: true,
    }))
    return { id, isDown: false, values: { log } }
  }
  expect(renderLogsView([server('n1', 1), server('n2', 2)], 4).body).toContain('✕ 2')
  expect(renderLogsView([server('n1', 1), server('n2', 1)], 4).body).not.toContain('✕')
})
