import { unknownWord } from '../../../engine/input/index.js'
import type { MessageFilter } from '../../scenario/sim.js'
import { checkFields, checkString } from './arguments.js'
import type { SimCall } from './sim-call.js'
import type { StoryControls } from './controls.js'
import type { MessagePredicate } from './messages.js'
import { NodeResolver } from './node-resolver.js'

/** Validates the message filter passed to a `sim` method, and converts it to a predicate. */
export function createMatcher(
  run: StoryControls,
  filter: MessageFilter,
  method: string,
  call: () => SimCall,
): MessagePredicate {
  if (typeof filter === 'function') {
    const { filters } = run
    const source = String(filter)
    return (message) => {
      const { value, isTrue } = run.consult(call, () => filter(message))
      if (value !== undefined || !filters.has(source))
        filters.set(source, value === undefined ? call() : undefined)
      return isTrue
    }
  }
  if (run.messages.isMessage(filter)) return (message) => message === filter
  checkFields(method, filter, { from: true, to: true, type: true, kind: true })
  const { type, kind } = filter
  if (type !== undefined)
    checkString(`sim.${method}.type`, type, 'a string (for several types, use a filter function)')
  if (type !== undefined) run.spelling.uses('type', type, call)
  const kinds = ['message', 'request', 'reply']
  if (kind !== undefined && !kinds.includes(kind)) throw unknownWord(`sim.${method}.kind`, kind, kinds)
  const [from, to] = (['from', 'to'] as const).map((end) =>
    end in filter ? new NodeResolver(run.nodes).ids(filter[end]!, method) : undefined,
  )
  return (message) =>
    (type ?? message.type) === message.type &&
    (kind ?? message.kind) === message.kind &&
    from?.includes(message.from) !== false &&
    to?.includes(message.to) !== false
}
