import { counter } from '../../engine/kernel/active-turn.js'

/** The steps that a write costs. */
const WRITE = 2_000

/** Standard output or standard error of a program. It passes on complete lines. */
export class Output {
  /** The text after the last line break. */
  rest = ''

  constructor(private readonly line: (text: string) => void) {}

  write(text: string): void {
    const all = counter.spend(WRITE, text).split('\n')
    all[0] = this.rest + all[0]
    this.rest = all.pop()!
    for (const one of all) this.line(one)
  }
}
