import { expect, it } from 'vitest'
import { raftKv } from 'seedbed/scenarios'
import { campaign } from 'seedbed/search'
import { getVerdictReasons } from '../../../../src/runs/search/verdict.js'
import { campaignReport } from '../../../../src/tools/report/html/campaign-report.js'

it.each([
  [false, 'fail'],
  [true, 'pass'],
])(
  'the HTML report of a campaign that fails only in an outage test (accepted: %s) shows the verdict %s',
  async (isAccepted, verdict) => {
    const result = await campaign(raftKv, { seeds: 1, parameters: { seconds: 1 } })
    const causes = [{ ids: ['recovers: app fails'], runs: 1, isAccepted }]
    const reasons = getVerdictReasons(result, { outages: isAccepted ? [] : ['db is cut off'] })
    const page = campaignReport({ result, summaries: [], parameters: {}, causes, reasons })
    expect(/<h1>.*?class="verdict (\w+)"/.exec(page)?.[1]).toBe(verdict)
  },
)
