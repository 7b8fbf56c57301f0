import type { NodeId } from 'seedbed'
import type { HealthCheck, ServiceDefinition } from './messages.js'
import { positive, retryRange } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'

/** Options of `registryCatalogue`. Times in ms; each default is a hundredth of that of Consul or Eureka. @public */
export interface RegistryCatalogueOptions {
  /** How long an agent counts as alive after its last message. Default: 900. */
  readonly lease?: number
  /** The time between two searches for agents whose lease is over. Default: 600. */
  readonly evictEvery?: number
  /**
   * Self-preservation: if the share of live agents is below this number, the catalogue assumes a fault of its own network and
   * removes no agent. Eureka uses 0.85. Default: 0, which switches it off.
   */
  readonly preserveBelow?: number
  /**
   * The time between two snapshots. After a crash the catalogue continues from the last one, with a lower index. Default: 500.
   */
  readonly snapshotEvery?: number
  /** How long DNS answers may be cached; 0 means not at all. Default: 0. */
  readonly ttl?: number
  /** How long the answer "no such service" may be cached. Default: 0. */
  readonly negativeTtl?: number
}

export const CATALOGUE_RULES: rule.OptionRules<RegistryCatalogueOptions> = {
  lease: positive,
  evictEvery: positive,
  preserveBelow: rule.number,
  snapshotEvery: positive,
  ttl: rule.number,
  negativeTtl: rule.number,
}

/** Options with every default filled in. @internal */
export type RegistryCatalogueSettings = Required<RegistryCatalogueOptions>

/** Options of `registryAgent`. Times in ms; each default is a hundredth of that of Consul or Eureka. @public */
export interface RegistryAgentOptions {
  /** The node of the catalogue. Default: `catalogue`. */
  readonly catalogue?: NodeId
  /** Instances that are registered from the start, as if from a file. Others register themselves. Default: none. */
  readonly services?: readonly ServiceDefinition[]
  /** The time between two renewals of the lease. Default: 300. */
  readonly renewEvery?: number
  /** The shortest time between two syncs. The longest is twice that, so that agents do not sync together. Default: 600. */
  readonly syncEvery?: number
  /** The range of the random pause before the next try when the catalogue has not answered. Default: 150 to 300. */
  readonly retry?: readonly [min: number, max: number]
  /** The time between two searches for instances that have been critical for too long. Default: 300. */
  readonly reapEvery?: number
  /** How long a request to the catalogue may take. Default: 100. */
  readonly timeout?: number
}

export const AGENT_RULES: rule.OptionRules<RegistryAgentOptions> = {
  catalogue: rule.string,
  services: rule.array,
  renewEvery: positive,
  syncEvery: positive,
  retry: retryRange,
  reapEvery: positive,
  timeout: positive,
}

/** Options with every default filled in. @internal */
export type RegistryAgentSettings = Required<RegistryAgentOptions>

/** The shortest time after which a critical instance may be deregistered, ms. */
const LEAST_DEREGISTER_AFTER = 600

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
export function registryCatalogueSettings(options: RegistryCatalogueOptions): RegistryCatalogueSettings {
  const filled = {
    lease: 900,
    evictEvery: 600,
    preserveBelow: 0,
    snapshotEvery: 500,
    ttl: 0,
    negativeTtl: 0,
    ...options,
  }
  const { lease, evictEvery, snapshotEvery, ttl, negativeTtl, preserveBelow } = filled
  checkTimes({ lease, evictEvery, snapshotEvery })
  checkTimes({ ttl, negativeTtl }, 0)
  if (!(preserveBelow >= 0 && preserveBelow < 1))
    throw new RangeError(`preserveBelow is ${preserveBelow}; it must be a share from 0 to below 1`)
  return filled
}

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
export function registryAgentSettings(options: RegistryAgentOptions): RegistryAgentSettings {
  const filled: RegistryAgentSettings = {
    catalogue: 'catalogue',
    services: [],
    renewEvery: 300,
    syncEvery: 600,
    retry: [150, 300],
    reapEvery: 300,
    timeout: 100,
    ...options,
  }
  const { renewEvery, syncEvery, reapEvery, timeout, retry, services } = filled
  checkTimes({ renewEvery, syncEvery, reapEvery, timeout, 'retry[0]': retry[0], 'retry[1]': retry[1] })
  for (const definition of services) healthCheckSettings(definition)
  return filled
}

/** Fills in the defaults of the check of an instance. @throws RangeError when the definition makes no sense. */
export function healthCheckSettings({ id, check, weight = 1 }: ServiceDefinition): Required<HealthCheck> {
  const filled = {
    every: 100,
    timeout: 100,
    successesBeforePassing: 1,
    failuresBeforeCritical: 1,
    deregisterAfter: Infinity,
    ...check,
  }
  const { kind, every, timeout, deregisterAfter } = filled
  if (kind !== 'probe' && kind !== 'ttl')
    throw new RangeError(
      `the check of ${id} is of the kind ${JSON.stringify(kind)}; it must be one of probe, ttl`,
    )
  checkTimes({ every, timeout })
  if (!(weight > 0 && weight < Infinity))
    throw new RangeError(`the weight of ${id} is ${weight}; it must be above 0`)
  if (!(deregisterAfter >= LEAST_DEREGISTER_AFTER))
    throw new RangeError(
      `deregisterAfter of ${id} is ${deregisterAfter}; it must be at least ${LEAST_DEREGISTER_AFTER} ms`,
    )
  return filled
}

/**
 * Checks that each time is a finite number of ms above 0, or of at least `least`.
 *
 * @throws RangeError when one is not
 */
export function checkTimes(times: Readonly<Record<string, number>>, least?: number): void {
  for (const [name, ms] of Object.entries(times))
    if (!((least === undefined ? ms > 0 : ms >= least) && ms < Infinity))
      throw new RangeError(
        `${name} is ${ms}; it must be a number of ms ${least === undefined ? 'above 0' : `from ${least} on`}`,
      )
}
