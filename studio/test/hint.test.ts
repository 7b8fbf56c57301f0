import { expect, it } from 'vitest'
import { findHint } from '../engine/live/hint.js'
import { shoot } from '../engine/live/shoot.js'

it.each([
  ['break-copies', 'linearizable'],
  ['break-log', 'leader-completeness'],
  ['break-raft', 'election-safety'],
  ['break-paxos', 'agreement'],
  ['break-commit', 'deciders-agree'],
  ['break-breaker', 'one-probe-at-a-time'],
])('the moves of the hint for %s violate %s', async (lesson, check) => {
  const source = { lesson }
  const moves = await findHint({ source, moves: [] }, () => undefined)
  expect(moves?.length).toBeLessThanOrEqual(20)
  const { broken, shown } = await shoot({ source, moves })
  expect(broken.filter(({ frame }) => frame <= shown)).toMatchObject([{ check }])
  if (lesson === 'break-paxos') expect(broken[0].message.match(/"[AB]"/g)!.sort()).toEqual(['"A"', '"B"'])
})
