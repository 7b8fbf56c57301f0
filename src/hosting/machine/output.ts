import { counter } from '../../engine/kernel/active-turn.js'
import { outsideHandlers } from '../../engine/kernel/guard/index.js'
import { concealLines } from '../../runs/secrets/conceal.js'

/** The steps that a write costs. */
const WRITE = 2_000
/** Matches a list of numbers on several lines, as Node prints bytes. No single line shows that they are a secret. */
const PRINTED_BYTES = /\d,\n[\s+-]*\d/

/** Returns the lines of a text as the log shows them. */
export const toLogged = (text: string, lines: readonly string[]): readonly string[] =>
  PRINTED_BYTES.test(text) ? outsideHandlers(() => concealLines(lines)) : lines

/** Standard output or standard error of a program. It passes on complete lines. */
export class Output {
  /** The text after the last line break. */
  rest = ''

  /** @param line - receives each line, and its form for the log */
  constructor(private readonly line: (text: string, logged: string) => void) {}

  write(text: string): void {
    const all = counter.spend(WRITE, text).split('\n')
    all[0] = this.rest + all[0]
    this.rest = all.pop()!
    const logged = toLogged(text, all)
    all.forEach((one, i) => this.line(one, logged[i]))
  }
}
