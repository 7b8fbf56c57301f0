import { describe, expect, it } from 'vitest'
import { type Check, type Env, leadsTo, monitor, run, scenario } from 'seedbed'
import { leadsToRecord } from 'seedbed/check'

/** A worker is served every 70 ms, and asks again at once. After `turns` it starves. */
async function verdictOf(checks: Check[], turns: number) {
  const process = (env: Env) => ({
    turn: 0,
    start: () => env.setTimer('asked', 0),
    timeout(name: string) {
      env.note(name)
      env.disk.append(name, name === 'asked' ? ++this.turn : this.turn)
      if (name === 'served') this.start()
      else if (this.turn <= turns) env.setTimer('served', 70)
    },
  })
  return (
    await run(scenario({ name: 'busy', servers: { count: 1, process }, duration: 11, checks }), { seed: 1 })
  ).verdict
}

const within = 500
const noted =
  (word: string): Parameters<typeof leadsTo>[1] =>
  ({ notes }) =>
    notes.some(({ kind }) => kind === word)
const busy: Check = { name: 'busy', monitor: () => ({ waits: () => true }) }

describe.each([
  leadsTo('leads-to', noted('asked'), noted('served'), { within }),
  monitor(
    'hot',
    {
      start: 'idle',
      states: { idle: { on: { asked: 'waiting' } }, waiting: { hot: true, on: { served: 'idle' } } },
    },
    { within },
  ),
  leadsToRecord('asked', 'served', { key: (turn) => turn, within }),
])('a liveness check (named $name) on a system that is never idle', (check) => {
  it.each([
    [Infinity, 'pass'],
    [0, 'fail'],
    [1, 'fail'],
    [3, 'fail'],
  ])(
    'if the worker starves after %d requests, the verdict is %s, also while another check prolongs the run',
    async (turns, verdict) => {
      expect([await verdictOf([check], turns), await verdictOf([busy, check], turns)]).toEqual([
        verdict,
        verdict,
      ])
    },
  )
})
