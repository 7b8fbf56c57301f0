import { resolve } from 'node:path'
import type { Mutant, Scenario } from 'seedbed'
import { strategyNamed } from 'seedbed/search'
import { InputError } from '../../../engine/input/index.js'
import {
  type AcceptedOwner,
  createAcceptedOwner,
  acceptedFileOf,
  checkAcceptedFile,
  readAcceptedCauses,
} from '../../files/accepted.js'
import { parseRunnable, type Reference, FAILURES } from '../../files/reference.js'
import { assertWritableFile, assertWritableFolder, statOf } from '../../files/write-whole.js'
import { loadMutant } from '../../load/mutant.js'
import { loadScenario, settings } from '../../load/scenario.js'
import type { Subject } from '../../load/subject.js'
import { getHosting } from '../../../runs/run/hosting.js'
import type { AcceptedFailures } from '../../campaign/findings.js'
import { type CampaignSettings, pickSettings } from '../../campaign/declared-options.js'
import { validateExportFiles, type TelemetryFiles, validateTelemetryFiles } from './output-files.js'

/** @throws InputError when the file of `--junit` cannot be written, or would replace another one */
function validateJunitFile(
  { junit, report, history, metrics, traces, resume, export: exports = [] }: RunArguments,
  { file }: Reference,
): string | undefined {
  if (junit === undefined) return undefined
  assertWritableFile(junit, '--junit')
  if (
    [file, report, history, metrics, traces, resume, ...exports].some(
      (path) => path && resolve(path) === resolve(junit),
    )
  )
    throw new InputError('--junit', `${junit} is already used by this command; give another file`)
  return junit
}

/** A run or a campaign whose input has been checked. */
export interface RunJob extends CampaignSettings {
  readonly hasPrograms: boolean
  readonly scenario: Scenario
  readonly subject: Subject
  readonly mutant?: Mutant
  /** The folder for failure files. */
  readonly out: string
  readonly report?: string
  /** Whether the report contains source code. Default: true. */
  readonly hasSource?: boolean
  readonly junit: string | undefined
  /** Whether to print the statistics also after a violation. */
  readonly stats: boolean
  /** The time that the report shows, in ms. */
  readonly around?: number
  /** The file for the history of one run. */
  readonly history?: string
  /** The number of events to list. */
  readonly trace?: number
  /** The files for the metrics and the traces of one run. */
  readonly observations?: TelemetryFiles
  /** The files of one run for other tools. Their names determine the formats. */
  readonly exports: readonly string[]
  /** Whether to shrink the first failure of each kind. */
  readonly shrink: boolean
  /** Whether to stop after the first seed that does not pass. */
  readonly bail: boolean
  readonly json: boolean
  /** The accepted causes. Only campaigns of programs group their failures by causes. */
  readonly accepted?: AcceptedFailures
  /** Whether to add this campaign's failure causes to the accepted ones. */
  readonly accept?: boolean
}

/** Reads the accepted failures. @throws InputError */
function loadAcceptedFailures(
  reference: Reference,
  hasPrograms: boolean,
  options: RunArguments,
  owner: AcceptedOwner,
): Pick<RunJob, 'accepted' | 'accept'> {
  const { accept = false, accepted, report, history, resume } = options
  // Maelstrom workloads report results in their own format, which has no accepted failures.
  if (reference.program !== undefined) {
    if (!accept && accepted === undefined) return {}
    throw new InputError(
      accept ? '--accept' : '--accepted',
      'the failures of a Maelstrom workload cannot be accepted',
    )
  }
  const file = accepted ?? options.defaultAccepted ?? acceptedFileOf(reference, 'causes')
  if (!hasPrograms && !accept && accepted === undefined && statOf(file) === undefined) return {}
  checkAcceptedFile(file, options, [reference.file, resume], {
    '--report': report,
    '--history': history,
    '--junit': options.junit,
  })
  return { accepted: readAcceptedCauses(file, owner), accept }
}

/**
 * Loads the scenario and checks all input before the work begins.
 *
 * @throws InputError
 */
export async function prepareRunJob(named: string | Reference, options: RunArguments): Promise<RunJob> {
  const {
    out,
    report,
    around,
    history,
    metrics,
    traces,
    trace,
    set = {},
    shrink,
    bail = false,
    json = false,
  } = options
  const reference = typeof named === 'string' ? parseRunnable(named) : named
  const scenario = await loadScenario(reference, 'scenario')
  const parameters = settings(scenario, set)
  const mutant =
    options.mutant === undefined ? undefined : await loadMutant(options.mutant, reference, '--mutant')
  const strategy = strategyNamed(options.strategy, '--strategy').name
  // The default folder is needed only if a run fails. Then the failure is printed even if the folder is not writable.
  if (out !== FAILURES) assertWritableFolder(out, '--out')
  if (around !== undefined && report === undefined)
    throw new InputError('--around', 'it selects what the report shows; give --report as well')
  if (report !== undefined) assertWritableFile(report, '--report')
  if (history !== undefined) assertWritableFile(history, '--history')
  const hasPrograms = getHosting(scenario.options(parameters)).isCostly
  const observations = validateTelemetryFiles({ metrics, traces })
  return {
    scenario,
    subject: { reference, parameters, strategy, ...(mutant && { mutant: mutant.name }) },
    ...(mutant && { mutant }),
    hasPrograms,
    junit: validateJunitFile(options, reference),
    stats: options.stats === true,
    out,
    ...(report !== undefined && { report }),
    hasSource: options.source !== false,
    ...(around !== undefined && { around }),
    ...(history !== undefined && { history }),
    ...(observations && { observations }),
    exports: validateExportFiles(options),
    ...(trace !== undefined && { trace }),
    shrink: shrink && options.accept !== true,
    ...pickSettings(options),
    bail,
    json,
    ...loadAcceptedFailures(
      reference,
      hasPrograms,
      options,
      createAcceptedOwner({ scenario, parameters, mutant }),
    ),
  }
}

/** The options of `seedbed run`. */
export interface RunArguments extends CampaignSettings {
  readonly seed?: number
  readonly seeds?: number | 'auto'
  readonly from?: number
  readonly workers?: number
  readonly strategy: string
  readonly shard?: string
  readonly budget?: number
  readonly resume?: string
  /** The URL of a Redis server; true to read it from the environment. */
  readonly queue?: string | true
  readonly set?: Readonly<Record<string, string>>
  readonly mutant?: string
  readonly out: string
  readonly report?: string
  readonly source?: boolean
  readonly junit?: string
  readonly stats?: boolean
  /** The virtual time that the report shows, in ms. */
  readonly around?: number
  readonly history?: string
  readonly metrics?: string
  readonly traces?: string
  readonly export?: readonly string[]
  /** The number of events to list. */
  readonly trace?: number
  readonly verify?: boolean
  readonly causes?: boolean
  readonly lines?: boolean
  /** False with `--no-outages`. */
  readonly outages?: boolean
  /** False with `--no-shrink`. */
  readonly shrink: boolean
  readonly bail?: boolean
  readonly accept?: boolean
  readonly accepted?: string
  /** The file of accepted causes without `--accepted`. Default: one beside the scenario. */
  readonly defaultAccepted?: string
  readonly json?: boolean
}
