import { expect, it } from 'vitest'
import { always, type Env, run, scenario } from 'seedbed'
import { campaign } from 'seedbed/search'

/** Returns a scenario whose check gives these answers, one for each event. */
function answering(answersOf: (env: Env) => unknown[]) {
  const process = (env: Env) => ({
    answers: [...answersOf(env)],
    start: () => env.setTimer('next', 10),
    timeout() {
      this.answers.shift()
    },
  })
  const checks = [always('owned', ({ nodes }) => nodes[0].process.answers[0])]
  return scenario({ name: 'shop', servers: { count: 1, process }, duration: 100, checks })
}
const doubts = [expect.stringContaining('return Boolean(name)')]

it('a name with a space passes with a warning', async () => {
  expect(
    await run(
      answering(() => ['Ann Lee', 'Bob']),
      { seed: 1 },
    ),
  ).toMatchObject({ verdict: 'pass', doubts })
})

it.each([
  [true, 'sold twice'],
  ['sold twice', true],
  ['Ann Lee', null],
])('%j and then %j fails', async (...answers) => {
  expect(
    (
      await run(
        answering(() => answers),
        { seed: 1 },
      )
    ).violations,
  ).toMatchObject([{ check: 'owned' }])
})

it('a campaign warns if only some runs have such a text', async () => {
  const rare = answering((env) => Array(2).fill(env.random('sold').int(0, 4) > 0 || 'sold twice'))
  expect(await campaign(rare, { seeds: 20 })).toMatchObject({ doubts })
})
