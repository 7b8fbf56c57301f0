import { WITHOUT_STATE } from '../../checks/check/invariant.js'
import {
  InputError,
  invalidValue,
  rejectUnknownFields,
  formatValue,
  unknownWord,
} from '../../engine/input/index.js'
import { isNativePromise } from '../../engine/input/any-realm.js'
import type { ClientEnv, ClientProcess, HostEnv, NodeId, ProcessFactory } from '../../engine/kernel/index.js'
import { SERVER_CHOICE_KEY } from '../../runs/scenario/callers.js'
import type { Makes } from '../../runs/scenario/types.js'
import { isCurrentMember, ClusterRun } from './cluster-run.js'
import type { MemberCall, MemberReply } from './member-call.js'

/** Options of `memberClient`. @public */
export interface MemberClientOptions {
  /** The member method that the client calls for every request. Default: the field `f` of the request, such as `get` or `put`. */
  readonly call?: string
  /** The names of the members to call, such as `['gateway']`. Default: the members of the outermost `cluster` that has the method. */
  readonly among?: readonly string[]
  /**
   * Which members serve requests. With `leader`, a member whose state has a `role` other than leader is skipped. With `any`, each request
   * first goes to a random member, which also tests the leadership checks. Required if members have a role.
   */
  readonly at?: 'leader' | 'any'
  /** Returns whether an error from the member means that the request certainly had no effect. Default: always false. */
  readonly isRejected?: (error: {
    readonly name: string
    readonly message: string
    readonly code?: string | number
  }) => boolean
  /**
   * Returns whether a return value, such as `{ success: false }`, means that the request certainly had no effect. A method that returns
   * nothing has the result null. Default: always false.
   */
  readonly isRejectedResult?: (result: any, request: any) => boolean
  /** The timeout for finding a member that accepts the request, and for each response, ms. Default: 1000. */
  readonly timeout?: number
}

const MEMBER_CLIENT_OPTIONS: Record<keyof MemberClientOptions, true> = {
  call: true,
  among: true,
  at: true,
  isRejected: true,
  isRejectedResult: true,
  timeout: true,
}

/**
 * Returns a client process, for use with `callers`, that turns each request into a method call on a member of a `cluster`. If the member
 * rejects it, the client tries the next one. The operation ends as `ok` with the method's result, as `fail` if every attempt was
 * rejected, and as `info` (unknown) after any other error or a timeout.
 *
 * @throws InputError for an unknown or invalid option
 *
 * @example
 * ```ts
 * import { callers, kvWorkload } from 'seedbed'
 * import { memberClient } from 'seedbed/node'
 * callers(memberClient({ isRejected: ({ code }) => code === 'NOT_LEADER' }), { workload: kvWorkload() }).count // => 3
 * ```
 * @public
 */
export function memberClient(
  options?: MemberClientOptions & { readonly call?: undefined },
): ProcessFactory & Makes<{ '~members': true }>
/** Returns a client that passes every request to the method named by the `call` option. The compiler then accepts any request. @public */
export function memberClient(options?: MemberClientOptions): ProcessFactory
export function memberClient(options: MemberClientOptions = {}): ProcessFactory {
  rejectUnknownFields('memberClient', options, MEMBER_CLIENT_OPTIONS)
  const { call = '', among = [], at = 'leader', isRejected = () => false, timeout = 1000 } = options
  const { isRejectedResult = () => false } = options
  const check = (name: keyof MemberClientOptions, isValid: boolean, expected: string): void => {
    if (!isValid) throw invalidValue(`memberClient.${name}`, expected, options[name])
  }
  check('call', typeof call === 'string', 'the name of an exported function')
  check(
    'among',
    options.among === undefined || (Array.isArray(among) && among.length > 0),
    'a non-empty array of member names, such as ["gateway"]',
  )
  check('at', ['leader', 'any'].includes(at), '"leader" or "any"')
  check('isRejected', typeof isRejected === 'function', 'a function')
  check('isRejectedResult', typeof isRejectedResult === 'function', 'a function')
  check('timeout', Number.isFinite(timeout) && timeout > 0, 'a positive number of milliseconds')
  return (env: ClientEnv & HostEnv) => {
    const client = new MemberClient(env, {
      call,
      among,
      at: options.at,
      isRejected,
      isRejectedResult,
      timeout,
    })
    // Returns only the handlers, because reports would print the client's internal fields.
    return {
      [WITHOUT_STATE]: true,
      [SERVER_CHOICE_KEY]: client,
      invoke: client.invoke.bind(client),
      receive: client.receive.bind(client),
      timeout: client.timeout.bind(client),
    }
  }
}

