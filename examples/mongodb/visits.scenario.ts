import { scenario, seconds } from 'seedbed'
import { mongodb, uniqueDocuments } from 'seedbed/mongodb'
import { programs, visitors } from 'seedbed/node'

/** `--set safe=true` fixes the service. */
export default scenario({
  name: 'visits',
  parameters: { safe: false },
  build: ({ safe }) => ({
    servers: programs(
      { site: './visits.js', db: mongodb() },
      { env: { MONGODB_URI: 'mongodb://db', SAFE: safe ? '1' : '' } },
    ),
    clients: visitors([{ url: 'http://site:3000/visits', method: 'POST' }], { count: 6, requests: 15 }),
    duration: seconds(2.5),
    checks: [uniqueDocuments('counters', 'second')],
  }),
})
