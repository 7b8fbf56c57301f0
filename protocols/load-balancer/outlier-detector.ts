import { checkWholeNumber } from '../replicated-log/replicated-log.js'
import type { Env, NodeId } from 'seedbed'
import { positive } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readOptions } from '../common/read-options.js'
import { withInputErrors } from '../common/ready-factory.js'

/** The conditions for judging hosts by their rates. @internal */
export interface RateJudgement {
  /** The smallest number of hosts that can be judged. */
  readonly hosts: number
  /** The smallest number of answers of a host since the last sweep. */
  readonly requests: number
}

/** Options of `OutlierDetector`; the defaults are Envoy's. Times in ms. @public */
export interface OutlierOptions {
  /** The number of failures in a row after which a host is ejected. Default: 5. */
  readonly consecutiveFailures?: number
  /** The time between two sweeps. Default: 10,000. */
  readonly interval?: number
  /** How long a host is ejected the first time. The n-th ejection in a row lasts n times as long. Default: 30,000. */
  readonly baseEjection?: number
  /** The longest ejection. Default: 300,000. */
  readonly maxEjection?: number
  /**
   * The largest share of the hosts that may be ejected. With the default, a service with fewer than ten hosts never ejects any.
   * Default: 0.1.
   */
  readonly maxEjected?: number
  /** Whether one host may always be ejected, regardless of `maxEjected`. Default: false. */
  readonly alwaysEjectOne?: boolean
  /**
   * Ejects hosts whose success rate is more than `factor` standard deviations below the mean. Default: 5 hosts, 100 requests,
   * factor 1.9.
   */
  readonly successRate?: (RateJudgement & { readonly factor: number }) | false
  /** Ejects hosts whose share of failures reaches `limit`. Default: off; Envoy uses 5 hosts, 50 requests, limit 0.85. */
  readonly failurePercentage?: (RateJudgement & { readonly limit: number }) | false
}

export const OUTLIER_RULES: rule.OptionRules<OutlierOptions> = {
  consecutiveFailures: rule.number,
  interval: positive,
  baseEjection: positive,
  maxEjection: positive,
  maxEjected: rule.number,
  alwaysEjectOne: rule.boolean,
  successRate: rule.either(rule.object, rule.oneOf(false)),
  failurePercentage: rule.either(rule.object, rule.oneOf(false)),
}

/** Options with every default filled in. @internal */
export type OutlierSettings = Required<OutlierOptions>

/** Fills in the defaults. @throws RangeError when an option makes no sense. */
export function outlierSettings(options: OutlierOptions): OutlierSettings {
  const filled: OutlierSettings = {
    consecutiveFailures: 5,
    interval: 10_000,
    baseEjection: 30_000,
    maxEjection: 300_000,
    maxEjected: 0.1,
    alwaysEjectOne: false,
    successRate: { hosts: 5, requests: 100, factor: 1.9 },
    failurePercentage: false,
    ...options,
  }
  checkWholeNumber('consecutiveFailures', filled.consecutiveFailures, 1)
  for (const name of ['interval', 'baseEjection', 'maxEjection'] as const)
    if (!(filled[name] > 0 && filled[name] < Infinity))
      throw new RangeError(`${name} is ${filled[name]}; it must be above 0`)
  if (!(filled.maxEjected >= 0 && filled.maxEjected <= 1))
    throw new RangeError(`maxEjected is ${filled.maxEjected}; it must be from 0 to 1`)
  return filled
}

/** Why a host was ejected. @internal */
export type EjectionCause = 'consecutive-failures' | 'success-rate' | 'failure-percentage'

/** Noted as `outlier` when the state of a host changes. @internal */
export type OutlierNote =
  | {
      readonly event: 'ejected'
      readonly host: NodeId
      readonly cause: EjectionCause
      /** The time by the monotonic clock of the node, ms. */
      readonly at: number
      readonly ejected: number
      readonly hosts: number
    }
  /** `returned`: the ejection is over. `left`: the host is no longer on the list. */
  | { readonly event: 'returned' | 'left'; readonly host: NodeId; readonly at: number }

/** The record of a host's answers. @internal */
export interface HostHealth {
  /** The number of failures in a row. */
  consecutive: number
  /** The time of the ejection, ms; undefined when the host is not ejected. */
  ejectedAt?: number
  /**
   * The number of ejections, minus the sweeps that found the host not ejected. The next ejection lasts this number plus one times
   * the base time.
   */
  ejections: number
  /** The answers since the last sweep, and the failures among them. */
  answered: number
  failed: number
}

/**
 * Ejects failing hosts for a while, like the outlier detection of Envoy. A host is ejected at once after several failures in a
 * row. Each sweep also ejects hosts that fail much more often than others. A host returns at the first sweep after its ejection
 * is over.
 * @public
 */
export class OutlierDetector {
  readonly settings: OutlierSettings
  protected readonly hosts = new Map<NodeId, HostHealth>()
  private nextSweep: number

