import { Message } from './message.js'
import {
  type Field,
  fieldsIn,
  listField,
  longField,
  type Table,
  tableField,
  textField,
  textIn,
  timeField,
  valueOf,
} from './protocol/table.js'
import type { Death } from './queue.js'
import type { Entry as Queued } from './ready.js'

/** One element of the header `x-death`. */
interface Entry {
  readonly queue: string | undefined
  readonly reason: string | undefined
  readonly table: Table
}

/** Returns the deaths of a message, latest first. */
function deathsOf({ parsed, stored }: Message): readonly Entry[] {
  if (stored.isDeadLetter !== true) return []
  return fieldsIn(parsed.headers?.get('x-death')).map((field) => {
    const table = valueOf(field) as Table
    return { queue: textIn(table, 'queue'), reason: textIn(table, 'reason'), table }
  })
}

/**
 * Returns a message as its dead letter exchange receives it: without its time to live, and with headers that describe its deaths.
 *
 * @param now - ms since 1970
 */
export function deadLetter(
  { message, failures }: Queued,
  queue: string,
  reason: Death,
  to: { readonly exchange: string; readonly routingKey: string | undefined },
  now: number,
): Message {
  const { stored, parsed } = message
  const { expiration, ...rest } = parsed
  const deaths = deathsOf(message)
  const earlier = deaths.find((death) => death.queue === queue && death.reason === reason)
  const table = new Map<string, Field>(earlier?.table)
  const count = earlier === undefined ? 0 : (valueOf(table.get('count')!) as number)
  if (earlier === undefined && expiration !== undefined)
    table.set('original-expiration', textField(expiration))
  table.set('count', longField(count + 1))
  if (earlier === undefined) {
    table.set('reason', textField(reason))
    table.set('queue', textField(queue))
    table.set('time', timeField(Math.floor(now / 1000)))
    table.set('exchange', textField(stored.exchange))
    table.set('routing-keys', listField(message.visibleKeys.map(textField)))
  }
  const headers = new Map(parsed.headers)
  if (to.routingKey !== undefined) headers.delete('CC')
  const others = deaths.filter((death) => death !== earlier).map((death) => tableField(death.table))
  headers.set('x-death', listField([tableField(table), ...others]))
  const about = { exchange: stored.exchange, queue, reason }
  for (const name of ['exchange', 'queue', 'reason'] as const)
    if (stored.isDeadLetter !== true) headers.set(`x-first-death-${name}`, textField(about[name]))
  for (const name of ['exchange', 'queue', 'reason'] as const)
    headers.set(`x-last-death-${name}`, textField(about[name]))
  const { exchange, routingKey = stored.routingKey } = to
  const hiddenKeys = to.routingKey === undefined ? (stored.hiddenKeys ?? []) : []
  return new Message(
    { ...stored, exchange, routingKey, isDeadLetter: true, hiddenKeys, failures },
    parsed,
  ).with({
    ...rest,
    headers,
  })
}

/** Returns whether a message has already been in this queue, and no consumer has rejected it since. Such a message is dropped. */
export function isInCycle(message: Message, queue: string): boolean {
  const deaths = deathsOf(message)
  const last = deaths.findIndex((death) => death.queue === queue)
  return last >= 0 && !deaths.slice(0, last + 1).some(({ reason }) => reason === 'rejected')
}
