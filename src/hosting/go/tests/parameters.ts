/** The parameters of the scenario of `seedbed go test`, as failure files store them. */
export const TEST_DEFAULTS = {
  /** The pattern for `-test.run`. */
  run: '',
  /** Further arguments of the test program, and its variables as NAME=VALUE. Both are lists in JSON. */
  args: '[]',
  env: '[]',
  tags: '',
  /** With 1, tests can use processes and Unix sockets. Failures that were stored without it need their former module. */
  processes: 0,
  /** The limit of virtual time, ms. */
  timeout: 600_000,
  /** The limit of work, in billions of steps. */
  steps: 10,
  /** The interval of the program's periodic work, and the longest delay of a goroutine, ms. */
  period: 0,
  longest: 0,
  /** The lines that start goroutines for one task, as a list in JSON. Only these goroutines and those of testers get long delays. */
  tasks: '[]',
  /** The number of delays after which there are no more. With 0, there is no limit. */
  delays: 0,
  /** The longest pause of the whole machine, ms. Above 0, pauses replace the delays. */
  pause: 0,
  /** The length of one stall of the test function, ms. Above 0, it replaces the delays. With `pause`, the whole machine stalls. */
  stall: 0,
  /** The number of times that the test function wakes up before this stall. */
  'stall-after': 0,
  /** The time before which all delays end, ms. With 0, there is no such time. */
  release: 0,
  /** With 1, packages of the product have delays even if a tester imports them. Failures that were stored without it replay only without them. */
  shared: 0,
  /** Patterns for files that have no delays, and for further files that have them. */
  spare: '',
  'delay-in': '',
}

/** The default of `-parallel`. Go's own is the number of processors, which is 1 in WebAssembly. */
export const PARALLEL = 8

export type TestParameters = Readonly<typeof TEST_DEFAULTS>
