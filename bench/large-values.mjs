// Measures what large values cost in each place of a test, green and red. A cell is the CPU time of a kind of value, divided by that of a text of
// the same size. `--kb`, `--kind`, `--place` and `--colour` select a part, and may be repeated.
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { callers, ensure, linearizable, nemesis, scenario } from 'seedbed'
import { kv } from 'seedbed/check'
import { cluster } from 'seedbed/node'
import { assertPasses } from 'seedbed/test'

/** @typedef {(n: number) => unknown} Make - returns the nth value */
/** @typedef {{ seen: number, value?: unknown }} State */
/** @typedef {State & { env: import('seedbed').Env }} Server */
/** @typedef {Pick<import('seedbed').ScenarioOptions, 'servers' | 'clients' | 'faults'> & { checks?: import('seedbed/check').Check[] }} Parts */

/** An entry of a collection counts as this many bytes. */
const ENTRY_BYTES = 16
/** @param {number} n @param {number} size */
const createText = (n, size) => `${n}:`.padEnd(size, 'lorem ipsum ')
/** @param {number} n @param {number} size @returns {[string, number][]} */
const createEntries = (n, size) => Array.from({ length: size / ENTRY_BYTES }, (_, i) => [`item-${i}`, i + n])

/** @type {Record<string, (n: number, size: number) => unknown>} */
const kinds = {
  text: createText,
  bytes: (n, size) => Buffer.from(createText(n, size)),
  array: (n, size) => createEntries(n, size).map(([, value]) => value),
  object: (n, size) => Object.fromEntries(createEntries(n, size)),
  map: (n, size) => new Map(createEntries(n, size)),
  set: (n, size) => new Set(createEntries(n, size).map(([, value]) => value)),
}

/** @param {(self: Server) => void} act - what a server does every 20 ms */
const createProcess = (act) =>
  class {
    seen = 0
    /** @param {import('seedbed').Env} env */
    constructor(env) {
      this.env = env
    }
    start() {
      this.env.setTimer('beat', 20)
    }
    timeout() {
      this.seen++
      act(this)
      this.start()
    }
    receive() {}
  }

/** @param {(member: import('seedbed/node').ClusterMember, state: State) => void} act - what a member does every 20 ms */
const createCluster = (act) =>
  cluster((member) => {
    const state = { seen: 0 }
    member.onMessage(() => {})
    setInterval(() => {
      state.seen++
      act(member, state)
    }, 20)
    return state
  })

/** @param {Make} make */
function createStore(make) {
  class Store {
    seen = 0
    /** @type {Map<string, unknown>} */
    data = new Map()
    /** @param {{ f: string, key: string, value?: unknown }} request */
    serve({ f, key, value }) {
      this.seen++
      return f === 'get' ? this.data.get(key) : void this.data.set(key, value)
    }
  }
  /** @param {{ n: number, random: import('seedbed').RandomStream }} site */
  const request = ({ n, random }) => ({
    key: `k${n % 3}`,
    ...(random.chance(0.5) ? { f: 'get' } : { f: 'put', value: make(n) }),
  })
  const clients = callers(['n1'], { count: 2, requests: 25, retries: 0, request })
  return { servers: { count: 1, process: Store }, clients, faults: [], checks: [linearizable(kv())] }
}

/** @param {(self: Server) => void} act */
const withProcess = (act) => ({ servers: { count: 3, process: createProcess(act) } })

/** @type {Record<string, { isPlain?: true, build: (make: Make) => Parts }>} */
const places = {
  message: {
    isPlain: true,
    build: (make) =>
      withProcess(({ env, seen }) => env.send(env.peers[0], { type: 'put', value: make(seen) })),
  },
  field: { build: (make) => withProcess((self) => (self.value = make(self.seen >> 3))) },
  operation: { isPlain: true, build: createStore },
  disk: {
    isPlain: true,
    build: (make) => withProcess(({ env, seen }) => env.disk.append('log', { value: make(seen) })),
  },
  'member message': {
    build: (make) => ({
      servers: createCluster(({ send, peers }, { seen }) => send(peers[0], { value: make(seen) })),
    }),
  },
  'member field': {
    build: (make) => ({ servers: createCluster((_, state) => (state.value = make(state.seen >> 3))) }),
  },
  'member store': {
    build: (make) => ({ servers: createCluster(({ store }, { seen }) => store.set('value', make(seen))) }),
  },
  'member file': {
    build: (make) => ({
      servers: createCluster((_, { seen }) => {
        writeFileSync('/value', /** @type {string | Buffer} */ (make(seen)))
        readFileSync('/value')
      }),
    }),
  },
}

const list = /** @type {const} */ ({ type: 'string', multiple: true })
const { values } = parseArgs({ options: { kb: list, kind: list, place: list, colour: list } })
const folder = mkdtempSync(join(tmpdir(), 'seedbed-values-'))
process.chdir(folder)

/** Returns the CPU time of a test, ms. @param {string} place @param {string} kind @param {number} size @param {string} colour */
async function measure(place, kind, size, colour) {
  const pool = Array.from({ length: 8 }, (_, n) => kinds[kind](n, size))
  const { checks = [], ...parts } = places[place].build((n) => pool[n % pool.length])
  const limit = colour === 'red' ? 20 : 1000
  const few = ensure(
    'few',
    (/** @type {{ n1: State & { view: State } }} */ { n1 }) =>
      (place.startsWith('member') ? n1.view : n1).seen < limit || 'many',
  )
  const faults = nemesis({ except: ['disks', 'crash', 'kill'] })
  const system = scenario({ name: 'values', faults, duration: 1000, ...parts, checks: [...checks, few] })
  const begun = process.cpuUsage()
  const options = { seeds: 10, store: false, workers: 1, file: join(folder, 'values.test.mjs') }
  const test = assertPasses(system, options)
  await (colour === 'red' ? assert.rejects(test, /violates few/) : test)
  const { user, system: kernel } = process.cpuUsage(begun)
  return (user + kernel) / 1000
}

const others = values.kind ?? Object.keys(kinds).slice(1)
/** @param {string} place @param {string} kind */
const isAllowed = (place, kind) =>
  kind === 'bytes' || (place !== 'member file' && !(places[place].isPlain && ['map', 'set'].includes(kind)))

// The tests print their own summaries, so the table comes at the end.
const rows = [
  `| place | test | kB | text, ms | ${others.join(' | ')} |\n|---|---|${'--:|'.repeat(others.length + 2)}`,
]
for (const place of values.place ?? Object.keys(places))
  for (const colour of values.colour ?? ['green', 'red']) {
    const allowed = others.filter((kind) => isAllowed(place, kind))
    // This round warms up.
    for (const kind of ['text', ...allowed]) await measure(place, kind, 160, colour)
    for (const kb of values.kb ?? ['1', '10', '100']) {
      const size = Number(kb) * 1024
      const text = await measure(place, 'text', size, colour)
      const cells = []
      for (const kind of others)
        cells.push(
          allowed.includes(kind) ? ((await measure(place, kind, size, colour)) / text).toFixed(1) : '',
        )
      rows.push(`| ${[place, colour, kb, text.toFixed(0), ...cells].join(' | ')} |`)
    }
  }
console.log(rows.join('\n'))
rmSync(folder, { recursive: true })
