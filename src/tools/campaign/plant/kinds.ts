/** Classifies the mutations of mutation testing. The kind only decides where a report lists a mutation. */
import { isCall, getCalledMethod, type NodeInSource, type BabelNode } from './syntax.js'

/** The categories of code changes in mutation testing, ordered from most to least likely to break a protocol's guarantees. */
export const MUTATION_KINDS = [
  'once',
  'durable',
  'flush',
  'quorum',
  'guard',
  'write',
  'other',
  'constant',
] as const

export type MutationKind = (typeof MUTATION_KINDS)[number]

const WRITE_METHOD_NAMES =
  /^(set|put|write|save|persist|update|append|replace|truncate|push|add|delete|clear)$/

/** Classifies a mutation that deletes a statement. */
export function classifyDeletion(statement: BabelNode): MutationKind {
  if (isEarlyExit(statement)) return 'guard'
  const { expression } = statement
  if (expression === undefined) return 'other'
  const effect = expression.type === 'AwaitExpression' ? expression.argument! : expression
  if (isFlush(effect)) return 'flush'
  const isWrite =
    /^(Assignment|Update)Expression$/.test(effect.type) || WRITE_METHOD_NAMES.test(getCalledMethod(effect))
  return isWrite ? 'write' : 'other'
}

/** Classifies a mutation that replaces an expression. */
export function classifyReplacement({ node, parent }: NodeInSource, wrong: string): MutationKind {
  if (isFlush(node)) return 'flush'
  if (node.type === 'NumericLiteral') {
    const isOffByOne = (node.value === 0 || node.value === 1) && parent.operator !== undefined
    return isOffByOne && !/^(=|\?\?)$/.test(parent.operator) ? 'other' : 'constant'
  }
  if (parent.test === node && /^(true|false)$/.test(wrong))
    // The mutation disables a guard if it makes `if (bad) return` always false, or `if (ok) { … }` always true.
    return isEarlyExit(parent.consequent!) === (wrong === 'false') ? 'guard' : 'other'
  return node.type === 'LogicalExpression' ? 'guard' : 'other'
}

export const isFlush = (node: BabelNode): boolean =>
  isCall(node) && /^flush(Only)?$/.test(node.callee!.name ?? getCalledMethod(node))

/** Returns whether a statement or block ends with `return`, `continue`, `break` or `throw`. */
function isEarlyExit({ type, body }: BabelNode): boolean {
  const last = type === 'BlockStatement' ? (body as readonly BabelNode[]).at(-1)?.type : type
  return /^(Return|Continue|Break|Throw)Statement$/.test(last ?? '')
}
