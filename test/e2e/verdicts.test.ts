import { verdictSuite } from './verdict-suite.js'

const pass = { verdict: 'pass', seeds: 100 } as const
const violation = { verdict: 'fail', kind: 'violation', seeds: 100 } as const
const unreached = { verdict: 'undecided', kind: 'gap', seeds: 100 } as const
const undecided = { verdict: 'undecided', kind: 'undecided-run', seeds: 100 } as const
/** For scenarios in which nearly all seeds end alike. Each such seed costs a file, or a run in a new thread. */
const few = { seeds: 6 }

// vitest and jest have their own loaders, and jest has its own globals. So they get the scenarios with variables, clocks and errors.
verdictSuite('protocols.cjs', [
  { name: 'correct', ...pass, callers: ['vitest', 'jest', 'node:test', 'judgeCampaign'] },
  { name: 'retry-loop', ...pass, callers: ['node:test'] },
  { name: 'harmless-cache', ...pass, ...few, hasState: true, callers: ['vitest', 'jest'] },
  { name: 'state-in-one-shard', ...pass, callers: ['judgeCampaign'] },
  {
    name: 'rare-violation',
    ...violation,
    callers: ['vitest', 'node:test', 'judgeCampaign'],
  },
  { name: 'uncaught-error', ...violation, ...few, callers: ['jest'] },
  { name: 'real-clock', ...violation, ...few, callers: ['vitest', 'jest'] },
  { name: 'violation-after-undecided', ...violation, seeds: 20, callers: ['node:test'] },
  { name: 'shared-map', ...violation, ...few, hasState: true, callers: ['vitest', 'jest'] },
  { name: 'unreached-state', ...unreached, callers: ['node:test', 'judgeCampaign'] },
  { name: 'undecided-check', ...undecided, callers: ['vitest', 'judgeCampaign'] },
  { name: 'too-many-events', ...undecided, ...few, callers: ['node:test'] },
  { name: 'hidden-counter', ...undecided, ...few, hasState: true, callers: ['vitest', 'jest'] },
  { name: 'outliving-set', ...undecided, ...few, hasState: true, callers: ['vitest', 'jest'] },
])
