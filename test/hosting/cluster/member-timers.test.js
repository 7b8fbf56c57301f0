import { cluster } from 'seedbed/node'
import { expect, test } from 'vitest'
import timers from 'node:timers/promises'
import { play } from './play.js'

test.each([
  ['callbacks', () => new Promise((resolve) => setImmediate(resolve))],
  ['timers/promises', () => timers.setImmediate()],
])("a member's timers fire during a busy loop of setImmediate (%s)", async (_, nextTurn) => {
  const start = async ({ note }) => {
    const signal = AbortSignal.timeout(20)
    while (!signal.aborted) await nextTurn()
    note('log', Math.round(performance.now()))
  }
  expect((await play(cluster(start, { count: 1 }), [], { limits: { events: 20_000 } })).log).toEqual([
    'n1 20',
  ])
})
