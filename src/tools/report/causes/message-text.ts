/** Chooses the name and the fields with which a table shows a message. */
import type { Trace } from '../../../engine/trace/index.js'
import { formatPlain } from '../values.js'
import { getMessageTitle, toAddressedContent } from './step-kinds.js'
import type { Message } from './step-types.js'

/** The maximum length of a content that keeps all its fields. */
const MAX_WHOLE_LENGTH = 50

/** Returns the name of a message with its label. A process's label for a named message only repeats fields, so it is left to the figure. */
export function getRowTitle(message: Message, { processes }: Trace): string {
  const isOfMember = [message.sender?.event.node, message.to].some((node) =>
    processes.labelledMembers.has(node!),
  )
  return isOfMember || message.isForeign ? getMessageTitle(message) : message.name
}

/** Returns the content of a message. A long one loses the fields that say nothing, unless `isWhole`. */
export function getRowContent(message: Message, isWhole = false): unknown {
  const { content, fields } = message
  const isShort = (): boolean => formatPlain(content, MAX_WHOLE_LENGTH + 1).length <= MAX_WHOLE_LENGTH
  return fields === undefined || isWhole || isShort()
    ? content
    : fields.omitUnused(toAddressedContent(message))
}