/** Returns the members that a client may call. @throws InputError if `among` names another node */
function listCallableMembers(env: HostEnv, method: string, among: readonly NodeId[]): readonly NodeId[] {
  const run = ClusterRun.of(env)
  const servers = env.nodes('server')
  // Usually, all servers are current members of one cluster, so there is nothing to choose.
  const isOneCluster =
    run.members.size === servers.length && run.members.get(servers[0])?.names.length === servers.length
  if (among.length === 0 && isOneCluster && servers.every((id) => isCurrentMember(env, id))) return servers
  const all = servers.filter((id) => run.members.has(id) || !isCurrentMember(env, id) || /^n\d+$/.test(id))
  const unknown = among.find((id) => !all.includes(id))
  if (unknown !== undefined)
    throw Object.assign(unknownWord('memberClient.among', unknown, all, 'a member'), { isUnusable: true })
  const byDefault = (): readonly NodeId[] =>
    run.choosesByRole ? (run.frontRoleWith(method, servers) ?? []) : run.membersWith(method)
  const chosen = among.length > 0 ? among : byDefault()
  const members = chosen.length > 0 ? servers.filter((id) => chosen.includes(id)) : all
  const present = members.filter((id) => isCurrentMember(env, id))
  return present.length > 0 ? present : members
}

/** The client's operation in progress. */
interface PendingMemberRequest {
  readonly method: string
  readonly input: unknown
  readonly until: number
  /** The id of the call that awaits a response. */
  id?: number | undefined
  rejections: number
}

class MemberClient implements ClientProcess {
  /** Without names, only a story, a written plan or a takeover chooses the member. */
  readonly names: readonly NodeId[] = []
  private members: readonly NodeId[] = []
  private next = 0
  /** The member that gets the next request first. */
  private chosen: NodeId | undefined
  private operation: PendingMemberRequest | undefined

  constructor(
    private readonly env: ClientEnv & HostEnv,
    private readonly options: Required<Omit<MemberClientOptions, 'at'>> & {
      readonly at: MemberClientOptions['at']
    },
  ) {}

  get anyOf(): readonly NodeId[] {
    return this.members.length > 0 ? this.members : this.options.among
  }

  get hasGivenUp(): boolean {
    return this.operation === undefined
  }

  turnTo(member: NodeId): void {
    this.chosen = member
  }

  invoke(input: unknown): void {
    const { env, options, chosen } = this
    const method = options.call || (Object(input) as { readonly f?: unknown }).f
    const members = (this.members = listCallableMembers(env, String(method), options.among))
    if (members.length === 0)
      throw new InputError('memberClient', 'the servers of the scenario must be a cluster()')
    if (typeof method !== 'string')
      throw new InputError(
        'memberClient.call',
        `is needed, because the request ${formatValue(input)} has no field "f"`,
      )
    if (options.at === undefined) ClusterRun.of(env).defaultClients.add(env.id)
    // Sometimes starts at a random member. A client that always stayed with its leader would rarely expose a second, stale leader.
    const random = env.random('member')
    if (options.at === 'any' || random.chance(0.3)) this.next = random.int(0, members.length - 1)
    if (chosen !== undefined) {
      if (!members.includes(chosen)) this.members = [...members, chosen]
      this.next = this.members.indexOf(chosen)
      this.chosen = undefined
    }
    this.operation = { method, input, until: env.uptime() + options.timeout, rejections: 0 }
    this.send()
  }

  receive(reply: MemberReply, from: NodeId): void {
    const { env, operation } = this
    if (operation?.id !== reply.id) return
    operation.id = undefined
    env.cancelTimer('no answer')
    if ('result' in reply && !this.isRejection(reply.result, operation.input)) return env.ok(reply.result)
    this.next++
    if ('result' in reply) return this.tryNext(`${from} returned ${formatValue(reply.result)}`)
    if ('error' in reply)
      return this.options.isRejected(reply.error)
        ? this.tryNext(reply.error.message)
        : env.info(reply.error.message)
    this.tryNext(`${from} ${reply.refused}`)
  }

  timeout(name: string): void {
    if (name === 'try again') return this.send()
    this.operation = undefined
    const { members, options } = this
    this.env.info(`no answer from ${members[this.next++ % members.length]} within ${options.timeout} ms`)
  }

  /** @throws InputError if the user's `isRejectedResult` throws or is async. That is a mistake in the test, and no violation. */
  private isRejection(result: unknown, request: unknown): boolean {
    let problem = 'returned a promise'
    try {
      const isRejected: unknown = this.options.isRejectedResult(result, request)
      if (!isNativePromise(isRejected)) return Boolean(isRejected)
    } catch (error) {
      problem = `threw ${String(error)}`
    }
    const message = `must return true or false, but for the result ${formatValue(result)} it ${problem}`
    throw Object.assign(new InputError('memberClient.isRejectedResult', message), { isUnusable: true })
  }

  private tryNext(reason: string): void {
    const { env, operation, options } = this
    if (ClusterRun.of(env).choosesByRole)
      this.members = listCallableMembers(env, operation!.method, options.among)
    if (env.uptime() >= operation!.until) env.fail(reason)
    else if (++operation!.rejections % this.members.length > 0) this.send()
    else env.setTimer('try again', this.options.timeout / 8)
  }

  private send(): void {
    const { env, members, options } = this
    const { method, input } = this.operation!
    // Call ids are random, because a counter would repeat after the client restarts.
    const id = (this.operation!.id = env.random('call').int(0, 2 ** 31))
    const call: MemberCall = { type: 'member/call', id, method, input, needsLeader: options.at !== 'any' }
    env.send(members[this.next % members.length], call)
    env.setTimer('no answer', options.timeout)
  }
}
