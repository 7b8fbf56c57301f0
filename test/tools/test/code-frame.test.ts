import { readFileSync } from 'node:fs'
import { type Check, ensure, type Env, scenario, type Scenario, story } from 'seedbed'
import { assertPasses } from 'seedbed/test'
import { expect, it } from 'vitest'
import { parseStackFrame } from '../../../src/engine/input/index.js'

/** Returns the code of the first two frames of a test's error. */
async function framesOf(of: Scenario): Promise<string[]> {
  const failing = assertPasses(of, { seeds: 1, store: false, report: false, shrink: 0 })
  const { stack, message } = (await failing.catch((error: unknown) => error)) as Error
  const frames = stack!.slice(stack!.indexOf(message) + message.length).split('\n')
  return frames
    .flatMap((text) => parseStackFrame(text) ?? [])
    .slice(0, 2)
    .map(({ path, line }) => readFileSync(path, 'utf8').split('\n')[Number(line) - 1].trim())
}

const alone = (timeout: (this: { role: string }) => void, checks: Check[] = []) => {
  const process = (env: Env) => ({ role: 'follower', start: () => env.setTimer('t', 10), timeout })
  return scenario({ name: 'alone', servers: { count: 1, process }, duration: 50, checks })
}

it('the stack of a failed test starts at the line that caused the violation, followed by the test', async () => {
  function lead(this: { role: string }) {
    this.role = 'leader'
  }
  const follows = ensure('follows', ({ n1 }: any) => n1.role === 'follower')
  expect(await framesOf(alone(lead, [follows]))).toEqual([
    "this.role = 'leader'",
    expect.stringContaining('assertPasses(of'),
  ])
})

it('the stack of a failed test starts at the line where a handler threw', async () => {
  const broken = alone(() => {
    throw new Error('broken')
  })
  expect((await framesOf(broken))[0]).toBe("throw new Error('broken')")
})

it('the stack of a failed test starts at the failed assertion of its script', async () => {
  const asserting = story(
    alone(() => {}),
    () => {
      expect(1).toBe(2)
    },
  )
  expect((await framesOf(asserting))[0]).toBe('expect(1).toBe(2)')
})

it('the stack of a failed test starts at the check if the violating line is unknown', async () => {
  function hide(this: object) {
    Object.assign(this, { added: true })
  }
  const unchanged = ensure('unchanged', ({ n1 }: any) => !('added' in n1))
  expect((await framesOf(alone(hide, [unchanged])))[0]).toContain("ensure('unchanged'")
})
