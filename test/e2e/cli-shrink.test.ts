import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { folder, objects, seedbed, struck, text, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

const failing = (out: string, ...more: string[]) => [
  ...['run', 'raft-elections', '--mutant', 'votes-for-any-log', '--out', out],
  ...more,
]

describe('seedbed shrink', () => {
  it.concurrent('writes a smaller failure to a second file, which replays in another process', async () => {
    const [{ failures }] = objects(await warm(failing('shrunk', '--seed', '0', '--no-shrink', '--json'), cwd))
    const [{ file, check, shrunk }] = failures
    expect(shrunk).toBeUndefined()
    const before = text(cwd, file)
    const printed = await warm(['shrink', file, '--json'], cwd)
    expect(printed.code).toBe(0)
    // On a busy machine it says how far it has come.
    expect(printed.stderr.replace(/^shrinking .*\n/gm, '')).toBe('')
    const [result] = objects(printed)
    expect(result).toMatchObject({ file, seed: 0, reproduced: true, minimal: true, violation: { check } })
    expect(result.out).toBe(file.replace('.json', '.min.json'))
    expect(result.after.faults + result.after.operations).toBeLessThan(10)
    expect(text(cwd, file)).toBe(before)
    const again = await seedbed(['replay', result.out, '--json'], cwd)
    expect(objects(again)[0]).toMatchObject({ reproduced: true, sameDigest: true, seed: 0 })
    expect(again.code).toBe(1)
  })

  it.concurrent('ends at the limit of runs, and reports that the plan may not be minimal', async () => {
    await warm(failing('few', '--seed', '0', '--no-shrink'), cwd)
    const file = 'few/raft-elections-votes-for-any-log-seed-0.json'
    const [result] = objects(await warm(['shrink', file, '--runs', '5', '--out', 'five.json', '--json'], cwd))
    expect(result).toMatchObject({ minimal: false, runs: 5, out: 'five.json' })
    expect((await warm(['replay', result.out], cwd)).stdout).toContain('reproduced: same digest')
    const { stdout } = await warm(['shrink', result.out, '--runs', '5'], cwd)
    expect(stdout).toMatch(/the budget is used up.*go on +npx seedbed shrink five.min.json --runs 10000/s)
  })

  it.concurrent('can resume from its output file after it stops at the time limit', async () => {
    await warm(failing('stopped', '--seed', '0', '--no-shrink'), cwd)
    const file = 'stopped/raft-elections-votes-for-any-log-seed-0.json'
    const small = file.replace('.json', '.min.json')
    const stopped = await warm(['shrink', file, '--shrink-for', '1ms'], cwd)
    expect(stopped.code).toBe(0)
    expect(stopped.stdout).toContain('stopped after 0 s')
    expect(stopped.stdout).toContain(`npx seedbed shrink ${small}`)
    const ended = await warm(['shrink', small, '--shrink-for', '1h'], cwd)
    expect(ended.stdout).toMatch(/shrunk from \d+ faults, \d+ operations to .* nothing more can be removed/)
    expect(ended.stdout).toContain(`npx seedbed replay ${small}`)
  })

  it.concurrent('writes no file if the failure does not occur any more', async () => {
    await warm(failing('passes', '--seed', '0', '--no-shrink'), cwd)
    const file = 'passes/raft-elections-votes-for-any-log-seed-0.json'
    writeFileSync(join(cwd, file), text(cwd, file).replace('  "mutant": "votes-for-any-log",\n', ''))
    const { code, stdout } = await warm(['shrink', file], cwd)
    expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining('any more') })
    const [result] = objects(await warm(['shrink', file, '--json'], cwd))
    expect(result).toMatchObject({ reproduced: false, violation: { check: 'leader-completeness' } })
    expect(existsSync(join(cwd, file.replace('.json', '.min.json')))).toBe(false)
  })

  it.concurrent.each([
    [['shrink', 'nowhere.json'], 'there is no file nowhere.json'],
    [['shrink', 'pings.ts'], 'not a failure file'],
    [['shrink', 'pings.ts', '--runs', '0'], '--runs must be an integer from 1 to 1000000000, but got "0"'],
    [['shrink'], "missing required argument 'failure'"],
  ])('rejects the arguments %j with an explanation', async (args, sentence) => {
    const { code, stdout, stderr } = await warm(args, cwd)
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    expect(stderr).toContain(sentence)
    expect(stderr.startsWith('seedbed: ')).toBe(true)
  })
})

describe('seedbed run', () => {
  it.concurrent.each([
    ['in the main thread', ['--seed', '20000']],
    ['in a worker thread', ['--from', '20000', '--seeds', '1', '--workers', '2']],
  ])('saves the smallest plan so far if SIGTERM interrupts shrinking %s', async (_, seeds) => {
    const out = `struck-${seeds.length}`
    const file = join(cwd, out, 'raft-late-replies-counts-old-replies-seed-20000.json')
    let sent = false
    // Its shrinking takes seconds. A second signal would end it at once.
    const due = () => !sent && (sent = existsSync(file))
    const args = ['run', 'raft-late-replies', '--mutant', 'counts-old-replies', '--out', out, ...seeds]
    expect(await struck([...args, '--shrink-for', '1h'], cwd, 'SIGTERM', due)).toBe(1)
    const small = file.replace('.json', '.min.json')
    expect((await warm(['replay', small], cwd)).stdout).toContain('reproduced: same digest')
  })
})
