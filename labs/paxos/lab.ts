import { lab } from 'seedbed/lab'
import { acceptors } from './grader/acceptors'
import { together } from './grader/all-servers'
import { learners } from './grader/learners'
import { proposers } from './grader/proposers'

export default lab({
  name: 'paxos',
  summary: 'Paxos lets several servers agree on one value',
  file: 'paxos.ts',
  solution: 'Paxos',
  messages: ['prepare', 'promise', 'accept', 'accepted'],
  fields: {
    messages: {
      prepare: ['ballot'],
      promise: ['ballot', 'accepted.ballot', 'accepted.value'],
      accept: ['ballot', 'value'],
      accepted: ['ballot', 'value'],
    },
    answers: () => [['chosen']],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'acceptors', properties: acceptors },
    { name: 'proposers', properties: proposers },
    { name: 'learners', properties: learners },
    { name: 'all servers', properties: together },
  ],
})
