import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { folder, seedbed, struckAt } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

/** Writes a scenario whose server and check run this code, with more code around it. */
function scenarioFile(name: string, { handler = '', check = '', beside = '' }): string {
  const file = `${name}.ts`
  writeFileSync(
    join(cwd, file),
    `import { scenario, type Env } from 'seedbed'
${beside}
class Server {
  constructor(private readonly env: Env) {}
  start() { this.env.setTimer('due', 10) }
  timeout() { ${handler} }
}
const own = { name: 'own', monitor: () => ({ end: () => { ${check}; return { verdict: 'pass' as const } } }) }
export default scenario({ name: '${name}', servers: { count: 1, process: Server }, duration: 100, checks: [own] })
`,
  )
  return file
}

const run = (file: string, ...more: string[]) =>
  seedbed(['run', file, '--seed', '1', '--no-shrink', ...more], cwd)

describe('seedbed run with a scenario that would terminate the process', () => {
  it.concurrent.each([
    ['handler', 1, /no-uncaught-errors\n.*process\.exit\(0\) was called.* at handler\.ts:6/],
    ['check', 1, /process\.abort\(\) was called.* at check\.ts:8/],
    ['beside', 2, /beside\.ts cannot be loaded: .*process\.exit\(0\) was called.* at beside\.ts:2/],
  ])(
    'reports process.exit or process.abort as an error with its source line (%s.ts)',
    async (where, code, sentence) => {
      const call = where === 'check' ? 'process.abort()' : 'process.exit(0)'
      const printed = await run(scenarioFile(where, { [where]: call }))
      expect(printed.code).toBe(code)
      expect(printed.stdout + printed.stderr).toMatch(sentence)
    },
  )

  it.concurrent('exits with code 2 for an unhandled rejection or a top-level await that never settles', async () => {
    const rejected = await run(
      scenarioFile('rejected', { beside: "void Promise.reject(new Error('no one looks'))" }),
    )
    expect(rejected.code).toBe(2)
    expect(rejected.stderr).toMatch(/^seedbed: .*no one looks at rejected\.ts:2$/m)
    const waiting = await run(scenarioFile('waiting', { beside: 'await new Promise(() => undefined)' }))
    expect(waiting.code).toBe(2)
    expect(waiting.stderr).toMatch(
      /^seedbed: loading .*waiting\.ts waits for something that can never happen/m,
    )
  })
})

it.concurrent('seedbed run exits even if the scenario leaves a timer open, and reports the timer', async () => {
  const { code, stderr } = await run(scenarioFile('open', { beside: 'setInterval(() => undefined, 1000)' }))
  expect(code).toBe(0)
  expect(stderr).toBe('seedbed: the scenario file left open: a timer (open.ts:2)\n')
})

it.concurrent.each(['SIGINT', 'SIGTERM'] as const)(
  '%s stops a run in an infinite loop, and earlier failures are still printed',
  async (signal) => {
    // Of these seeds, the first fails and the second loops for ever, in code whose steps are not counted.
    const file = scenarioFile(signal.toLowerCase(), {
      beside: "import { writeSync } from 'node:fs'",
      handler: `if (this.env.random('end').chance(0.5)) throw new Error('found')
    writeSync(2, 'looping')
    eval('for (;;);')`,
    })
    const args = ['run', file, '--from', '4', '--seeds', '2', '--workers', '1', '--strategy', 'random']
    const { code, stdout, stderr } = await struckAt(/looping/, args, cwd, signal)
    expect(stdout).toMatch(/violated +no-uncaught-errors\n.*found/)
    expect(stderr).toContain('seedbed: interrupted')
    expect(code).toBe(1)
  },
)
