import { expect, it } from 'vitest'
import { at, type Env, ensure, run, scenario } from 'seedbed'
import { decisiveLines } from 'seedbed/report'
import { turningPoints } from '../../../src/tools/report/causes/turning-points.js'

/** Its servers have no visible state until n1 fails at its hundredth tick, unless it has got a message. */
const ticking = (onTick: (env: Env, tick: number) => void, faults: any = []) =>
  scenario({
    name: 'ticking',
    servers: {
      count: 2,
      process(env: Env) {
        let [tick, hasHeard] = [0, false]
        return {
          isLost: () => tick >= 100 && !hasHeard,
          start: () => env.setTimer('tick', 10),
          receive: () => void (hasHeard = true),
          timeout() {
            onTick(env, ++tick)
            env.setTimer('tick', 10)
          },
        }
      },
    },
    faults,
    duration: 2000,
    checks: [ensure('heard', ({ n1 }) => !n1.isLost())],
  })
const options = { seed: 0, trace: true, quiet: true }
const storyOf = async (onTick: Parameters<typeof ticking>[0]) =>
  decisiveLines(await run(ticking(onTick), options)).join('\n')

it('a step shows its console output, which does not change the run', async () => {
  const talking = ({ id }: Env, tick: number) => tick === 7 && id === 'n1' && console.log('here', { tick })
  expect(await storyOf(talking)).toMatch(/70\.000 ms +n1 timer tick ⇒ logs here \{ tick: 7 \}/)
  expect((await run(ticking(talking), options)).digest).toBe(
    (
      await run(
        ticking(() => {}),
        options,
      )
    ).digest,
  )
})

it('log lines with other numbers are no repetitions, and a counter shows its last line', async () => {
  const two = await storyOf((env, tick) => (tick === 7 || tick === 8) && env.log(`reaches ${tick}`))
  expect(two).toMatch(/logs reaches 7\n.*logs reaches 8\n/s)
  expect(await storyOf((env, tick) => env.log(`round ${tick}`))).toContain('last: logs round 99')
})

it('a run without a fault names a message that changes no field', async () => {
  const cutOff = ticking(
    (env, tick) => tick === 7 && env.id === 'n2' && env.send('n1', { type: 'hello' }),
    [at(0).partition(['n1'], ['n2'])],
  )
  const [line] = await turningPoints(await run(cutOff, options), { scenario: cutOff }, 200, run)
  expect(line).toContain('the run passes; n1 gets hello from n2')
})
