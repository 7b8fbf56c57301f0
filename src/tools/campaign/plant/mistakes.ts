/** The mutation operators. They include statement deletion, because a forgotten flush or timer is a typical protocol bug. */
import { isFlush, type Kind, kindOfReplacement } from './kinds.js'
import { smallerQuorum } from './quorums.js'
import { isFunction, type Place, type Syntax, textOf } from './syntax.js'

export interface Mistake {
  readonly kind: Kind
  /** The mutated code. Empty if the code is deleted. */
  readonly after: string
}

const PAIRS = ['< <=', '> >=', '=== !==', '== !=', '&& ||', '+ -', '+= -=', '++ --', 'min max', 'some every']
const SWAPPED = new Map(
  PAIRS.map((pair) => pair.split(' ')).flatMap(([a, b]) => [[a, b] as const, [b, a] as const]),
)

/** Returns all mutations of an expression. */
export function wrongExpressions(place: Place, grandparent: Syntax | undefined): Mistake[] {
  const { node, parent, source } = place
  const decides = parent.test === node && /^(IfStatement|ConditionalExpression)$/.test(parent.type)
  const all = new Set([...(decides ? ['true', 'false'] : []), ...(WRONG[node.type]?.(place) ?? [])])
  if (isFlush(node) && isInExpression(parent, grandparent)) all.add('undefined')
  all.delete(textOf(node, source))
  const mistakes = [...all].map((after) => ({ kind: kindOfReplacement(place, after), after }))
  const quorum = smallerQuorum(place)
  return quorum === undefined ? mistakes : [...mistakes, { kind: 'quorum', after: quorum }]
}

/** Returns whether a call can be removed only by substituting a value: it is not a statement, and no property of its result is read. */
function isInExpression(parent: Syntax, grandparent: Syntax | undefined): boolean {
  const user = parent.type === 'AwaitExpression' ? grandparent! : parent
  return !/^ExpressionStatement$|MemberExpression$/.test(user.type)
}

const WRONG: Readonly<Record<string, ((place: Place) => string[]) | undefined>> = {
  BinaryExpression: otherOperator,
  AssignmentExpression: otherOperator,
  LogicalExpression: (place) =>
    place.node.operator === '??'
      ? []
      : [
          ...otherOperator(place),
          ...[place.node.left!, place.node.right!].map((one) => textOf(one, place.source)),
        ],
  UpdateExpression: ({ node, source }) => [
    textOf(node, source).replace(/^(\+\+|--)|(\+\+|--)$/, (operator) => SWAPPED.get(operator)!),
  ],
  UnaryExpression: ({ node, source }) => (node.operator === '!' ? [textOf(node.argument!, source)] : []),
  BooleanLiteral: ({ node }) => [String(!node.value)],
  NumericLiteral: ({ node, parent }) =>
    parent.key === node ? [] : [node.value === 1 ? '0' : String(Number(node.value) + 1)],
  CallExpression: otherMethod,
}

function otherOperator({ node, source }: Place): string[] {
  const { start, end, left, right, operator } = node as Required<Syntax>
  const other = SWAPPED.get(operator)
  if (other === undefined) return []
  // The operands may be in parentheses, with comments between them.
  const between = source.slice(left.end, right.start).replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, ' ')
  return [source.slice(start, left.end) + between.replace(operator, other) + source.slice(right.start, end)]
}

function otherMethod({ node, source }: Place): string[] {
  const { type, computed, object, property } = node.callee!
  if (type !== 'MemberExpression' || computed || object!.type === 'Super') return []
  const { name = '', start, end } = property!
  const other = /^\w/.test(name) ? SWAPPED.get(name) : undefined
  if (other !== undefined) return [source.slice(node.start, start) + other + source.slice(end, node.end)]
  return name === 'filter' || name === 'slice' ? [textOf(object!, source)] : []
}

/** Returns whether deleting a statement is a mutation that no other mutation covers. */
export function mayBeLeftOut({ node, parent, source }: Place, grandparent: Syntax | undefined): boolean {
  if (node.type === 'ExpressionStatement') return !textOf(node, source).startsWith('super(')
  if (/^(For|ForOf|ForIn|While)Statement$/.test(node.type)) return true
  if (!/^(Return|Continue|Break|Throw)Statement$/.test(node.type)) return false
  // Deleting the only statement of a branch is equivalent to mutating the branch's condition.
  return Array.isArray(parent.body) && parent.body.length > 1 && !isFunction(grandparent!)
}

/** Returns whether an AST node is a logging call. Mutating it changes the digest, but not the protocol's behaviour. */
export function onlyReports({ node, source }: Place): boolean {
  const call = node.type === 'ExpressionStatement' ? node.expression! : node
  return (
    call.type === 'CallExpression' &&
    /(^|\.)#?env\.(note|log)$|^console\.\w+$/.test(textOf(call.callee!, source))
  )
}
