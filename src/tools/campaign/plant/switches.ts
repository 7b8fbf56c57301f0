/** Instruments a file with all its mutations at once. Each mutation is guarded by a switch: a call that returns whether the mutation is active. */
import { type Kind, kindOfOmission } from './kinds.js'
import { libraryMistake } from './library-mistakes.js'
import { mayBeLeftOut, type Mistake, onlyReports, wrongExpressions } from './mistakes.js'
import { isFunction, partsOf, type Place, type Syntax, textOf, withSyntax } from './syntax.js'

/** The name of the global function that takes a mutation's index, and returns whether the mutation is active. */
export const SWITCH = '$seedbedSwitch'

/** The name of the global function that takes a mutation's index and a value. It returns `{ value }` with the value to use, or undefined for a nullish value. */
export const SWITCH_VALUE = '$seedbedSwitchValue'

/** The pseudo-index of code that runs when a file is loaded, such as a call that creates a check. */
export const AT_LOAD = -1

/** An instrumented location: a mutation, or a probe that only records coverage. */
export interface Switch {
  readonly file: string
  readonly line: number
  readonly lastLine: number
  /** The original code, collapsed to one line. */
  readonly before: string
  /** The mutated code. Empty if the code is deleted, and absent for a coverage probe. */
  readonly after?: string
  /** The mutation's kind. Absent for a coverage probe. */
  readonly kind?: Kind
  /** The index of the enclosing coverage probe. Absent directly inside a top-level function or class. */
  readonly within: number | undefined
}

interface Context {
  /** Whether the code runs after the file has been loaded, as a function body does. */
  readonly runsLater: boolean
  readonly hasMistakes: boolean
  readonly within: number | undefined
  readonly parent: Syntax
  readonly grandparent?: Syntax
}

/**
 * Returns a file's instrumented source. Invalid code is returned unchanged, so that the loader reports the error.
 *
 * @param switches - receives the instrumented locations, which the code refers to by array index
 */
export function withSwitches(file: string, source: string, switches: Switch[]): string {
  const rewriter = new Rewriter(file, source, switches)
  const atTop = { runsLater: false, hasMistakes: true, within: undefined }
  const rewritten = (program: Syntax): string =>
    source.slice(0, program.start) +
    rewriter.withParts(program, { ...atTop, parent: program }) +
    source.slice(program.end)
  return withSyntax(file, source, rewritten) ?? source
}

class Rewriter {
  constructor(
    private readonly file: string,
    private readonly source: string,
    private readonly switches: Switch[],
  ) {}

  withParts(node: Syntax, context: Context): string {
    const isField = /^Class(Private)?Property$/.test(node.type) && !node.static
    const runsLater = context.runsLater || isFunction(node) || isField
    const isCallAtLoad = !runsLater && /^(Call|New)Expression$/.test(node.type)
    const within = isCallAtLoad ? AT_LOAD : context.within
    const inner = { ...context, runsLater, within, parent: node, grandparent: context.parent }
    let text = ''
    let from = node.start
    for (const part of partsOf(node)) {
      text += this.source.slice(from, part.start) + this.rewritten(part, inner)
      from = part.end
    }
    return text + this.source.slice(from, node.end)
  }

  private rewritten(node: Syntax, outer: Context): string {
    const { parent } = outer
    // A label must stay in front of its loop.
    if (!outer.runsLater || parent.type === 'LabeledStatement') return this.withParts(node, outer)
    const place = { node, parent, source: this.source }
    const hasMistakes = outer.hasMistakes && !onlyReports(place)
    if (isStatement(place)) return this.statement(place, { ...outer, hasMistakes })
    const reach = isBranch(place) ? this.add(node, outer) : undefined
    const context = { ...outer, hasMistakes, within: reach ?? outer.within }
    const wrong = (hasMistakes ? wrongExpressions(place, outer.grandparent) : []).map(
      (mistake) => `${SWITCH}(${this.add(node, context, mistake)}) ? (${mistake.after}) : `,
    )
    const text = this.replaceable(place, context)
    const before = [...(reach === undefined ? [] : [`${SWITCH}(${reach}), `]), ...wrong]
    return before.length === 0 ? text : `(${before.join('')}${text})`
  }

  /** Wraps an expression that may refer to a seedbed helper, so that a mutation can replace its value. */
  private replaceable(place: Place, context: Context): string {
    const text = this.withParts(place.node, context)
    const mistake = context.hasMistakes ? libraryMistake(place, context.grandparent) : undefined
    if (mistake === undefined) return text
    const call = `${SWITCH_VALUE}(${this.add(mistake.call, context, mistake)}, (${text}))`
    // The wrapper call splits an optional chain, which must still short-circuit.
    return place.parent.type.startsWith('Optional') ? `${call}?.value` : `(${call}.value)`
  }

  private statement(place: Place, outer: Context): string {
    const { node, parent } = place
    const within = this.add(node, outer)
    const context = { ...outer, within }
    const isOptional = outer.hasMistakes && mayBeLeftOut(place, outer.grandparent)
    const omission = { kind: kindOfOmission(node), after: '' }
    const condition = isOptional ? `if (!${SWITCH}(${this.add(node, context, omission)})) ` : ''
    const text = `${SWITCH}(${within}); ${condition}${this.withParts(node, context)}`
    return Array.isArray(parent.body) || parent.type === 'SwitchCase' ? text : `{ ${text} }`
  }

  private add(node: Syntax, { within, parent }: Context, mistake?: Mistake): number {
    const wrong = mistake?.after
    const { file, source, switches } = this
    const { start, end } = node.loc
    // Show a literal with its parent expression, because a line may contain the same literal twice.
    const shown = wrong && node.type.endsWith('Literal') && !isFunction(parent) ? parent : node
    const isChoice = wrong === undefined && parent.type === 'ConditionalExpression'
    const context = isChoice ? ` in ${oneLine(textOf(parent, source))}` : ''
    const one = {
      file,
      line: start.line,
      lastLine: end.line,
      before: oneLine(textOf(shown, source)) + context,
      within,
    }
    const after = source.slice(shown.start, node.start) + wrong + source.slice(node.end, shown.end)
    return (
      switches.push(mistake === undefined ? one : { ...one, kind: mistake.kind, after: oneLine(after) }) - 1
    )
  }
}

function isStatement({ node: { type }, parent }: Place): boolean {
  // A declaration in a loop header is not a separate statement.
  if (type === 'VariableDeclaration') return Array.isArray(parent.body) || parent.type === 'SwitchCase'
  return type.endsWith('Statement') && !/^(Block|Empty)/.test(type)
}

/** Returns whether an expression may be skipped although its statement runs. */
const isBranch = ({ node, parent }: Place): boolean =>
  parent.type === 'ConditionalExpression'
    ? parent.test !== node
    : parent.type === 'ArrowFunctionExpression' &&
      parent.body === node &&
      // `loadModule` never calls its arrow.
      !['BlockStatement', 'ImportExpression'].includes(node.type)

const oneLine = (text: string): string => text.replace(/\s+/g, ' ').replace(/;$/, '')
