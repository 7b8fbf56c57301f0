import { readdirSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { configure, type Scenario } from 'seedbed'
import { chosen, strategies } from 'seedbed/search'
import { InputError } from '../../engine/input/index.js'
import { acceptedFileOf, readAcceptedCauses } from '../files/accepted.js'
import { statOf } from '../files/write-whole.js'
import { defaultWorkers, ThisMachine } from './executor.js'
import { GivenSource } from './given-source.js'
import { homeOf, plainPath } from './home.js'
import { type CampaignJob, hasOutages, type Listener } from './job.js'
import { WORKER } from './source.js'
import { servedFile } from './threads/thread.js'
import type { Accepted } from './findings.js'
import type { Code } from './code.js'
import { hooksOf } from './hooks.js'
import { type JudgeOptions, settingsIn } from './declared-options.js'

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
  const { shrink, shard } = options
  const { bail = true, signal = { aborted: false }, outages = hasOutages({ seeds, from }) } = options
  const code = codeOf(scenario, options)
  const programs = hooksOf(code)
  if (programs === undefined && options.accepted !== undefined)
    throw new InputError('accepted', 'only a scenario with programs has causes that can be accepted')
  const source = new GivenSource(code, await homeOf(code, options.module, caller), workers > 1)
  const job: Omit<GivenJob, 'outages'> = {
    ...{ ...settingsIn(options), code, source, seeds, from, signal, shrink, shard },
    executor: new ThisMachine(code, source, workers),
    accepted: programs
      ? await acceptedOf(options, source, caller).finally(() => source.endThreads())
      : undefined,
    stopsAt: bail ? 'failure' : undefined,
    listener: { ...listener, onRun: (summary) => source.witness(summary) },
  }
  const countsOutages = programs?.countsOutages(job) === true
  if (options.outages === true && !countsOutages)
    throw new InputError(
      'outages',
      'only programs with a plain nemesis() and the fault model inProduction claim to survive them; leave the option out',
    )
  return { ...job, outages: outages && countsOutages }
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
  const reference = mayExist && (await source.exported())?.reference
  const file = reference ? acceptedFileOf(reference, 'causes') : ''
  return { file, ids: readAcceptedCauses(file, 'accepted') }
}
