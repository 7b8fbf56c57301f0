/** Finds what the runs of a campaign have left untested in programs and servers. */
import type { Gap } from '../../engine/input/gap.js'
import { type CampaignResult, findUnreachedDatabases } from './campaign-result.js'

export const findProgramGaps = (result: CampaignResult): Gap[] => [
  ...findFailingRoutes(result),
  ...findUnreachedDatabases(result).map((node): Gap => ({
    code: 'unreached-server',
    subject: node,
    message: `no request reached ${node}, so its faults tested nothing. Send requests that use it, with a login if they need one`,
  })),
]

/** Returns the routes on which no request of a client succeeded, neither in the smoke test nor in a seed. */
function findFailingRoutes({ smokeTest, traffic }: CampaignResult): Gap[] {
  const { routes = [], expected = [] } = smokeTest?.failing ?? {}
  return routes.flatMap(({ server, route, from, statuses }) => {
    const ofSeeds = traffic?.answers.find(
      (one) => one.server === server && one.route === route && one.from === from,
    )
    const all = Object.keys({ ...statuses, ...ofSeeds?.statuses }).map(Number)
    if (all.some((status) => status < 400 || expected.includes(status))) return []
    const errors = Object.keys(statuses).filter((status) => status !== 'none')
    const cause = errors.length === 0 ? 'no response' : `status ${errors.join(', ')}`
    return {
      code: 'route-never-succeeds',
      subject: `${server} ${route}`,
      message: `no request succeeded at ${route} of ${server}, which gives ${cause} even without faults. Correct the request, or list an expected status in smokeTest({ statuses })`,
    }
  })
}
