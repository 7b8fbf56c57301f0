import { lab } from 'seedbed/lab'
import elections from '../raft-elections/lab'
import { FIELDS } from '../common/raft-rules'
import { together } from './grader/all-servers'
import { before } from './grader/earlier-rules'
import { followers } from './grader/followers'
import { leaders } from './grader/leaders'
import { voters } from './grader/voters'

export default lab({
  name: 'raft-log',
  summary: 'Raft copies the commands of clients to all servers',
  file: 'raft.ts',
  solution: 'Raft',
  messages: elections.messages!,
  fields: { ...FIELDS, server: ['state', 'currentTerm', 'log', 'commitIndex', 'lastApplied'] },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'elections', properties: before },
    { name: 'followers', properties: followers },
    { name: 'voters', properties: voters },
    { name: 'leaders', properties: leaders },
    { name: 'all servers', properties: together },
  ],
})
