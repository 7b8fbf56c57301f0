import { createHash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { run, type Scenario } from 'seedbed'
import { mutants, scenarios } from 'seedbed/scenarios'
import { parseFailure, replay } from 'seedbed/search'
import exported from './exports.json' with { type: 'json' }

// What d5708c6 offered and wrote keeps working. The names of types are held by `types.ts`, which the compiler reads.

const here = (path: string) => new URL(path, import.meta.url)
const files = (folder: string) => readdirSync(here(folder)).sort()

it.each([
  ['plans.txt', 'd0a92a660804'],
  ['examples-2834dd13.jsonl', 'c1d6a07f6d18'],
  ['tutorials-2834dd13/', '8c1721f7a54c'],
])('released: %s has not been written again', (path, checksum) => {
  const paths = path.endsWith('/') ? files(path).map((file) => path + file) : [path]
  const text = paths.map((file) => readFileSync(here(file), 'utf8').replaceAll('\r', '')).join('')
  const found = createHash('sha256').update(text).digest('hex').slice(0, 12)
  expect(found, 'restore it, and list an exception with its reason: see test/released/README.md').toBe(
    checksum,
  )
})

describe('released: exported names', () => {
  it.each(Object.entries(exported))('%s still has every value', async (entry, { values }) => {
    const names = Object.keys((await import(entry)) as object)
    expect(values.filter((name) => !names.includes(name))).toEqual([])
  })
})

describe('released: failure files, format 1', () => {
  it.each(files('failures'))('%s opens, and violates the same check', async (file) => {
    const failure = parseFailure(readFileSync(here(`failures/${file}`), 'utf8'))
    const scenario = scenarios.find(({ name }) => name === failure.scenario)
    const mutant = mutants.find(({ name }) => name === failure.mutant)
    expect([scenario?.name, mutant?.name]).toEqual([failure.scenario, failure.mutant])
    expect(await replay(failure, scenario!, mutant)).toMatchObject({ reproduced: true })
  })
})

/** The checks that seed 1 of a program violates. The other programs pass. */
const VIOLATED: Record<string, string[]> = {
  'not-voted-means-abort-patient.ts': ['deciders-agree'],
  'not-voted-means-abort.ts': ['deciders-agree'],
  'one-fence-a-transaction.ts': ['confirmed-only-if-tried'],
  'one-record-a-saga.ts': ['conservation', 'steps-at-most-once'],
  'two-seats-of-one-flight.ts': ['confirmed-only-if-tried'],
}

describe('released: programs', () => {
  it.each(files('programs'))('%s compiles, and a run of it has its verdict', async (file) => {
    const { default: scenario } = (await import(here(`programs/${file}`).href)) as { default: Scenario }
    const { verdict, violations } = await run(scenario, { seed: 1 })
    expect(verdict).toBe(file in VIOLATED ? 'fail' : 'pass')
    expect(violations.map(({ check }) => check)).toEqual(VIOLATED[file] ?? [])
    for (const { message } of violations) expect(message).not.toMatch(/ threw|TypeError/)
  })
})
