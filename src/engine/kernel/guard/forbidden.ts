import { builtinModule } from './host.js'

/** A nondeterministic function, which handlers must not call. */
export interface Forbidden {
  readonly holder: Record<string, unknown>
  readonly key: string
  /** The call as a program would write it. */
  readonly call: string
  readonly instead: string
}

const random = "draw from env.random('…')"
export const clock = 'ask env.now()'
const timer = 'use env.setTimer(name, ms) or env.sleep(ms)'
const network = 'use env.send or env.call'

/** The advice for a member of a cluster that calls a real function of Node. */
export const IMPORT_FIRST =
  "a module may have saved this function before seedbed replaced it. Import 'seedbed/node' before that module, or let each member load it: cluster(file, { start })"

/** The advice for a process that uses Node's clocks, timers or random numbers. */
export const RUN_UNCHANGED =
  "to run such code unchanged, start it with cluster of 'seedbed/node': servers: cluster(({ id, peers, send, onMessage }) => new YourServer(…))"

/** The forbidden functions: the path of their object from `globalThis`, their names, and the advice. `node:` marks a built-in module. */
const table: readonly (readonly [path: string, keys: readonly string[], instead: string])[] = [
  ['Math', ['random'], random],
  ['performance', ['now'], clock],
  [
    'Temporal.Now',
    ['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'],
    clock,
  ],
  ['process', ['hrtime', 'uptime'], clock],
  ['process.hrtime', ['bigint'], clock],
  ['', ['setTimeout', 'setInterval', 'setImmediate', 'requestAnimationFrame', 'requestIdleCallback'], timer],
  ['crypto', ['getRandomValues', 'randomUUID'], random],
  ['node:crypto', ['randomBytes', 'randomInt', 'randomUUID', 'randomFillSync', 'getRandomValues'], random],
  ['node:crypto', ['randomUUIDv7'], random],
  ['', ['fetch', 'XMLHttpRequest', 'WebSocket', 'EventSource'], network],
  ['Bun', ['sleep'], timer],
  ['Bun', ['nanoseconds'], clock],
  ['Bun', ['randomUUIDv7'], random],
]

/** Returns the nondeterministic functions that exist in this runtime. */
export function forbidden(): Forbidden[] {
  return table.flatMap(([path, keys, instead]) => {
    const holder = at(path)
    if (holder === undefined) return []
    const name = path.replace(/^node:/, '')
    return keys
      .filter((key) => typeof holder[key] === 'function')
      .map((key) => ({ holder, key, call: `${name === '' ? '' : `${name}.`}${key}`, instead }))
  })
}

function at(path: string): Record<string, unknown> | undefined {
  if (path.startsWith('node:')) return builtinModule(path)
  let found: unknown = globalThis
  for (const key of path.split('.')) {
    if (key !== '') found = (found as Record<string, unknown> | undefined)?.[key]
  }
  return found as Record<string, unknown> | undefined
}
