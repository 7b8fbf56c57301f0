import { lab } from 'seedbed/lab'
import { together } from './grader/all-servers'
import { receivers } from './grader/receivers'
import { senders } from './grader/senders'

export default lab({
  name: 'deliver-once',
  summary: 'each message arrives once, although the network loses and repeats them',
  file: 'deliver.ts',
  solution: 'Server',
  messages: ['ping', 'pong', 'deliver', 'delivered'],
  fields: {
    messages: { pong: ['text'], deliver: ['id', 'text'], delivered: ['id'] },
    answers: ({ f }) => (f === 'send' ? [['delivered']] : []),
    server: ['inbox'],
  },
  staff: async () => (await import('./staff/mistakes')).default,
  stages: [
    { name: 'receivers', properties: receivers },
    { name: 'senders', properties: senders },
    { name: 'both', properties: together },
  ],
})
