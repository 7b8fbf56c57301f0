import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { failing, folder, objects, seedbed, text, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

/** Stores the failure of seed 4 in a folder, and returns the result of its run. */
const fail = async (out: string) =>
  objects(await warm(failing(out, '--seed', '4', '--no-shrink', '--json'), cwd))[0]

describe('seedbed replay', () => {
  it.concurrent('reproduces a failure in a new process: same digest, same violation', async () => {
    const found = await fail('again')
    const [{ file, check, message, at, node }] = found.failures
    const again = await seedbed(['replay', file, '--json'], cwd)
    expect(again.code).toBe(1)
    expect(objects(again)[0]).toMatchObject({
      reproduced: true,
      sameDigest: true,
      digest: found.digest,
      violation: { check, message, at, node },
      divergence: null,
    })
    expect((await warm(['replay', file], cwd)).stdout).toContain('reproduced: same digest, same violation')
  })

  it.concurrent('resolves the scenario relative to the failure file, from any working directory', async () => {
    await fail('deep/er')
    const { code, stdout } = await warm(['replay', join(cwd, 'deep/er/pings-seed-4.json')], '/')
    expect({ code, same: stdout.includes('same digest') }).toEqual({ code: 1, same: true })
  })

  it.concurrent('passes after the code is fixed, and names the first event that differs', async () => {
    const { failures } = await fail('fixed')
    const path = join(cwd, failures[0].file)
    writeFileSync(path, text(path).replace('"limit":5', '"limit":1000000'))
    const [result] = objects(await warm(['replay', path, '--json'], cwd))
    expect(result).toMatchObject({ verdict: 'pass', reproduced: false, sameDigest: false, violation: null })
    expect(result.divergence.index).toBeGreaterThan(0)
    const { code, stdout } = await warm(['replay', path], cwd)
    expect(code).toBe(0)
    expect(stdout).toMatch(/now all checks pass/)
    expect(stdout).toMatch(/differs {3}from event \d+/)
  })

  it.concurrent('names the entries of an edited plan that have no effect', async () => {
    const { failures } = await fail('edited')
    const path = join(cwd, failures[0].file)
    const hint = 'the plan has entries without effect: the 1000th message from n1 to n2 is lost'
    expect((await warm(['replay', path], cwd)).stdout).not.toContain('without effect')
    writeFileSync(
      path,
      text(path).replace('"plan": {', '"plan": { "losses": [{ "link": "n1>n2", "n": 999 }],'),
    )
    expect((await warm(['replay', path], cwd)).stdout).toContain(hint)
  })
})

describe('seedbed mutants', () => {
  it.concurrent('stores the failure of a mutant, which does not occur in the correct protocol', async () => {
    const printed = await warm(['mutants', '--only', 'votes-twice', '--json', '--out', 'mutants'], cwd)
    expect(printed.code).toBe(0)
    const [result] = objects(printed)
    expect(result).toMatchObject({
      mutant: 'votes-twice',
      family: 'raft',
      expected: 'election-safety',
      caughtBy: 'election-safety',
      shrunk: { minimal: true },
    })
    expect(result.medianRuns).toBe(result.runs[0])
    const again = await warm(['replay', result.file, '--json'], cwd)
    expect(again.code).toBe(1)
    expect(objects(again)[0]).toMatchObject({ reproduced: true, sameDigest: true, mutant: 'votes-twice' })
    const without = await warm(['replay', result.file, '--without-mutant'], cwd)
    expect(without.code).toBe(0)
    expect(without.stdout).toContain('without it, all checks pass')
  })

  it.concurrent('reports a mutant that was not caught', async () => {
    const { code, stdout } = await warm(['mutants', '--only', 'commits-old-terms', '--runs', '1'], cwd)
    expect(code).toBe(1)
    expect(stdout).toMatch(/commits-old-terms +d\d +leader-completeness +no check +-/)
    expect(stdout).toMatch(/0 of 1 mutants/)
  })
})
