import { verdictSuite } from '../verdict-suite.js'

const pass = { verdict: 'pass', seeds: 2 } as const
const fail = { verdict: 'fail', seeds: 2 } as const
const undecided = { verdict: 'undecided', seeds: 2 } as const

verdictSuite('programs.mjs', [
  { name: 'working', ...pass, callers: ['vitest'] },
  { name: 'optional', ...pass, callers: ['node:test'] },
  { name: 'accepted', ...pass, outages: true, accept: true, callers: ['jest', 'judgeCampaign'] },
  { name: 'broken', ...fail, kind: 'violation', callers: ['vitest', 'jest'] },
  { name: 'outage', ...fail, kind: 'outage', outages: true, callers: ['node:test', 'judgeCampaign'] },
  { name: 'locked', ...undecided, kind: 'undecided-run', callers: ['vitest'] },
  { name: 'mailless', ...undecided, kind: 'gap', callers: ['jest'] },
  { name: 'migrating', ...undecided, kind: 'gap', callers: ['node:test', 'judgeCampaign'] },
])
