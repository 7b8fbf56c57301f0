import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { configure, run, type RunResult, type Scenario } from 'seedbed'
import { failureOf, shrink } from 'seedbed/search'
import { mutantNamed, scenarioNamed } from '../scenarios/by-name.js'
import { root } from '../scripts/entries.mjs'
import { documentedExamples } from '../scripts/site/documents.js'
import type { Example } from '../scripts/site/examples.js'
import { nameOf, type RecordedRun, recordedRuns, writeRecordedRuns } from '../scripts/site/recorded-runs.js'

const folder = `${root}build/studio-links`
const isRecording = process.env.STUDIO_LINKS === 'record'
const record = 'STUDIO_LINKS=record npx vitest run --project unit test/studio-links.test.ts'

async function scenarioOf({ scenario, code }: Example): Promise<Scenario> {
  if (code === undefined) return (await scenarioNamed(scenario!))!
  const file = `${folder}/${nameOf({ label: '', code, from: 0, seeds: 1, shrinks: true }).replace(/\W+/g, '-')}.ts`
  mkdirSync(folder, { recursive: true })
  writeFileSync(file, code)
  const exports = (await import(/* @vite-ignore */ file)) as Record<string, Scenario>
  return exports.default ?? Object.values(exports)[0]
}

async function optionsOf(scenario: Scenario, { mutant: name, parameters }: Example) {
  const mutant = name === undefined ? undefined : await mutantNamed(name, scenario.name)
  return {
    quiet: true,
    outsideModel: true,
    ...(mutant && { mutant }),
    ...(parameters && { parameters: configure(scenario, parameters) }),
  }
}

const outcomeOf = ({ verdict, violations, digest }: RunResult) => ({
  verdict,
  ...(violations.length > 0 && { check: violations[0].check }),
  digest,
})

/** Runs what the link of an example opens. */
async function repeated(example: Example, { seed, parameters, plan }: RecordedRun) {
  const scenario = await scenarioOf(example)
  const options = await optionsOf(scenario, example)
  return outcomeOf(
    await run(scenario, { ...options, seed, ...(parameters && { parameters }), ...(plan && { plan }) }),
  )
}

/** Returns the run that the command of an example reports: the first failure, shrunk, or else the first run. */
async function reported(example: Example): Promise<RecordedRun> {
  const scenario = await scenarioOf(example)
  const { mutant, ...options } = await optionsOf(scenario, example)
  const { from, seeds, shrinks } = example
  const given = options.parameters && { parameters: options.parameters }
  let first: RecordedRun | undefined
  for (let seed = from; seed < from + seeds; seed++) {
    const result = await run(scenario, { ...options, ...(mutant && { mutant }), seed, trace: true })
    const found = { ...outcomeOf(result), seed, ...given }
    first ??= found
    if (result.verdict !== 'fail') continue
    const small = shrinks && (await shrink(failureOf(result, scenario.name), scenario, mutant && { mutant }))
    if (!small) return found
    const { seed: smallSeed, plan, parameters } = small.failure
    const shrunk = { ...found, seed: smallSeed, plan, parameters }
    return { ...shrunk, ...(await repeated(example, shrunk)) }
  }
  return first!
}

afterAll(() => rmSync(folder, { recursive: true, force: true }))

const compare = async () => {
  const known = recordedRuns()
  const found: Record<string, RecordedRun> = {}
  for (const [name, example] of documentedExamples()) {
    if (example.isTested) continue
    const before = known[name]
    const now = before && { ...before, ...(await repeated(example, before)) }
    const isSame = now?.verdict === before?.verdict && now?.check === before?.check
    if (isRecording) found[name] = before && isSame ? now : await reported(example)
    // The site cannot be built while an example has no recorded run.
    else found[name] = now ?? { verdict: 'undecided', seed: example.from, digest: 'not recorded' }
  }
  if (isRecording) writeRecordedRuns(found)
  else expect(found, `If the change is intended, record the runs: ${record}`).toEqual(known)
}

// The search for failures takes minutes when many examples are new.
it(
  'the links from the documentation to the studio open runs with the recorded results',
  compare,
  isRecording ? 0 : undefined,
)
