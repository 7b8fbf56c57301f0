import * as v from 'valibot'
import { type Check, PASS } from '../../checks/check/index.js'
import { InputError, toSchemaError } from '../../engine/input/index.js'
import { type ClientEnv, createProcess, type HostEnv } from '../../engine/kernel/index.js'
import { constant } from '../../engine/network/index.js'
import { Program } from '../../hosting/machine/program.js'
import { inNode } from '../../hosting/node/runtime.js'
import type { Scenario, ScenarioOptions } from '../../runs/scenario/index.js'
import type { Services } from '../../runs/scenario/services.js'
import { Confirmation, type Judged, setUpSchema, testSchema } from './confirm.js'
import { summaryOf } from './findings.js'
import { Sender } from './trials/sender.js'
import { Service } from './trials/service.js'
import { hosting } from '../../hosting/plug-in.js'
import { replaceServerFactory } from '../../runs/scenario/factory-traits.js'

export const CHECK = 'same-as-serial'
const DIFFERS = 'seedbed/differs'
/** The run ends when its client has no more operations. This is only a limit, ms. */
const DURATION = 20 * 365 * 86_400_000

/** Lets `findRaces` act in the runs of a scenario, and get their results. */
export interface Link {
  readonly sender: Sender
  /** Replaces the operations of the next run. */
  job?: ((service: Service) => Promise<void>) | undefined
  judged?: Judged | undefined
  /** An error of the client, which `findRaces` throws again. */
  error?: unknown
}

/**
 * Returns the scenario in which the failures of `findRaces` replay: the programs and servers of a scenario, with one client that carries out the trials.
 *
 * @public
 */
export function racesOf(scenario: Scenario): Scenario {
  return linkedRacesOf(scenario, { sender: new Sender() })
}

export function linkedRacesOf(scenario: Scenario, link: Link): Scenario {
  return { ...scenario, options: (parameters) => partsOf(scenario.options(parameters), link) }
}

function partsOf({ servers, startDate, beforeRequest = [] }: ScenarioOptions, link: Link): ScenarioOptions {
  const { processes } = servers.process as { readonly processes?: Services }
  if (
    processes === undefined ||
    !Object.values(processes).some((one) => Symbol.for('seedbed.hosting') in one)
  )
    throw new InputError('servers', 'races are searched in programs: expected the result of programs({ … })')
  link.sender.hooks = [beforeRequest].flat()
  let service: Service | undefined
  const hosted = (env: HostEnv, create: () => object): object =>
    // Set-up steps run in a simulation without a client.
    env.nodes('client').length === 0
      ? create()
      : (service ??= new Service(processes, link.sender)).host(env, create)
  const process = hosting((env: HostEnv) => hosted(env, () => createProcess(servers.process, env)))
  let undecided: string | undefined = 'the plan has no operation with the field "test"'
  const driver = hosting((env: ClientEnv & HostEnv) =>
    hosted(env, () =>
      driverOf(env, service!, link, (reason) => (undecided = link.sender.secrets.hidden(reason))),
    ),
  )
  const check: Check = {
    name: CHECK,
    monitor: () => ({
      kinds: [DIFFERS],
      noted: (_node, _kind, summary: string) => summary,
      end: () => (undecided === undefined ? PASS : { verdict: 'undecided', reason: undecided }),
    }),
  }
  return {
    servers: replaceServerFactory(servers, Object.assign(process, { processes })),
    clients: { count: 1, process: driver, workload: { draw: () => [], probe: () => null } },
    network: { latency: constant(0.1) },
    duration: DURATION,
    ...(startDate !== undefined && { startDate: [startDate].flat()[0] }),
    checks: [check],
    defaultChecks: false,
    limits: { events: 1e9 },
  }
}

/** Returns the client. It ends the run after its last operation. */
function driverOf(
  env: ClientEnv & HostEnv,
  service: Service,
  link: Link,
  decide: (undecided: string | undefined) => void,
): Program {
  const confirmation = new Confirmation(service)
  const { secrets } = link.sender
  let started: Promise<void> | undefined
  let idle: NodeJS.Timeout | undefined
  const endWhenIdle = (): void => void (idle = setTimeout(() => env.endRun(), 1))
  const carryOut = async (input: unknown): Promise<unknown> => {
    await (started ??= service.start())
    if (link.job !== undefined) return link.job(service).then(() => decide(undefined))
    if ('send' in Object(input))
      return { status: await confirmation.prepare(secrets.resolved(parsed(setUpSchema, input))) }
    const test = secrets.resolved(parsed(testSchema, input))
    const judged = (link.judged = await confirmation.test(test))
    decide(judged.undecided)
    if (judged.difference !== undefined)
      env.note(DIFFERS, secrets.hidden(summaryOf(judged.difference, judged.requests, test.how)))
    return null
  }
  return new Program(
    env,
    inNode({
      main: endWhenIdle,
      async operation(input) {
        clearTimeout(idle)
        try {
          env.ok(await carryOut(input))
          endWhenIdle()
        } catch (error) {
          link.error = error
          decide(error instanceof Error ? error.message : String(error))
          env.endRun()
        }
      },
    }),
  )
}

function parsed<S extends typeof setUpSchema | typeof testSchema>(
  schema: S,
  input: unknown,
): v.InferOutput<S> {
  const result = v.safeParse(schema, input, { abortEarly: true })
  if (result.success) return result.output
  throw toSchemaError(schema, result.issues[0], { field: 'input', whole: 'an operation', parts: {} })
}
