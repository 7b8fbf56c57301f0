// @ts-nocheck
// Clusters that depend on the globals and the modules of their members.
import { copyFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { resolve } from 'node:path'
import { cluster, memberClient } from 'seedbed/node'
import { callers, ensure, nemesis } from 'seedbed'
import { uniqueIds } from 'seedbed/check'
import { requireRelease } from '../release.mjs'

const createSystem = (servers, check = uniqueIds()) => ({
  servers,
  clients: callers(memberClient({ at: 'any' }), { count: 2, requests: 5, request: () => ({ f: 'next' }) }),
  faults: nemesis({ only: ['latency'] }),
  duration: 1000,
  checks: [check],
})

function createIds(prefix, counter = { last: 0 }) {
  return { next: () => `${prefix}-${++counter.last}` }
}

/** The check reads a constant that the members set. Bug: the queue grows beyond it. */
export function globalConstant({ buggy }) {
  requireRelease('1.2.0')
  const servers = cluster(() => {
    globalThis.MAX_QUEUE = 2
    const queue = []
    const next = () => (buggy || queue.length < globalThis.MAX_QUEUE ? queue.push('job') : 0)
    return { queue, next }
  })
  return createSystem(
    servers,
    ensure('bounded', ({ n1 }) => !(n1.view.queue.length > globalThis.MAX_QUEUE)),
  )
}

/** The function requires a polyfill. Bug: ids lack the name of their member. */
export function requiredPolyfill({ buggy }) {
  requireRelease('1.2.0')
  // `require` in a member sees only the files of the working directory, which is temporary.
  copyFileSync(new URL('../members/polyfill.cjs', import.meta.url), 'polyfill.cjs')
  const load = createRequire(resolve('test.js'))
  const servers = cluster(({ id }) => {
    load('./polyfill.cjs')
    return createIds(buggy ? 'shop' : id, new globalThis.Tickets())
  })
  return createSystem(servers)
}

/** The key of `replace` is the text of an import, and also names a file in this folder. Bug: the counter wraps around. */
export function replacedPath({ buggy }) {
  requireRelease('1.3.0')
  const start = async ({ id, loadModule }) => {
    const { prefixOf } = await loadModule('../members/prefixed.mjs')
    let last = 0
    return { next: () => `${prefixOf(id)}-${buggy ? ++last % 2 : ++last}` }
  }
  return createSystem(cluster(start, { replace: { './bounds.mjs': '../members/fake-prefix.mjs' } }))
}

/** The code takes `import.meta.env` for a sign of its browser build. Bug: all servers have one prefix. */
export function withoutViteEnv({ buggy }) {
  requireRelease('1.3.0')
  const servers = cluster(async ({ id, loadModule }) => {
    const { isBrowserBuild } = await loadModule('../members/env.mjs')
    return createIds(isBrowserBuild || buggy ? 'shop' : id)
  })
  return createSystem(servers)
}
