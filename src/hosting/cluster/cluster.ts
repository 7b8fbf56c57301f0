import { markAsProbe } from '../node/graph/guarded-imports.js'
import { InputError, invalidArgument, invalidValue } from '../../engine/input/index.js'
import type { HostEnv, ProcessFactory } from '../../engine/kernel/index.js'
import type { Servers } from '../../runs/scenario/index.js'
import { assertFunction } from '../../checks/check/return-values.js'
import { type ClusterMetadata, getClusterMetadata } from '../../engine/kernel/member-state.js'
import type { Makes, ProcessOf } from '../../runs/scenario/types.js'
import { isGo } from '../go/load.js'
import { callersFolder } from '../../tools/system/callers-folder.js'
import type { ProgramOptions } from '../machine/options.js'
import type { Running } from '../machine/program.js'
import { inNode } from '../node/runtime.js'
import { checkForward, optionsOfPrograms, prepared } from '../programs/options.js'
import { type ProgramFile, programs } from '../programs/programs.js'
import type { ClusterMember } from './cluster-member.js'
import { Member, type SharedMemberOptions } from './member.js'
import { hosting, hostingFunctions } from '../plug-in.js'
import { run, scenario } from 'seedbed'
import { addWorkerImport, logImports } from '../node/member-modules/import-log.js'
import { measureLoading } from '../node/member-modules/load-times.js'
import { type ReplaceOption, validateReplace } from '../node/graph/replacements.js'
import { onMachine } from '../../tools/system/paths.js'
import { declareVariables, SCENARIO } from '../../runs/secrets/variables.js'
import { rejectUnknownOptions } from '../programs/unknown-options.js'

interface MemberAddress {
  /** The member's host name, such as `n1`. */
  readonly name: string
  /** The member's IP address. */
  readonly host: string
  readonly port: number
  /** The IP address and port, such as `10.0.0.1:7000`. */
  readonly address: string
}

type ProgramsByName = Readonly<Record<string, ProgramFile>>

/** A value for all members, or a function that returns it for one. `peers` are the other members. */
type PerMember<T> = T | ((member: MemberAddress & { readonly peers: readonly MemberAddress[] }) => T)

/** Options of `cluster`. It also accepts the `ProgramOptions` for running a single program. @public */
export interface ClusterOptions<V extends object = object> extends Omit<
  ProgramOptions,
  'args' | 'env' | 'files'
> {
  /** The number of members, at most 100. Default: 3. */
  readonly count?: number
  /** The names of the members, instead of `count`. Default: n1, n2, … */
  readonly names?: readonly string[]
  /** The port in the addresses of members. Default: 7000. */
  readonly port?: number
  /**
   * Extracts the state that checks see from a member's exports, or from the object that its start function returned. It is called after
   * each event. A leader should have `role: 'leader'`. While the member is starting, the function may throw or return undefined.
   * Default: the object that the start function returned. For a program file without `view`, checks can still read its exports, but the
   * search for bugs and the failure reports see no state.
   */
  readonly view?: (exports: any) => V | undefined
  /**
   * The number of members with which the cluster must recover. The others may stay partitioned after the faults.
   * Default: all members recover in each seed, and a test is undecided if three or more do not also recover with a bare majority.
   */
  readonly quorum?: number
  /**
   * Servers that run next to the members, by name, as for `programs`: `{ cache: redis(), bank: Bank }`. If a function starts the members,
   * this may instead be another `cluster`, such as storage nodes behind gateways. Default: none.
   */
  readonly beside?: Readonly<Record<string, ProgramFile>>
  readonly args?: PerMember<ProgramOptions['args']>
  /** Environment variables in addition to `NAME`, `HOST`, `PORT`, `ADDRESS`, `PEERS` and `PEER_NAMES`. */
  readonly env?: PerMember<ProgramOptions['env']>
  readonly files?: PerMember<ProgramOptions['files']>
}

/** The options that apply only when members are loaded from a file. */
const FILE_ONLY_OPTIONS = ['cwd', 'preload', 'envFile', 'valuesFrom'] as const

/** The options of a cluster with a start function. `I` is the instance that the function returns. */
interface MemberStartOptions<I, V, Name, B> extends Omit<
  ClusterOptions,
  'view' | 'names' | 'beside' | 'replace'
