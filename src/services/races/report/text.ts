import pc from 'picocolors'
import { groupBy } from '../../../tools/report/values.js'
import { formatCount } from '../../../tools/report/html/page.js'
import { sanitizeText, escapeUnprintable } from '../../../tools/report/text/safe-text.js'
import { wrapLine, measureWidth } from '../../../tools/report/text/width.js'
import { abbreviate } from '../../../tools/report/values.js'
import type { RaceFinding, RacesResult, Remedy } from '../result.js'
import { compared, nameOfRequest } from './compared.js'
import {
  BLIND_SPOTS,
  breaksText,
  codeOf,
  type Commands,
  type CommandsById,
  headline,
  newFindings,
  outcomeOf,
  overview,
  requestsOf,
  shownSteps,
  statementOf,
  TITLES,
  untested,
} from './parts.js'

type Colours = ReturnType<typeof pc.createColors>
type Paint = (text: string) => string

/** One column is left for the backslash that `sanitizeText` may add. */
const WIDTH = 99
/** The column at which the text after a heading begins. */
const INDENT = 14
const GAP = 2
const MAX_STEPS = 9
const MAX_OUTPUT = 10
const MAX_UNTESTED = 20
const MAX_BRANCHES = 10
const MAX_NAMED = 4
/** The largest number of lines for the routes of one refusal and its text. */
const MAX_REFUSAL = 10

/**
 * Returns the result of `findRaces` as the text that `seedbed races` prints, without colours.
 *
 * @public
 */
export function describeRaces(result: RacesResult): string {
  return new RacesText().of(result)
}

/** Formats results for a terminal of 100 columns. Only the verdict line, commands and ids are longer, so that they can be searched and copied. */
export class RacesText {
  constructor(
    private readonly commands: CommandsById = new Map(),
    private readonly colour: Colours = pc.createColors(false),
  ) {}

  of(result: RacesResult): string {
    const { bold, green, red, yellow } = this.colour
    const word = { pass: green('passed'), fail: red('failed'), undecided: yellow('undecided') }[
      result.verdict
    ]
    const routes = byReason(untested(result))
    const more = routes.length - MAX_UNTESTED
    return this.joined([
      ...newFindings(result).flatMap((finding, i) => [...this.findingLines(finding, `${i + 1}. `), '']),
      [bold(fitted(result.scenario, 40, 1)[0]), word, ...headline(result).map(escapeUnprintable)].join(' · '),
      '',
      ...overview(result, MAX_BRANCHES).flatMap(([heading, text]) => this.paragraph(heading, text)),
      ...this.labelled('not tested', [
        ...routes.slice(0, MAX_UNTESTED).flatMap(({ text, remedy }, i) => {
          const isRepeated = routes.slice(0, i).some((one) => one.remedy?.line === remedy?.line)
          const advice =
            remedy === undefined || isRepeated ? [] : fitted(`${remedy.advice}:`, WIDTH - INDENT - 2, 3)
          const help = remedy === undefined ? [] : [...advice, `→ ${escapeUnprintable(remedy.line)}`]
          return [...hanging(text, MAX_REFUSAL), ...help.map((line) => `  ${this.colour.dim(line)}`)]
        }),
        ...(more > 0
          ? [`and ${formatCount(more, 'other reason')}; --report and --json list all routes`]
          : []),
      ]),
      ...result.notes.flatMap((note) => this.paragraph('note', note)),
      ...this.paragraph('limits', BLIND_SPOTS),
    ])
  }

  ofFinding(finding: RaceFinding): string {
    return this.joined(this.findingLines(finding, ''))
  }

  private joined(lines: readonly string[]): string {
    return sanitizeText(lines.map((line) => line.trimEnd()).join('\n'), this.colour.isColorSupported)
  }

  private findingLines(finding: RaceFinding, number: string): string[] {
    const { kind, summary, breaks, death, also, id } = finding
    const { replay, script }: Commands = this.commands.get(id) ?? {}
    const output = death?.output.flatMap((text) => text.split('\n')).slice(-MAX_OUTPUT) ?? []
    const blocks = [
      fitted(`${number}${TITLES[kind]}: ${summary}`, WIDTH, 6).map((line) => this.colour.bold(line)),
      requestsOf(finding).flatMap(({ name, line, body }) =>
        this.labelled(name, [
          ...hanging(line, 2),
          ...(body === undefined ? [] : fitted(body, WIDTH - INDENT, 2)),
        ]),
      ),
      this.labelled(
        'edited',
        (finding.edits ?? []).flatMap((edit) => hanging(edit, 3)),
      ),
      this.stepLines(finding),
      this.codeLines(finding),
      this.resultLines(finding),
      [
        ...(breaks === undefined ? [] : this.paragraph('afterwards', breaksText(breaks))),
        ...(death === undefined ? [] : this.paragraph('died', `${death.node}: ${death.reason}`)),
        ...this.labelled(
          'output',
          output.map((line) => clipped(line, WIDTH - INDENT)),
        ),
        ...(also.length === 0 ? [] : this.paragraph('also', also.join('; '), 4)),
        ...Object.entries({ replay, 'try it': script, id }).flatMap(([heading, text]) =>
          text === undefined ? [] : this.labelled(heading, [escapeUnprintable(text)]),
        ),
      ],
    ]
    return blocks.filter(({ length }) => length > 0).flatMap((lines, i) => (i === 0 ? lines : ['', ...lines]))
  }

