import {
  always,
  type Check,
  ensure,
  eventually,
  invariant,
  leadsTo,
  never,
  settles,
  type NodeView,
  type LivenessOptions,
  type Moment,
  type Predicate,
} from '../../checks/check/index.js'
import { DefinitionSite } from '../../checks/check/definition-site.js'
import type { CallOptions, Env, ProcessFactory } from '../../engine/kernel/index.js'
import { callers, type CallersOptions, type CallersWorkloadOptions } from './callers.js'
import type { Clients, Servers } from './options.js'
import { services } from './services.js'
import type {
  ServeRequest,
  ProcessAt,
  KnownName,
  Makes,
  NameOf,
  NodesOf,
  ReplyTo,
  HandlerInput,
} from './types.js'

/**
 * An `Env` that is typed by the other nodes. `send` accepts only what the target's `receive` takes, and `call` has the types of the target's `serve`.
 *
 * @typeParam N - the processes by the names of their nodes, such as `{ shop: Shop; bank: Bank }` or `Record<string, Member>`
 * @public
 */
export interface EnvOf<N> extends Omit<Env, 'send' | 'call'> {
  send<To extends string>(
    to: KnownName<To, NameOf<N>>,
    message: HandlerInput<ProcessAt<N, To>, 'receive'>,
  ): void
  call<
    To extends string,
    Q extends HandlerInput<ProcessAt<N, To>, 'serve'> = HandlerInput<ProcessAt<N, To>, 'serve'>,
  >(
    to: KnownName<To, NameOf<N>>,
    request: ServeRequest<ProcessAt<N, To>, Q>,
    options: CallOptions,
  ): Promise<ReplyTo<ProcessAt<N, To>, Q>>
}

/** `services`, `callers` and the check builders, typed for servers with the processes `N`. These checks see only servers. @public */
export interface Typed<N> {
  readonly services: (processes: {
    readonly [K in keyof N]: (new (env: never) => N[K]) | ((env: any) => N[K])
  }) => Servers<ProcessFactory & Makes<{ '~nodes': N }>>
  readonly callers: <To extends NameOf<N>>(
    server: To | readonly To[],
    options: CallersOptions<HandlerInput<N[To], 'serve'>> | CallersWorkloadOptions,
  ) => Clients<ProcessFactory & Makes<{ '~calls': To }>>
  readonly ensure: <M>(
    name: string,
    condition: (servers: { readonly [K in keyof N]: N[K] }, memory: M) => boolean | string,
    options?: { readonly memory?: () => M },
  ) => Check
  readonly settles: <M>(
    name: string,
    condition: (servers: { readonly [K in keyof N]: N[K] }, memory: M) => boolean | string,
    options: LivenessOptions & { readonly within: number; readonly memory?: () => M },
  ) => Check
  readonly invariant: typeof invariant<N[keyof N]>
  readonly always: typeof always<N[keyof N]>
  readonly never: typeof never<N[keyof N]>
  readonly eventually: typeof eventually<N[keyof N]>
  readonly leadsTo: typeof leadsTo<N[keyof N]>
}

/**
 * Returns `callers`, `ensure` and other functions with the types of these servers. The compiler then knows their names, fields and requests.
 * Without an argument, give the processes by name: `typed<{ shop: Shop; bank: Bank }>()`.
 *
 * @example
 * ```ts
 * import { services, typed } from 'seedbed'
 * const servers = services({ shop: () => ({ stock: 3, start() {} }) })
 * const { ensure } = typed(servers)
 * ensure('in-stock', ({ shop }) => shop.stock >= 0).name // => 'in-stock'
 * ```
 * @public
 */
export function typed<N extends object>(): Typed<N>
export function typed<F extends ProcessFactory, Name extends string = `n${number}`>(
  servers: Servers<F, Name>,
): Typed<NodesOf<F, Name>>
export function typed(): Record<keyof Typed<unknown>, unknown> {
  return {
    services,
    callers,
    ensure,
    settles,
    invariant: (...[name, watch]: Parameters<typeof invariant>): Check => ({
      ...invariant(name, (run) => {
        const holds = watch(run)
        return typeof holds === 'function' ? (node) => (isServer(node) ? holds(node) : undefined) : holds
      }),
      origin: new DefinitionSite(watch),
    }),
    always: restrictToServers(always),
    never: restrictToServers(never),
    eventually: restrictToServers(eventually),
    leadsTo: restrictToServers(leadsTo),
  }
}

const isServer = ({ role }: NodeView): boolean => role === 'server'

/** Wraps a check builder, so that its predicates see only the servers in `moment.nodes`. */
function restrictToServers(make: (...given: any[]) => Check): (...given: unknown[]) => Check {
  const narrowed = (given: unknown): unknown =>
    typeof given === 'function'
      ? (moment: Moment) => (given as Predicate)({ ...moment, nodes: moment.nodes.filter(isServer) })
      : given
  return (...given) => ({ ...make(...given.map(narrowed)), origin: new DefinitionSite(...given) })
}
