/** Finds hand-written quorum computations to mutate. It guesses from variable names; a wrong guess only adds an uninteresting mutation. */
import { type NodeInSource, type BabelNode, getNodeText } from './syntax.js'

const SERVER_COUNT_PATTERN = /length|size|count|total|server|peer|node|member|replica|\bn\b/i
const VOTE_COUNT_PATTERN = /vote|(?<![a-z])ack|acks\b|promise|accept|grant|confirm|repl(ie|y)|respon|answer/i
const QUORUM_NAME_PATTERN = /(quorum|majority|need|required|threshold)\w*(\(\))?$/i

/** Returns the expression with its quorum reduced by one, or undefined if it contains no quorum. */
export function reduceQuorum({ node, source }: NodeInSource): string | undefined {
  if (node.type !== 'BinaryExpression') return undefined
  const { operator, left, right } = node as Required<BabelNode>
  if (SERVER_COUNT_PATTERN.test(getNodeText(left, source))) {
    if (operator === '/' && right.value === 2) return `${getNodeText(node, source)} - 1`
    if (operator === '>>' && right.value === 1) return `(${getNodeText(node, source)}) - 1`
  }
  if (!/^([<>]=?|[=!]==?)$/.test(operator)) return undefined
  const lowered = (limit: BabelNode, count: BabelNode): string | undefined => {
    const text = lowerVoteThreshold(limit, count, source)
    return text && source.slice(node.start, limit.start) + text + source.slice(limit.end, node.end)
  }
  return lowered(right, left) ?? lowered(left, right)
}

/** Returns a comparison's threshold lowered by one vote, or undefined if the comparison does not seem to count votes. */
function lowerVoteThreshold(limit: BabelNode, count: BabelNode, source: string): string | undefined {
  const text = getNodeText(limit, source)
  const counted = getNodeText(count, source)
  if (count.type.endsWith('Literal') || counted === 'undefined') return undefined
  if (limit.type === 'NumericLiteral')
    return Number(limit.value) >= 2 && VOTE_COUNT_PATTERN.test(counted)
      ? String(Number(limit.value) - 1)
      : undefined
  const isDoubled = count.operator === '*' && (count.left!.value === 2 || count.right!.value === 2)
  if (isDoubled && SERVER_COUNT_PATTERN.test(text)) return `${text} - 2`
  return QUORUM_NAME_PATTERN.test(text) ? `${text} - 1` : undefined
}
