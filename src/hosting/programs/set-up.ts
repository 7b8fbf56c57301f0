import { invalidValue } from '../../engine/input/index.js'
import type { HostEnv, NodeId } from '../../engine/kernel/index.js'
import type { SetUp, SetUpStep as Step } from '../../runs/scenario/set-up.js'
import { type ProgramOptions } from '../machine/options.js'
import { optionsOfPrograms, prepared } from './options.js'
import { Program } from '../machine/program.js'
import { inNode } from '../node/runtime.js'
import { hosting } from '../plug-in.js'
import { beginningOf } from '../runs/set-up.js'
import { rejectUnknownOptions } from './unknown-options.js'

/** A program that runs once before all runs, such as a migration: its file, or an object with its file and options. @public */
export type SetUpStep =
  | string
  | URL
  | (ProgramOptions & {
      readonly file: string | URL
      /** The virtual time within which it must end, ms. Default: 120000. */
      readonly within?: number
    })

const WITHIN = 120_000
const LONGEST = 600_000
/** The time between the start of the steps and the start of the runs, ms. */
const EARLIER = 3_600_000

/**
 * Returns the steps of a program. They have its options, except `args`.
 *
 * @param field - the option that declares the program, for errors
 * @param folder - the folder to which paths are relative
 * @throws InputError when a file does not exist or an option is unknown
 */
export function stepsOf(
  field: string,
  node: NodeId,
  given: readonly SetUpStep[],
  folder: string,
  inherited: readonly ProgramOptions[],
): Step[] {
  if (!Array.isArray(given)) throw invalidValue(`${field}.setUp`, "an array such as ['./migrate.js']", given)
  return given.map((step: SetUpStep, i) => {
    const at = `${field}.setUp[${i}]`
    const isFile = typeof step !== 'object' || step === null || step instanceof URL
    const { file, within = WITHIN, ...own } = isFile ? { file: step } : step
    rejectUnknownOptions(at, own, { ...optionsOfPrograms, file: true, within: true })
    if (!(typeof within === 'number' && within > 0 && within <= LONGEST))
      throw invalidValue(`${at}.within`, `a positive number of milliseconds, at most ${LONGEST}`, within)
    const program = prepared(at, file, folder, ...inherited, { args: [] }, own, { restartAfter: Infinity })
    const command = [String(file), ...program.args!].join(' ')
    return { field: at, command, node, within, process: hosting((env: HostEnv) => new Program(env, program)) }
  })
}

/** @param stopped - the nodes of all programs */
export function setUpOf(steps: readonly Step[], stopped: readonly NodeId[]): SetUp {
  const idle = hosting((env: HostEnv) => new Program(env, inNode({ main() {}, restartAfter: Infinity })))
  const startBefore = (dates: readonly string[]): string =>
    new Date(Math.min(...dates.map((date) => Date.parse(date))) - EARLIER).toISOString()
  return { steps, stopped, idle, startBefore, run: beginningOf }
}
