/** Finds what the runs of a campaign have left untested in programs and servers. */
import type { Gap } from '../../engine/input/gap.js'
import { type CampaignResult, findUnreachedDatabases } from './campaign-result.js'

export const findProgramGaps = (result: CampaignResult): Gap[] =>
  findUnreachedDatabases(result).map((node) => ({
    code: 'unreached-server',
    subject: node,
    message: `no request reached ${node}, so its faults tested nothing. Send requests that use it, with a login if they need one`,
  }))
