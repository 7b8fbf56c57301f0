import { scenario } from 'seedbed'
import { mongodb } from 'seedbed/mongodb'
import { programs } from 'seedbed/node'

export default scenario({
  name: 'tickets',
  servers: programs(
    { tickets: './server.js', db: mongodb() },
    { env: { MONGODB_URI: 'mongodb://db/tickets' } },
  ),
  duration: 1000,
  checks: [],
})
