/** Finds hand-written quorum computations to mutate. It guesses from variable names; a wrong guess only adds an uninteresting mutation. */
import { type Place, type Syntax, textOf } from './syntax.js'

const SERVERS = /length|size|count|total|server|peer|node|member|replica|\bn\b/i
const VOTES = /vote|(?<![a-z])ack|acks\b|promise|accept|grant|confirm|repl(ie|y)|respon|answer/i
const QUORUM = /(quorum|majority|need|required|threshold)\w*(\(\))?$/i

/** Returns the expression with its quorum reduced by one, or undefined if it contains no quorum. */
export function smallerQuorum({ node, source }: Place): string | undefined {
  if (node.type !== 'BinaryExpression') return undefined
  const { operator, left, right } = node as Required<Syntax>
  if (SERVERS.test(textOf(left, source))) {
    if (operator === '/' && right.value === 2) return `${textOf(node, source)} - 1`
    if (operator === '>>' && right.value === 1) return `(${textOf(node, source)}) - 1`
  }
  if (!/^([<>]=?|[=!]==?)$/.test(operator)) return undefined
  const lowered = (limit: Syntax, count: Syntax): string | undefined => {
    const text = lowerLimit(limit, count, source)
    return text && source.slice(node.start, limit.start) + text + source.slice(limit.end, node.end)
  }
  return lowered(right, left) ?? lowered(left, right)
}

/** Returns a comparison's threshold lowered by one vote, or undefined if the comparison does not seem to count votes. */
function lowerLimit(limit: Syntax, count: Syntax, source: string): string | undefined {
  const text = textOf(limit, source)
  const counted = textOf(count, source)
  if (count.type.endsWith('Literal') || counted === 'undefined') return undefined
  if (limit.type === 'NumericLiteral')
    return Number(limit.value) >= 2 && VOTES.test(counted) ? String(Number(limit.value) - 1) : undefined
  const isDoubled = count.operator === '*' && (count.left!.value === 2 || count.right!.value === 2)
  if (isDoubled && SERVERS.test(text)) return `${text} - 2`
  return QUORUM.test(text) ? `${text} - 1` : undefined
}
