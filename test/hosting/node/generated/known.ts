import type { Compared } from './compare.js'

/** The differences that remain, each with its reason. They count as different, but fail neither the test nor the benchmark. */
const KNOWN: readonly { readonly reason: string; applies(compared: Compared): boolean }[] = [
  {
    reason:
      "fetch is seedbed's undici on every version of Node. Older ones take a chunked response with `connection: close` for complete when it is cut off",
    applies: ({ program, reason = '', plain, simulated }) => {
      const name = reason.split(':')[0]
      const [own, others] = [simulated[name] ?? [], plain[0][name] ?? []]
      const at = own.indexOf('fetch throws terminated')
      const isAlikeBefore = own.slice(0, at).every((line, i) => line === others[i])
      const failsInNode = others.some((line) => line.startsWith('fetch throws'))
      return at >= 0 && isAlikeBefore && !failsInNode && program.source.includes(`'connection', 'close'`)
    },
  },
  {
    reason:
      "fetch is seedbed's undici on every version of Node. That of Node 24 opens another connection after an abort",
    applies: ({ program, reason = '' }) =>
      process.versions.node.startsWith('24.') &&
      reason.endsWith('only plain Node logs "socket close" (2)') &&
      program.source.includes('abort.abort()'),
  },
]

/** Returns the reason for a difference, if it is known. */
export const knownReason = (compared: Compared): string | undefined =>
  KNOWN.find((one) => one.applies(compared))?.reason
