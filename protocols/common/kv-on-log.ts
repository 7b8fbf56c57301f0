import {
  kvWorkload,
  type Makes,
  type Nemesis,
  nemesis,
  type ProcessFactory,
  type ScenarioOptions,
  seconds,
  uniform,
} from 'seedbed'
import type { KvInput } from 'seedbed/check'
import { logClient } from 'seedbed/protocols/replicated-log'
import { electionStorm } from './faults.js'
import { honestDisks } from './fault-models.js'
import { operated } from './workloads.js'

/** The parameters of a scenario with a key-value store. */
interface Sizes {
  readonly clients: number
  readonly keys: number
  readonly operations: number
  readonly seconds: number
  /** The longest latency, ms. Default: 10. */
  readonly latency?: number
}

/** The differences between scenarios with a key-value store. */
interface Differences {
  /** Makes the clients. Default: `logClient`. */
  readonly client?: typeof logClient
  readonly clientOptions?: Parameters<typeof logClient>[0]
  /** The weights of the kinds of operations. */
  readonly mix?: NonNullable<Parameters<typeof kvWorkload>[0]>['mix']
  /** A client that sends the commands of an operator instead. */
  readonly operator?: Parameters<typeof operated>[1]
  readonly faults?: Nemesis
}

type KvClient<D> = 'operator' extends keyof D
  ? ProcessFactory
  : ProcessFactory & Makes<{ invoke(input: KvInput): void }>

type SharedParts<D = Differences> = Pick<
  ScenarioOptions<never, KvClient<D>>,
  'clients' | 'network' | 'faults' | 'faultModel' | 'duration'
>

/** Returns the clients, network and faults of a key-value store on a replicated log. By default, faults of every kind occur. */
export function kvOnLog<D extends Differences = object>(
  sizes: Sizes,
  differences?: D & Differences,
): SharedParts<D>
export function kvOnLog(
  { clients, keys, operations, seconds: length, latency = 10 }: Sizes,
  { client = logClient, clientOptions, mix, operator, faults = nemesis() }: Differences = {},
): SharedParts {
  const workload = kvWorkload({ keys, operations, ...(mix && { mix }) })
  return {
    clients: {
      count: clients,
      process: client(clientOptions),
      workload: operator ? operated(workload, operator) : workload,
    },
    network: { latency: uniform(1, latency) },
    faults,
    faultModel: honestDisks,
    duration: seconds(length),
  }
}

/** Returns the same parts for constant elections: an election storm, and clients that retry after 80 to 160 ms. */
export const kvUnderElections = (sizes: Sizes, differences: Differences = {}): SharedParts =>
  kvOnLog(sizes, {
    clientOptions: { retry: [80, 160], timeout: 2_000 },
    faults: electionStorm(),
    ...differences,
  })
