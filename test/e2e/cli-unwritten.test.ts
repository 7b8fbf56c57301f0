import { execFile } from 'node:child_process'
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, inject, it } from 'vitest'
import { failing, folder, seedbed, text } from './command.js'

const here = folder()
afterAll(() => rmSync(here, { recursive: true }))

const main = join(inject('project'), 'node_modules/seedbed/dist/cli/main.js')

const run = (args: readonly string[]) => seedbed([...args, '--workers', '1'], here)

/** Runs the command in a shell, with something behind it; the first line that comes out, and its exit code. */
function before(behind: string, ...args: string[]): Promise<string> {
  const words = [process.execPath, main, ...args, '--workers', '1'].map((word) => `'${word}'`).join(' ')
  return new Promise((resolve) => {
    const env = { ...process.env, NO_COLOR: '1' }
    execFile('sh', ['-c', `{ ${words}; echo "exit $?" >&2; } ${behind}`], { cwd: here, env }, (_, out, err) =>
      resolve(out + err),
    )
  })
}

/** Where writing fails as on a full disk. */
const full = '/dev/full'

describe('seedbed run still reports a failure with exit code 1', () => {
  it('if the failure file cannot be written', async () => {
    writeFileSync(join(here, 'seedbed-failures'), '')
    const { code, stdout, stderr } = await run(['run', 'pings.ts', '--set', 'limit=5', '--seeds', '3'])
    expect(code).toBe(1)
    expect(stdout).toMatch(/violated +few-pings/)
    expect(stdout).toContain('0 of 3 runs passed')
    expect(stdout).not.toContain('npx seedbed replay')
    expect(stderr).toMatch(
      /^seedbed: --out: seedbed-failures\/pings-seed-0\.json cannot be written: .*; 2 more cannot be written either$/m,
    )
  })

  it.runIf(existsSync(full))('if --report and --history fail on a full disk', async () => {
    const files = ['--report', full, '--history', full]
    const { code, stdout, stderr } = await run(failing('kept', '--seed', '1', ...files))
    expect(code).toBe(1)
    expect(stdout).toMatch(/violated +few-pings/)
    expect(stdout).toContain('npx seedbed replay kept/pings-seed-1.min.json')
    expect(stdout).not.toContain(full)
    expect(stderr).toMatch(/--report: \/dev\/full cannot be written: ENOSPC/)
    expect(stderr).toMatch(/--history: \/dev\/full cannot be written: ENOSPC/)
    const passed = await run(['run', 'pings.ts', '--seed', '1', '--report', full])
    expect(passed.code).toBe(2)
    expect(passed.stdout).toContain('passed')
  })

  it.runIf(existsSync(full))('if stdout cannot be written', async () => {
    const found = await before(`> ${full}`, ...failing('unprinted', '--seeds', '2', '--no-shrink'))
    expect(found).toMatch(/the output cannot be written: ENOSPC[^]*exit 1$/m)
    expect(text(here, 'unprinted/pings-seed-0.json')).toContain('few-pings')
  })

  it('if the reader closes the pipe', async () => {
    expect(await before('| head -1', ...failing('piped', '--seeds', '2'))).toMatch(
      /^.*\n(seedbed: pings, seed \d: .*\n)*exit 1\n$/,
    )
    expect(text(here, 'piped/pings-seed-0.min.json')).toContain('few-pings')
    expect(await before('| head -1', 'run', 'pings.ts', '--seeds', '2')).toMatch(/^.*\nexit 0\n$/)
  })
})

describe('a device file given to --history', () => {
  it('is written to, not replaced', async () => {
    const printed = await before('| cat', 'run', 'pings.ts', '--seed', '1', '--history', '/dev/stdout')
    expect(printed).toMatch(/passed[^]*exit 0$/m)
    expect(existsSync('/dev/stdout')).toBe(true)
  })
})
