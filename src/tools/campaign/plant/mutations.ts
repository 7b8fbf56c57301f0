/** The mutation operators. They include statement deletion, because a forgotten flush or timer is a typical protocol bug. */
import { isFlush, type MutationKind, classifyReplacement } from './kinds.js'
import { reduceQuorum } from './quorums.js'
import { isFunction, type NodeInSource, type BabelNode, getNodeText } from './syntax.js'

export interface CodeMutation {
  readonly kind: MutationKind
  /** The mutated code. Empty if the code is deleted. */
  readonly after: string
}

const OPERATOR_PAIRS = [
  '< <=',
  '> >=',
  '=== !==',
  '== !=',
  '&& ||',
  '+ -',
  '+= -=',
  '++ --',
  'min max',
  'some every',
]
const SWAPPED_OPERATORS = new Map(
  OPERATOR_PAIRS.map((pair) => pair.split(' ')).flatMap(([a, b]) => [[a, b] as const, [b, a] as const]),
)

/** Returns all mutations of an expression. */
export function mutateExpression(place: NodeInSource, grandparent: BabelNode | undefined): CodeMutation[] {
  const { node, parent, source } = place
  const decides = parent.test === node && /^(IfStatement|ConditionalExpression)$/.test(parent.type)
  const all = new Set([
    ...(decides ? ['true', 'false'] : []),
    ...(MUTATORS_BY_NODE_TYPE[node.type]?.(place) ?? []),
  ])
  if (isFlush(node) && isInExpression(parent, grandparent)) all.add('undefined')
  all.delete(getNodeText(node, source))
  const mistakes = [...all].map((after) => ({ kind: classifyReplacement(place, after), after }))
  const quorum = reduceQuorum(place)
  return quorum === undefined ? mistakes : [...mistakes, { kind: 'quorum', after: quorum }]
}

/** Returns whether a call can be removed only by substituting a value: it is not a statement, and no property of its result is read. */
function isInExpression(parent: BabelNode, grandparent: BabelNode | undefined): boolean {
  const user = parent.type === 'AwaitExpression' ? grandparent! : parent
  return !/^ExpressionStatement$|MemberExpression$/.test(user.type)
}

const MUTATORS_BY_NODE_TYPE: Readonly<Record<string, ((place: NodeInSource) => string[]) | undefined>> = {
  BinaryExpression: swapOperator,
  AssignmentExpression: swapOperator,
  LogicalExpression: (place) =>
    place.node.operator === '??'
      ? []
      : [
          ...swapOperator(place),
          ...[place.node.left!, place.node.right!].map((one) => getNodeText(one, place.source)),
        ],
  UpdateExpression: ({ node, source }) => [
    getNodeText(node, source).replace(/^(\+\+|--)|(\+\+|--)$/, (operator) =>
      SWAPPED_OPERATORS.get(operator)!,
    ),
  ],
  UnaryExpression: ({ node, source }) => (node.operator === '!' ? [getNodeText(node.argument!, source)] : []),
  BooleanLiteral: ({ node }) => [String(!node.value)],
  NumericLiteral: ({ node, parent }) =>
    parent.key === node ? [] : [node.value === 1 ? '0' : String(Number(node.value) + 1)],
  CallExpression: mutateMethodCall,
}

function swapOperator({ node, source }: NodeInSource): string[] {
  const { start, end, left, right, operator } = node as Required<BabelNode>
  const other = SWAPPED_OPERATORS.get(operator)
  if (other === undefined) return []
  // The operands may be in parentheses, with comments between them.
  const between = source.slice(left.end, right.start).replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, ' ')
  return [source.slice(start, left.end) + between.replace(operator, other) + source.slice(right.start, end)]
}

function mutateMethodCall({ node, source }: NodeInSource): string[] {
  const { type, computed, object, property } = node.callee!
  if (type !== 'MemberExpression' || computed || object!.type === 'Super') return []
  const { name = '', start, end } = property!
  const other = /^\w/.test(name) ? SWAPPED_OPERATORS.get(name) : undefined
  if (other !== undefined) return [source.slice(node.start, start) + other + source.slice(end, node.end)]
  return name === 'filter' || name === 'slice' ? [getNodeText(object!, source)] : []
}

/** Returns whether deleting a statement is a mutation that no other mutation covers. */
export function canDeleteStatement(
  { node, parent, source }: NodeInSource,
  grandparent: BabelNode | undefined,
): boolean {
  if (node.type === 'ExpressionStatement') return !getNodeText(node, source).startsWith('super(')
  if (/^(For|ForOf|ForIn|While)Statement$/.test(node.type)) return true
  if (!/^(Return|Continue|Break|Throw)Statement$/.test(node.type)) return false
  // Deleting the only statement of a branch is equivalent to mutating the branch's condition.
  return Array.isArray(parent.body) && parent.body.length > 1 && !isFunction(grandparent!)
}

/** Returns whether an AST node is a logging call. Mutating it changes the digest, but not the protocol's behaviour. */
export function isLoggingCall({ node, source }: NodeInSource): boolean {
  const call = node.type === 'ExpressionStatement' ? node.expression! : node
  return (
    call.type === 'CallExpression' &&
    /(^|\.)#?env\.(note|log)$|^console\.\w+$/.test(getNodeText(call.callee!, source))
  )
}
