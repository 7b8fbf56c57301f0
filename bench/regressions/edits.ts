/** Changes that leave the flaw of any protocol as it is. Each wraps the processes or changes the scenario, with the effect of an edit of the code. */
import {
  type ClientEnv,
  type ClientProcess,
  type ProcessFactory,
  type ScenarioOptions,
  uniform,
} from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { replaceServerFactory } from '../../src/runs/scenario/factory-traits.js'

export type Edit = (parts: ScenarioOptions) => ScenarioOptions

/** Replaces members of each environment, and handlers of each process. */
function wrapping(
  ofEnv: (env: ClientEnv) => Partial<ClientEnv>,
  ofProcess?: (process: ClientProcess, env: ClientEnv) => Partial<ClientProcess>,
): Edit {
  const wrap = (factory: ProcessFactory) => (env: ClientEnv) => {
    const members: Record<string | symbol, unknown> = ofEnv(env)
    const bound = (member: unknown): unknown => (typeof member === 'function' ? member.bind(env) : member)
    const edited = new Proxy({} as ClientEnv, {
      get: (_, key) => (members[key] ??= bound(Reflect.get(env, key))),
    })
    const process = createProcess(factory, edited) as ClientProcess
    return Object.assign(process, ofProcess?.(process, env))
  }
  return ({ servers, clients, ...parts }) => ({
    ...parts,
    servers: replaceServerFactory(servers, wrap(servers.process)),
    clients: { ...clients!, process: wrap(clients!.process) },
  })
}

/** Multiplies all constants of time in the code. */
const timers = (factor: number): Edit =>
  wrapping((env) => ({
    setTimer: (name, ms) => env.setTimer(name, ms * factor),
    sleep: (ms) => env.sleep(ms * factor),
    call: (to, request, { timeout }) => env.call(to, request, { timeout: timeout * factor }),
    now: () => env.now() / factor,
    uptime: () => env.uptime() / factor,
  }))

function beforeSending(env: ClientEnv, act: (to: string) => void): Partial<ClientEnv> {
  return {
    send(to, message) {
      act(to)
      env.send(to, message)
    },
    call(to, request, options) {
      act(to)
      return env.call(to, request, options)
    },
  }
}

const metrics = wrapping(
  (env) => {
    let sent = 0
    return beforeSending(env, (to) => sent++ % 2 === 0 && env.send(to, { type: 'metrics' }))
  },
  (process) => {
    const receive = process.receive?.bind(process)
    return {
      receive: (message: { type?: string }, from) =>
        message.type === 'metrics' ? undefined : receive?.(message, from),
    }
  },
)

/** Clients need a new field of each request. The old fields stay for the checks. */
const requestField: Edit = (given) => {
  const { clients, ...parts } = wrapping(
    () => ({}),
    (process, env) => {
      const invoke = (process as Partial<ClientProcess>).invoke?.bind(process)
      return invoke
        ? {
            invoke: (input: { request?: unknown } | null, id) =>
              input && 'request' in input ? invoke(input.request, id) : env.fail('invalid'),
          }
        : {}
    },
  )(given)
  const old = clients!.workload
  const renamed = (input: unknown): object => ({ ...(input as object), request: input ?? null })
  const workload: typeof old = {
    draw: (site) => old.draw(site).map((one) => ({ ...one, input: renamed(one.input) })),
    probe: (...site) => renamed(old.probe(...site)),
  }
  return { ...parts, clients: { ...clients!, workload } }
}

export const edits: Readonly<Record<string, Edit>> = {
  'longer timers': (parts) => ({ ...timers(2)(parts), duration: 2 * parts.duration }),
  'shorter timers': timers(0.6),
  'more messages': metrics,
  'more writes': wrapping((env) => beforeSending(env, (to) => env.disk.append('audit', to))),
  'request field': requestField,
  'more nodes': ({ servers, clients, ...parts }) => ({
    ...parts,
    servers: servers.names ? servers : { ...servers, count: servers.count + 2 },
    clients: { ...clients!, count: clients!.count + 1 },
  }),
  'slower network': (parts) => ({ ...parts, network: { latency: uniform(5, 25) } }),
  'other random numbers': wrapping((env) => ({
    random: (name) => env.random(`new ${name}`),
    peers: env.peers.toReversed(),
  })),
}
