/** Classifies the mutations of mutation testing. The kind only decides where a report lists a mutation. */
import { isCall, methodOf, type Place, type Syntax } from './syntax.js'

/** The mutation kinds, ordered from most to least likely to break a guarantee. */
export const KINDS = ['once', 'durable', 'flush', 'quorum', 'guard', 'write', 'other', 'constant'] as const

export type Kind = (typeof KINDS)[number]

const WRITES = /^(set|put|write|save|persist|update|append|replace|truncate|push|add|delete|clear)$/

/** Classifies a mutation that deletes a statement. */
export function kindOfOmission(statement: Syntax): Kind {
  if (isExit(statement)) return 'guard'
  const { expression } = statement
  if (expression === undefined) return 'other'
  const effect = expression.type === 'AwaitExpression' ? expression.argument! : expression
  if (isFlush(effect)) return 'flush'
  const isWrite = /^(Assignment|Update)Expression$/.test(effect.type) || WRITES.test(methodOf(effect))
  return isWrite ? 'write' : 'other'
}

/** Classifies a mutation that replaces an expression. */
export function kindOfReplacement({ node, parent }: Place, wrong: string): Kind {
  if (isFlush(node)) return 'flush'
  if (node.type === 'NumericLiteral') {
    const isOffByOne = (node.value === 0 || node.value === 1) && parent.operator !== undefined
    return isOffByOne && !/^(=|\?\?)$/.test(parent.operator) ? 'other' : 'constant'
  }
  if (parent.test === node && /^(true|false)$/.test(wrong))
    // A guard condition either exits early, or encloses the code that it protects.
    return isExit(parent.consequent!) === (wrong === 'false') ? 'guard' : 'other'
  return node.type === 'LogicalExpression' ? 'guard' : 'other'
}

export const isFlush = (node: Syntax): boolean =>
  isCall(node) && /^flush(Only)?$/.test(node.callee!.name ?? methodOf(node))

/** Returns whether a statement or block ends with `return`, `continue`, `break` or `throw`. */
function isExit({ type, body }: Syntax): boolean {
  const last = type === 'BlockStatement' ? (body as readonly Syntax[]).at(-1)?.type : type
  return /^(Return|Continue|Break|Throw)Statement$/.test(last ?? '')
}
