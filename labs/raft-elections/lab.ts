import { lab } from 'seedbed/lab'
import { MESSAGES } from '../common/raft-rules'
import { together } from './grader/all-servers'
import { candidates } from './grader/candidates'
import { leaders } from './grader/leaders'
import { voters } from './grader/voters'

export default lab({
  name: 'raft-elections',
  summary: 'Raft elects one leader in each term',
  file: 'raft.ts',
  solution: 'Raft',
  messages: MESSAGES.filter((type) => type !== 'installSnapshot'),
  fields: {
    messages: {
      requestVote: ['term'],
      vote: ['term', 'granted'],
      appendEntries: ['term', 'entries'],
      appended: ['term', 'success'],
    },
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'candidates', properties: candidates },
    { name: 'voters', properties: voters },
    { name: 'leaders', properties: leaders },
    { name: 'all servers', properties: together },
  ],
})
