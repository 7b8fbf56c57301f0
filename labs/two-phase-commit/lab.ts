import { lab } from 'seedbed/lab'
import { together } from './grader/all-servers'
import { coordinators } from './grader/coordinators'
import { participants } from './grader/participants'

export default lab({
  name: 'two-phase-commit',
  summary: 'all servers commit a transaction, or none does',
  file: 'two-phase-commit.ts',
  solution: 'Server',
  messages: ['prepare', 'vote', 'decision', 'done', 'inquiry'],
  fields: {
    messages: {
      prepare: ['id'],
      vote: ['id', 'yes'],
      decision: ['id', 'commit'],
      done: ['id'],
      inquiry: ['id'],
    },
    answers: () => [['committed']],
    server: ['decisions'],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'participants', properties: participants },
    { name: 'coordinators', properties: coordinators },
    { name: 'all servers', properties: together },
  ],
})
