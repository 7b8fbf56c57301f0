export { Journal, JournalReader, Projection, written, type WrittenReader } from './journal.js'
export { Outbox } from './outbox.js'
export { countStart, doneAsAsked, type DoneAsAskedOptions, settles, type SettlesOptions } from './checks.js'
