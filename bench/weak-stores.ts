// The scenario of examples/replicated-store.ts, and three weaker ones. measured/planting.md compares them.
import { kvWorkload, nemesis, variant } from 'seedbed'
import store from '../examples/replicated-store.js'

export const good = store

export const withoutCheck = variant(store, { name: 'without-check', checks: [] })

export const onlyReads = variant(store, {
  name: 'only-reads',
  workload: kvWorkload({ operations: 20, mix: { get: 1, put: 0, cas: 0, delete: 0 } }),
})

export const onlyCrashes = variant(store, { name: 'only-crashes', faults: nemesis({ only: ['crash'] }) })
