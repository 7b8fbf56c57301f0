/** Checks the program and the options of `seedbed maelstrom`. */
import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { sep } from 'node:path'
import { type ConsistencyLevel, consistencyLevels } from '../../checks/check/transactions/anomaly.js'
import { InputError, formatValue, unknownWord, invalidValue } from '../../engine/input/index.js'
import { isGo } from '../go/load.js'
import { assertNames, type MaelstromTopology, type MaelstromWorkload, shapes } from './maelstrom.js'
import { workloads } from './workloads.js'
import { allRequests, FAULTS, type Given } from './parameters.js'

const MAX_NODES = 100
const MAX_CLIENTS = 500
const MAX_REQUESTS = 200_000

/** The checked options. Times are in ms. */
export interface Settings {
  readonly workload: MaelstromWorkload
  readonly nodes: readonly string[]
  readonly clients: number
  readonly duration: number
  /** The number of requests in a run. */
  readonly requests: number
  /** The share of the time during which clients send them. */
  readonly busy: number
  readonly faults: readonly (typeof FAULTS)[number][]
  readonly interval: number
  readonly latency: number
  readonly distribution: 'constant' | 'uniform' | 'exponential'
  readonly topology: MaelstromTopology
  /** The share of the requests that must succeed. */
  readonly availability: number
  readonly levels: readonly ConsistencyLevel[]
  readonly keys: number
  readonly steps: number
  readonly writesPerKey: number
  readonly args: readonly string[]
}

const listIn = (text: string): string[] => (text === '' ? [] : text.split(',').map((word) => word.trim()))

function oneOf<T extends string>(option: keyof Given, word: string, all: readonly T[], what: string): T {
  if (all.includes(word as T)) return word as T
  throw unknownWord(`--${option}`, word, all, what)
}

function within(option: keyof Given, value: number, least: number, most: number): number {
  if (value >= least && value <= most) return value
  throw invalidValue(`--${option}`, `a number from ${least} to ${most}`, value)
}

function whole(option: keyof Given, value: number, most: number): number {
  if (Number.isInteger(value) && value >= 1 && value <= most) return value
  throw invalidValue(`--${option}`, `an integer from 1 to ${most}`, value)
}

function nodesOf(given: Given): readonly string[] {
  if (given.nodes === '')
    return Array.from({ length: whole('node-count', given['node-count'], MAX_NODES) }, (_, i) => `n${i}`)
  const names = listIn(given.nodes)
  assertNames('--nodes', names)
  if (
    names.length > MAX_NODES ||
    names.some((name) => /^(lin-kv|seq-kv|lww-kv|lin-tso|client|server)$/.test(name))
  )
    throw new InputError(
      '--nodes',
      `expected at most ${MAX_NODES} names, and not that of a service, "client" or "server"`,
    )
  return names
}

function clientsOf(text: string, nodes: number): number {
  const [, digits, each] = /^(\d+)(n?)$/.exec(text) ?? []
  const count = Number(digits) * (each ? nodes : 1)
  if (count >= 1 && count <= MAX_CLIENTS) return count
  throw invalidValue(
    '--concurrency',
    `a number of clients from 1 to ${MAX_CLIENTS}, such as 10, or 2n for two at each node`,
    text,
  )
}

function availabilityOf(text: string): number {
  const share = text === 'total' ? 1 : Number(text)
  if (share >= 0 && share <= 1) return share
  throw new InputError('--availability', `${formatValue(text)} is neither "total" nor a number from 0 to 1`)
}

function argsOf(text: string): readonly string[] {
  const args: unknown = JSON.parse(text)
  if (Array.isArray(args) && args.every((word) => typeof word === 'string')) return args
  throw invalidValue('args', 'a JSON array of strings', text)
}

