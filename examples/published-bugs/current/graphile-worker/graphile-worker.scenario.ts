import { nemesis, scenario, seconds } from 'seedbed'
import { onlyFaults } from 'seedbed/faults'
import { programs, visitors } from 'seedbed/node'
import { postgres } from 'seedbed/postgres'

/** While the database is down, mails wait. The worker must not end. */
export default scenario({
  name: 'graphile-worker',
  servers: programs({ worker: './worker.js', db: postgres() }, { mayExit: true }),
  clients: visitors(['http://worker:3000/{id}'], { requests: 20 }),
  faults: nemesis({ only: ['exit'], nodes: ['db'] }),
  faultModel: onlyFaults('exit'),
  duration: seconds(5),
  checks: [],
})
