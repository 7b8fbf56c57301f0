import type { Makes } from '../../runs/scenario/types.js'
import { InputError } from '../../engine/input/index.js'
import type { HostEnv, ProcessFactory } from '../../engine/kernel/index.js'
import { services, type Servers } from '../../runs/scenario/index.js'
import { callersFolder } from '../../tools/system/callers-folder.js'
import { withNeighbours } from '../machine/addresses.js'
import { isReplicated, replicated, type ReplicatedProgram } from './deployment/replicated.js'
import { type ProgramOptions } from '../machine/options.js'
import { checkForward, optionsOfPrograms as known, prepared } from './options.js'
import { Program } from '../machine/program.js'
import { refuseSecondCopy } from '../node/stand-ins/index.js'
import { type SetUpStep, setUpOf, stepsOf } from './set-up.js'
import { hosting } from '../plug-in.js'
import { rejectUnknownOptions } from './unknown-options.js'

/**
 * A program: its file, an object with its file and options, a program with several machines or versions, or another process, such as the result of `stub`.
 * @public
 */
export type ProgramFile =
  | string
  | URL
  | (((ProgramOptions & { readonly file: string | URL }) | ReplicatedProgram) & {
      /** Programs that run once, in this order, on the machine of this program. Every run begins with their result. Default: none. */
      readonly setUp?: readonly SetUpStep[]
    })
  | ProcessFactory

/**
 * Runs ordinary Node programs as the servers of a scenario, without changes: CommonJS, ES modules or TypeScript. A program may also be a Go
 * package. Each runs on its own node. Its name is also its host name: `http://payments:3001`.
 *
 * @param files - the programs by name. Paths are relative to the calling file
 * @param options - options for all programs
 * @throws InputError when a file does not exist, an option is unknown, or a Go package cannot be built
 *
 * @example
 * ```typescript
 * import { nemesis, scenario, seconds } from 'seedbed'
 * import { programs, visitors } from 'seedbed/node'
 *
 * export default scenario({
 *   name: 'shop',
 *   servers: programs({ shop: './shop.js', payments: './payments.js' }, { env: { PAYMENTS: 'http://payments:3001' } }),
 *   clients: visitors([{ url: 'http://shop:3000/orders/{id}', method: 'PUT' }]),
 *   faults: nemesis({ only: ['crash', 'partition', 'loss'] }),
 *   duration: seconds(10),
 *   checks: [],
 * })
 * ```
 * @public
 */
export function programs<F extends Readonly<Record<string, ProgramFile>>>(
  files: F,
  options?: ProgramOptions,
): Servers<ProcessFactory & Makes<{ '~nodes': Record<keyof F | `${keyof F & string}-${string}`, any> }>>
export function programs(
  files: Readonly<Record<string, ProgramFile>>,
  options: ProgramOptions = {},
): Servers {
  refuseSecondCopy('programs')
  rejectUnknownOptions('programs', options, known)
  checkForward('programs', options, Object.keys(files))
  const folder = callersFolder()
  const steps: ReturnType<typeof stepsOf> = []
  const stopped: string[] = []
  /** The nodes of each program with the same options. */
  const equal = new Map<string, string[]>()
  const byFile = new Map<string, string[]>()
  const processes = Object.entries(files).flatMap(([name, given]) => {
    if (typeof given === 'function' && 'definition' in given)
      throw new InputError(
        `programs.${name}`,
        `found the function ${given.name}; expected its result: ${given.name}()`,
      )
    if (typeof given === 'function') return [[name, given] as const]
    const {
      file,
      setUp = [],
      ...own
    } = typeof given === 'string' || given instanceof URL ? { file: given } : given
    checkForward(`programs.${name}`, own, Object.keys(files))
    const node = isReplicated(own) ? `${name}-1` : name
    steps.push(...stepsOf(`programs.${name}`, node, setUp, folder, [options, own]))
    if (isReplicated(own)) {
      const nodes = replicated(name, { ...own, ...(file && { file }) }, options, folder)
      stopped.push(...Object.keys(nodes))
      equal.set(
        name,
        Object.keys(nodes).filter((id) => /-\d+$/.test(id.slice(name.length))),
      )
      return Object.entries(nodes)
    }
    rejectUnknownOptions(`programs.${name}`, own, { ...known, setUp: true })
    stopped.push(name)
    const program = prepared(`programs.${name}`, file!, folder, options, own)
    const key = JSON.stringify([program.file, own])
    equal.set(key, [...(equal.get(key) ?? []), name])
    byFile.set(program.file, [...(byFile.get(program.file) ?? []), name])
    return [[name, hosting((env: HostEnv) => new Program(env, program))] as const]
  })
  const replicas = [...equal.values()].filter(({ length }) => length > 1)
  const sameFile = [...byFile.values()].filter(({ length }) => length > 1)
  const servers = {
    ...services(withNeighbours(Object.fromEntries(processes))),
    ...(replicas.length > 0 && { replicas }),
    ...(sameFile.length > 0 && { sameFile }),
  }
  return steps.length === 0 ? servers : { ...servers, setUp: setUpOf(steps, stopped) }
}
