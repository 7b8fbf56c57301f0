/** The contract of a breaker, as rules for its notes. */
import type { BreakerLog, Observation } from './breaker-log.js'
import type { BreakerNote } from './note.js'
import { countAwaitedProbes, isHalfOpenOver, reachesThreshold } from './transitions.js'

/** Returns the message of a violation. The log has the state before the note, and its windows include the note. */
export type BreakerRule = (seen: Observation, log: BreakerLog) => string | undefined

const STATE_AFTER_COMMAND: Partial<Record<BreakerNote['event'], BreakerNote['state']>> = {
  'force-open': 'forced-open',
  disable: 'disabled',
  reset: 'closed',
}

const isCommand = ({ event }: BreakerNote): boolean => event in STATE_AFTER_COMMAND
const isAdmitted = ({ event }: BreakerNote): boolean => event === 'admit' || event === 'probe'
const isBlocked = ({ event }: BreakerNote): boolean => event === 'reject' || event === 'wait'

export const boundedProbes: BreakerRule = ({ note, options: { probes } }, log) => {
  if (note.state !== 'half-open') return undefined
  if (note.event === 'admit') return 'a half-open breaker let a call through without counting it as a probe'
  const active = log.isChangedBy(note) ? 0 : log.activeProbes
  if (note.event !== 'probe' || active < probes) return undefined
  return `a half-open breaker let a call through while ${active} probes were still pending; the probe limit is ${probes} at a time`
}

export const openRejects: BreakerRule = ({ note, options: { openFor } }, log) => {
  const after = note.at - log.since
  if (log.state !== 'open' || !isAdmitted(note) || after >= openFor) return undefined
  return `a call went through ${after.toFixed(1)} ms after the breaker had opened for ${openFor} ms`
}

export const lateAnswersChangeNothing: BreakerRule = (seen, log) => {
  const { note } = seen
  if (!log.isStale(seen) || !log.isChangedBy(note)) return undefined
  return `the late result of a call from era ${note.of} moved a breaker from ${log.state} (era ${log.era}) to ${note.state}`
}

export const opensByItsRate: BreakerRule = (seen, log) => {
  const { note, options, outcome } = seen
  if (log.state !== 'closed' || isCommand(note) || isBlocked(note) || log.isStale(seen)) return undefined
  const canOpen = outcome === 'failure' || (outcome === 'success' && options.judgesSuccesses)
  const isDue = canOpen ? reachesThreshold(log.window, note.at, options, options.minimumCalls) : false
  if (isDue === (note.state === 'open')) return undefined
  const counts = log.window.counts(note.at)
  const slow = counts.slow > 0 ? `, ${counts.slow} had been slow` : ''
  return `${counts.failed} of its last ${counts[options.rateOf]} calls had failed${slow}, and the breaker ${isDue ? 'stayed' : 'became'} ${note.state}`
}

export const closesByItsProbes: BreakerRule = (seen, log) => {
  const { note, options } = seen
  if (note.state !== 'closed' || log.state === 'closed' || isCommand(note) || log.isStale(seen))
    return undefined
  if (log.countsWhileOpen(seen) && seen.outcome === 'success' && note.at - log.since >= options.openFor)
    return undefined
  if (log.state !== 'half-open') return `a breaker changed from ${log.state} to closed without a probe`
  const { answered, failed } = log.probeResults.counts(note.at)
  if (answered - failed >= options.probes || getStateAfterProbes(seen, log) === 'closed') return undefined
  return `a half-open breaker closed after ${answered - failed} of ${options.probes} probes had succeeded`
}

export const rejectsOnlyForCause: BreakerRule = ({ note, options: { openFor, probes } }, log) => {
  if (note.event !== 'reject') return undefined
  const after = note.at - log.since
  if (log.state === 'closed') return 'a closed breaker rejected a call'
  if (log.state === 'open' && after >= openFor)
    return `a breaker that opens for ${openFor} ms rejected a call ${after.toFixed(1)} ms after it had opened`
  if (log.state === 'half-open' && log.sentProbes < probes)
    return `a half-open breaker rejected a call after ${log.sentProbes} probes; ${probes} are allowed`
  return undefined
}

/** Returns the state that the results of its probes require of a half-open breaker. */
function getStateAfterProbes({ note, options }: Observation, log: BreakerLog): BreakerNote['state'] {
  const { answered, failed } = log.probeResults.counts(note.at)
  const isByRate = options.probesJudged !== 'each'
  if (!isByRate && failed > 0) return 'open'
  const awaited = countAwaitedProbes(options)
  if (answered < awaited) return 'half-open'
  return isByRate && reachesThreshold(log.probeResults, note.at, options, awaited) ? 'open' : 'closed'
}

export const probesDecide: BreakerRule = (seen, log) => {
  const { note, options } = seen
  if (log.state === 'open' && isAdmitted(note) && note.state === 'open')
    return 'an open breaker let a call through without becoming half-open'
  if (log.state !== 'half-open' || isCommand(note)) return undefined
  const after = note.at - log.since
  if (isAdmitted(note) && log.sentProbes >= options.probes)
    return `a half-open breaker sent ${log.sentProbes + 1} probes; ${options.probes} are allowed`
  const expected = isBlocked(note) && isHalfOpenOver(after, options) ? 'open' : getStateAfterProbes(seen, log)
  if (note.state === expected) return undefined
  const { answered, failed } = log.probeResults.counts(note.at)
  return `${answered - failed} of ${options.probes} probes had succeeded and ${failed} had failed after ${after.toFixed(1)} ms, so the breaker must be ${expected}, but it was ${note.state}`
}

export const waitsOnlyForProbes: BreakerRule = ({ note, details, options }, log) => {
  if (note.event !== 'wait' && !details?.waiting) return undefined
  if (note.state !== 'half-open') return `a call waited for a probe although the breaker was ${note.state}`
  if (options.whileProbing !== 'wait') return 'a call waited for a probe instead of being rejected'
  if (log.sentProbes >= options.probes) return undefined
  return `a call waited after ${log.sentProbes} probes; ${options.probes} are allowed`
}

export const obeysCommands: BreakerRule = ({ note }, { state }) => {
  const isManual = state === 'forced-open' || state === 'disabled'
  const expected = STATE_AFTER_COMMAND[note.event] ?? (isManual ? state : note.state)
  if (note.state !== expected) return `a breaker that was set to ${expected} was ${note.state}`
  if (state === 'forced-open' && isAdmitted(note)) return 'a forced-open breaker let a call through'
  return state === 'disabled' && isBlocked(note) ? 'a disabled breaker blocked a call' : undefined
}
