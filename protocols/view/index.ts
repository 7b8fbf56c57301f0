export { type Expected, type Fields, ProcessReader, seenAs, Unreadable } from './process-reader.js'
export { readingInvariant, readingMonitor, readingSometimes, reportedLast } from './checks.js'
