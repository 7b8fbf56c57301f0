import { readdirSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { configure, type Scenario } from 'seedbed'
import { chosen, strategies } from 'seedbed/search'
import { InputError } from '../../engine/input/index.js'
import { acceptedFileOf, addAccepted, readAcceptedCauses } from '../files/accepted.js'
import { assertWritableFile, statOf } from '../files/write-whole.js'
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

/** A campaign that was started through the API. The caller must close `source`. */
export type GivenJob = CampaignJob & { readonly source: GivenSource }

/**
 * Creates a campaign job from options that have already been validated individually.
 *
 * @param caller - the file to which paths are relative
 * @param accepts - whether the failures of the campaign are added to the accepted ones
 * @throws InputError
 */
export async function jobOf(
  scenario: Scenario,
  options: JudgeOptions,
  caller: string | undefined,
  listener: Listener = {},
  accepts = false,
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
  const source = new GivenSource(code, await homeOf(code, options.module, caller), workers > 1)
  const job: Omit<GivenJob, 'outages'> = {
    ...{ ...settingsIn(options), code, source, seeds, from, signal, shrink, shard },
    executor: new ThisMachine(code, source, workers),
    stopsAt: bail ? 'failure' : undefined,
    ...(await acceptanceOf(code, options, source, caller, accepts)),
    listener: {
      ...listener,
      onRun(summary, sofar) {
        source.witness(summary)
        listener.onRun?.(summary, sofar)
      },
    },
  }
  const countsOutages = programs?.countsOutages(job) === true
  if (options.outages === true && !countsOutages)
    throw new InputError(
      'outages',
      'only programs with a plain nemesis() and the fault model inProduction are tested with the standard outages. Remove this option',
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

/** Returns the fields of a job that concern accepted failures. */
async function acceptanceOf(
  code: Code,
  options: JudgeOptions,
  source: GivenSource,
  caller: string | undefined,
  accepts: boolean,
): Promise<Pick<CampaignJob, 'accepted' | 'accept' | 'stopsAt' | 'shrink'>> {
  const accepted = await acceptedOf(options, source, { caller, name: code.scenario.name, accepts }).finally(
    () => source.endThreads(),
  )
  if (!accepts) return hooksOf(code) !== undefined || accepted.ids.length > 0 ? { accepted } : {}
  if (accepted.file === '')
    throw new InputError(
      'SEEDBED_ACCEPT',
      'cannot add failures, because the option `accepted` is an array. Set it to a file path',
    )
  assertWritableFile(accepted.file, 'SEEDBED_ACCEPT')
  const accept: CampaignJob['accept'] = (ids, frequencies) => {
    addAccepted(accepted.file, ids, 'seedbed', frequencies)
    return true
  }
  return { accepted, accept, stopsAt: undefined, shrink: 0 }
}

async function acceptedOf(
  { accepted }: JudgeOptions,
  source: GivenSource,
  {
    caller = '.',
    name,
    accepts,
  }: { readonly caller: string | undefined; readonly name: string; readonly accepts: boolean },
): Promise<Accepted> {
  if (typeof accepted === 'object') return { file: '', ids: accepted }
  if (accepted !== undefined) {
    const file = resolve(dirname(caller), plainPath(accepted))
    if (!accepts && statOf(file) === undefined) throw new InputError('accepted', `there is no file ${file}`)
    return readAcceptedCauses(file, 'accepted')
  }
  const ofTest = acceptedFileOf(
    { file: caller, member: name.replaceAll(/[^\p{L}\d-]+/gu, '-').slice(0, 60) },
    'causes',
  )
  if (statOf(ofTest) !== undefined) return readAcceptedCauses(ofTest, 'accepted')
  // The file name depends on the export's name. Finding that needs a new thread, so first check whether such a file can exist.
  const module = source.guess?.file
  const mayExist =
    module &&
    statOf(module) &&
    (accepts || readdirSync(dirname(module)).some((one) => one.endsWith('.accepted-causes.txt')))
  const reference = mayExist && (await source.exported())?.reference
  return readAcceptedCauses(reference ? acceptedFileOf(reference, 'causes') : ofTest, 'accepted')
}
