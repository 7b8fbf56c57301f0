import { conversation, type ConversationOptions, type Part, type Talk } from 'seedbed/lab'
import { polling, type Sent } from './talk'

/** The number of requests, ids or entries in a large test. The guide states this size and the next two. */
export const LARGE = 1100

/** The number of requests that wait at once. */
export const CROWD = 100

/** The longest time for which all messages are lost, ms. */
export const OUTAGE = 300_000

/** The time for a reaction after an outage, ms. It is enough for a server that doubles its pauses. */
export const AFTER_OUTAGE = OUTAGE + 10_000

/** The time limit of a large test, and of its requests, ms. */
export const ENDLESS = 8 * OUTAGE

/** Creates a large test. It runs once, and always with the name n1, because translating names takes time. */
export const large = (
  rule: string,
  script: (talk: Talk) => Promise<unknown>,
  options: ConversationOptions = {},
): Part => ({
  rule,
  seeds: 1,
  test: conversation(async (talk) => void (await script(talk)), { longest: ENDLESS, ...options }),
})

/** Sends messages to n1 at the same time. They arrive in any order. */
export const sendAll = (talk: Talk, from: string, messages: readonly object[]): Promise<unknown> =>
  Promise.all(messages.map((message) => talk.send(from, message)))

/** Splits a list into parts of `CROWD` items. */
export const crowdsOf = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(items.length / CROWD) }, (_, i) => items.slice(i * CROWD, (i + 1) * CROWD))

/**
 * Answers the messages of n1 until a condition holds. Returns whether it holds within this time. Unlike `answering`, it sends the answers
 * together, so that many waiting requests do not delay each other.
 */
export function answeringAll(
  talk: Talk,
  answer: (sent: Sent) => object | false | undefined,
  isDone: () => boolean,
  within = AFTER_OUTAGE,
): Promise<boolean> {
  const together = (news: readonly Sent[]) =>
    Promise.all(
      news.flatMap((sent) => {
        const reply = answer(sent)
        return reply ? [talk.send(sent.to, reply)] : []
      }),
    )
  return polling(talk, together, isDone, { pause: 10, within })
}
