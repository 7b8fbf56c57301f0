import { existsSync, readFileSync } from 'node:fs'
import { listScenariosByFamily } from '../../load/scenario-names.js'
import { colour, print } from '../output/print.js'
import { wrapWords } from '../output/table.js'

/** A summary of the built-in scenarios and models. */
export interface Overview {
  /** The names of the scenarios of each protocol or system, and the number of its mutants. */
  readonly families: readonly (readonly [name: string, scenarios: readonly string[], mutants: number])[]
  readonly models: readonly string[]
}

/** The overview that the build has stored, because loading all scenarios takes several times longer than the rest of the command. */
const PREBUILT_OVERVIEW_URL = new URL('overview.json', import.meta.url)

/** Loads all scenarios, models and mutants, and returns their overview. */
export async function collectOverview(): Promise<Overview> {
  const { explorables, mutants } = await import('seedbed/scenarios')
  return {
    families: Array.from(await listScenariosByFamily(), ([family, scenarios]) => [
      family,
      scenarios,
      mutants.filter((mutant) => mutant.family === family).length,
    ]),
    models: explorables.map(({ name }) => name),
  }
}

const FEATURED_FAMILIES = ['paxos', 'raft', 'two-phase-commit', 'circuit-breaker']
const WIDTH = 100
const NAME_COLUMN_WIDTH = 26

/** Prints the names of all scenarios by their protocols, the four best known first. */
export async function printOverview(): Promise<void> {
  const { families, models } = existsSync(PREBUILT_OVERVIEW_URL)
    ? (JSON.parse(readFileSync(PREBUILT_OVERVIEW_URL, 'utf8')) as Overview)
    : await collectOverview()
  const rows = families.map(([name, scenarios, mutants]) => ({
    name,
    head: `${name} (${mutants})`,
    scenarios,
  }))
  const first = FEATURED_FAMILIES.flatMap((wanted) => rows.filter(({ name }) => name === wanted))
  printHeading('Begin with these', 'seedbed run SCENARIO', '')
  for (const { head, scenarios } of first) printRow(head, scenarios)
  printHeading('More protocols and systems', 'seedbed run SCENARIO')
  for (const one of rows) if (!first.includes(one)) printRow(one.head, one.scenarios)
  printHeading('Small models', 'seedbed explore MODEL')
  printRow('every state', models)
  print('\nIn brackets: the number of known bugs (mutants). seedbed mutants --family raft runs them.')
  print('seedbed list raft-kv describes a scenario, and seedbed list raft the mutants of a protocol.')
}

function printHeading(title: string, command: string, before = '\n'): void {
  print(`${before}${colour.bold(title)} · ${command}`)
}

function printRow(head: string, names: readonly string[]): void {
  const lines = wrapWords(names, WIDTH - 2 - NAME_COLUMN_WIDTH)
  for (const [i, line] of (lines.length > 0 ? lines : ['']).entries())
    print(`  ${(i === 0 ? head : '').padEnd(NAME_COLUMN_WIDTH)}${line}`.trimEnd())
}
