import type { Violation } from './check.js'

/** The prefixes of the default violation messages, which are used when a check returns only true or false. The keys are part of ids. */
export const DEFAULT_MESSAGES = {
  isFalse: 'the condition is false after',
  isNoLongerTrue: 'the condition is no longer true after',
  isFalseAgain: 'the condition had not stayed true',
  isTrue: 'the condition is true after',
  neverTrue: 'the condition had not come true',
  notFollowed: 'the condition held at',
  isHot: 'the monitor had been hot since',
  returnedFalse: 'the check returned false',
  story: 'the story returned false',
} as const

/** The phrases that introduce the details of a default message. */
export const DETAILS = {
  wentDown: 'went down',
  noted: 'that noted',
  late: 'ms after the faults had ended at',
} as const

/** Returns whether a violation has a default message, which cannot tell different causes apart. */
export const hasDefaultMessage = ({ message }: Violation): boolean =>
  Object.values(DEFAULT_MESSAGES).some((words) => words !== DEFAULT_MESSAGES.isHot && message.includes(words))

/** Returns the fields of the message of a property: the key of its default text, and what the user's code has contributed. */
export function listPropertyFields({ message, node }: Violation): (string | undefined)[] | undefined {
  const [line] = message.split('\n', 1)
  const [key] = Object.entries(DEFAULT_MESSAGES).find(([, words]) => line.startsWith(words)) ?? []
  const kind = key?.replace(/[A-Z]/g, '-$&').toLowerCase()
  const [own, late] = line.split(new RegExp(`, \\d+ ${DETAILS.late}`))
  if (kind === undefined) return late === undefined ? undefined : ['unsettled', own.split('. ', 1)[0]]
  if (!['is-false', 'is-no-longer-true', 'is-true'].includes(kind)) return [kind, /".*?"/.exec(line)?.[0]]
  const [event, notes] = line.split(` ${DETAILS.noted} `)
  return [kind, node, event.includes(DETAILS.wentDown) ? 'down' : undefined, notes]
}
