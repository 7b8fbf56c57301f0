/** The options of `maelstrom test`, as the parameters of a scenario. They have the names of the options, so a failure file shows its command line. */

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
export const allRequests = (given: Given): number => Math.ceil(given.rate * given['time-limit'] - 1e-9)
