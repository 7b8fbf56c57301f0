// Finds two leaders in one term: `npx seedbed run examples/election/election.scenario.ts`
import { cluster } from 'seedbed/node'
import { nemesis, scenario, seconds } from 'seedbed'
import { electionSafety } from 'seedbed/protocols/raft'
import { Elector, MemoryStorage } from './elector.js'

const servers = cluster(
  async ({ peers, call, onCall, persist }) => {
    const elector = new Elector(peers, { call }, await persist(new MemoryStorage(), ['save']))
    await elector.start()
    onCall((request) => elector.vote(request))
    return elector
  },
  { view: ({ role, term }) => ({ role, term }) },
)

export default scenario({
  name: 'election',
  servers,
  faults: nemesis(),
  duration: seconds(2),
  checks: [electionSafety],
})
