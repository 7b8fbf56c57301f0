import type { Talk } from 'seedbed/lab'
import { asking, ever, fromNow, PROMPT, reaction, type Sent } from '../../common/talk'

/** The longest time until a proposer tries again, ms. */
export const RETRY = 2000

const prepare = (ballot: number) => ({ type: 'prepare', ballot })
export const promise = (ballot: number, accepted: object | null = null) => ({
  type: 'promise',
  ballot,
  accepted,
})
export const accept = (ballot: number, value: unknown) => ({ type: 'accept', ballot, value })
export const accepted = (ballot: number, value: unknown) => ({ type: 'accepted', ballot, value })

export const anyBallot = ({ random }: Talk) => random.int(100, 900)
export const anyValue = ({ random }: Talk) => `v${random.int(1, 1e6)}`

/** Asks n1 for a promise; undefined if it gives none. */
export const promiseOf = (talk: Talk, to: string, ballot: number): Promise<Sent | undefined> =>
  reaction(talk, to, prepare(ballot), { type: 'promise', to, ballot })

/** Returns whether n1 accepts a proposal of n3. */
export const isAccepted = async (talk: Talk, ballot: number): Promise<boolean> =>
  (await reaction(talk, 'n3', accept(ballot, anyValue(talk)), { type: 'accepted', ballot })) !== undefined

/** Lets n1 promise a ballot. */
export async function promises(talk: Talk, ballot: number): Promise<void> {
  if ((await promiseOf(talk, 'n2', ballot)) === undefined)
    talk.broken(`n1 does not promise ballot ${ballot}`, 'prepare')
}

/** Lets n1 accept a proposal. */
export async function accepts(talk: Talk, ballot: number, value: unknown): Promise<void> {
  const told = await reaction(talk, 'n2', accept(ballot, value), { type: 'accepted', to: 'n3', ballot })
  if (told?.value !== value)
    talk.broken(
      `n1 gets a proposal with ballot ${ballot}, has promised no higher one, and does not tell n3 that it accepts`,
      'accept',
    )
}

/** Lets n1 propose a value, and returns its ballot when it asks for promises of one that is high enough. */
export async function ballotFor(talk: Talk, value: unknown, above = 0): Promise<number> {
  const listener = fromNow(talk)
  asking(talk, { value })
  const asked = await listener.first(({ type, ballot }) => type === 'prepare' && ballot > above, RETRY)
  const which = above > 0 ? ` of a ballot above ${above}` : ''
  return (
    asked?.ballot ?? talk.broken(`a client proposes a value, and n1 asks for no promise${which}`, 'serve')
  )
}

/** Returns a server that n1 has asked for a promise, other than these. A proposer need not ask all, nor all at once. */
export async function nextAsked(
  talk: Talk,
  ballot: number,
  earlier: readonly string[] = [],
): Promise<string> {
  const sent = await ever(talk).first(
    (one) => one.type === 'prepare' && one.ballot === ballot && one.to !== 'n1' && !earlier.includes(one.to),
  )
  return sent?.to ?? talk.broken(`n1 asks no majority for promises of ballot ${ballot}`, 'serve')
}

/** Waits for the proposal of n1 with this ballot, to any server. */
export const proposalOf = (talk: Talk, ballot: number, within = PROMPT): Promise<Sent | undefined> =>
  ever(talk).first({ type: 'accept', ballot }, within)
