/** The options of `maelstrom test`, as the parameters of a scenario. They have the names of the options, so a failure file shows its command line. */
import type { Parameters } from 'seedbed'
import { quoted, quotedPath } from '../output/quoted.js'

/** The parameters and their defaults. An empty text means that the option was not given. */
export const DEFAULTS = {
  workload: 'echo',
  'node-count': 5,
  nodes: '',
  'time-limit': 60,
  rate: 5,
  concurrency: '1n',
  nemesis: '',
  'nemesis-interval': 10,
  latency: 0,
  'latency-dist': 'constant',
  topology: 'grid',
  availability: '',
  'consistency-models': 'strict-serializable',
  'key-count': 4,
  'max-txn-length': 4,
  'max-writes-per-key': 16,
  'max-requests': 200,
  /** The arguments of the program, as JSON. */
  args: '[]',
}

export type Given = Readonly<typeof DEFAULTS>

/** The time for which Maelstrom's clients wait for an answer, ms. */
export const TIMEOUT = 5000
/** The time that Maelstrom gives nodes to agree after the last request, ms. */
export const SETTLE = 10_000

/** The faults for `--nemesis`. Maelstrom has only the first. */
export const FAULTS = [
  'partition',
  'loss',
  'latency',
  'duplicate',
  'reorder',
  'pause',
  'crash',
  'clocks',
] as const

/** Returns the number of requests that `--rate` and `--time-limit` ask for. */
export const allRequests = (given: Given): number => Math.ceil(given.rate * given['time-limit'])

/** Returns the command that runs a program with these parameters and further options. */
export function commandFor(program: string, parameters: Parameters, more: string): string {
  const { args, workload, ...given } = { ...DEFAULTS, ...parameters }
  const options = Object.entries(given)
    .filter(
      ([name, value]) => value !== DEFAULTS[name as keyof Given] || (name === 'node-count' && !given.nodes),
    )
    .map(([name, value]) => `--${name} ${quoted(String(value))}`)
  const words = (JSON.parse(args) as string[]).map((word) => quoted(word))
  const rest = words.length === 0 ? [] : ['--', ...words]
  return ['npx seedbed maelstrom', quotedPath(program), `-w ${workload}`, ...options, more, ...rest].join(' ')
}
