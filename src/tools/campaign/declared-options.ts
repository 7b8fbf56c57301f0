/** The options of campaigns. Each has its type, its rule and its flag here, for the library, the tests and the commands. */
import type { Mutant, Parameters, RunOptions, ScenarioOptions } from 'seedbed'
import type { Shard, Signal } from 'seedbed/search'
import { CODE, fieldOf, flag, optional, type Rule, seedsIn, whole } from '../../runs/run/check-options.js'
import type { Home } from './home.js'
import { MOST_WORKERS } from './threads/engine-settings.js'

/** The options that reach the job of a campaign unchanged. For a new one, add a field here and a row to `SETTINGS`, and read it from the job. */
export interface Settings {
  /** The time limit for shrinking, ms. After it, the smallest plan so far is used. Default: none. */
  readonly shrinkFor?: number
}

/** Options of `judgeCampaign`. @public */
export interface JudgeOptions<G = Parameters> extends Settings {
  /** The number of seeds. `'auto'` does the work of a plain `seedbed run`. Default: `'auto'`. */
  readonly seeds?: number | 'auto'
  /** The first seed. Default: 0. */
  readonly from?: number
  readonly parameters?: G
  readonly strategy?: RunOptions['strategy']
  /** A mutant to run instead of the correct protocol. */
  readonly mutant?: Mutant
  /**
   * The module that exports the scenario, as a path relative to the calling file or as `import.meta.url`. Other threads and `seedbed replay` load it.
   * Default: the module that has created the scenario.
   */
  readonly module?: Home
  /** The number of threads, with the calling one. Others get seeds only if they load the same code. Default: 1; in `judgeCampaign` with `seeds: 'auto'`, one for each core and at most 4. */
  readonly workers?: number
  /** Whether programs get the standard outages first. Default: with `seeds: 'auto'` or at least 100 seeds, if the first seed is 0. */
  readonly outages?: boolean
  /** The accepted failures: their ids, or their file relative to the calling one. Default: the file that `seedbed run --accept` writes. */
  readonly accepted?: string | readonly string[]
  /** The maximum number of runs for shrinking a failure. 0 turns shrinking off. Default: as many as a fixed amount of work allows. */
  readonly shrink?: number
  /** One part of the seeds and outages. The campaign has passed if all its shards have. */
  readonly shard?: Shard
  /** Whether the first failure ends the campaign. Default: true. */
  readonly bail?: boolean
  /** Ends the campaign after the current runs. It is then undecided, unless it has failed. */
  readonly signal?: Signal
}

/** The number of seeds of a test without `seeds`, and of a default campaign of programs. */
export const DEFAULT_SEEDS = 100

/** Returns that number for a scenario. Each seed of a story with further faults has hundreds of runs, so it gets 3. */
export const usualSeedsOf = ({ story }: ScenarioOptions): number => (story?.furtherFaults ? 3 : DEFAULT_SEEDS)

export interface Declared {
  /** Checks the value that the library receives. */
  readonly rule: Rule
  /** The command reads `<time>` as a duration such as `30s`, and checks `<n>` with the rule. */
  readonly flag: string
  readonly help: string
}

export const SETTINGS: Readonly<Record<keyof Settings, Declared>> = {
  shrinkFor: {
    rule: whole(1, 1e9),
    flag: '--shrink-for <time>',
    help: 'time limit for shrinking failures, such as 30s or 5m (default: a fixed amount of work, the same on every machine)',
  },
}

/** All options that tests and commands share. Those outside `SETTINGS` have defaults that depend on other options. */
export const DECLARED = {
  seeds: {
    rule: (found, field) => (found === undefined ? undefined : seedsIn(field, found)),
    flag: '--seeds <n>',
    help: `number of seeds, or auto: a fixed amount of work (default: auto; ${DEFAULT_SEEDS} with --shard; as many as --budget allows)`,
  },
  from: { rule: whole(0), flag: '--from <n>', help: 'the first seed (default: 0)' },
  workers: { rule: whole(1, MOST_WORKERS), flag: '--workers <n>', help: 'number of threads' },
  outages: {
    rule: flag,
    flag: '--no-outages',
    help: 'skip the standard outages, which campaigns of programs run before seed 0',
  },
  accepted: {
    rule: optional('the path of a file, nor a list of ids', (found) =>
      [found].flat().every((text) => typeof text === 'string'),
    ),
    flag: '--accepted <file>',
    help: 'the file with accepted failures (default: <name>.accepted-causes.txt beside the scenario)',
  },
  shrink: { rule: whole(0, 1e9), flag: '--no-shrink', help: 'do not shrink failures' },
  ...SETTINGS,
} satisfies Record<string, Declared>

const { seeds, from, ...others } = Object.fromEntries(
  Object.entries(DECLARED).map(([name, { rule }]) => [name, rule]),
) as Record<keyof typeof DECLARED, Rule>

/** The rules for the options of `judgeCampaign` that tests have too. */
export const OPTIONS_OF_TESTS = {
  ...{ seeds, from, ...CODE },
  module: optional(
    'the path of a file, nor { file, export }',
    (found) => typeof found === 'string' || typeof fieldOf(found, 'file') === 'string',
  ),
  ...others,
}

/** Returns the settings that are given among other options. */
export const settingsIn = (options: Settings): Settings =>
  Object.fromEntries(
    Object.entries(options).filter(([name, value]) => Object.hasOwn(SETTINGS, name) && value !== undefined),
  )
