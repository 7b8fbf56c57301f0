export { Journal, JournalReader, Projection, written } from './journal.js'
export { Outbox } from './outbox.js'
export { countStart, doneAsAsked, type DoneAsAskedOptions, settles, type SettlesOptions } from './checks.js'
