import { readFile } from 'node:fs/promises'
import { setImmediate as turnOfNode } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { run, scenario, seconds, type Env, type ProcessFactory, type RunResult } from 'seedbed'

/** One node that does something every 10 ms, and notes what came of it. */
const ticking = (tick: (env: Env) => unknown) =>
  scenario({
    name: 'ticks',
    servers: {
      count: 1,
      process: ((env) => ({
        start: () => env.setTimer('tick', 10),
        timeout: () => {
          env.setTimer('tick', 10)
          return tick(env)
        },
      })) as ProcessFactory,
    },
    duration: seconds(0.2),
    checks: [],
    defaultChecks: false,
  })

const brief = ({ verdict, digest, violations }: RunResult) => ({ verdict, digest, violations })

describe('escalation from the light to the full determinism guard', () => {
  it('reports the offending call with its node and event, reproducibly', async () => {
    const subject = ticking(async (env) => {
      await env.sleep(1)
      env.note('drawn', Math.random() < 2)
    })
    const one = await run(subject, { seed: 1 })
    expect(one.violations[0].message).toMatch(
      /^n1 called Math\.random\(\) \(run-guard-escalation\.test\.ts:\d+\) while handling what it had waited for at 11 ms/,
    )
    expect(brief(await run(subject, { seed: 1 }))).toEqual(brief(one))
  })

  it('gives a harmless process.nextTick the same result as an unguarded run', async () => {
    let calls = 0
    const subject = ticking((env) => {
      process.nextTick(() => calls++)
      env.note('tick', {})
    })
    const unwatched = brief(await run(subject, { seed: 1, guard: false }))
    for (let n = 0; n < 3; n++) expect(brief(await run(subject, { seed: 1 }))).toEqual(unwatched)
    expect([unwatched.verdict, calls > 60]).toEqual(['pass', true])
  })

  it('reports real I/O that happens only once and is then cached', async () => {
    let ready: Promise<Buffer> | undefined
    const subject = ticking(async (env) => {
      ready ??= readFile(import.meta.filename)
      await ready
      env.note('ready', {})
    })
    const { verdict, violations } = await run(subject, { seed: 1 })
    expect([verdict, violations[0].check]).toEqual(['fail', 'determinism'])
  })

  it('reports real async work that does not recur in the fully guarded rerun', async () => {
    let began = false
    const subject = ticking((env) => {
      if (!began) void turnOfNode().catch(() => {})
      env.note('tick', { began })
      began = true
    })
    const { verdict, violations } = await run(subject, { seed: 1 })
    expect(verdict).toBe('fail')
    // A process in which something was suspected before is watched closely from the beginning, and names the call.
    expect(violations[0].check).toBe('determinism')
  })
})