> {
  /**
   * Modules to load instead of others, as in `ProgramOptions`. In `cluster(function)`, a value may also be an imported module without
   * state, which all members then share: `{ zod }`.
   */
  readonly replace?: ReplaceOption
  readonly names?: readonly Name[]
  readonly view?: (instance: I) => V | undefined
  readonly beside?: B
  /** The number of members at the beginning of a run. The others can join later, as with `scaling`. Default: all. */
  readonly initial?: number
  /**
   * The names of the code versions for upgrades, oldest first. Members start with the first, and `deployment` installs the others.
   * Default: none.
   */
  readonly versions?: readonly string[]
  /**
   * Returns a short label for a message of `send`, or for a request or response of `call`, such as `vote, term 2`. Only reports use it, and it
   * must have no side effects. Default, and if it returns undefined: the kind of the message and the fields that differ from other messages.
   */
  readonly toLabel?: (message: any) => string | undefined
}

type AdditionalServers = ProgramsByName | Servers

type AdditionalNodes<B> = B extends { readonly count: number; readonly process: ProcessFactory }
  ? B extends { readonly '~members'?: infer N }
    ? N
    : unknown
  : { [K in keyof B]: B[K] extends ProcessFactory ? ProcessOf<B[K]> : any }

/** `Servers` whose processes have the types in `N`. `~members` exists only at compile time. */
type ServersWithNodeTypes<N> = Servers<ProcessFactory & Makes<{ '~nodes': N }>> & { readonly '~members'?: N }

type ClusterServers<I, V, Name extends string, B> = ServersWithNodeTypes<
  Record<Name, { readonly view: V; readonly exports: I }> & AdditionalNodes<B>
>

const CLUSTER_OPTIONS: Record<keyof ClusterOptions | 'start' | 'initial' | 'versions' | 'toLabel', true> = {
  ...optionsOfPrograms,
  initial: true,
  versions: true,
  toLabel: true,
  count: true,
  names: true,
  port: true,
  start: true,
  view: true,
  quorum: true,
  beside: true,
}

const START_FUNCTION_OPTIONS = Object.fromEntries(
  Object.entries(CLUSTER_OPTIONS).filter(([name]) => ![...FILE_ONLY_OPTIONS, 'start'].includes(name)),
)

/**
 * Runs your own classes as the servers n1, n2, … `start` runs whenever a member starts or restarts, and returns its instance. All code that it
 * starts uses the member's simulated timers, clocks, random numbers, files and sockets. A crash drops the instance.
 *
 * With `loadModule`, each start gets its own copy of a module. Modules that the test imports statically are shared by all members, and
 * the test fails if a variable of such a module carries data between them.
 *
 * @throws InputError when an option is unknown or invalid
 *
 * @example
 * ```ts
 * import { run, scenario } from 'seedbed'
 * import { cluster } from 'seedbed/node'
 * const servers = cluster(({ peers, send, onMessage }) => {
 *   const heard = new Set()
 *   onMessage((_message, from) => heard.add(from))
 *   setInterval(() => peers.forEach((peer) => send(peer, 'alive')), 50 + 50 * Math.random())
 *   return { heard }
 * })
 * const { verdict } = await run(scenario({ name: 'heartbeats', servers, duration: 500, checks: [] }), { seed: 1 })
 * verdict // => 'pass'
 * ```
 * @public
 */
export function cluster<
  I,
  V = Awaited<I>,
  const Name extends string = `n${number}`,
  B extends AdditionalServers = Record<never, never>,
>(
  start: (member: ClusterMember) => I,
  options?: Omit<MemberStartOptions<Awaited<I>, V, Name, B>, (typeof FILE_ONLY_OPTIONS)[number]>,
): ClusterServers<Awaited<I>, V, Name, B>
/**
 * Runs your own classes as servers, like `cluster(start)`. Each start of a member loads a fresh copy of `file` and its imports, and passes the exports to `start`.
 *
 * @param file - relative to the calling file
 * @throws InputError when the file does not exist, or an option is unknown or invalid
 * @public
 */
export function cluster<
  I,
  V = Awaited<I>,
  const Name extends string = `n${number}`,
  B extends AdditionalServers = Record<never, never>,
>(
  file: string | URL,
  options: { readonly start: (member: ClusterMember, exports: any) => I } & MemberStartOptions<
    Awaited<I>,
    V,
    Name,
    B
  >,
): ClusterServers<Awaited<I>, V, Name, B>
/**
 * Runs one program as the servers n1, n2, … Each gets its own `NAME`, `HOST`, `PORT` and `ADDRESS` as environment variables. `PEERS` and `PEER_NAMES` list the
 * addresses and names of the others, with commas.
 *
 * @param file - relative to the calling file
 * @throws InputError when the file does not exist, or an option is unknown or invalid
 *
 * @example
 * ```typescript
 * import { cluster } from 'seedbed/node'
 * const servers = cluster('./member.js', { count: 5, view: ({ raft }) => ({ role: raft.state, term: raft.term }) })
 * ```
 * @public
 */
