import { describe, expect, it } from 'vitest'
import { buildModel, explore } from 'seedbed/explore'
import {
  paxosCommitWorld,
  threePhaseWorld,
  twoPhaseWorlds,
} from '../../../../scenarios/worlds/commit/index.js'

const worlds = [...twoPhaseWorlds, threePhaseWorld, paxosCommitWorld]

/** By name and parameters: several tests ask for the same exploration. */
const known = new Map<string, ReturnType<typeof exploredAnew>>()

const explored = (name: string, given: Record<string, number>) => {
  const { model, parameters } = buildModel(
    worlds.find((one) => one.name === name)!,
    given,
  )
  const key = name + JSON.stringify(parameters)
  if (!known.has(key)) known.set(key, exploredAnew(model))
  return known.get(key)!
}

function exploredAnew(model: ReturnType<typeof buildModel>['model']) {
  const found = explore(model)
  const { states, depth, endedBy, unreached } = found
  const violations = found.violations.map(({ property, path }) => [property, path.length])
  return { states, depth, endedBy, violations, unreached }
}
const complete = { endedBy: 'exhausted', violations: [], unreached: [] }

/** One transaction, of two participants; of one where there are acceptors as well. */
describe('exhaustive exploration of the atomic commit protocols', () => {
  it.each([
    ['two-phase-commit', {}, 27, 15],
    ['two-phase-commit', { crashes: 1, patience: 1, inquiries: 1 }, 42_935, 21],
    ['three-phase-commit', {}, 35, 19],
    ['three-phase-commit', { crashes: 1, patience: 1, inquiries: 1 }, 88_816, 33],
    ['paxos-commit', {}, 18, 13],
    ['paxos-commit', { ballots: 1 }, 7_026, 24],
    ['paxos-commit', { crashes: 1 }, 4_519, 18],
  ])(
    'finds no violation and the expected number of states in %s with %o',
    (name, parameters, states, depth) => {
      expect(explored(name, parameters)).toEqual({ states, depth, ...complete })
    },
  )

  it.each(twoPhaseWorlds.map(({ name }) => name))(
    'finds no violation in %s with a participant that votes no or is read-only',
    (name) => {
      expect(explored(name, { unwilling: 1, crashes: 1, patience: 1 })).toMatchObject(complete)
      expect(explored(name, { readers: 1, crashes: 1, duplication: 1 })).toMatchObject(complete)
    },
  )

  it('finds that three-phase commit survives one lost message, but not two', () => {
    const lost = (losses: number) => explored('three-phase-commit', { patience: 1, inquiries: 1, losses })
    expect(lost(1)).toMatchObject(complete)
    expect(lost(2).violations).toEqual([['deciders-agree', 21]])
  })
})

/** How many steps of the shortest way to a violation of the property: breadth-first, so there is no shorter one within these budgets. */
const steps: Readonly<Record<string, number>> = {
  'majority-suffices': 13,
  'decision-not-forced': 15,
  'decision-forced-too-late': 16,
  'silence-is-consent': 8,
  'votes-counted-not-named': 10,
  'late-vote-reopens': 12,
  'log-not-read': 15,
  'undecided-answered-abort': 14,
  'client-told-before-force': 16,
  'vote-not-forced': 9,
  'prepared-times-out-and-aborts': 12,
  'prepared-times-out-and-commits': 10,
  'votes-for-what-is-gone': 13,
  'in-doubt-aborted-at-restart': 12,
  'commit-forgotten-early': 14,
  'first-acknowledgement-suffices': 16,
  'acknowledged-before-forced': 18,
  'collecting-not-forced': 12,
  'abort-forgotten-early': 12,
  'timeout-too-short': 14,
  'terminates-as-in-a-partition': 19,
  'recovered-takes-part': 15,
  'uncertain-commits': 13,
  'restarted-coordinator-presumes-abort': 21,
  'commit-acceptance-not-forced': 20,
  'commit-accepts-late-votes': 19,
  'commit-hides-accepted': 18,
  'commit-free-means-prepared': 13,
  'commit-leader-aborts-alone': 12,
  'commit-aborts-what-was-prepared': 18,
  'commit-one-acceptor-suffices': 13,
}

/** Takes half a million states: too long for every run of the tests. */
const large = 'commit-acceptance-not-forced'

const variants = worlds.flatMap((world) =>
  world.variants.map((variant) => ({
    world,
    ...variant,
    parameters: buildModel(world, {}, variant.name).parameters,
  })),
)

describe('exploration of buggy variants of the atomic commit protocols', () => {
  it('has an expected counterexample length for every variant', () => {
    expect(variants.map(({ name }) => name).sort()).toEqual(Object.keys(steps).sort())
  })

  it.each(variants.filter(({ name }) => name !== large))(
    'finds $name with a shortest counterexample',
    { timeout: 240_000 },
    ({ name, world, violates }) => {
      const { model } = buildModel(world, {}, name)
      const { violations } = explore(model, { stopAt: { property: violates } })
      const { path } = violations.find(({ property }) => property === violates)!
      expect(path).toHaveLength(steps[name])
    },
  )

  it.each(worlds.map((world) => [world.name, world] as const))(
    'finds no violation in the correct %s within the fault budgets of its variants',
    { timeout: 240_000 },
    (name, world) => {
      const within = variants.filter((one) => one.world === world && one.name !== large)
      for (const sizes of new Set(within.map(({ parameters }) => JSON.stringify(parameters))))
        expect(explored(name, JSON.parse(sizes) as Record<string, number>)).toMatchObject(complete)
    },
  )
})
