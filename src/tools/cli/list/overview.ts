import { existsSync, readFileSync } from 'node:fs'
import { listScenariosByFamily } from '../../load/scenario-names.js'
import { colour, print } from '../output/print.js'
import { wrapped } from '../output/table.js'

/** A summary of the built-in scenarios and models. */
export interface Overview {
  /** The names of the scenarios of each protocol or system, and the number of its mutants. */
  readonly families: readonly (readonly [name: string, scenarios: readonly string[], mutants: number])[]
  readonly models: readonly string[]
}

/** The overview that the build has stored, because loading all scenarios takes several times longer than the rest of the command. */
const stored = new URL('overview.json', import.meta.url)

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

const FIRST = ['paxos', 'raft', 'two-phase-commit', 'circuit-breaker']
const WIDTH = 100
const NAMES = 26

/** Prints the names of all scenarios by their protocols, the four best known first. */
export async function printOverview(): Promise<void> {
  const { families, models } = existsSync(stored)
    ? (JSON.parse(readFileSync(stored, 'utf8')) as Overview)
    : await collectOverview()
  const rows = families.map(([name, scenarios, mutants]) => ({
    name,
    head: `${name} (${mutants})`,
    scenarios,
  }))
  const first = FIRST.flatMap((wanted) => rows.filter(({ name }) => name === wanted))
  heading('Begin with these', 'seedbed run SCENARIO', '')
  for (const { head, scenarios } of first) row(head, scenarios)
  heading('More protocols and systems', 'seedbed run SCENARIO')
  for (const one of rows) if (!first.includes(one)) row(one.head, one.scenarios)
  heading('Small models', 'seedbed explore MODEL')
  row('every state', models)
  print('\nIn brackets: the number of known bugs (mutants). seedbed mutants --family raft runs them.')
  print('seedbed list raft-kv describes a scenario, and seedbed list raft the mutants of a protocol.')
}

function heading(title: string, command: string, before = '\n'): void {
  print(`${before}${colour.bold(title)} · ${command}`)
}

function row(head: string, names: readonly string[]): void {
  const lines = wrapped(names, WIDTH - 2 - NAMES)
  for (const [i, line] of (lines.length > 0 ? lines : ['']).entries())
    print(`  ${(i === 0 ? head : '').padEnd(NAMES)}${line}`.trimEnd())
}
