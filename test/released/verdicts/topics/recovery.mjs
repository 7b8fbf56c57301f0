// @ts-nocheck
// A gateway must recover after its backend has failed.
import * as seedbed from 'seedbed'
import { requireRelease } from '../release.mjs'

const { callers, leadsTo, nemesis, recovers, services, settles } = seedbed
const within = 1500
const isOpen = ({ nodes }) => nodes.some(({ process }) => process.isOpen)
const closes = (options) => leadsTo('closes', isOpen, (moment) => !isOpen(moment), { within, ...options })

const createSystem = (gateway, checks, request = () => 'get') => ({
  servers: services({ gateway, backend: () => ({ serve: () => 'done' }) }),
  clients: callers('gateway', { count: 2, requests: 10, timeout: 200, request }),
  faults: nemesis({ only: ['crash'], nodes: ['backend'] }),
  duration: 2000,
  checks,
})

/** A request probes the backend 300 ms after a failure. Bug: a failed probe blocks all later probes. */
const createBreaker = (buggy) => (env) => ({
  isOpen: false,
  isProbing: false,
  retryAt: 0,
  async serve(request) {
    const isProbe = this.isOpen
    if (isProbe && (this.isProbing || env.uptime() < this.retryAt)) throw new Error('the breaker is open')
    if (isProbe) this.isProbing = true
    try {
      const response = await env.call('backend', request, { timeout: 80 })
      if (isProbe) this.isOpen = this.isProbing = false
      return response
    } catch (error) {
      this.isOpen = true
      this.retryAt = env.uptime() + 300
      if (isProbe && !buggy) this.isProbing = false
      throw error
    }
  },
})

export const breakerRecovers = ({ buggy }) => createSystem(createBreaker(buggy), [recovers({ within })])

/** The check does not declare that the breaker needs traffic to close. */
export const breakerLoadUnset = ({ buggy }) => createSystem(createBreaker(buggy), [closes()])

export const breakerWithBothChecks = ({ buggy }) =>
  createSystem(createBreaker(buggy), [closes(), recovers({ within })])

export function breakerLoadTrue({ buggy }) {
  requireRelease('1.2.0')
  return createSystem(createBreaker(buggy), [closes({ load: true })])
}

export function breakerSettlesLoadTrue({ buggy }) {
  requireRelease('1.2.0')
  return createSystem(createBreaker(buggy), [
    settles('closed', ({ gateway }) => !gateway.isOpen, { within, load: true }),
  ])
}

/** Bug: a timeout leaks a connection. */
export function connectionPool({ buggy }) {
  const gateway = (env) => ({
    free: 2,
    async serve(request) {
      if (this.free === 0) throw new Error('no free connection')
      this.free--
      const response = await env.call('backend', request, { timeout: 80 }).catch(() => null)
      if (response || !buggy) this.free++
      if (!response) throw new Error('the backend is down')
      return response
    },
  })
  return createSystem(gateway, [recovers({ within })])
}

/** Bug: after one failure, only reads succeed. */
export function readOnlyMode({ buggy }) {
  const gateway = (env) => ({
    isReadOnly: false,
    async serve(request) {
      if (request.f === 'get') return 'cached'
      if (this.isReadOnly) throw new Error('read-only')
      try {
        return await env.call('backend', request, { timeout: 80 })
      } catch (error) {
        this.isReadOnly = true
        if (!buggy) env.setTimer('writable', 200)
        throw error
      }
    },
    timeout() {
      this.isReadOnly = false
    },
  })
  return { ...createSystem(gateway, [], ({ n }) => ({ f: n % 2 ? 'put' : 'get' })), seeds: 60 }
}

/** Serves a fallback, and closes after five successes in a row. Bug: the count stops at four. */
const createFallbackBreaker = (buggy) => (env) => ({
  isOpen: false,
  successes: 0,
  async serve(request) {
    const response = await env.call('backend', request, { timeout: 80 }).catch(() => null)
    this.successes = response ? Math.min(this.successes + 1, buggy ? 4 : 5) : 0
    this.isOpen = !response || (this.isOpen && this.successes < 5)
    return this.isOpen ? 'fallback' : response
  },
})

/** The breaker is correct, but its check does not declare that it needs traffic. */
export const fallbackLoadUnset = ({ buggy }) => createSystem(createFallbackBreaker(buggy), [closes()])

export function fallbackLoadTrue({ buggy }) {
  requireRelease('1.2.0')
  return createSystem(createFallbackBreaker(buggy), [closes({ load: true })])
}
