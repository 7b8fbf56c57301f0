/** The interface through which services add commands and output. `src/services/cli/extension.ts` implements it. */
import type { Command } from 'commander'
import type { Parameters } from 'seedbed'
import type { Traffic } from 'seedbed/search'
import type { CauseFinding, CauseFindings, SavedOutage } from '../campaign/findings.js'
import type { SavedFailure } from '../campaign/saved-failure.js'
import type { Exit } from './exit-code.js'

/** Returns the stored example of a cause. */
export type ExampleOf = (finding: CauseFinding) => SavedFailure | undefined

export interface Extension {
  /** Returns the extension's subcommands, grouped by their section in the help. */
  commands(done: (exit: Exit) => void): Readonly<Record<'services' | 'courses', readonly Command[]>>
  /** Rewrites arguments that the parser would not understand. */
  rewrite(args: readonly string[]): readonly string[]
  /** Returns the command that runs a program for Maelstrom, with further options. */
  commandFor(program: string, parameters: Parameters, more: string): string

  /** This method and the following ones format results that only hosted programs produce. */
  answerLines(traffic: Traffic | undefined): string[]
  outageLines(outages: readonly SavedOutage[]): string[]
  findingLines(findings: CauseFindings, exampleOf: ExampleOf, full: SavedFailure | undefined): string[]
  findingsJson(findings: CauseFindings, exampleOf: ExampleOf): object
  findingsVerdict(findings: CauseFindings | undefined): string[]
}

let installed: Extension | undefined

export function extend(given: Extension): void {
  installed = given
}

/** Returns the extension. A build without services has none. */
export const extension = (): Extension | undefined => installed
