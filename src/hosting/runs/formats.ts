import { getMessageFormat, type MessageFormat } from '../../engine/trace/message-format.js'
import type { Servers } from '../../runs/scenario/index.js'
import type { Services } from '../../runs/scenario/services.js'

/** Returns the formats in which reports describe the messages of servers, by node. */
export function formatsOf({ process }: Servers): ReadonlyMap<string, MessageFormat> {
  const { processes = {} } = process as { readonly processes?: Services }
  return new Map(
    Object.entries(processes).flatMap(([node, factory]) => {
      const format = getMessageFormat(factory)
      return format === undefined ? [] : [[node, format] as const]
    }),
  )
}
