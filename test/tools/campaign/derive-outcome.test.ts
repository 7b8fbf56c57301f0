import { expect, it } from 'vitest'
import { ensure, run, scenario } from 'seedbed'
import { campaign, summarize } from 'seedbed/search'
import { deriveOutcome, type OutcomeData } from '../../../src/tools/campaign/derive-outcome.js'

const idle = (more: object) =>
  scenario({ name: 'idle', servers: { count: 1, process: class {} }, duration: 10, checks: [], ...more })
const wrong = idle({ checks: [ensure('holds', () => 'it does not')] })

const passed = await campaign(idle({}), { seeds: 2 })
const failed = await campaign(wrong, { seeds: 2 })
const gap = { code: 'unreached-state', subject: 'rare', message: '' } as const
const failure = await run(wrong, { seed: 7 })
const regression = { kind: 'violation', verdict: 'fail', message: 'more frequent' } as const

const usual: OutcomeData = {
  unaccepted: passed,
  ended: 'seeds',
  requested: 2,
  failedOutages: [],
  regressions: [],
}

it.each<[string, Partial<OutcomeData>, string, string[]]>([
  ['all seeds pass', {}, 'pass', []],
  ['a seed fails', { unaccepted: failed, ended: 'bail' }, 'fail', ['violation']],
  ['an outage fails', { failedOutages: ['db is cut off'] }, 'fail', ['outage']],
  ['a known failure has grown', { regressions: [regression] }, 'fail', ['violation']],
  ['a pass does not repeat', { unrepeated: summarize(failure) }, 'fail', ['violation']],
  ['an extra run fails', { review: { failed: failure, warnings: [] } }, 'fail', ['violation']],
  ['an extra run only warns', { review: { warnings: ['it may be unreachable'] } }, 'pass', []],
  ['a state is never reached', { gaps: [gap] }, 'undecided', ['gap']],
  [
    'the scenario allows that',
    { gaps: [gap], unaccepted: { ...passed, untested: ['unreached-state:rare'] } },
    'pass',
    [],
  ],
  [
    'it allows another subject',
    { gaps: [gap], unaccepted: { ...passed, untested: ['unreached-state:rar'] } },
    'undecided',
    ['gap'],
  ],
  ['a failure explains a missing state', { unaccepted: failed, gaps: [gap] }, 'fail', ['violation']],
  ['it is interrupted', { ended: 'interrupt' }, 'undecided', ['cut-short']],
  [
    'it is interrupted after a failure',
    { unaccepted: failed, ended: 'interrupt' },
    'fail',
    ['violation', 'cut-short'],
  ],
  ['the time ends before the requested seeds', { ended: 'budget', requested: 9 }, 'undecided', ['cut-short']],
  ['only the time limits the seeds', { ended: 'budget', requested: undefined }, 'pass', []],
  ['it has stopped at a failure that is accepted', { ended: 'bail' }, 'undecided', ['cut-short']],
  ['it has made no run', { unaccepted: { ...passed, runs: 0 } }, 'undecided', ['cut-short']],
])('the verdict if %s', (_case, data, verdict, kinds) => {
  const outcome = deriveOutcome({ ...usual, ...data })
  expect([outcome.verdict, outcome.reasons.map(({ kind }) => kind)]).toEqual([verdict, kinds])
})
