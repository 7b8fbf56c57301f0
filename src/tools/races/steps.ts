import type { MessageFormat } from '../../engine/trace/message-format.js'
import { readHttp } from '../report/wire/http.js'
import type { RaceStep } from './result.js'
import type { Step } from './trials/line.js'

/** The number of lines in the place of a step. */
const LINES = 3

/** Returns the text of a statement or an error without its strings, numbers and ids. */
export const withoutValues = (text: string): string =>
  text.replace(/'(?:[^']|'')*'|"[^"]*"(?!\s*[:.,=)])|[\da-f-]*\d[\da-f-]*/g, '?')

/** Returns the statements of a trial as a finding shows them: each with its own answer, and the line that has asked for it. */
export function stepsOf(
  steps: readonly Step[],
  decisive: Step | undefined,
  formats: ReadonlyMap<string, MessageFormat>,
): RaceStep[] {
  const callers = callersOf(steps)
  return steps.map((step) => {
    const { cause, server, text, reset } = step
    const answer = answerOf(step, formats.get(server)).join('; ')
    return {
      by: cause.owner.by,
      server,
      text,
      ...(answer !== '' && { answer }),
      place: placeOf(cause.stack, callers),
      ...(step === decisive && { isDecisive: true }),
      ...(reset && { reset }),
    }
  })
}

/** Returns the texts of the messages that answer a step. A server answers the statements of a round in their order. */
function answerOf({ sent, asked }: Step, format: MessageFormat | undefined): string[] {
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

/** A stack, and the statements that it has sent, without their values. */
interface Caller {
  readonly stack: readonly string[]
  readonly statements: Set<string>
}

function callersOf(steps: readonly Step[]): Map<string, Caller> {
  const callers = new Map<string, Caller>()
  for (const { cause, text } of steps) {
    const caller = callers.get(cause.stack.join()) ?? { stack: cause.stack, statements: new Set() }
    caller.statements.add(withoutValues(text))
    callers.set(cause.stack.join(), caller)
  }
  return callers
}

/** Returns a stack without its helpers. A line is a helper if it sends other statements for another caller: the caller then decides what is sent. */
function placeOf(stack: readonly string[], callers: ReadonlyMap<string, Caller>): string[] {
  const own = callers.get(stack.join())!.statements
  let helpers = 0
  for (const other of callers.values())
    if (![...other.statements].some((statement) => own.has(statement)))
      helpers = Math.max(
        helpers,
        stack.findIndex((line, i) => i < other.stack.length && line !== other.stack[i]),
      )
  return stack.slice(helpers, helpers + LINES)
}
