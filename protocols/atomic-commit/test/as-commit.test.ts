// @module-tag long
import { everyFaultBut, nemesis, run, scenario, uniform, type Env, type ProcessFactory } from 'seedbed'
import { asCommit, commitInvariants, type CommitFields } from 'seedbed/protocols/atomic-commit'
import { expect, it } from 'vitest'
import { StudentsCommit, type Mistake } from './students-commit.js'

const fields: CommitFields<StudentsCommit> = {
  votes: ({ ballots }) => ballots,
  decisions: ({ outcomes }) => outcomes,
}

const student = (mistake?: Mistake, where = fields) =>
  asCommit((env: Env) => new StudentsCommit(env, mistake), where)

/** Returns the violations in runs of so many seeds. */
async function judged(
  process: ProcessFactory,
  { faults = false, seeds = 1, checks = commitInvariants } = {},
) {
  const commits = scenario({
    name: 'students-commit',
    servers: { count: 4, process, quorum: 4 },
    network: { latency: uniform(1, 10) },
    ...(faults && {
      faults: nemesis(),
      faultModel: everyFaultBut('byzantine', 'kill', 'lying-flush', 'lost-record', 'corrupt-record'),
    }),
    duration: 1_500,
    checks,
  })
  const said: string[] = []
  for (let seed = 1; seed <= seeds; seed++)
    for (const { check, message } of (await run(commits, { seed })).violations)
      said.push(`${check}: ${message}`)
  return said
}

it('commitInvariants accepts an independent, correct two-phase commit, with and without faults', async () => {
  expect(await judged(student(), { seeds: 3 })).toEqual([])
  expect(await judged(student(), { seeds: 8, faults: true })).toEqual([])
})

it('commitInvariants detects a participant that commits without all votes', async () => {
  expect(await judged(student('participant-commits-alone'))).toContainEqual(
    expect.stringMatching(
      /^commit-only-if-all-voted-yes: n\d has committed transaction t\d+, and n\d has (not voted|voted no)/,
    ),
  )
})

it('commitInvariants detects a coordinator that counts a missing vote as a yes', async () => {
  const said = await judged(student('silence-is-consent'), { seeds: 10, faults: true })
  expect(said).toContainEqual(expect.stringMatching(/^commit-only-if-all-voted-yes: /))
})

it('commitInvariants reports a missing server field once, with the asCommit mapping to add', async () => {
  expect(await judged(StudentsCommit)).toEqual([
    expect.stringMatching(
      /has no field "votes"; .* asCommit\(StudentsCommit, \{ votes: \(server\) => server\.ballots \}\)$/,
    ),
  ])
  expect(await judged(student(undefined, { votes: fields.votes }))).toEqual([
    expect.stringMatching(/has no field "decisions"; .*\{ decisions: \(server\) => server\.outcomes \}\)$/),
  ])
})

it('commitInvariants reports a decision that is neither commit nor abort', async () => {
  const odd = { ...fields, decisions: () => ({ t1: 'maybe' }) }
  expect(await judged(student(undefined, odd))).toEqual([
    expect.stringMatching(/"decisions" of n1 \(StudentsCommit\) has "maybe" for transaction t1; it must be /),
  ])
})

it('commitInvariants reports a commit if no server exposes votes or participants', async () => {
  expect(await judged(student(undefined, { ...fields, votes: () => null }))).toContainEqual(
    expect.stringMatching(/no server shows who had to vote/),
  )
})

it('commitInvariants requires votes only from the declared participants', async () => {
  const some = { ...fields, participants: () => ['n2'] }
  const said = await judged(student('participant-commits-alone', some), { checks: [commitInvariants[1]] })
  expect(said[0]).toMatch(/and n2 has /)
})

it('commitInvariants does not treat a participant as in doubt if it learned of the abort before it voted', async () => {
  const late = (decisions: Record<string, string>) =>
    asCommit(
      (env: Env) => ({
        votes: {},
        decisions,
        start: () => env.setTimer('prepare', 10),
        timeout() {
          this.votes = { t1: true }
          // A vote counts when the server handles its next event.
          env.setTimer('prepare', 1000)
        },
      }),
      {},
    )
  const checks = commitInvariants.filter(({ name }) => name === 'participants-decide')
  expect(await judged(late({ t1: 'abort' }), { checks })).toEqual([])
  expect(await judged(late({}), { checks })).toEqual([expect.stringContaining('knew no outcome')])
})
