// @ts-nocheck
// Work that must complete without further requests. More traffic would hide most of these bugs.
import * as seedbed from 'seedbed'
import { requireRelease } from '../release.mjs'

const { callers, eventually, leadsTo, monitor, nemesis, services, settles } = seedbed
const within = 1000
const isBusy = ({ nodes }) => nodes.some(({ process }) => process.queue?.length > 0)
const drains = (options) => leadsTo('drains', isBusy, (moment) => !isBusy(moment), { within, ...options })
const settlesEmpty = () => settles('drains', ({ writer }) => writer.queue.length === 0, { within })
const drainMonitor = () =>
  monitor(
    'drains',
    {
      start: 'idle',
      states: { idle: { on: { queued: 'busy' } }, busy: { hot: true, on: { drained: 'idle' } } },
    },
    { within },
  )

const createSystem = (servers, check) => ({
  servers: services(servers),
  clients: callers('writer', {
    count: 2,
    requests: 7,
    timeout: 100,
    request: ({ client, n }) => `${client}-${n}`,
  }),
  faults: nemesis({ only: ['loss'] }),
  duration: 1000,
  checks: [check],
})

/** Bug: no timer flushes an incomplete batch. */
function createBatcher(buggy, check, size = 4) {
  const writer = (env) => ({
    queue: [],
    written: 0,
    serve(item) {
      this.queue.push(item)
      env.note('queued')
      if (this.queue.length === size) this.timeout()
      else if (!buggy && this.queue.length === 1) env.setTimer('flush', 50)
      return 'accepted'
    },
    timeout() {
      this.written += this.queue.splice(0).length
      env.note('drained')
    },
  })
  return createSystem({ writer }, check)
}

export const batchLeadsTo = ({ buggy }) => createBatcher(buggy, drains())
export const batchMonitor = ({ buggy }) => createBatcher(buggy, drainMonitor())

export function batchEventually({ buggy }) {
  const hasWritten = ({ nodes }) => nodes.some(({ process }) => process.written > 0)
  // Latency loses nothing, so some request arrives in each run.
  return {
    ...createBatcher(buggy, eventually('writes', hasWritten, { within }), 20),
    faults: nemesis({ only: ['latency'] }),
  }
}

export function batchSettles({ buggy }) {
  requireRelease('1.2.0')
  return createBatcher(buggy, settlesEmpty())
}

export function batchLoadFalse({ buggy }) {
  requireRelease('1.2.0')
  return createBatcher(buggy, drains({ load: false }))
}

/** Bug: without a retry timer, only the next request resends a lost message. */
function createOutbox(buggy, check) {
  const writer = (env) => ({
    queue: [],
    serve(item) {
      if (item === 'status') return this.queue.length
      this.queue.push(item)
      env.note('queued')
      this.timeout()
      return 'accepted'
    },
    timeout() {
      if (this.queue.length === 0) return
      env.send('sink', { items: [...this.queue] })
      if (!buggy) env.setTimer('retry', 100)
    },
    receive({ items }) {
      this.queue = this.queue.filter((item) => !items.includes(item))
      if (this.queue.length === 0) env.note('drained')
    },
  })
  const sink = (env) => ({ receive: (message, from) => env.send(from, message) })
  return createSystem({ writer, sink }, check)
}

export const retryLeadsTo = ({ buggy }) => createOutbox(buggy, drains())
export const retryMonitor = ({ buggy }) => createOutbox(buggy, drainMonitor())

export function retrySettles({ buggy }) {
  requireRelease('1.2.0')
  return createOutbox(buggy, settlesEmpty())
}

/** Has no clients. Bug: the worker tries to register only once. */
export function retryRegistration({ buggy }) {
  const worker = (env) => ({
    isRegistered: false,
    start: () => env.setTimer('register', 400),
    timeout() {
      env.send('registry', 'register')
      if (!buggy) env.setTimer('register', 100)
    },
    receive() {
      this.isRegistered = true
      env.cancelTimer('register')
    },
  })
  const registry = (env) => ({ receive: (_message, from) => env.send(from, 'registered') })
  return {
    servers: services({ worker, registry }),
    faults: nemesis({ only: ['loss', 'partition'] }),
    duration: 1000,
    checks: [
      eventually('registers', ({ nodes }) => nodes.some(({ process }) => process.isRegistered), { within }),
    ],
    seeds: 20,
  }
}

/** Only every third request writes, so one request after the faults need not resend anything. */
export function retryWithReads({ buggy }) {
  const request = ({ client, n }) => (n % 3 === 0 ? `${client}-${n}` : 'status')
  return {
    ...createOutbox(buggy, drains()),
    clients: callers('writer', { count: 2, requests: 6, timeout: 100, request }),
  }
}
