import { type Env, InputError, type ProcessFactory, run, type Scenario, scenario, workloadOf } from 'seedbed'
import { createProcess } from 'seedbed/kernel'
import { circuitBreaker } from 'seedbed/protocols/circuit-breaker'
import { hedging } from 'seedbed/protocols/hedging'
import { lockCell } from 'seedbed/protocols/locks'
import { Retry, retry } from 'seedbed/protocols/retry'
import { mutants, scenarios } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'
import { entries, root } from '../../scripts/entries.mjs'
import { getStatedQuorum } from '../../src/runs/scenario/factory-traits.js'
import { applyMutant } from '../../src/runs/scenario/index.js'
import * as consensus from './ready-parts/consensus.js'
import * as replication from './ready-parts/replication.js'
import * as services from './ready-parts/services.js'
import * as systems from './ready-parts/systems.js'

interface Factory {
  readonly make: (options: never) => ProcessFactory
  /** Valid values of the options whose absence is an error. */
  readonly required: object
  /** The name of an option with a default. */
  readonly optional?: string
  /** Whether the options are only read when the process starts. */
  readonly inRun?: boolean
  /** The number of servers that it needs. Default: 3. */
  readonly servers?: number
}

interface Client {
  readonly scenario: Scenario
  /** The reason why every input is a valid operation. */
  readonly acceptsAnything?: string
}

const groups = [consensus, replication, services, systems]
const factories = groups.flatMap((group) => Object.entries<Factory>(group.factories))
const clients = groups.flatMap((group) => Object.entries<Client>(group.clients))

const runServers = (process: ProcessFactory, count = 3) =>
  run(scenario({ name: 'parts', servers: { count, process }, duration: 300, checks: [] }), { seed: 1 })

const omit = (options: object, name: string) =>
  Object.fromEntries(Object.entries(options).filter(([other]) => other !== name))

/** Returns the values in a process, down to the settings of its parts. */
function listFields(value: unknown, env: Env, depth = 4): unknown {
  if (typeof value === 'function' || value === env) return typeof value
  if (typeof value !== 'object' || value === null) return value
  return depth === 0
    ? []
    : Object.entries(value).map(([name, field]) => [name, listFields(field, env, depth - 1)])
}

describe.each(factories)('the factory %s', (_, { make, required: valid, optional, inRun, servers }) => {
  const create = async (options: object) => {
    const factory = make(options as never)
    if (inRun) await runServers(factory)
  }
  const observe = async (options: object) => {
    const factory = make(options as never)
    const fields: unknown[] = []
    const { digest } = await runServers((env: Env) => {
      const process = createProcess(factory, env)
      fields.push(listFields(process, env))
      return process
    }, servers)
    expect(fields).not.toEqual([])
    return { digest, fields }
  }

  it('rejects a misspelt option', async () => {
    const name = optional ?? Object.keys(valid).at(0)
    const creating = create({ ...valid, [`${name ?? 'option'}x`]: 1 })
    await expect(creating).rejects.toThrow(name === undefined ? '"optionx"' : `mean "${name}"`)
  })

  for (const name of Object.keys(valid))
    it(`rejects options without ${name}`, async () => {
      const creating = create(omit(valid, name))
      await expect(creating).rejects.toThrow(InputError)
      await expect(creating).rejects.toThrow(name)
    })

  it('treats an undefined option as omitted', async () => {
    if (optional === undefined) await create({ ...valid, option: undefined })
    else expect(await observe({ ...valid, [optional]: undefined })).toEqual(await observe(valid))
  })
})

it('the option validation tests cover every exported factory that has a with() method', async () => {
  const listed = new Set<unknown>(factories.flatMap(([name, { make }]) => [name, make]))
  const exported: [string, unknown][] = []
  for (const { source } of entries())
    if (/^(protocols|scenarios)\//.test(source))
      exported.push(...Object.entries((await import(`${root}${source}`)) as object))
  const adaptables = exported.filter(([, value]) => typeof value === 'function' && 'with' in value)
  expect(adaptables.length).toBeGreaterThan(100)
  expect(adaptables.filter(([name, make]) => !listed.has(make) && !listed.has(name))).toEqual([])
})

it.each(clients.filter(([, { acceptsAnything }]) => acceptsAnything === undefined))(
  'the client %s rejects an unknown operation, and lists its operations',
  async (_, { scenario: ready }) => {
    const parts = ready.options(ready.parameters)
    const workload = workloadOf(() => ({ f: 'frobnicate' }))
    const running = run(
      scenario({
        name: 'unknown',
        servers: parts.servers,
        clients: { ...parts.clients!, workload },
        duration: 2000,
        checks: [],
      }),
      { seed: 1 },
    )
    await expect(running).rejects.toThrow(InputError)
    await expect(running).rejects.toThrow(/frobnicate.*Its operations: \S/)
  },
)

it('the built-in scenarios start their processes with valid options', async () => {
  for (const ready of scenarios) {
    const parts = ready.options(ready.parameters)
    const { events } = await run(
      { ...ready, options: () => ({ ...parts, limits: { events: 50 } }) },
      { seed: 1 },
    )
    expect(events, ready.name).toBeGreaterThan(0)
  }
})

it('the mutants apply to their scenarios with valid options', () => {
  for (const mutant of mutants) {
    const ready = scenarios.find(({ name }) => name === mutant.scenario)!
    expect(() => applyMutant(ready.options(ready.parameters), mutant), mutant.name).not.toThrow()
  }
})

it.each<[string, (env: Env, options: never) => unknown, object]>([
  ['one attempt without backoff', retry, { attempts: 1 }],
  ['one copy without a delay', hedging, { copies: 1 }],
  [
    'undefined in a window',
    circuitBreaker,
    { window: { kind: 'time', ms: 100, buckets: 2, size: undefined }, slow: undefined },
  ],
])('a resilience policy accepts %s', async (_, create, options) => {
  const { verdict } = await runServers((env: Env) => ({ start: () => void create(env, options as never) }))
  expect(verdict).toBe('pass')
})

it('a subclass of Retry needs the required options too', async () => {
  class OwnRetry extends Retry {}
  const running = runServers((env: Env) => ({
    start: () => void new OwnRetry(env, { attempts: 2 } as never),
  }))
  await expect(running).rejects.toThrow('backoff is required')
})

it('lockCell declares a quorum of 2 of 3 servers', () => {
  expect(getStatedQuorum({ count: 3, process: lockCell() })).toBe(2)
})
