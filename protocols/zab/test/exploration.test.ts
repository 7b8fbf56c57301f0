import { describe, expect, it } from 'vitest'
import { buildModel, explore } from 'seedbed/explore'
import { zabWorld } from '../../../scenarios/worlds/zab.js'

const explored = (parameters: Record<string, number>, variant?: string) => {
  const { states, depth, endedBy, violations, unreached } = explore(
    buildModel(zabWorld, parameters, variant).model,
  )
  return {
    states,
    depth,
    endedBy,
    violations: violations.map(({ property, path }) => [property, path.length]),
    unreached,
  }
}
const complete = { endedBy: 'exhausted', violations: [], unreached: [] }

describe('the ZAB process, every order of events', () => {
  it('one leader, one follower, one command', () => {
    expect(explored({})).toEqual({ states: 349, depth: 17, ...complete })
  })

  it('a second follower that comes at any time', () => {
    expect(explored({ elections: 3 })).toEqual({ states: 7_334, depth: 28, ...complete })
  })

  it('elections that overlap, and a crash between any two effects', () => {
    expect(explored({ elections: 3, commands: 0, crashes: 1 })).toEqual({
      states: 10_561,
      depth: 20,
      ...complete,
    })
  })

  it('a promise that is not on disk gives one epoch to two leaders, on the shortest path', () => {
    expect(explored({}, 'epoch-promise-not-on-disk').violations).toEqual([['one-leader-per-epoch', 11]])
  })
})
