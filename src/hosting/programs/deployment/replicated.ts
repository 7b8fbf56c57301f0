import { InputError, invalidValue, formatValue, unknownWord } from '../../../engine/input/index.js'
import type { HostEnv, NodeId, ProcessFactory } from '../../../engine/kernel/index.js'
import { type ProgramOptions } from '../../machine/options.js'
import { optionsOfPrograms, prepared } from '../options.js'
import { Program, type Running } from '../../machine/program.js'
import { inNode } from '../../node/runtime.js'
import { Balancer } from './balancer.js'
import { Rollout, STRATEGIES, type Deployed, type Release } from './rollout.js'
import { hosting } from '../../plug-in.js'
import { SetupFindings } from '../../machine/setup-findings.js'
import { rejectUnknownOptions } from '../unknown-options.js'

/** A version of a program. @public */
export interface ProgramVersion extends ProgramOptions {
  readonly file: string | URL
  /** A program that runs once before this version is deployed, such as a change of the database's schema. A return to an earlier version does not undo it. */
  readonly migration?: string | URL
}

/** A program that runs on several machines behind a load balancer, in one version or more. @public */
export interface ReplicatedProgram extends ProgramOptions {
  readonly file?: string | URL
  /** The versions by name, oldest first. A run begins with the first; `deployment` installs the next. */
  readonly versions?: Readonly<Record<string, string | URL | ProgramVersion>>
  /** The number of machines. Default: 2. */
  readonly replicas?: number
  /** The port on which the program listens. The load balancer listens on the same port. Default: no load balancer, as for a program that takes jobs from a queue. */
  readonly port?: number
  /** The path of a health check, such as `/health`. Default: an instance is ready when it accepts connections. */
  readonly health?: string
}

const own: Record<Exclude<keyof ReplicatedProgram, keyof ProgramOptions>, true> = {
  file: true,
  versions: true,
  replicas: true,
  port: true,
  health: true,
}

/** Returns whether the options of a program ask for several machines or versions. */
export const isReplicated = (given: object): given is ReplicatedProgram =>
  Object.keys(given).some((key) => key !== 'file' && key in own)

/**
 * Returns the nodes of a replicated program: `shop` is the load balancer, which also carries out deployments, `shop-1`, `shop-2`, … are the instances, and
 * `shop-migration` runs migrations.
 *
 * @param options - options for all programs
 * @param folder - the folder to which paths are relative
 */
export function replicated(
  name: string,
  given: ReplicatedProgram,
  options: ProgramOptions,
  folder: string,
): Readonly<Record<NodeId, ProcessFactory>> {
  const field = `programs.${name}`
  rejectUnknownOptions(field, given, { ...optionsOfPrograms, ...own })
  const { file, versions, replicas = 2, port, health, ...common } = given
  validate(field, { ...given, replicas })

  const programs = new Map<string, Running>()
  const migrations = new Map<string, Running>()
  for (const [version, one] of Object.entries(versions ?? { v1: file! })) {
    const at = versions === undefined ? `${field}.file` : `${field}.versions.${version}`
    const {
      file: path,
      migration,
      ...rest
    } = typeof one === 'string' || one instanceof URL ? { file: one } : one
    rejectUnknownOptions(at, rest, optionsOfPrograms)
    programs.set(version, prepared(at, path, folder, options, common, rest))
    const once = { restartAfter: Infinity }
    if (migration !== undefined)
      migrations.set(version, prepared(`${at}.migration`, migration, folder, options, common, rest, once))
  }
  if (programs.size === 0)
    throw invalidValue(`${field}.versions`, 'an object with at least one version', versions)

  const [first] = programs.values()
  const instances = Array.from({ length: replicas }, (_, i) => `${name}-${i + 1}`)
  const instance = hosting((env: HostEnv) => {
    SetupFindings.of(env).requireVersions(name, service.versions, env.version)
    return new Program(env, programs.get(env.version ?? '') ?? first)
  })
  const service: Deployed = {
    instances,
    versions: [...programs.keys()],
    ...(migrations.size > 0 && { migration: { node: `${name}-migration`, of: [...migrations.keys()] } }),
  }
  const balancer = (): Balancer | undefined =>
    port === undefined ? undefined : new Balancer(instances, port, health)
  return {
    [name]: hosting((env: HostEnv) => new Controller(env, service, balancer())),
    ...Object.fromEntries(instances.map((id) => [id, instance])),
    ...(service.migration && {
      [service.migration.node]: hosting(
        (env: HostEnv) =>
          new Program(
            env,
            migrations.get(env.version ?? '') ?? inNode({ main: () => undefined, restartAfter: Infinity }),
          ),
      ),
    }),
  }
}

function validate(
  field: string,
  { file, versions, replicas, port, health }: ReplicatedProgram & { readonly replicas: number },
): void {
  if ((file === undefined) === (versions === undefined))
    throw new InputError(field, 'give either `file` or `versions`')
  if (!Number.isInteger(replicas) || replicas < 1 || replicas > 100)
    throw invalidValue(`${field}.replicas`, 'an integer from 1 to 100', replicas)
  if (port !== undefined && !(Number.isInteger(port) && port > 0 && port < 65_536))
    throw invalidValue(`${field}.port`, 'an integer from 1 to 65535', port)
  if (health !== undefined && (port === undefined || typeof health !== 'string' || !health.startsWith('/')))
    throw invalidValue(`${field}.health`, 'a path such as "/health", together with the option `port`', health)
}

/** The load balancer of a service, and the tool that deploys its versions. */
class Controller extends Program {
  readonly #rollout: Rollout

  constructor(env: HostEnv, service: Deployed, balancer: Balancer | undefined) {
    super(
      env,
      inNode({
        // It must keep running, even without a port.
        input: true,
        main: () => {
          this.#rollout.resume()
          balancer?.listen()
        },
      }),
    )
    this.#rollout = new Rollout(env, service, balancer, (text) => this.line('stdout', text))
  }

  /** Receives the commands `deploy`, `roll-back` and `scale` of the plan. */
  operate(command: string, given: Release & { readonly count?: number } = {}): Promise<void> {
    return this.act(() => {
      const { strategy, count } = given
      if (strategy !== undefined && !STRATEGIES.includes(strategy))
        throw unknownWord(`${command}.strategy`, strategy, STRATEGIES, 'a strategy')
      if (command === 'scale' && !(Number.isInteger(count) && count! >= 0))
        throw new InputError('scale.count', `${formatValue(count)} is not a number of instances`)
      if (command === 'deploy') return this.#rollout.deploy(1, given)
      if (command === 'roll-back') return this.#rollout.deploy(-1, given)
      if (command === 'scale') return this.#rollout.scale(given.count!, given)
      throw new Error(`${command} is not one of the commands deploy, roll-back, scale`)
    })
  }
}
