import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { run } from 'seedbed'
import { mutants, raftStaleReads, scenarios } from 'seedbed/scenarios'
import { parseFailure, replay } from 'seedbed/search'
import { fromHash } from '../../src/tools/report/picture/link.js'

const here = (path: string) => new URL(path, import.meta.url)
const files = (folder: string) => readdirSync(here(folder)).sort()

it('released: plans.txt has not been written again', () => {
  const text = readFileSync(here('plans.txt'), 'utf8').replaceAll('\r', '')
  const found = createHash('sha256').update(text).digest('hex').slice(0, 12)
  expect(found, 'restore it, and list an exception with its reason: see test/released/README.md').toBe(
    'd0a92a660804',
  )
})

describe('released: failure files', () => {
  it.each(files('failures'))('%s opens, and violates the same check', async (file) => {
    const failure = parseFailure(readFileSync(here(`failures/${file}`), 'utf8'))
    const scenario = scenarios.find(({ name }) => name === failure.scenario)
    const mutant = mutants.find(({ name }) => name === failure.mutant)
    expect([scenario?.name, mutant?.name]).toEqual([failure.scenario, failure.mutant])
    const same = /-(2\.0\.0|bd392064|3\.0\.0)\.json$/.test(file) && { sameDigest: true }
    expect(await replay(failure, scenario!, mutant)).toMatchObject({ reproduced: true, ...same })
  })
})

it.each(['link-2.0.0', 'link-3.0.0'])('released: %s opens, and violates the same check', async (file) => {
  const { subject } = await fromHash(readFileSync(here(file), 'utf8').trim())
  const mutant = mutants.find(({ name }) => name === subject.mutant)!
  const { violations } = await run(raftStaleReads, {
    seed: subject.seed,
    plan: subject.plan!,
    parameters: subject.parameters!,
    mutant,
  })
  expect(violations.map(({ check }) => check)).toEqual(['linearizable'])
})
