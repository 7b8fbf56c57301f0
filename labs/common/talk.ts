import {
  conversation as withN1,
  type ConversationOptions,
  type Part,
  type Said,
  type Talk,
} from 'seedbed/lab'

/** Creates a conversation in which the server under test has varying names. The script calls it n1. */
export const conversation: typeof withN1 = (script, options) => withN1(script, { anyName: true, ...options })

/** Creates a part with one conversation, for a test whose result does not depend on the seed. */
export const once = (script: (talk: Talk) => Promise<void>, options: ConversationOptions = {}): Part => ({
  seeds: 1,
  test: conversation(script, options),
})

/** The time within which a server must react, ms. It may collect writes and messages, and handle them together. */
export const PROMPT = 150

/** The time after which a server has sent all that it had collected, ms. */
export const SETTLED = 60

/** More requests than a short list of recent ids has. */
export const MANY = 300

/** A message of n1, with its receiver and the time at which it was sent. */
export type Sent = Said & { readonly to: string; readonly at: number }

/** Fields that a message must have, or a function that accepts it. */
type Wanted = Said | ((sent: Sent) => boolean)

function testOf(wanted: Wanted): (sent: Sent) => boolean {
  if (typeof wanted === 'function') return (sent) => wanted(sent)
  const fields = Object.keys(wanted)
  return (sent) => fields.every((field) => sent[field] === wanted[field])
}

const sentIn = new WeakMap<Talk, Sent[]>()

/** Returns all messages of n1. It converts each one only once, because conversations look at them every few milliseconds. */
function allSent(talk: Talk): readonly Sent[] {
  const sent = sentIn.get(talk) ?? []
  sentIn.set(talk, sent)
  for (const { body, to, at } of talk.said().slice(sent.length)) sent.push({ ...(body as Said), to: to!, at })
  return sent
}

/** Finds messages of n1 by their contents, whatever else it sends and repeats. Its answers to clients go to `c1`. */
export class Listener {
  constructor(
    private readonly talk: Talk,
    private readonly skipped: number,
  ) {}

  all(wanted: Wanted): Sent[] {
    return allSent(this.talk).slice(this.skipped).filter(testOf(wanted))
  }

  has(wanted: Wanted): boolean {
    return this.all(wanted).length > 0
  }

  /** Waits for the first such message; undefined if n1 sends none within this time. */
  async first(wanted: Wanted, within = PROMPT): Promise<Sent | undefined> {
    await until(this.talk, () => this.has(wanted), within)
    return this.all(wanted).at(0)
  }
}

/** Listens to the messages that n1 sends from now on. */
export const fromNow = (talk: Talk): Listener => new Listener(talk, talk.said().length)

/** Listens to all messages of n1, also to those that it has sent already. */
export const ever = (talk: Talk): Listener => new Listener(talk, 0)

/** Waits for a condition. Returns whether it holds within this time. */
export async function until(talk: Talk, holds: () => boolean, within = PROMPT): Promise<boolean> {
  const start = talk.now()
  while (!holds()) {
    const waited = talk.now() - start
    if (waited >= within) return false
    await talk.sleep(waited < 10 ? 2 : waited < 1000 ? 10 : 50)
  }
  return true
}

/** Sends a message to n1, and waits for the wanted reaction. */
export async function reaction(
  talk: Talk,
  from: string,
  message: object,
  wanted: Wanted,
  within = PROMPT,
): Promise<Sent | undefined> {
  const listener = fromNow(talk)
  await talk.send(from, message)
  return listener.first(wanted, within)
}

/** A request of a client. Its answer arrives later. */
export interface Asked {
  answer?: any
}

/** Sends a request to n1 without waiting for the answer. */
export function asking(talk: Talk, request: object, within = 5000): Asked {
  const asked: Asked = {}
  void talk.ask(request, within).then((answer) => (asked.answer = answer))
  return asked
}

/** Waits for the answer to a request; undefined if there is none within this time. */
export async function answerTo(talk: Talk, asked: Asked, within = PROMPT): Promise<any> {
  await until(talk, () => asked.answer !== undefined, within)
  return asked.answer
}

/** A time without answers that outlasts any sensible limit of attempts, ms. */
export const LONG = 30_000

/** The times for which a test loses all messages of n1, ms. */
export const SILENCES = [1000, LONG]

/** The options of a conversation with a long silence. */
export const PATIENT = { longest: 4 * LONG }

/** Passes the new messages of n1 to other servers to `react` after each pause, until a condition holds. Returns whether it holds within this time. */
export async function polling(
  talk: Talk,
  react: (news: readonly Sent[]) => Promise<unknown>,
  isDone: () => boolean,
  { pause, within }: { pause: number; within: number },
): Promise<boolean> {
  for (let [listener, end] = [fromNow(talk), talk.now() + within]; !isDone();) {
    if (talk.now() >= end) return false
    await talk.sleep(pause)
    const news = listener.all(({ to }) => talk.others.includes(to))
    listener = fromNow(talk)
    await react(news)
  }
  return true
}

/**
 * Answers the messages that n1 sends from now on, until a condition holds. Returns whether it holds within this time.
 *
 * @param answer - returns the answer of the receiver, or nothing if the message is lost
 * @param within - by default, enough for a server that doubles its pauses during a long silence
 */
export function answering(
  talk: Talk,
  answer: (sent: Sent) => object | false | undefined,
  isDone: () => boolean,
  within = LONG + 10_000,
): Promise<boolean> {
  const oneByOne = async (news: readonly Sent[]) => {
    const given = new Set<string>()
    for (const sent of news) {
      const reply = answer(sent)
      const key = JSON.stringify([sent.to, reply])
      // An answer takes time, so one for each copy would fall behind a server that repeats quickly.
      if (reply && !given.has(key)) await talk.send(sent.to, reply)
      given.add(key)
    }
  }
  return polling(talk, oneByOne, isDone, { pause: 20, within })
}

/** Returns whether all these requests have an answer. */
export const allAnswered = (asked: readonly Asked[]): boolean =>
  asked.every(({ answer }) => answer !== undefined)