  private stepLines(finding: RaceFinding): string[] {
    if (finding.steps.length === 0) return []
    const { dim, red } = this.colour
    const column = Math.floor((WIDTH - 4 - 2 * GAP) / 2)
    const placed = (by: number, mark: string, text: string): string =>
      `  ${' '.repeat(Math.min(by, 1) * (column + 2 * GAP))}${mark} ${text}`
    const names = [0, 1].map((by) => `${nameOfRequest(by, finding.isInterrupted)} `.padEnd(column, '─'))
    return [
      placed(0, ' ', dim(names.join(' '.repeat(2 * GAP)))),
      ...shownSteps(finding, MAX_STEPS).flatMap((step) => {
        if (typeof step === 'number') return [placed(0, ' ', dim(`… ${formatCount(step, 'more statement')}`))]
        const { by, isDecisive = false, reset } = step
        const outcome = outcomeOf(step, finding)
        const paint: Paint = isDecisive ? red : String
        return [
          ...fitted(statementOf(step, finding), column, isDecisive ? 4 : 2).map((line, i) =>
            placed(by, isDecisive && i === 0 ? red('▶') : ' ', paint(line)),
          ),
          ...(outcome === undefined ? [] : fitted(`→ ${outcome}`, column, reset ? 2 : 1)).map((line) =>
            placed(by, ' ', (reset ? red : dim)(line)),
          ),
        ]
      }),
    ]
  }

  private codeLines(finding: RaceFinding): string[] {
    const code = codeOf(finding, 2)
    if (code === undefined) return []
    const { dim, red } = this.colour
    const digits = String(code.lines.at(-1)?.number).length
    return this.labelled('code', [
      ...hanging(code.places.slice(0, 3).join(' ← '), 3),
      ...code.lines.map(({ number, text, isDecisive }) => {
        const line =
          `${String(number).padStart(digits)} │ ${clipped(text, WIDTH - INDENT - digits - 5)}`.trimEnd()
        return isDecisive ? `${red('▶')} ${line}` : `  ${dim(line)}`
      }),
    ])
  }

  private resultLines(finding: RaceFinding): string[] {
    const { dim, red } = this.colour
    const { labels, lines, moreRows } = compared(finding)
    const names = lines.map(({ kind, name }) => (kind === 'field' ? `  ${name}` : name))
    const first = Math.min(26, Math.max(...names.map((name) => measureWidth(escapeUnprintable(name))), 10))
    const column = Math.floor((WIDTH - 4 - first) / labels.length) - GAP
    const row = (
      mark: string,
      name: string,
      cells: readonly string[],
      paints: readonly Paint[],
    ): string[] => {
      const texts = [[clipped(name, first)], ...cells.map((cell) => fitted(cell, column, 4))]
      return Array.from({ length: Math.max(...texts.map(({ length }) => length)) }, (_, n) => {
        const padded = texts.map(
          ({ [n]: text = '' }, i) =>
            (paints[i] ?? String)(text) + ' '.repeat((i === 0 ? first : column) - measureWidth(text)),
        )
        return `  ${n === 0 ? mark : ' '} ${padded.join(' '.repeat(GAP))}`
      })
    }
    const heads = labels.map((label) => (label.length < column ? `${label} `.padEnd(column, '─') : label))
    return [
      ...row(' ', '', heads, [dim, ...heads.map(() => dim)]),
      ...lines.flatMap(({ cells, differs }, i) =>
        row(differs ? red('≠') : ' ', names[i], cells, differs ? [red, red] : []),
      ),
      ...(moreRows > 0 ? [`    ${dim(`… ${formatCount(moreRows, 'more row')}`)}`] : []),
    ]
  }

  private paragraph(heading: string, text: string, most = 8): string[] {
    return this.labelled(heading, fitted(text, WIDTH - INDENT, most))
  }

  private labelled(heading: string, lines: readonly string[]): string[] {
    return lines.map((line, i) => `  ${this.colour.dim((i === 0 ? heading : '').padEnd(INDENT - 2))}${line}`)
  }
}

/** Returns a text for each reason, with its routes. */
function byReason(routes: ReturnType<typeof untested>): { text: string; remedy: Remedy | undefined }[] {
  return [...groupBy(routes, ({ why }) => why)].map(([why, same]) => {
    const named = same.slice(0, MAX_NAMED).map(({ route }) => route)
    const more = same.length > MAX_NAMED ? ` and ${same.length - MAX_NAMED} more` : ''
    return { text: `${named.join(', ')}${more}: ${why}`, remedy: same[0].remedy }
  })
}

/** Returns a text without control characters, in at most `most` lines. */
function fitted(text: string, width: number, most: number): string[] {
  const lines = wrapLine(escapeUnprintable(abbreviate(text.replace(/[ \t]+/g, ' '), 2 * width * most)), width)
  if (lines.length <= most) return lines
  return [...lines.slice(0, most - 1), clipped(`${lines[most - 1]} ${lines[most]}…`, width)]
}

/** Returns one line that keeps its indentation. */
function clipped(text: string, width: number): string {
  const characters = Array.from(escapeUnprintable(text.slice(0, 4 * width).replaceAll('\t', '  '))).slice(
    0,
    width + 1,
  )
  if (measureWidth(characters.join('')) <= width && characters.length <= width) return characters.join('')
  while (measureWidth(characters.join('')) >= width) characters.pop()
  return `${characters.join('')}…`
}

const hanging = (text: string, most: number): string[] =>
  fitted(text, WIDTH - INDENT - 2, most).map((line, i) => (i === 0 ? line : `  ${line}`))
