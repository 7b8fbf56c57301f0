import type { Process } from './process.js'
import type { SimNode } from './sim-node.js'
import { shareClassIdentity } from '../input/index.js'

/** The methods of a client that sends requests and ignores the replies. */
const SEND_ONLY_METHODS = ['start', 'invoke', 'timeout']

/**
 * Returns whether a process lacks `receive` on purpose. That is assumed if it has no methods at all, or is a client with only `start`, `invoke`
 * and `timeout`. Any other method might be a misnamed `receive`.
 */
export function canIgnoreMessages(process: Process, role: string): boolean {
  return listMethods(process).every((name) => role === 'client' && SEND_ONLY_METHODS.includes(name))
}

/** Returns whether a process only handles RPCs (`serve`) while other servers handle plain messages. It may then ignore their broadcasts. */
export function isRpcOnlyNode(service: Process, nodes: readonly SimNode[]): boolean {
  const mayReceive = ({ role, process }: SimNode): boolean =>
    role === 'server' && (process === null || process.receive !== undefined)
  return service.serve !== undefined && nodes.some(mayReceive)
}

function listMethods(object: object): string[] {
  const inherited = Object.getPrototypeOf(object) as object | null
  if (inherited === null) return []
  const own = Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([name, { value }]) => name !== 'constructor' && typeof value === 'function')
    .map(([name]) => name)
  return [...own, ...listMethods(inherited)]
}

/** Returns the error message for a process that got a message but has no `receive` method. */
export function describeMissingReceive(id: string, from: string, process: Process): string {
  const remedy =
    process.serve === undefined
      ? 'An empty method ignores all messages'
      : 'Its method serve gets only the requests of env.call'
  return `${id} got a message from ${from}, but its process has no method receive(message, from). ${remedy}`
}

/** Returns the error message for a process whose timer expired but that has no `timeout` method. */
export function describeMissingTimeout(id: string, name: string): string {
  return `the timer "${name}" of ${id} expired, but its process has no method timeout(name)`
}

/** The error for an event that a process has no handler for. Its stack, if any, points to the `send` or `setTimer` behind the event. @internal */
export class MissingHandlerError extends Error {
  private constructor(
    message: string,
    /** The missing method, with the sender of a message. */
    readonly method: string,
    /** The text to print before the location of the causing call, such as `The timer was set`. */
    readonly origin: string,
    caller: Error | undefined,
  ) {
    super(message)
    this.stack = caller?.stack ?? ''
  }

  static ofMessage(node: SimNode, from: string): MissingHandlerError {
    const message = describeMissingReceive(node.id, from, node.process!)
    return new MissingHandlerError(
      message,
      `receive (from ${from})`,
      'The message was sent',
      node.callers.receive,
    )
  }

  static ofTimer(node: SimNode, name: string): MissingHandlerError {
    return new MissingHandlerError(
      describeMissingTimeout(node.id, name),
      `timeout ("${name}")`,
      'The timer was set',
      node.callers.timeout,
    )
  }

  static ofOperation(node: SimNode): MissingHandlerError {
    const message = `${node.id} got an operation, but its process has no method invoke(input, id)`
    return new MissingHandlerError(message, 'invoke', '', undefined)
  }
}
shareClassIdentity('MissingHandlerError', MissingHandlerError)
