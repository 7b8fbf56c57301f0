/** The state and the labels of Raft in the studio and in reports. */
import type { View } from 'seedbed'
import type { Figure2 } from './core/figure-2.js'
import type { RaftMessage } from './messages.js'

/** The number of last entries that are shown. */
const SHOWN = 12

export function viewOf({ role, currentTerm, votedFor, log, commitIndex }: Figure2): View {
  return {
    role,
    term: currentTerm,
    'voted for': votedFor,
    log: log.entries.slice(-SHOWN).map(({ index, term, command }) => ({
      text: `t${term} ${commandText(command && 'input' in command && command.input)}`.trim(),
      isFinal: index <= commitIndex,
    })),
  }
}

export function labelOf(message: RaftMessage): string | undefined {
  if (message.type === 'clientRequest') return commandText(message.command) || undefined
  if ('result' in message) return message.result === null ? 'ok' : `value ${JSON.stringify(message.result)}`
  if (message.type === 'notLeader') return `ask ${message.leader ?? 'later'}`
  if (!('term' in message)) return undefined
  const term = `term ${message.term}`
  if ('voteGranted' in message) return `${term}, ${message.voteGranted ? 'yes' : 'no'}`
  if ('success' in message) return `${term}, ${message.success ? 'ok' : 'refused'}`
  const count = 'entries' in message ? message.entries.length : 0
  return count === 0 ? term : `${term}, ${count} ${count === 1 ? 'entry' : 'entries'}`
}

function commandText(input: unknown): string {
  const { f = '', key = '', value } = Object(input) as Partial<Record<string, string>>
  return f === 'put' ? `${key}=${value}` : `${f} ${key}`.trim()
}