export function cluster<V extends object = any>(
  file: string | URL,
  options?: ClusterOptions<V>,
): Servers<ProcessFactory & Makes<{ readonly view: V; readonly exports: any }>>
export function cluster(
  code: string | URL | NonNullable<SharedMemberOptions['start']>,
  options: MemberStartOptions<any, any, string, AdditionalServers> &
    Partial<Pick<SharedMemberOptions, 'start'>> = {},
): Servers {
  const isFunction = typeof code === 'function'
  if (!isFunction && typeof code !== 'string' && !('href' in Object(code)))
    throw invalidArgument(
      'cluster',
      'the first argument',
      'a function that creates a member, or a file path',
      code,
    )
  rejectUnknownOptions('cluster', options, isFunction ? START_FUNCTION_OPTIONS : CLUSTER_OPTIONS)
  const { count: _count, names: _names, start, port = 7000, view, quorum, beside: _beside, ...rest } = options
  const { args, env, files, initial, versions, toLabel, ...common } = rest as typeof rest &
    Pick<ProgramOptions, 'replace'>
  validateReplace('cluster', options.replace, isFunction)
  checkIntegerOption('port', port, 65_535)
  const names = resolveMemberNames(options)
  const { inner, mark, others } = splitAdditionalServers(options.beside)
  checkClusterOptions(options, names, [...Object.keys(inner), ...Object.keys(others)])
  const role: SharedMemberOptions = {
    names,
    initial,
    quorum,
    versions,
    view,
    toLabel,
    start: isFunction ? code : start,
  }
  checkLifecycleOptions(role)
  checkLabelOption(role)
  const all = names.map((name, i): MemberAddress => {
    const host = `10.0.0.${Object.keys(inner).length + i + 1}`
    return { name, host, port, address: `${host}:${port}` }
  })
  const folder = callersFolder()
  const processes = all.map((own) => {
    const peers = all.filter((peer) => peer !== own)
    const valueOf = <T extends object>(given: PerMember<T | undefined>): T | undefined =>
      typeof given === 'function' ? given({ ...own, peers }) : given
    const settings = {
      args: (valueOf(args) ?? []).map(String),
      files: valueOf(files) ?? {},
      env: { ...createMemberEnv(own, peers), ...valueOf(env) },
    }
    declareVariables(Object.entries(settings.env), SCENARIO)
    const program = isFunction
      ? inNode({ ...common, ...settings, sharesModules: true, replaceFrom: folder })
      : checkGoOptions(prepared('cluster', code, folder, common, settings), role)
    const factory = (machine: HostEnv): Member => new Member(machine, program, role)
    return [own.name, (isFunction ? hostingFunctions : hosting)(factory)] as const
  })
  const { quorum: _all, ...servers } = programs({ ...inner, ...Object.fromEntries(processes), ...others })
  const cluster = buildClusterMetadata(role, options.replace, mark)
  const { members } = cluster
  Object.assign(servers.process, { cluster })
  return {
    ...servers,
    // Beside other servers, the quorum applies only to its role.
    ...(quorum !== undefined && servers.count === names.length && { quorum }),
    groups: { members },
    sameFile: [names, ...(servers.sameFile ?? [])],
  }
}

/** Returns the metadata of a `cluster()` call: its own members and callbacks, appended to those of the nested cluster `inner`, if any. */
function buildClusterMetadata(
  { view, start, toLabel: _toLabel, ...role }: SharedMemberOptions,
  replace: ReplaceOption = {},
  inner: Partial<ClusterMetadata> = {},
): ClusterMetadata {
  const { members = [], roles = [], views = [], starts = [] } = inner
  const shared = Object.entries(replace).filter(
    (entry): entry is [string, object] => typeof entry[1] !== 'string',
  )
  return {
    members: [...members, ...role.names],
    roles: [...roles, role],
    views: views.concat(view ?? []),
    logImports,
    addWorkerImport,
    loadPristine,
    measureLoading,
    sharedModules: { ...inner.sharedModules, ...Object.fromEntries(shared) },
    hasView: view !== undefined,
    starts: starts.concat(start ?? []),
  }
}

function checkLabelOption({ start, toLabel }: SharedMemberOptions): void {
  if (toLabel !== undefined) assertFunction('cluster.toLabel', toLabel, '({ type }) => NAMES[type]')
  if (start === undefined && toLabel !== undefined)
    throw new InputError(
      'cluster.toLabel',
      'labels the messages of send and call, which need a function that starts each member. For sockets, use network.decode of the scenario',
    )
}

