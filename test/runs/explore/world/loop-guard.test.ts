import { describe, expect, it } from 'vitest'
import type { Env } from 'seedbed'
import { explore, worldModel, type WorldModelOptions } from 'seedbed/explore'
import { withSteps } from '../../../../src/tools/system/loops.js'

type Handler = (env: Env) => void

function exploring(handler: Handler, more: Partial<WorldModelOptions> = {}) {
  class Server {
    constructor(private readonly env: Env) {}
    start(): void {
      handler(this.env)
    }
  }
  return explore(
    worldModel({ name: 'loops', servers: { count: 1, process: Server }, properties: [], ...more }),
  )
}

/** Compiles a handler as the command does. */
const counted = (handler: Handler): Handler =>
  // oxlint-disable-next-line typescript/no-implied-eval
  new Function(withSteps('handler.js', `return ${handler.toString()}`))() as Handler

const retrying =
  (work: Handler): Handler =>
  (env) => {
    for (;;)
      try {
        return work(env)
      } catch {
        continue
      }
  }

const crashes = { budgets: { crashes: 1, betweenEffects: true } }

describe('a catch-all retry loop in an explored handler', () => {
  it('ends after a crash, and has no further effect', () => {
    const save: Handler = ({ disk }) => {
      disk.replace('log', [1])
      disk.flush()
    }
    const [plain, retried] = [exploring(save, crashes), exploring(retrying(save), crashes)]
    expect(retried).toMatchObject({ states: plain.states, verdict: plain.verdict })
  })

  it('does not swallow the error for an unsupported clock read', () => {
    expect(() => exploring(retrying((env) => void env.now()))).toThrow('it reads its clock')
  })
})

describe('explore() throws for an endless loop in a handler', () => {
  const writes: Handler = (env) => {
    for (;;) env.disk.append('log', 1)
  }
  const draws: Handler = (env) => {
    while (env.random('coin').next() > 0.5);
  }
  const reads: Handler = (env) => {
    while (env.now() < 1);
  }
  const computes: Handler = () => {
    // Each round counts as many steps.
    for (;;) if (JSON.parse('1') === 0) return
  }

  it.each<[string, Handler, Partial<WorldModelOptions>, RegExp]>([
    [
      'writes',
      writes,
      crashes,
      /at \S*loop-guard.test.ts:\d+.*: it has sent or written more than 10000 times/,
    ],
    ['draws random numbers', draws, { random: [0.9, 0.1] }, /drawn more than 1000 random numbers/],
    [
      'draws random numbers, of which the first value ends the loop',
      draws,
      { random: [0.1, 0.9] },
      /drawn more than 1000 random numbers/,
    ],
    [
      'reads its clock',
      reads,
      { now: 0 },
      /at \S*loop-guard.test.ts:\d+.*: it has taken more than 2000000000 steps/,
    ],
    ['only computes', counted(computes), {}, /taken more than 2000000000 steps/],
  ])('if it %s', (_, handler, options, message) => {
    expect(() => exploring(handler, options)).toThrow(
      new RegExp(`^n1 cannot be explored: it does not return from the loop.*${message.source}`),
    )
  })
})
