// @ts-nocheck
// Histories whose values are class instances.
import { uniqueIds } from 'seedbed/check'

/** Its data is public. The private field only caches a text. */
class Ticket {
  #text
  constructor(number) {
    this.number = number
  }
  toString() {
    return (this.#text ??= `ticket ${this.number}`)
  }
}

const TICKETS = Array.from({ length: 1000 }, (_, number) => new Ticket(number))
const toTicket = (number) => TICKETS[number]

/** The check sees one object for each ticket. Bug: the counter wraps around. */
export function idsWithPrivateCache({ buggy }) {
  const counter = () => ({
    issued: 0,
    serve() {
      return this.issued++ % (buggy ? 3 : Infinity)
    },
  })
  const client = (env) => ({
    invoke: () =>
      env.call('n1', 'next', { timeout: 100 }).then(
        (number) => env.ok(number),
        () => env.info(),
      ),
  })
  const draw = () => [10, 60, 110, 160, 210].map((at) => ({ at, input: { f: 'next' } }))
  return {
    servers: { count: 1, process: counter },
    clients: { count: 1, process: client, workload: { draw, probe: () => ({ f: 'next' }) } },
    duration: 500,
    checks: [uniqueIds({ view: (operation) => ({ ...operation, output: toTicket(operation.output) }) })],
  }
}
