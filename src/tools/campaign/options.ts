import { readdirSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { configure, type Scenario } from 'seedbed'
import { chosen, strategies } from 'seedbed/search'
import { InputError } from '../../engine/input/index.js'
import {
  type AcceptedOwner,
  type AcceptingTest,
  createAcceptedOwner,
  acceptedFileOf,
  addAccepted,
  readAcceptedCauses,
} from '../files/accepted.js'
import { assertWritableFile, statOf } from '../files/write-whole.js'
import { LocalExecutor } from './executor.js'
import { InMemorySource } from './in-memory-source.js'
import { findScenarioModule, toFilePath } from './scenario-module.js'
import { type CampaignJob, hasOutagesByDefault, type CampaignListener } from './job.js'
import { CAMPAIGN_WORKER_FILE } from './source.js'
import { servedFile } from './threads/thread.js'
import type { AcceptedFailures } from './findings.js'
import type { CodeUnderTest } from './code-under-test.js'
import { getCampaignHooks } from './hooks.js'
import { type JudgeOptions, pickSettings } from './declared-options.js'

/** A campaign that was started from code instead of the CLI. The caller must call `source.close()` to end its worker threads. */
export type ApiCampaignJob = CampaignJob & { readonly source: InMemorySource }

interface Acceptance {
  /** Whether the failures of the campaign are added to the accepted ones. */
  readonly accepts: boolean
  /** The test to which the accepted failures belong. */
  readonly test?: AcceptingTest
  /** Receives the accepted failures, even if there are none. */
  readonly onLoad?: (accepted: AcceptedFailures) => void
}

/**
 * Creates a campaign job from options that have already been validated individually.
 *
 * @param options - `startedFile` is the file that the test runner has started
 * @param caller - the file to which paths are relative
 * @throws InputError
 */
export async function createCampaignJob(
  scenario: Scenario,
  options: JudgeOptions & { readonly startedFile?: string | undefined },
  caller: string | undefined,
  listener: CampaignListener = {},
  acceptance: Acceptance = { accepts: false },
): Promise<ApiCampaignJob> {
  if (servedFile === CAMPAIGN_WORKER_FILE)
    throw new InputError(
      'module',
      'it starts a campaign when it is loaded; move the scenario into a module of its own',
    )
  const { seeds = 'auto', from = 0, shrink, shard } = options
  const { bail = true, signal = { aborted: false }, outages = hasOutagesByDefault({ seeds, from }) } = options
  const code = resolveCodeUnderTest(scenario, options)
  const programs = getCampaignHooks(code)
  const module = await findScenarioModule(code, options.module, caller, options.startedFile)
  const source = new InMemorySource(code, module)
  const job: Omit<ApiCampaignJob, 'outages'> = {
    ...pickSettings(options),
    code,
    source,
    seeds,
    from,
    signal,
    shrink,
    shard,
    executor: new LocalExecutor(code, source, 1),
    stopsAt: bail ? 'failure' : undefined,
    ...(await resolveAcceptOptions(code, options, source, caller, acceptance)),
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

function resolveCodeUnderTest(scenario: Scenario, { mutant, ...options }: JudgeOptions): CodeUnderTest {
  const strategy = chosen(options.strategy)
  return {
    scenario,
    parameters: configure(scenario, options.parameters ?? {}),
    strategy:
      typeof options.strategy === 'string' || strategies.includes(strategy) ? strategy.name : strategy,
    ...(mutant && { mutant }),
  }
}

/** Returns the fields of a job that concern accepted failures. */
async function resolveAcceptOptions(
  code: CodeUnderTest,
  options: JudgeOptions,
  source: InMemorySource,
  caller: string | undefined,
  { accepts, test, onLoad }: Acceptance,
): Promise<Pick<CampaignJob, 'accepted' | 'accept' | 'stopsAt' | 'shrink'>> {
  const accepted = await loadAcceptedFailures(options, source, {
    caller,
    name: code.scenario.name,
    owner: createAcceptedOwner(code, test),
    accepts,
  }).finally(() => source.endThreads())
  onLoad?.(accepted)
  if (!accepts) return getCampaignHooks(code) !== undefined || accepted.ids.length > 0 ? { accepted } : {}
  if (accepted.file === '')
    throw new InputError(
      'SEEDBED_ACCEPT',
      'cannot add failures, because the option `accepted` is an array. Set it to a file path',
    )
  assertWritableFile(accepted.file, 'SEEDBED_ACCEPT')
  const accept: CampaignJob['accept'] = (ids, frequencies) => {
    addAccepted(accepted.file, ids, 'seedbed', frequencies, accepted.owner)
    return true
  }
  return { accepted, accept, stopsAt: undefined, shrink: 0 }
}

async function loadAcceptedFailures(
  { accepted }: JudgeOptions,
  source: InMemorySource,
  {
    caller = '.',
    name,
    owner,
    accepts,
  }: {
    readonly caller: string | undefined
    readonly name: string
    readonly owner: AcceptedOwner
    readonly accepts: boolean
  },
): Promise<AcceptedFailures> {
  if (typeof accepted === 'object') return { file: '', ids: accepted }
  if (accepted !== undefined) {
    const file = resolve(dirname(caller), toFilePath(accepted))
    if (!accepts && statOf(file) === undefined) throw new InputError('accepted', `there is no file ${file}`)
    return readAcceptedCauses(file, owner, 'accepted')
  }
  const ofTest = acceptedFileOf(
    { file: caller, member: name.replaceAll(/[^\p{L}\d-]+/gu, '-').slice(0, 60) },
    'causes',
  )
  if (statOf(ofTest) !== undefined) return readAcceptedCauses(ofTest, owner, 'accepted')
  // The accepted-causes file is named after the scenario's export. Finding that name is slow, so first check whether such a
  // file can exist.
  const module = source.guess?.file
  const mayExist =
    module &&
    statOf(module) &&
    (accepts || readdirSync(dirname(module)).some((one) => one.endsWith('.accepted-causes.txt')))
  const reference = mayExist && (await source.findExport())
  return readAcceptedCauses(reference ? acceptedFileOf(reference, 'causes') : ofTest, owner, 'accepted')
}
