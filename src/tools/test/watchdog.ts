import inspector from 'node:inspector'
import { runInThisContext } from 'node:vm'
import { Worker } from 'node:worker_threads'
import {
  POLLS_PER_TIMEOUT,
  getEventTimeout,
  HEARTBEAT_KEY,
  describeEventTimeout,
  describeHowToLocate,
} from '../campaign/threads/heartbeat.js'

/** The source of the watchdog thread. Only a signal can end a process whose main thread is blocked. */
const WATCHDOG_SOURCE = `
const { pulse, every, text } = require('node:worker_threads').workerData
let [events, checks] = [0, 0]
setInterval(() => {
  checks = pulse[1] > 0 && pulse[0] === events ? checks + 1 : 0
  events = pulse[0]
  if (checks < ${POLLS_PER_TIMEOUT}) return
  try {
    require('node:fs').writeSync(2, 'seedbed: seed ' + (pulse[1] - 1) + ' ' + text.replace('--seed SEED', '--seed ' + (pulse[1] - 1)) + '\\n')
  } finally {
    process.kill(process.pid, 'SIGKILL')
  }
}, every)`

/** Ends this process with a message if one event blocks it for minutes. The timeout of a test runner cannot interrupt that. */
export function startWatchdog(): void {
  // Start only one watchdog, and none under a debugger, which may pause a handler for any length of time.
  if (Symbol.for(HEARTBEAT_KEY) in globalThis || inspector.url() !== undefined) return
  // jest gives each test file its own global object. All of them share the event counter on the real global object.
  const main = runInThisContext('globalThis') as Record<symbol, Float64Array | undefined>
  const value = main[Symbol.for(HEARTBEAT_KEY)] ?? startWatchdogThread()
  for (const holder of [main, globalThis]) Object.defineProperty(holder, Symbol.for(HEARTBEAT_KEY), { value })
}

function startWatchdogThread(): Float64Array {
  const pulse = new Float64Array(new SharedArrayBuffer(16))
  const timeout = getEventTimeout()
  const text = `${describeEventTimeout(timeout)}: ${describeHowToLocate('SEED')}`
  const workerData = { pulse, every: timeout / POLLS_PER_TIMEOUT, text }
  try {
    new Worker(WATCHDOG_SOURCE, { eval: true, workerData, env: {}, execArgv: [] })
      .on('error', () => undefined)
      .unref()
  } catch {
    // The process is not allowed to start threads, so its tests run without a watchdog.
  }
  return pulse
}