function checkLifecycleOptions({ names, initial, quorum, versions, start }: SharedMemberOptions): void {
  if (start === undefined && (initial ?? versions) !== undefined)
    throw new InputError(
      `cluster.${initial === undefined ? 'versions' : 'initial'}`,
      'needs a function that starts each member, as in cluster(start, options)',
    )
  if (initial !== undefined) checkIntegerOption('initial', initial, names.length)
  if (initial !== undefined && quorum !== undefined)
    throw new InputError(
      'cluster.quorum',
      'cannot be used with initial, because the number of members changes',
    )
  if (versions === undefined) return
  const isList = Array.isArray(versions) && versions.every((name) => typeof name === 'string')
  if (!isList || versions.length < 2 || new Set(versions).size < versions.length)
    throw invalidValue(
      'cluster.versions',
      'an array of two or more different names, such as ["old", "new"]',
      versions,
    )
}

async function loadPristine(files: readonly string[]): Promise<Map<string, unknown>[]> {
  const copies: Map<string, unknown>[] = []
  const start = async ({ loadModule }: ClusterMember): Promise<void> => {
    const copy = new Map<string, unknown>()
    copies.push(copy)
    markAsProbe()
    for (const file of files) copy.set(file, await loadModule(onMachine(file)).catch(() => undefined))
  }
  const servers = cluster(start, { count: 1 })
  for (const [seed, startDate] of ['2030-01-01', '2031-02-02T02:02Z'].entries())
    await run(scenario({ name: 'modules', servers, duration: 2, startDate, checks: [] }), {
      seed,
      quiet: true,
    })
  return copies
}

function resolveMemberNames({ count, names }: Pick<ClusterOptions, 'count' | 'names'>): readonly string[] {
  if (names === undefined) {
    checkIntegerOption('count', count === undefined ? 3 : count, 100)
    return Array.from({ length: count ?? 3 }, (_, i) => `n${i + 1}`)
  }
  if (count !== undefined) throw new InputError('cluster.count', 'cannot be used with names')
  const isList = Array.isArray(names) && names.every((name) => typeof name === 'string')
  if (isList && names.length >= 1 && names.length <= 100 && new Set(names).size === names.length) return names
  throw invalidValue('cluster.names', 'an array of 1 to 100 different strings', names)
}

/**
 * Splits a cluster's extra servers (the `beside` option) into a nested cluster and other servers. The caller lists a nested cluster's
 * members first, so that they keep the IP addresses that they were already given.
 */
function splitAdditionalServers(beside: AdditionalServers = {}): {
  inner: ProgramsByName
  mark?: ClusterMetadata
  others: ProgramsByName
} {
  const { process } = beside as Partial<Servers>
  const mark = typeof process === 'function' ? getClusterMetadata(process) : undefined
  if (mark === undefined) return { inner: {}, others: beside as ProgramsByName }
  return { inner: (process as unknown as { readonly processes: ProgramsByName }).processes, mark, others: {} }
}

function checkGoOptions(
  program: Running & { readonly file: string },
  { view, start }: SharedMemberOptions,
): Running {
  if (!isGo(program.file) || (view ?? start) === undefined) return program
  const [field, what] = view === undefined ? ['start', 'function'] : ['view', 'view']
  throw new InputError(`cluster.${field}`, `a Go program has no exports to read; leave the ${what} out`)
}

const createMemberEnv = (
  { name, host, port, address }: MemberAddress,
  peers: readonly MemberAddress[],
): Record<string, string> => ({
  NAME: name,
  HOST: host,
  PORT: String(port),
  ADDRESS: address,
  PEERS: peers.map((peer) => peer.address).join(),
  PEER_NAMES: peers.map((peer) => peer.name).join(),
})

function checkIntegerOption(name: string, value: number, most: number): void {
  if (!Number.isInteger(value) || value < 1 || value > most)
    throw invalidValue(`cluster.${name}`, `an integer from 1 to ${most}`, value)
}

function checkClusterOptions(
  {
    view,
    start,
    names,
    quorum,
    forward = {},
  }: MemberStartOptions<any, any, string, AdditionalServers> & Partial<Pick<SharedMemberOptions, 'start'>>,
  members: readonly string[],
  others: readonly string[],
): void {
  checkForward('cluster', { forward }, [...members, ...others])
  if (view !== undefined && typeof view !== 'function')
    throw invalidValue('cluster.view', "a function that returns a member's state", view)
  if (start !== undefined)
    assertFunction('cluster.start', start, '(member, { Server }) => new Server(member)')
  const taken = others.find((name) => (names === undefined ? /^n\d+$/.test(name) : members.includes(name)))
  if (taken !== undefined)
    throw new InputError(
      `cluster.beside.${taken}`,
      `names such as ${members[0]} belong to members; take another one`,
    )
  if (quorum !== undefined) checkIntegerOption('quorum', quorum, members.length)
}
