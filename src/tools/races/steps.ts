import type { MessageFormat } from '../../engine/trace/message-format.js'
import { readHttp } from '../../engine/trace/http-format.js'
import { fromTextOn, placesOf } from './lines.js'
import type { RaceStep } from './result.js'
import type { Step } from './trials/line.js'

/** Returns the statements of a trial as a finding shows them: each with its own answer, and the line that has asked for it. */
export function stepsOf(
  steps: readonly Step[],
  decisive: Step | undefined,
  formats: ReadonlyMap<string, MessageFormat>,
): RaceStep[] {
  const placeOf = placesOf(steps)
  return steps.map((step) => {
    const { cause, server, text, reset } = step
    const answer = answerOf(step, formats.get(server)).join('; ')
    return {
      by: cause.owner.by,
      server,
      text,
      ...(answer !== '' && { answer }),
      place: step === decisive ? fromTextOn(placeOf(step).lines, text) : placeOf(step).lines,
      ...(step === decisive && { isDecisive: true }),
      ...(reset && { reset }),
    }
  })
}

/** Returns the texts of the messages that answer a step. A server answers the statements of a round in their order. */
export function answerOf({ sent, asked }: Step, format: MessageFormat | undefined): string[] {
  if (sent === undefined) return []
  const { round, at } = sent
  const textsOf = (messages: readonly { readonly text: string }[]): string[] =>
    messages.map(({ text }) => text).filter(Boolean)
  if (format === undefined) return textsOf(readHttp(round.answer))
  const answers = textsOf(format.read(round.answer, false, () => asked))
  const countOf = (pieces: readonly string[]): number =>
    pieces.length === 0 ? 0 : textsOf(format.read(pieces.join(''), true, () => '')).length
  const [before, after] = [countOf(round.asked.slice(0, at)), countOf(round.asked.slice(at + 1))]
  return answers.slice(before, after === 0 ? undefined : before + countOf([asked]))
}
