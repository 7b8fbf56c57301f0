import { InputError, refuseUnknownFields, shown } from '../../../../engine/input/index.js'
import type { HostEnv, ProcessFactory } from '../../../../engine/kernel/index.js'
import type { Servers } from '../../../../runs/scenario/index.js'
import type { Makes } from '../../../../runs/scenario/types.js'
import { isGo } from '../../go/load.js'
import { callersFolder } from '../../../../tools/system/callers-folder.js'
import type { ProgramOptions } from '../../machine/options.js'
import { checkForward, optionsOfPrograms, prepared } from '../options.js'
import { type ProgramFile, programs } from '../programs.js'
import { Member } from './member.js'
import { hosting } from '../../../plug-in.js'

interface Peer {
  /** Its host name: n1, n2, … */
  readonly name: string
  /** Its IP address. */
  readonly host: string
  readonly port: number
  /** Such as `10.0.0.1:7000`. */
  readonly address: string
}

/** A value for all members, or a function that returns it for one. `peers` are the other members. */
type PerMember<T> = T | ((member: Peer & { readonly peers: readonly Peer[] }) => T)

/** Options of `cluster`, in addition to those of a program. @public */
export interface ClusterOptions<V extends object = object> extends Omit<
  ProgramOptions,
  'args' | 'env' | 'files'
> {
  /** The number of members, at most 100. Default: 3. */
  readonly count?: number
  /** The port in the addresses of members. Default: 7000. */
  readonly port?: number
  /**
   * Returns the state of a member from its exports, after each event. A leader has `role: 'leader'`. Until the member has a state, the function may throw or
   * return undefined. Default: checks read the exports, and the search and the reports know no state.
   */
  readonly view?: (exports: any) => V | undefined
  /** The number of members that must be enough for recovery. The others may stay cut off after the faults. Default: all. */
  readonly quorum?: number
  /** Further servers, as for `programs`: `{ cache: redis() }`. Default: none. */
  readonly beside?: Readonly<Record<string, ProgramFile>>
  readonly args?: PerMember<ProgramOptions['args']>
  /** Variables in addition to `NAME`, `HOST`, `PORT`, `ADDRESS`, `PEERS` and `PEER_NAMES`. */
  readonly env?: PerMember<ProgramOptions['env']>
  readonly files?: PerMember<ProgramOptions['files']>
}

const known = {
  ...optionsOfPrograms,
  count: true,
  port: true,
  view: true,
  quorum: true,
  beside: true,
} as const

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
export function cluster(file: string | URL, options: ClusterOptions = {}): Servers {
  refuseUnknownFields('cluster', options, known)
  const { count = 3, port = 7000, view, quorum, beside = {}, args, env, files, ...common } = options
  checkWhole('count', count, 100)
  checkWhole('port', port, 65_535)
  const all = Array.from({ length: count }, (_, i): Peer => ({
    name: `n${i + 1}`,
    host: `10.0.0.${i + 1}`,
    port,
    address: `10.0.0.${i + 1}:${port}`,
  }))
  const members = all.map(({ name }) => name)
  checkOthers(options, members)
  const folder = callersFolder()
  const processes = all.map((own) => {
    const peers = all.filter((peer) => peer !== own)
    const valueOf = <T extends object>(given: PerMember<T | undefined>): T | undefined =>
      typeof given === 'function' ? given({ ...own, peers }) : given
    const program = prepared('cluster', file, folder, common, {
      args: (valueOf(args) ?? []).map(String),
      files: valueOf(files) ?? {},
      env: { ...variablesOf(own, peers), ...valueOf(env) },
    })
    if (view !== undefined && isGo(program.file))
      throw new InputError('cluster.view', 'a Go program has no exports to read; leave the view out')
    return [own.name, hosting((machine: HostEnv) => new Member(machine, program, view))] as const
  })
  const servers = programs({ ...Object.fromEntries(processes), ...beside })
  Object.assign(servers.process, { cluster: { members, hasView: view !== undefined } })
  return {
    ...servers,
    ...(quorum !== undefined && { quorum }),
    groups: { members },
    sameFile: [members, ...(servers.sameFile ?? [])],
  }
}

const variablesOf = (
  { name, host, port, address }: Peer,
  peers: readonly Peer[],
): Record<string, string> => ({
  NAME: name,
  HOST: host,
  PORT: String(port),
  ADDRESS: address,
  PEERS: peers.map((peer) => peer.address).join(),
  PEER_NAMES: peers.map((peer) => peer.name).join(),
})

function checkWhole(name: string, value: number, most: number): void {
  if (!Number.isInteger(value) || value < 1 || value > most)
    throw new InputError(
      `cluster.${name}`,
      `found ${shown(value)}; expected a whole number from 1 to ${most}`,
    )
}

function checkOthers(
  { view, quorum, beside = {}, forward = {} }: ClusterOptions,
  members: readonly string[],
): void {
  const others = Object.keys(beside)
  checkForward('cluster', { forward }, [...members, ...others])
  if (view !== undefined && typeof view !== 'function')
    throw new InputError('cluster.view', `found ${shown(view)}; expected a function of a member's exports`)
  const taken = others.find((name) => /^n\d+$/.test(name))
  if (taken !== undefined)
    throw new InputError(`cluster.beside.${taken}`, 'names such as n1 belong to members; take another one')
  if (quorum === undefined) return
  checkWhole('quorum', quorum, members.length)
  if (others.length > 0)
    throw new InputError(
      'cluster.quorum',
      `cannot be used with beside, because ${others[0]} could stay cut off`,
    )
}
