/** Names the connection behind an uncaught error. The stack of a socket's error has no line of the program. */
import {
  type ErrorOrigin,
  parseStackFrame,
  attachErrorDetails,
  findThrowingPackage,
  withStackFormat,
} from '../../../engine/input/index.js'
import type { Incarnation } from '../incarnation.js'
import { portableStack } from '../portable-stack.js'

/** Adds the connection whose callbacks have run in this event to the report of an error that ends a program. */
export function explainByConnection(error: unknown, { activeConnection, census }: Incarnation): void {
  if (activeConnection === undefined || typeof error !== 'object' || error === null) return
  const { connection, opener } = activeConnection
  const line = census.lineOf(connection.id)
  attachErrorDetails(error, () => {
    const { peer } = connection
    const { text, ...opened } = openerOf(opener)
    return {
      lines: [`on a connection to ${peer}${text}`, ...(line === undefined ? [] : [`last used at ${line}`])],
      origin: { ...opened, peer, line: line ?? opened.line },
    }
  })
}

function openerOf(opener: Error): ErrorOrigin & { readonly text: string } {
  const [inPackage, stack = ''] = withStackFormat(
    portableStack,
    () => [findThrowingPackage(opener), opener.stack] as const,
  )
  if (inPackage !== undefined) return { text: `, opened by ${inPackage.text}`, package: inPackage.name }
  const frame = parseStackFrame(stack.split('\n')[1] ?? '')
  const line = frame && `${frame.path}:${frame.line}`
  return { text: line === undefined ? '' : `, opened at ${line}`, line }
}
