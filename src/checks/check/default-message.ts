import type { Violation } from './check.js'

/** The prefixes of the default violation messages, which are used when a check returns only true or false. */
export const DEFAULT_MESSAGES = {
  isFalse: 'it is false after',
  isNoLongerTrue: 'it is no longer true after',
  isFalseAgain: 'it had not stayed true',
  isTrue: 'it is true after',
  neverTrue: 'it had not come true',
  notFollowed: 'the condition held at',
  story: 'the story returned false',
} as const

/** Returns whether a violation has a default message, which cannot tell different causes apart. */
export const hasDefaultMessage = ({ message }: Violation): boolean =>
  Object.values(DEFAULT_MESSAGES).some((words) => message.includes(words))