  constructor(
    protected readonly env: Env,
    options: OutlierOptions = {},
  ) {
    const given = readOptions('OutlierDetector', options, OUTLIER_RULES, new.target !== OutlierDetector)
    this.settings = withInputErrors('OutlierDetector', () => outlierSettings(given))
    this.nextSweep = env.uptime() + this.settings.interval
  }

  /** Sets the list of hosts. Hosts that stay on it keep their record. */
  follow(ids: readonly NodeId[]): void {
    for (const id of [...this.hosts.keys()])
      if (!ids.includes(id)) {
        this.hosts.delete(id)
        this.note({ event: 'left', host: id, at: this.env.uptime() })
      }
    for (const id of ids)
      if (!this.hosts.has(id)) this.hosts.set(id, { consecutive: 0, ejections: 0, answered: 0, failed: 0 })
  }

  isEjected(id: NodeId): boolean {
    this.sweepWhenDue()
    return this.hosts.get(id)?.ejectedAt !== undefined
  }

  /** Records an answer, or a timeout as a failure. */
  answered(id: NodeId, failed: boolean): void {
    this.sweepWhenDue()
    const host = this.hosts.get(id)
    if (host === undefined) return
    host.answered++
    if (!failed) return this.succeeded(host)
    host.failed++
    if (++host.consecutive < this.settings.consecutiveFailures) return
    host.consecutive = 0
    this.eject(id, host, 'consecutive-failures', this.env.uptime())
  }

  protected succeeded(host: HostHealth): void {
    host.consecutive = 0
  }

  /** Returns whether one more host may be ejected. */
  protected mayEject(ejected: number, hosts: number): boolean {
    const { maxEjected, alwaysEjectOne } = this.settings
    return (ejected === 0 && alwaysEjectOne) || (ejected + 1) / hosts <= maxEjected
  }

  /** Returns how long a host is ejected after `ejections` ejections in a row, ms. */
  protected ejectionTime(ejections: number): number {
    const { baseEjection, maxEjection } = this.settings
    return Math.min(baseEjection * ejections, Math.max(baseEjection, maxEjection))
  }

  private eject(id: NodeId, host: HostHealth, cause: EjectionCause, at: number): void {
    const ejected = [...this.hosts.values()].filter(({ ejectedAt }) => ejectedAt !== undefined).length
    if (host.ejectedAt !== undefined || !this.mayEject(ejected, this.hosts.size)) return
    host.ejectedAt = at
    host.ejections++
    this.note({ event: 'ejected', host: id, cause, at, ejected: ejected + 1, hosts: this.hosts.size })
  }

  /** Runs all sweeps that are due. Late sweeps give the same result as punctual ones. */
  private sweepWhenDue(): void {
    for (const now = this.env.uptime(); this.nextSweep <= now; this.nextSweep += this.settings.interval)
      this.sweep(this.nextSweep)
  }

  private sweep(at: number): void {
    for (const [id, host] of this.hosts) {
      if (host.ejectedAt === undefined) host.ejections = Math.max(0, host.ejections - 1)
      else if (at >= host.ejectedAt + this.ejectionTime(host.ejections)) this.readmit(id, host, at)
    }
    this.ejectByRate(at)
    for (const host of this.hosts.values()) host.answered = host.failed = 0
  }

  private readmit(id: NodeId, host: HostHealth, at: number): void {
    host.ejectedAt = undefined
    host.consecutive = 0
    this.note({ event: 'returned', host: id, at })
  }

  private ejectByRate(at: number): void {
    const { successRate, failurePercentage } = this.settings
    const rated = (requests: number) => [...this.hosts].filter(([, { answered }]) => answered >= requests)
    const judged = successRate === false ? [] : rated(successRate.requests)
    if (successRate !== false && judged.length >= successRate.hosts) {
      const least = leastSuccessRate(
        judged.map(([, host]) => rateOf(host)),
        successRate.factor,
      )
      for (const [id, host] of judged) if (rateOf(host) < least) this.eject(id, host, 'success-rate', at)
    }
    const counted = failurePercentage === false ? [] : rated(failurePercentage.requests)
    if (failurePercentage !== false && counted.length >= failurePercentage.hosts)
      for (const [id, host] of counted)
        if (host.failed / host.answered >= failurePercentage.limit)
          this.eject(id, host, 'failure-percentage', at)
  }

  private note(note: OutlierNote): void {
    this.env.note('outlier', note)
  }
}

const rateOf = ({ answered, failed }: HostHealth): number => 1 - failed / answered

/**
 * Returns the success rate below which a host is an outlier: the mean minus `factor` standard deviations. With a factor of 1.9,
 * hosts that always fail are no outliers if they are more than 21.7 % of all hosts.
 * @public
 */
export function leastSuccessRate(rates: readonly number[], factor: number): number {
  const mean = rates.reduce((sum, rate) => sum + rate, 0) / rates.length
  const variance = rates.reduce((sum, rate) => sum + (rate - mean) ** 2, 0) / rates.length
  return mean - factor * Math.sqrt(variance)
}
