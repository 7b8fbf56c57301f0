import { readdirSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { configure, type Mutant, type Parameters, type RunOptions, type Scenario } from 'seedbed'
import { chosen, type Shard, type Signal, strategies } from 'seedbed/search'
import { InputError } from '../../engine/input/index.js'
import { CODE, fieldOf, flag, optional, type Rule, seedsIn, whole } from '../../runs/run/check-options.js'
import { hostsPrograms } from '../../runs/run/programs.js'
import { acceptedFileOf, readAcceptedCauses } from '../files/accepted.js'
import { statOf } from '../files/write-whole.js'
import { defaultWorkers, ThisMachine } from './executor.js'
import type { Accepted } from '../../services/campaign/findings/findings.js'
import { GivenSource } from './given-source.js'
import { type Home, homeOf, plainPath } from './home.js'
import { type CampaignJob, hasOutages, type Listener } from './job.js'
import { countsOutages } from '../../services/campaign/outages.js'
import type { Code } from './runs.js'
import { WORKER } from './source.js'
import { MOST_WORKERS } from './threads/engine-settings.js'
import { servedFile } from './threads/thread.js'

/** Options of `judgeCampaign`. @public */
export interface JudgeOptions<G = Parameters> {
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
  /** The number of threads, with the calling one. Default: with `seeds: 'auto'`, one for each core and at most 4; else 1. */
  readonly workers?: number
  /** Whether programs get the standard outages first. Default: with `seeds: 'auto'` or at least 100 seeds, if the first seed is 0. */
  readonly outages?: boolean
  /** The accepted causes of failures of programs: their ids, or their file relative to the calling one. Default: the file that `seedbed run --accept` writes. */
  readonly accepted?: string | readonly string[]
  /** The maximum number of runs for shrinking a failure. 0 turns shrinking off. Default: as many as a fixed amount of work allows. */
  readonly shrink?: number
  /** The time limit for shrinking, ms. After it, the smallest plan so far is used. Default: none. */
  readonly shrinkFor?: number
  /** One part of the seeds and outages. The campaign has passed if all its shards have. */
  readonly shard?: Shard
  /** Whether the first failure ends the campaign. Default: true. */
  readonly bail?: boolean
  /** Ends the campaign after the current runs. It is then undecided, unless it has failed. */
  readonly signal?: Signal
}

/** The options that tests have too. */
export const OPTIONS_OF_TESTS = {
  seeds: (found, field) => (found === undefined ? undefined : seedsIn(field, found)),
  from: whole(0),
  ...CODE,
  module: optional(
    'the path of a file, nor { file, export }',
    (found) => typeof found === 'string' || typeof fieldOf(found, 'file') === 'string',
  ),
  workers: whole(1, MOST_WORKERS),
  outages: flag,
  accepted: optional('the path of a file, nor a list of ids', (found) =>
    [found].flat().every((text) => typeof text === 'string'),
  ),
  shrink: whole(0, 1e9),
  shrinkFor: whole(1, 1e9),
} satisfies Record<string, Rule>

/** A campaign of the library. Its caller must close its source. */
export type GivenJob = CampaignJob & { readonly source: GivenSource }

/**
 * Prepares a campaign whose options have been checked one by one.
 *
 * @param caller - the file to which paths are relative
 * @throws InputError
 */
export async function jobOf(
  scenario: Scenario,
  options: JudgeOptions,
  caller: string | undefined,
  listener: Listener = {},
): Promise<GivenJob> {
  if (servedFile === WORKER)
    throw new InputError(
      'module',
      'it starts a campaign when it is loaded; move the scenario into a module of its own',
    )
  const { seeds, from, workers } = sizeOf(options)
  const { shrink, shrinkFor, shard } = options
  const { bail = true, signal = { aborted: false }, outages = hasOutages({ seeds, from }) } = options
  const code = codeOf(scenario, options)
  const hasPrograms = hostsPrograms(scenario.options(code.parameters))
  if (!hasPrograms && options.accepted !== undefined)
    throw new InputError('accepted', 'only a scenario with programs has causes that can be accepted')
  const source = new GivenSource(code, await homeOf(code, options.module, caller), caller, workers > 1)
  const job: Omit<GivenJob, 'outages'> = {
    ...{ code, source, seeds, from, signal, shrink, shrinkFor, shard },
    executor: new ThisMachine(code, source, workers),
    accepted: hasPrograms
      ? await acceptedOf(options, source, caller).finally(() => source.endThreads())
      : undefined,
    stopsAt: bail ? 'failure' : undefined,
    listener: { ...listener, onRun: (summary) => source.witness(summary) },
  }
  if (options.outages === true && !countsOutages(job))
    throw new InputError(
      'outages',
      'only programs with a plain nemesis() and the fault model inProduction claim to survive them; leave the option out',
    )
  return { ...job, outages: outages && countsOutages(job) }
}

const sizeOf = ({ seeds = 'auto', from = 0, workers }: JudgeOptions) => ({
  seeds,
  from,
  workers: workers ?? (seeds === 'auto' ? defaultWorkers() : 1),
})

function codeOf(scenario: Scenario, { mutant, ...options }: JudgeOptions): Code {
  const strategy = chosen(options.strategy)
  return {
    scenario,
    parameters: configure(scenario, options.parameters ?? {}),
    strategy: strategies.includes(strategy) ? strategy.name : strategy,
    ...(mutant && { mutant }),
  }
}

async function acceptedOf({ accepted }: JudgeOptions, source: GivenSource, caller = '.'): Promise<Accepted> {
  if (typeof accepted === 'object') return { file: '', ids: accepted }
  if (accepted !== undefined) {
    const file = resolve(dirname(caller), plainPath(accepted))
    if (statOf(file) === undefined) throw new InputError('accepted', `there is no file ${file}`)
    return { file, ids: readAcceptedCauses(file, 'accepted') }
  }
  // The name of the file depends on the export, which costs a thread to find.
  const module = source.guess?.file
  const mayExist =
    module &&
    statOf(module) &&
    readdirSync(dirname(module)).some((name) => name.endsWith('.accepted-causes.txt'))
  const reference = mayExist && (await source.subject())?.reference
  const file = reference ? acceptedFileOf(reference, 'causes') : ''
  return { file, ids: readAcceptedCauses(file, 'accepted') }
}
