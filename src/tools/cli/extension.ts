/** The interface through which services add commands and output. `src/services/cli/extension.ts` implements it. */
import type { Command } from 'commander'
import type { Parameters } from 'seedbed'
import type { Traffic } from 'seedbed/search'
import type { CauseFinding, CauseFindings, SavedOutage } from '../campaign/findings.js'
import type { SavedFailure } from '../campaign/saved-failure.js'
import type { Exit } from './exit-code.js'
import type { MaelstromOptions } from '../files/advise.js'

/** Returns the stored example of a cause. */
export type FindExampleFailure = (finding: CauseFinding) => SavedFailure | undefined

export interface Extension {
  /** Returns the extension's subcommands, grouped by their section in the help. */
  commands(done: (exit: Exit) => void): Readonly<Record<'services' | 'courses', readonly Command[]>>
  /** Rewrites arguments that the parser would not understand. */
  rewrite(args: readonly string[]): readonly string[]
  /** Returns the command that runs a program for Maelstrom, with further options. */
  commandFor(program: string, parameters: Parameters, more: MaelstromOptions): string

  /** This method and the following ones format results that only hosted programs produce. */
  answerLines(traffic: Traffic | undefined): string[]
  outageLines(outages: readonly SavedOutage[]): string[]
  findingLines(
    findings: CauseFindings,
    exampleOf: FindExampleFailure,
    full: SavedFailure | undefined,
  ): string[]
  findingsJson(findings: CauseFindings, exampleOf: FindExampleFailure): object
  findingsVerdict(findings: CauseFindings | undefined): string[]
}

let installedExtension: Extension | undefined

export function installExtension(given: Extension): void {
  installedExtension = given
}

/** Returns the extension. A build without services has none. */
export const getExtension = (): Extension | undefined => installedExtension
