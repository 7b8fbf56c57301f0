import type { Message } from '../operation.js'
import type { WrittenCall } from './call.js'
import { trpcIn } from './trpc.js'
import { graphqlIn } from './written-graphql.js'

/** Returns the operation of GraphQL or the procedure of tRPC in a request; undefined if it is an ordinary one. */
export const callIn = (
  message: Message,
  headers: Readonly<Record<string, string>>,
): WrittenCall | undefined => graphqlIn(message) ?? trpcIn(message, headers)