/** @throws InputError that names the option */
export function settingsOf(given: Given): Settings {
  const nodes = nodesOf(given)
  const duration = Math.round(1000 * within('time-limit', given['time-limit'], 1, 3600))
  within('rate', given.rate, 0.001, MAX_REQUESTS)
  const all = allRequests(given)
  if (all > MAX_REQUESTS)
    throw new InputError(
      '--rate',
      `with this --time-limit, a run has ${all} requests; at most ${MAX_REQUESTS} are possible`,
    )
  const requests = Math.min(all, whole('max-requests', given['max-requests'], MAX_REQUESTS))
  const levels = given['consistency-models'].split(',').map((word) => word.trim())
  const distributions = ['constant', 'uniform', 'exponential'] as const
  return {
    workload: oneOf('workload', given.workload, Object.keys(workloads) as MaelstromWorkload[], 'a workload'),
    nodes,
    clients: clientsOf(given.concurrency, nodes.length),
    duration,
    requests,
    busy: requests / all,
    faults: listIn(given.nemesis).map((word) => oneOf('nemesis', word, FAULTS, 'a fault')),
    interval: 1000 * within('nemesis-interval', given['nemesis-interval'], 0.1, 3600),
    latency: within('latency', given.latency, 0, 60_000),
    distribution: oneOf('latency-dist', given['latency-dist'], distributions, 'a distribution'),
    topology: oneOf('topology', given.topology, Object.keys(shapes) as MaelstromTopology[], 'a topology'),
    availability: availabilityOf(given.availability),
    levels: [...new Set(levels)].map((word) =>
      oneOf('consistency-models', word, consistencyLevels, 'a model that seedbed checks'),
    ),
    keys: whole('key-count', given['key-count'], 1000),
    steps: whole('max-txn-length', given['max-txn-length'], 100),
    writesPerKey: whole('max-writes-per-key', given['max-writes-per-key'], 1_000_000),
    args: argsOf(given.args),
  }
}

/** The first bytes of executables of Linux, macOS and Windows, in hexadecimal. */
const NATIVE = /^(7f454c46|c[ef]faedfe|cafebabe|4d5a)/
const SUPPORTED =
  'seedbed runs a JavaScript or TypeScript file, the folder of a Go package, or a .wasm file built by Go'

/**
 * Returns the file or folder to run for a path.
 *
 * @throws InputError unless seedbed can run it
 */
export function runnable(path: string): string {
  const stat = existsSync(path) ? statSync(path) : undefined
  if (stat === undefined) throw new InputError('program', `there is no file or folder ${path}`)
  if (isGo(path)) return path
  if (stat.isDirectory()) {
    try {
      return createRequire(import.meta.url).resolve(path + sep)
    } catch {
      throw new InputError('program', `${path} has no Go files and no main file for Node; ${SUPPORTED}`)
    }
  }
  if (!stat.isFile()) throw new InputError('program', `${path} is not a file; ${SUPPORTED}`)
  if (/\.[cm]?[jt]s$/.test(path)) return path
  const head = headOf(path)
  if (/^#!.*\b(node|tsx|ts-node)\b/.test(head.toString())) return path
  const [line, other] = /^#!.*?[/\s](deno|bun)(?!\S).*/.exec(head.toString()) ?? []
  if (line !== undefined)
    throw new InputError(
      'program',
      `${path} begins with "${line}". seedbed runs programs for Node, not for ${other === 'deno' ? 'Deno' : 'Bun'}. If it uses only Node's modules, give it the extension .js or .ts`,
    )
  if (NATIVE.test(head.toString('hex')))
    throw new InputError(
      'program',
      `${path} is a native binary, which cannot run in a simulation. For a Go program, give the package's folder: seedbed builds it`,
    )
  throw new InputError('program', `${path} is not a supported program; ${SUPPORTED}`)
}

function headOf(file: string): Buffer {
  const descriptor = openSync(file, 'r')
  try {
    const bytes = Buffer.alloc(128)
    return bytes.subarray(0, readSync(descriptor, bytes))
  } finally {
    closeSync(descriptor)
  }
}
