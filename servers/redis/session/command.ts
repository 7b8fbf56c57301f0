import type { Client } from '../client.js'
import { remarkOn } from '../missing.js'
import type { Instance } from '../instance.js'
import { RedisError, type Reply } from '../resp/reply.js'

/** The result of a command that has sent its replies itself. */
export const ANSWERED: unique symbol = Symbol('answered')

/** The result of a command that replies later, by calling `answer`. */
export class Later {
  /** @param begin - starts to wait. Returns a function that cancels this when the client disconnects */
  constructor(readonly begin: (answer: (reply: Reply) => void) => () => void) {}
}

/** A command about the server or its clients, not about keys. */
export interface SessionCommand {
  readonly arity: number
  /** Whether a RESP2 client with subscriptions may call it. */
  readonly whileListening?: boolean
  /** Whether scripts may call it. Such a command answers immediately. */
  readonly inScripts?: boolean
  readonly act: (server: Instance, client: Client, ...words: string[]) => Reply | typeof ANSWERED | Later
}

export type SessionCommands = Readonly<Record<string, SessionCommand>>

type Act = SessionCommand['act']

/** Creates a command with subcommands. Each subcommand has a minimum and a maximum number of words, including the first two. */
export function subcommands(
  name: string,
  all: Readonly<Record<string, readonly [least: number, act: Act, most?: number]>>,
): SessionCommand {
  return {
    arity: -2,
    act(server, client, word, ...rest) {
      const key = word.toLowerCase()
      if (!Object.hasOwn(all, key))
        throw new RedisError(
          `ERR unknown subcommand '${word}'. Try ${name.toUpperCase()} HELP.${remarkOn(`${name} ${key}`)}`,
        )
      const [least, act, most = Infinity] = all[key]
      if (rest.length + 2 < least || rest.length + 2 > most)
        throw new RedisError(`ERR wrong number of arguments for '${name}|${key}' command`)
      return act(server, client, ...rest)
    },
  }
}
