import type { Part, Talk } from 'seedbed/lab'
import {
  answering,
  answerTo,
  asking,
  ever,
  fromNow,
  once,
  PATIENT,
  PROMPT,
  reaction,
  SETTLED,
  until,
  type Asked,
  type Listener,
  type Sent,
} from '../../common/talk'

/** The longest time until a server repeats a message or gives up, ms. It may need several timers for that. */
export const PATIENCE = 3000

/** The time without an inquiry that shows that a participant has its decision, ms. Even the slowest one would have asked by then. */
export const SILENT = PATIENCE + PROMPT

export const newId = ({ random }: Talk) => `t${random.int(1, 1e9)}`
export const prepare = (id: string) => ({ type: 'prepare', id, participants: ['n1', 'n3'] })
export const vote = (id: string, yes = true) => ({ type: 'vote', id, yes })
export const decision = (id: string, commit: boolean) => ({ type: 'decision', id, commit })
export const inquiry = (id: string) => ({ type: 'inquiry', id })

/** Lets the coordinator n2 ask n1 for its vote. */
export async function voteOf(talk: Talk, id: string, when = ''): Promise<boolean> {
  const answer = await reaction(talk, 'n2', prepare(id), { type: 'vote', to: 'n2', id })
  return answer === undefined ? talk.broken(`n1 does not vote on ${id}${when}`, 'prepare') : answer.yes
}

/** Returns whether n1 asks n2 for the decision. */
export const asks = async (talk: Talk, id: string, within = PATIENCE): Promise<boolean> =>
  (await fromNow(talk).first({ type: 'inquiry', to: 'n2', id }, within)) !== undefined

/** A transaction that n1 coordinates. It may ask and tell the participants together, or one after the other in any order. */
export class Coordinated {
  readonly id: string
  readonly asked: Asked
  /** The participants that have not voted. */
  readonly silent: string[]

  constructor(
    private readonly talk: Talk,
    participants: readonly string[] = ['n2', 'n3'],
  ) {
    this.silent = [...participants]
    this.id = newId(talk)
    this.asked = asking(talk, { id: this.id, participants }, 3 * PATIENCE)
  }

  /** Waits until n1 has asked a participant that has not voted, and returns it. */
  async nextAsked(): Promise<string> {
    const { talk, id, silent } = this
    const sent = await ever(talk).first(
      (one) => one.type === 'prepare' && one.id === id && silent.includes(one.to),
    )
    return (
      sent?.to ??
      talk.broken(
        `a client asks n1 to coordinate ${id}, and n1 does not ask ${silent[0]} for its vote`,
        'serve',
      )
    )
  }

  /** Lets the next participant vote, and returns it. */
  async votes(yes = true): Promise<string> {
    const from = await this.nextAsked()
    this.silent.splice(this.silent.indexOf(from), 1)
    await this.talk.send(from, vote(this.id, yes))
    return from
  }

  /** Returns the decisions that n1 has sent to a participant or its client: true for a commit. */
  told(listener: Listener = ever(this.talk)): boolean[] {
    const sent = listener.all({ type: 'decision', id: this.id }).map(({ commit }) => commit === true)
    return this.asked.answer === undefined ? sent : [...sent, this.asked.answer?.committed === true]
  }

  /** Ends the conversation unless n1 sends this decision, to any participant or to the given one. Returns the participant. */
  async decides(
    commit: boolean,
    when: string,
    { within = PROMPT, listener = ever(this.talk), to = '' } = {},
  ): Promise<string> {
    const sent = await listener.first(
      (one) => one.type === 'decision' && one.id === this.id && [one.to, ''].includes(to),
      within,
    )
    if (sent?.commit === commit) return sent.to
    const instead =
      sent === undefined ? 'sends no decision' : `decides to ${sent.commit === true ? 'commit' : 'abort'}`
    return this.talk.broken(`${when}, and n1 ${instead}`, 'vote')
  }

  async commits(): Promise<string> {
    await this.votes()
    await this.votes()
    return this.decides(true, 'all have voted yes')
  }

  /** Lets a participant ask for the decision. */
  async answers(to: string, commit: boolean, when: string, within = PATIENCE): Promise<void> {
    const listener = fromNow(this.talk)
    await this.talk.send(to, inquiry(this.id))
    await this.decides(commit, when, { within, listener, to })
  }

  /** Confirms each decision until the client has its answer, which must be this one. */
  async answersItsClient(committed: boolean): Promise<void> {
    const { talk, id, asked } = this
    for (let rounds = 0; rounds < 3 && (await answerTo(talk, asked, SETTLED)) === undefined; rounds++)
      for (const { to } of ever(talk).all({ type: 'decision', id })) await talk.send(to, { type: 'done', id })
    if (asked.answer?.committed !== committed)
      talk.broken(
        `n1 has ${committed ? 'committed' : 'aborted'}, and does not answer { committed: ${committed} }`,
        'vote',
      )
  }

  /** Ends the conversation if n1 tells both decisions. */
  async keepsOneDecision(when: string, handling: string): Promise<void> {
    if (await until(this.talk, () => new Set(this.told()).size > 1, 600))
      this.talk.broken(`${when}, and n1 tells both to commit and to abort ${this.id}`, handling)
  }
}

export const otherThan = (participant: string): string => (participant === 'n2' ? 'n3' : 'n2')

/** One participant confirms the decision. The other one has voted yes, and its messages are lost. */
export const tellsTheLastOne = (commit: boolean, restarts: boolean): Part => ({
  rule: 'The coordinator repeats a commit or an abort until each participant that has voted yes confirms it, and answers an inquiry at once. After a restart, it needs to repeat only commits.',
  ...once(
    async (talk) => {
      const transaction = new Coordinated(talk)
      const to = await transaction.votes()
      await transaction.votes(commit)
      // Other properties judge the first decision.
      if ((await ever(talk).first({ type: 'decision' }))?.commit === !commit) return
      const other = otherThan(to)
      const done = ({ type, id, to: receiver }: Sent) =>
        type === 'decision' && receiver === other && { type: 'done', id }
      if (ever(talk).has({ type: 'decision', to: other }))
        await talk.send(other, { type: 'done', id: transaction.id })
      if (restarts) await talk.restarted()
      await talk.sleep(PROMPT)
      const listener = fromNow(talk)
      await answering(talk, done, () => listener.has({ type: 'decision', to }), 3 * PATIENCE)
      const when = `n1 ${commit ? 'commits' : 'aborts'}${restarts ? ' and restarts' : ''}, ${to}`
      // With presumed abort, a restarted coordinator has no record of an abort.
      if (commit || !restarts)
        await transaction.decides(commit, `${when} confirms nothing for seconds`, { within: 0, listener, to })
      // No repetition is due now, so the next decision is a response to the inquiry.
      await transaction.answers(to, commit, `${when} asks for the decision`, PROMPT)
    },
    { ...PATIENT, ...(restarts && { crash: 500 }) },
  ),
})
