import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { run, type Scenario } from 'seedbed'
import { decisiveLines } from 'seedbed/report'
import { campaign, describePlan, recordFailure, shrink } from 'seedbed/search'
import checkout from '../examples/checkout.js'
import orders from '../examples/orders.js'
import register from '../examples/register.js'
import replicatedStore from '../examples/replicated-store.js'
import staleReads from '../examples/stale-reads.js'
import { root } from '../scripts/entries.mjs'

const text = (path: string) => readFileSync(join(root, path), 'utf8')
const words = (path: string) => text(path).replace(/\s+/g, ' ')
const folder = join(root, 'build/examples')
afterAll(() => rmSync(folder, { recursive: true, force: true }))

async function verdicts(scenario: Scenario, seeds: number): Promise<string[]> {
  const found: string[] = []
  for (let seed = 0; seed < seeds; seed++) found.push((await run(scenario, { seed })).verdict)
  return found
}

/** What a page says of a seed: what was violated, what it shrinks to, and how it came about. */
async function toldOf(
  scenario: Scenario,
  seed: number,
): Promise<{ message: string; plan: string[]; story: string[] }> {
  const shrunk = await shrink(await recordFailure(scenario, { seed }), scenario)
  const { failure, minimal, runs } = shrunk!
  expect(minimal).toBe(true)
  const { parameters, plan, violation } = failure
  const result = await run(scenario, {
    seed: failure.seed,
    parameters,
    plan,
    trace: true,
    outsideModel: true,
  })
  const inRuns = `in ${runs.toLocaleString('en')} runs; nothing more can be removed`
  return {
    message: violation.message,
    plan: [inRuns, ...describePlan(plan, { until: violation.at ?? Infinity })],
    story: decisiveLines(result),
  }
}

/** An example without the line that has these words. */
async function without(example: string, words: string): Promise<Scenario> {
  const lines = text(`examples/${example}.ts`).split('\n')
  const left = lines.filter((line) => !line.includes(words))
  expect(left).toHaveLength(lines.length - 1)
  const path = join(folder, `${example}.ts`)
  mkdirSync(folder, { recursive: true })
  writeFileSync(path, left.join('\n'))
  return ((await import(/* @vite-ignore */ path)) as { default: Scenario }).default
}

describe('the programs in examples/', () => {
  it('report a double charge if the payment service does not deduplicate', async () => {
    const careless = await without('orders', 'without this line')
    const { message, story } = await toldOf(careless, 0)
    expect([message, story.join()]).toEqual([
      expect.stringContaining('was recorded twice in "charges"'),
      expect.stringContaining('answers paid (lost: cut off)'),
    ])
  })

  it('report a leaked reservation if a cancelled order does not release it', async () => {
    const careless = await without('checkout', "what: 'release' })")
    const failed = (await campaign(careless, { seeds: 20, bail: true })).failures[0]
    expect(failed.violations[0].check).toBe('reserved-leads-to-confirmed-or-released')
  })

  it('produce the stale-read failure shown in teaching.md of Raft', async () => {
    const page = 'protocols/raft/teaching.md'
    const seed = Number(/^ {2}seed {6}(\d+)$/m.exec(text(page))![1])
    const { message, plan, story } = await toldOf(staleReads, seed)
    const spaced = (part: string) => part.trim().replace(/\s+/g, ' ')
    for (const line of [message, ...plan]) expect(words(page)).toContain(spaced(line))
    const quoted = /^ {2}happened([^]*?)^ {2}replay/m.exec(text(page))![1]
    for (const part of quoted.split(/…|\n/)) expect(spaced(story.join(' '))).toContain(spaced(part))
  })

  it('contain the StaleReads class exactly as teaching.md of Raft quotes it', () => {
    expect(text('examples/stale-reads.ts')).toContain(
      /class StaleReads [^]*?\n}\n/.exec(text('protocols/raft/teaching.md'))![0],
    )
  })

  it("reveal the shop's double charge under the scenario in bring-your-own-service.md", async () => {
    const code = /```typescript\n([^]*?)```/.exec(text('docs/guides/bring-your-own-service.md'))![1]
    const path = join(folder, 'shop.scenario.ts')
    mkdirSync(folder, { recursive: true })
    writeFileSync(path, code.replaceAll("'./", `'${root}examples/shop/`))
    const { default: shop } = (await import(/* @vite-ignore */ path)) as { default: Scenario }
    const { failures } = await campaign(shop, { seeds: 20, bail: true })
    expect(failures[0].violations[0]).toMatchObject({
      check: 'charged-once',
      message: 'the condition is false after an event of payments',
    })
  })

  it('pass if they contain no deliberate bug', async () => {
    expect(new Set(await verdicts(register, 50))).toEqual(new Set(['pass']))
    expect(new Set(await verdicts(replicatedStore, 30))).toEqual(new Set(['pass']))
    expect(new Set(await verdicts(orders, 50))).toEqual(new Set(['pass']))
    expect(new Set(await verdicts(checkout, 20))).toEqual(new Set(['pass']))
  })
})
