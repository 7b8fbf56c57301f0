import { type Env, type NodeId, type ProcessFactory } from 'seedbed'
import { Context, type Remote, remote, Service } from 'seedbed/protocols/service'
import type { RegistryAgent } from './agent.js'
import type { CheckStatus, HealthCheck, ServiceDefinition } from './messages.js'
import { checkTimes, healthCheckSettings } from './options.js'
import { positive } from '../common/number-limits.js'
import * as rule from '../common/option-rules.js'
import { readyFactory } from '../common/ready-factory.js'

/** Options of a `Registration`. Times in ms. @public */
export interface RegistrationOptions {
  /** The agent of this node. */
  readonly agent: NodeId
  /** The time between two reports. It must be less than the time of a `ttl` check. Default: 100. */
  readonly every?: number
}

/**
 * Keeps an instance registered with the agent of its node. Return `run()` from the `start` of the instance's process. It reports
 * the status of the instance, and registers it again when the agent no longer knows it.
 *
 * @throws RangeError when an option makes no sense
 *
 * @example
 * ```ts
 * import type { Env } from 'seedbed'
 * import { Registration } from 'seedbed/protocols/registry'
 * import { Service } from 'seedbed/protocols/service'
 * class Web extends Service {
 *   readonly registration = new Registration(
 *     this.env,
 *     { id: 'web-1', service: 'web', address: this.env.id, check: { kind: 'probe' } },
 *     { agent: 'agent-1' },
 *   )
 *   start() {
 *     return this.registration.run()
 *   }
 *   health() {
 *     return 'passing'
 *   }
 * }
 * ```
 * @public
 */
export class Registration {
  /** The status that it reports. */
  status: CheckStatus = 'passing'
  /** Whether the instance should be registered. */
  wanted = true
  protected readonly agent: Remote<RegistryAgent>
  private readonly every: number

  constructor(
    protected readonly env: Env,
    readonly definition: ServiceDefinition,
    { agent, every = 100 }: RegistrationOptions,
  ) {
    checkTimes({ every })
    healthCheckSettings(definition)
    this.every = every
    this.agent = remote<RegistryAgent>(env, agent, { timeout: every })
  }

  /** Reports as long as the process lives. */
  async run(): Promise<void> {
    for (;;) {
      if (this.wanted) await this.report()
      await this.env.sleep(this.every)
    }
  }

  /**
   * Deregisters the instance, so that the registry need not detect its absence. Clients that know the instance may call it a
   * little longer.
   */
  async leave(): Promise<void> {
    this.wanted = false
    while (!this.wanted) {
      const left = await this.agent.deregister(this.definition, Context.background(this.env))
      if (left.ok || left.code === 'failed') return
      await this.env.sleep(this.every)
    }
  }

  private async report(): Promise<void> {
    const { definition, status } = this
    const reported = await this.agent.report({ id: definition.id, status }, Context.background(this.env))
    if (!reported.ok && reported.code === 'failed') await this.registerAgain()
  }

  /** Registers the instance, which its agent does not know. It may have left while its report was under way. */
  protected async registerAgain(): Promise<void> {
    if (this.wanted) await this.agent.register(this.definition, Context.background(this.env))
  }
}

/** Options of `registeredInstance`. @internal */
export interface RegisteredInstanceOptions {
  /** The name of the service. */
  readonly service: string
  /** The agent of its node. */
  readonly agent: NodeId
  readonly check: HealthCheck
}

const RULES: rule.OptionRules<RegisteredInstanceOptions> = {
  service: rule.required(rule.string),
  agent: rule.required(rule.string),
  check: rule.required(
    rule.objectOf<HealthCheck>({
      kind: rule.required(rule.string),
      every: positive,
      timeout: positive,
      successesBeforePassing: rule.integer(1),
      failuresBeforeCritical: rule.integer(1),
      deregisterAfter: positive,
    }),
  ),
}

/** An instance of a service that can leave and return. It answers each call with its own name. @internal */
export class RegisteredInstance extends Service {
  readonly registration: Registration

  constructor(env: Env, { service, agent, check }: RegisteredInstanceOptions) {
    super(env)
    this.registration = this.registrationOf({ id: env.id, service, address: env.id, check }, { agent })
  }

  protected registrationOf(definition: ServiceDefinition, options: RegistrationOptions): Registration {
    return new Registration(this.env, definition, options)
  }

  start(): Promise<void> {
    return this.registration.run()
  }

  /** Answers the probes of the agent. */
  health(): CheckStatus {
    return this.registration.status
  }

  greet(): string {
    return this.env.id
  }

  /** Carries out an operator's `leave`: deregisters the instance, and registers it again after `lasting` ms. */
  async operate(_command: string, { lasting }: { readonly lasting: number }): Promise<void> {
    await this.registration.leave()
    await this.env.sleep(lasting)
    this.registration.wanted = true
  }
}

/**
 * Makes an instance that registers itself, under the name of its node.
 *
 * @example
 * ```ts
 * import { registeredInstance } from './instance.js'
 * const web = registeredInstance({ service: 'web', agent: 'agent-1', check: { kind: 'ttl', every: 200 } })
 * ```
 * @internal
 */
export const registeredInstance = readyFactory(
  'registeredInstance',
  (
    options: RegisteredInstanceOptions,
    instance: typeof RegisteredInstance = RegisteredInstance,
  ): ProcessFactory => {
    const { service, check } = options
    healthCheckSettings({ id: service, service, address: service, check })
    return (env: Env) => new instance(env, options)
  },
  { options: RULES },
)
