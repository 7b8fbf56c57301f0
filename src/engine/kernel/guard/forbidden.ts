import { loadBuiltinModule } from './host.js'

/** A nondeterministic function, which handlers must not call. */
export interface ForbiddenFunction {
  readonly holder: Record<string, unknown>
  readonly key: string
  /** The function's qualified name for error messages, such as `Math.random`. */
  readonly call: string
  readonly instead: string
}

const RANDOM_ADVICE = "draw from env.random('…')"
export const CLOCK_ADVICE = 'ask env.now()'
const TIMER_ADVICE = 'use env.setTimer(name, ms) or env.sleep(ms)'
const NETWORK_ADVICE = 'use env.send or env.call'

/** The error hint for when code under test reaches a real Node function instead of its simulated replacement. */
export const IMPORT_ORDER_ADVICE =
  "a module may have saved this function before seedbed replaced it. Import 'seedbed/node' before that module, or let each member load it: cluster(file, { start })"

/** The error hint for a handler that uses Node's clocks, timers or random numbers instead of `env`. */
export const USE_CLUSTER_ADVICE =
  "to run such code unchanged, start it with cluster of 'seedbed/node': servers: cluster(({ id, peers, send, onMessage }) => new YourServer(…))"

/** The nondeterministic functions, as [owning object (a global path or a `node:` module), function names, what to use instead]. */
const FORBIDDEN_FUNCTIONS: readonly (readonly [path: string, keys: readonly string[], instead: string])[] = [
  ['Math', ['random'], RANDOM_ADVICE],
  ['performance', ['now'], CLOCK_ADVICE],
  [
    'Temporal.Now',
    ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'],
    CLOCK_ADVICE,
  ],
  ['process', ['hrtime', 'uptime'], CLOCK_ADVICE],
  ['process.hrtime', ['bigint'], CLOCK_ADVICE],
  [
    '',
    ['setTimeout', 'setInterval', 'setImmediate', 'requestAnimationFrame', 'requestIdleCallback'],
    TIMER_ADVICE,
  ],
  ['crypto', ['getRandomValues', 'randomUUID'], RANDOM_ADVICE],
  [
    'node:crypto',
    ['randomBytes', 'randomInt', 'randomUUID', 'randomFillSync', 'getRandomValues'],
    RANDOM_ADVICE,
  ],
  ['node:crypto', ['randomUUIDv7'], RANDOM_ADVICE],
  ['', ['fetch', 'XMLHttpRequest', 'WebSocket', 'EventSource'], NETWORK_ADVICE],
  ['Bun', ['sleep'], TIMER_ADVICE],
  ['Bun', ['nanoseconds'], CLOCK_ADVICE],
  ['Bun', ['randomUUIDv7'], RANDOM_ADVICE],
]

/** Returns the nondeterministic functions that exist in this runtime. */
export function listForbiddenFunctions(): ForbiddenFunction[] {
  return FORBIDDEN_FUNCTIONS.flatMap(([path, keys, instead]) => {
    const holder = resolveGlobalPath(path)
    if (holder === undefined) return []
    const name = path.replace(/^node:/, '')
    return keys
      .filter((key) => typeof holder[key] === 'function')
      .map((key) => ({ holder, key, call: `${name === '' ? '' : `${name}.`}${key}`, instead }))
  })
}

function resolveGlobalPath(path: string): Record<string, unknown> | undefined {
  if (path.startsWith('node:')) return loadBuiltinModule(path)
  let found: unknown = globalThis
  for (const key of path.split('.')) {
    if (key !== '') found = (found as Record<string, unknown> | undefined)?.[key]
  }
  return found as Record<string, unknown> | undefined
}
