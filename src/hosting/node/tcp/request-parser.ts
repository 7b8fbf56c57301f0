import { inContext } from '../../machine/effects.js'
import type { Loop } from '../../machine/loop.js'
import { PARSER, type SocketOfNode } from './internals.js'

const { onHeaders, onHeadersComplete, onBody, onMessageComplete, upgradeArgument } = PARSER
const CALLBACKS = [onHeaders, onHeadersComplete, onBody, onMessageComplete]

/**
 * Calls `push`, which gives received data to a socket. In plain Node, the parser of an HTTP server reads from the operating system itself, and runs ticks
 * and promises after each piece of a body, and after trailers. Here it is called from JavaScript and cannot do that. So all that it finds after such a piece waits for the next
 * callback.
 */
export function pushToServer(loop: Loop, socket: SocketOfNode<unknown>, push: () => boolean): boolean {
  const { parser } = socket
  // With another listener for `data`, plain Node calls the parser from JavaScript too.
  if (!parser || !('server' in socket && socket.server) || socket.listenerCount('data') !== 1) return push()
  const originals = CALLBACKS.map((key) => parser[key])
  /** The calls after each such piece. */
  const groups: (() => unknown)[][] = []
  const callAll = (group: (() => unknown)[]): void => {
    for (const call of group.splice(0)) if (socket.parser === parser) call()
  }
  CALLBACKS.forEach((key, i) => {
    parser[key] = (...given) => {
      const call = (): unknown => originals[i].apply(parser, given)
      // The parser needs the answer to an upgrade now.
      if (key === onHeadersComplete && given[upgradeArgument] === true) groups.splice(0).forEach(callAll)
      const group = groups.at(-1)
      if (key === onBody || key === onHeaders) groups.push([])
      if (group === undefined) return call()
      if (group.push(inContext(call)) === 1) loop.continueWith(() => callAll(group))
      return 0
    }
  })
  try {
    return push()
  } finally {
    // Node keeps parsers for other connections, also for real ones.
    CALLBACKS.forEach((key, i) => (parser[key] = originals[i]))
  }
}
