import { nemesis, scenario, seconds } from 'seedbed'
import { onlyFaults } from 'seedbed/faults'
import { programs, visitors } from 'seedbed/node'
import { postgres } from 'seedbed/postgres'
import { redis } from 'seedbed/redis'

/** A lost connection to the database must not end the program. */
export default scenario({
  name: 'agenda',
  parameters: { database: 'redis' },
  choices: { database: ['redis', 'postgres'] },
  build: ({ database }) => ({
    servers: programs(
      { mails: './mails.js', db: database === 'redis' ? redis() : postgres() },
      { env: { DATABASE: database }, mayExit: true },
    ),
    clients: visitors(['http://mails:3000/{id}'], { requests: 5 }),
    faults: nemesis({ only: ['reset-connections'], nodes: ['db'] }),
    faultModel: onlyFaults('reset-connections'),
    duration: seconds(5),
    checks: [],
  }),
})
