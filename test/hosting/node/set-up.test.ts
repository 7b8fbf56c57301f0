import { describe, expect, it } from 'vitest'
import { run } from 'seedbed'
import { programs, type SetUpStep } from 'seedbed/node'
import { redis } from 'seedbed/redis'
import { watching } from './set-up.lab.js'

const step = (word: string): SetUpStep => ({ file: './programs/set-up/step.cjs', args: [word] })
const after = (...setUp: SetUpStep[]): ReturnType<typeof watching> =>
  watching(programs({ app: { file: './programs/set-up/reads.cjs', setUp }, cache: redis() }))

describe('set-up steps', () => {
  it('run in order, and each seed begins with their files and their data', async () => {
    const { seen } = after(step('a'), step('b'))
    const first = await seen(1)
    expect(first.result.verdict).toBe('pass')
    expect(first.seen).toEqual({ file: expect.stringMatching(/^a 0\.\d+\nb 0\.\d+\n$/), redis: 'ab' })
    expect((await seen(2)).seen).toEqual(first.seen)
  })

  it('give the same run whichever seed comes first, and when its plan is replayed', async () => {
    const [one, other] = [after(step('a')), after(step('a'))]
    await one.seen(1)
    const { result } = await one.seen(2)
    expect((await run(other.watched, { seed: 2, plan: result.plan })).digest).toBe(result.digest)
  })

  it('pass an unhandled rejection to the listener of the step', async () => {
    const { seen } = await after(step('tolerates')).seen(0)
    expect(seen).toEqual({ file: expect.stringMatching(/\nhandled\n$/), redis: 'tolerates' })
  })

  it.each([
    ['exits', 'has failed: exit with code 3'],
    ['throws', 'has failed: no such table'],
    ['rejects', 'has failed: no such row'],
    ['rejects-later', 'has failed: no such row'],
    ['stays', 'does not end within 120 s of virtual time'],
  ])('name a step that %s, with its own output', async (word, text) => {
    const error = String(
      await after(step('a'), step(word))
        .seen(0)
        .catch((thrown: unknown) => thrown),
    )
    expect(error).toContain(
      `InputError: programs.app.setUp[1]: the set-up step ./programs/set-up/step.cjs ${word} ${text}`,
    )
    expect(error).toContain('last output:')
    expect(error).not.toContain('step a')
  })

  it.each([
    [{ setUp: './a.js' }, `programs.app.setUp must be an array such as ['./migrate.js'], but got "./a.js"`],
    [{ setUp: ['./nowhere.js'] }, 'programs.app.setUp[0]: there is no file'],
    [{ setUp: [{ file: './set-up.lab.ts', within: 0 }] }, 'within must be a positive number of milliseconds'],
    [{ cwd: './set-up.lab.ts' }, 'must be the path of a folder that exists'],
    [{ preload: './a.js' }, 'must be an array of files'],
  ])('refuse %j', (options, text) => {
    expect(() => programs({ app: { file: './set-up.lab.ts', ...(options as object) } })).toThrow(text)
  })
})

it('gives a program its working directory, the variables of a file, and preloaded modules', async () => {
  const cwd = './programs/set-up/billing'
  const app = { file: `${cwd}/shows.cjs`, cwd, envFile: `${cwd}/settings.env`, preload: [`${cwd}/first.cjs`] }
  const { seen } = await watching(programs({ app }, { env: { PRICE: '4' } })).seen(0)
  expect(seen).toEqual({
    folder: 'billing',
    settings: 'PRICE=3',
    price: '4 EUR',
    first: 'preloaded',
    isMain: true,
    above: 'set-up',
  })
})
