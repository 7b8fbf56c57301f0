export { bank } from './bank.js'
export { openingOf, Ledgers, type LedgerWork, type Posting } from './ledgers.js'
export { Teller, teller } from './teller.js'
