import type { Env, NodeId, ProcessFactory } from 'seedbed'
import { ask } from '../service/remote.js'

/** Makes a node that sends the commands of users to a server. As messages, the commands and their answers are visible to checks. */
export const usersOf =
  (server: NodeId): ProcessFactory =>
  (env: Env) => ({
    async operate(type: string, given: object | null | undefined): Promise<void> {
      await ask(env, server, { type, ...given }, 1_000)
    },
  })
