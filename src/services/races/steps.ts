import type { MessageFormat } from '../../engine/trace/message-format.js'
import { readHttp } from '../../engine/trace/http-format.js'
import { callersOf, placeOf } from '../../hosting/node/waits/places.js'
import { linesIn } from '../../hosting/node/waits/source-maps.js'
import type { RaceStep } from './result.js'
import type { StatementInFlight } from './trials/line.js'

/** Returns the statements of a trial as a finding shows them: each with its own answer, and the line that has asked for it. */
export function stepsOf(
  steps: readonly StatementInFlight[],
  decisive: StatementInFlight | undefined,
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
export function answerOf({ sent, asked }: StatementInFlight, format: MessageFormat | undefined): string[] {
  if (sent === undefined) return []
  const { round, at } = sent
  const textsOf = (messages: readonly { readonly text: string }[]): string[] =>
    messages.map(({ text }) => text).filter(Boolean)
  if (format === undefined) return textsOf(readHttp(round.answer))
  const answers = textsOf(format.read(round.answer, false, () => asked))
  const countOf = (pieces: readonly string[]): number =>
    pieces.length === 0 ? 0 : textsOf(format.read(pieces.join(''), true, () => '')).length
  const before = countOf(round.asked.slice(0, at))
  const after = countOf(round.asked.slice(at + 1))
  return answers.slice(before, after === 0 ? undefined : before + countOf([asked]))
}

/** The number of words of a statement by which it is recognised in code. */
const WORDS = 3

/**
 * Returns a function that gives the lines of a step, the innermost first. They begin in a package if the lines of the service do not tell its statements
 * apart, as when the service only starts a product.
 */
export function placesOf(
  steps: readonly StatementInFlight[],
): (step: StatementInFlight) => { lines: string[]; isInPackage: boolean } {
  const inPackages = ({ cause, text }: StatementInFlight): Pick<StatementInFlight, 'cause' | 'text'> => ({
    cause: { ...cause, stack: cause.inPackages ?? [] },
    text,
  })
  const ofService = callersOf(steps)
  const ofPackages = callersOf(steps.map(inPackages))
  return (step) => {
    const { stack, inPackages: packages = [] } = step.cause
    const isInPackage =
      packages.length > 0 && (stack.length === 0 || ofService.get(stack.join())!.statements.size > 1)
    const own = placeOf(stack, ofService)
    if (!isInPackage) return { lines: own, isInPackage }
    const observed = placeOf(packages, ofPackages)
    const named = fromTableOn(packages.slice(packages.indexOf(observed[0])), step)
    return { lines: [...named.slice(0, observed.length), ...own.slice(0, 1)], isInPackage }
  }
}

/**
 * Returns lines from the one on that passes the name of the written table as a string, as in `adapter.create({ model: 'user' })`. The lines inside it serve all
 * tables, even if the trial has used them only once.
 */
function fromTableOn(lines: readonly string[], { writes, server }: StatementInFlight): readonly string[] {
  if (writes.length === 0) return lines
  const table = writes[0].slice(server.length + 1)
  const codes = lines.map((line) => codeAt(line, /[({`]\s*$/))
  const first = codes.findIndex((code) => wordsOf(code).includes(table.toLowerCase()))
  const isPassed = first > 0 && ['"', "'"].some((quote) => codes[first].includes(quote + table + quote))
  return isPassed ? lines.slice(first) : lines
}

/** Returns lines from the one on that has the text of the statement. Those inside it only pass the text on. */
function fromTextOn(lines: readonly string[], text: string): readonly string[] {
  const begin = wordsOf(text.slice(0, 200)).slice(0, WORDS)
  const hasText = (line: string): boolean =>
    wordsOf(codeAt(line, /[(`]\s*$/))
      .join(' ')
      .includes(begin.join(' '))
  return begin.length < WORDS ? lines : lines.slice(Math.max(0, lines.findIndex(hasText)))
}

const wordsOf = (code: string): string[] => code.toLowerCase().match(/[a-z_]\w*/g) ?? []

/** Returns the code of a line, with that of the next two if it matches `continued`. */
function codeAt(line: string, continued: RegExp): string {
  const [, file = '', number] = /^(.*):(\d+)$/.exec(line) ?? []
  const [first = '', ...next] = linesIn(file).slice(Number(number) - 1, Number(number) + 2)
  return continued.test(first) ? [first, ...next].join(' ') : first
}
