import { unknownWord } from '../../../engine/input/index.js'
import type { MessageFilter } from '../../scenario/sim.js'
import { checkFields, checkText } from './arguments.js'
import type { Call } from './call.js'
import type { Controls } from './controls.js'
import type { Matches } from './messages.js'
import { NamedNodes } from './named-nodes.js'

/** Checks the filter of a story's call, and returns the function that applies it. */
export function matcherOf(run: Controls, filter: MessageFilter, method: string, call: () => Call): Matches {
  if (typeof filter === 'function') {
    const { filters } = run
    const source = String(filter)
    return (message) => {
      const { value, isTrue } = run.consult(call, () => filter(message))
      if (typeof value === 'string' && !filters.has(source)) run.doubtText(call(), value)
      if (value !== undefined || !filters.has(source))
        filters.set(source, value === undefined ? call() : undefined)
      return isTrue
    }
  }
  if (run.messages.isMessage(filter)) return (message) => message === filter
  checkFields(method, filter, { from: true, to: true, type: true, kind: true })
  const { type, kind } = filter
  if (type !== undefined)
    checkText(`sim.${method}.type`, type, 'a string (for several types, use a filter function)')
  if (type !== undefined) run.spelling.uses('type', type, call)
  const kinds = ['message', 'request', 'reply']
  if (kind !== undefined && !kinds.includes(kind)) throw unknownWord(`sim.${method}.kind`, kind, kinds)
  const [from, to] = (['from', 'to'] as const).map((end) =>
    end in filter ? new NamedNodes(run.nodes).ids(filter[end]!, method) : undefined,
  )
  return (message) =>
    (type ?? message.type) === message.type &&
    (kind ?? message.kind) === message.kind &&
    from?.includes(message.from) !== false &&
    to?.includes(message.to) !== false
}
