import { everyFaultBut, nemesis, recovers, seconds, services, uniform, type ClientFactory } from 'seedbed'
import { cacheSometimes, lateFill, staleAnswer } from '../../protocols/cache/invariants.js'
import {
  ageWithinLifetime,
  errorsNotKept,
  FILL,
  LIFETIME,
  loginsHonoured,
  noPageOfAnother,
  nothingOldAfterPurge,
  oneFillPerPage,
  pageAsAsked,
  STALE_FOR,
  varyHonoured,
} from './checks.js'
import { edges, edgeServer, shield } from './edge.js'
import { siteServer } from './site.js'
import { Visitor, visits } from './visitor.js'
import { EverythingStore, PageStore } from './page-store.js'
import { ownScenario } from '../../protocols/common/own-scenario.js'

/** Caches in front of a web site that logs users in. @public */
export const pageCache = ownScenario({
  name: 'page-cache',
  summary:
    'caches in front of a web site: users never receive private pages of others, or an old page after a purge',
  parameters: { clients: 5, views: 40, seconds: 6 },
  shrinks: { clients: 1 },
  build: ({ clients, views, seconds: length }) => {
    const times = { ttl: LIFETIME, timeout: FILL }
    const edge = edgeServer({ ...times, from: shield, staleFor: STALE_FOR })
    return {
      servers: services({
        site: siteServer(),
        [shield]: edgeServer({ ...times, from: 'site' }),
        ...Object.fromEntries(edges.map((node) => [node, edge])),
      }),
      clients: { count: clients, process: Visitor as ClientFactory, workload: visits({ views }) },
      network: { latency: uniform(1, 5) },
      faults: nemesis(),
      // The age of a page depends on clocks, so clock faults are left out.
      faultModel: everyFaultBut(
        'byzantine',
        'kill',
        'lying-flush',
        'lost-record',
        'corrupt-record',
        'clocks',
      ),
      duration: seconds(length),
      checks: [
        noPageOfAnother,
        pageAsAsked,
        varyHonoured,
        ageWithinLifetime,
        errorsNotKept,
        nothingOldAfterPurge,
        oneFillPerPage,
        loginsHonoured,
        recovers({ within: seconds(10) }),
      ],
      sometimes: [...cacheSometimes, lateFill, staleAnswer],
    }
  },
})

/** The pages that caches share among users: none, those that the site allows, or all. */
const rules = {
  'as-marked': PageStore,
  everything: EverythingStore,
  nothing: class extends PageStore {
    override isForAll(): boolean {
      return false
    }
  },
} as const

/**
 * Steam, 25 December 2015: the store was under attack, and a new rule cached its pages, including those of logged-in users. The
 * pages of 34,000 users may have been shown to others. (Valve, "Update on Christmas Issues", 30 December 2015.)
 * @public
 */
export const pageCacheNewRule = ownScenario({
  name: 'page-cache-new-rule',
  summary:
    'caches protect a web site that is under attack (--set rule=everything shows users the pages of others)',
  parameters: { rule: 'as-marked', clients: 10, views: 50, seconds: 1 },
  choices: { rule: Object.keys(rules) },
  shrinks: { clients: 1 },
  build: ({ rule, clients, views, seconds: length }) => {
    const store = rules[rule]
    const edge = edgeServer({ ttl: LIFETIME, timeout: FILL, from: shield }, store)
    return {
      servers: services({
        site: siteServer({ concurrency: 1, queue: 5 }),
        [shield]: edgeServer({ ttl: LIFETIME, timeout: FILL, from: 'site' }, store),
        ...Object.fromEntries(edges.map((node) => [node, edge])),
      }),
      clients: {
        count: clients,
        process: Visitor as ClientFactory,
        workload: visits({ views, published: 0 }),
      },
      network: { latency: uniform(1, 5) },
      duration: seconds(length),
      checks: [noPageOfAnother, varyHonoured, loginsHonoured],
    }
  },
})
