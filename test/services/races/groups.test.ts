import { expect, it } from 'vitest'
import { pairsOf } from '../../../src/services/races/choose/groups.js'
import type { Visit, Walk } from '../../../src/services/races/walk.js'

const visitOf = (n: number, route: string): Visit =>
  ({
    n,
    request: { route, user: 'owner' },
    variants: [{ route, user: 'member' }],
    outcome: { changes: [] },
    statements: [
      { text: 'select * from members', reads: ['db/members'], writes: [] },
      { text: 'delete from members', reads: [], writes: ['db/members'] },
    ],
  }) as unknown as Visit

it('a pair of two users falls back to the other user sending the second request', () => {
  const { groups } = pairsOf({} as Walk, [visitOf(0, 'POST /assign'), visitOf(1, 'POST /leave')], 3)
  const ofTwo = groups.find(({ other }) => other.user === 'member')
  expect([ofTwo, ofTwo?.otherwise].map((one) => [one?.visit.request, one?.other])).toEqual([
    [
      { route: 'POST /leave', user: 'owner' },
      { route: 'POST /assign', user: 'member' },
    ],
    [
      { route: 'POST /assign', user: 'owner' },
      { route: 'POST /leave', user: 'member' },
    ],
  ])
})
