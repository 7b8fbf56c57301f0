/** Reads the syntax tree of a TypeScript or JavaScript file, with the Babel that jiti contains. */
import { createJiti } from '../../system/jiti.js'

/** A Babel AST node, with the fields that mutation testing reads. */
export interface BabelNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly loc: Record<'start' | 'end', { readonly line: number }>
  readonly operator?: string
  readonly name?: string
  readonly value?: unknown
  readonly computed?: boolean
  readonly static?: boolean
  readonly left?: BabelNode
  readonly right?: BabelNode
  readonly argument?: BabelNode
  readonly test?: BabelNode
  readonly key?: BabelNode
  readonly callee?: BabelNode
  readonly object?: BabelNode
  readonly property?: BabelNode
  readonly expression?: BabelNode
  readonly consequent?: BabelNode
  readonly arguments?: readonly BabelNode[]
  readonly body?: BabelNode | readonly BabelNode[]
}

/** An AST node with its parent and the file's source. */
export interface NodeInSource {
  readonly node: BabelNode
  readonly parent: BabelNode
  readonly source: string
}

export const getNodeText = ({ start, end }: BabelNode, source: string): string => source.slice(start, end)

/** Calls `read` with a file's AST, before the compiler transforms it. Returns undefined for invalid code. */
export function readSyntaxTree<T>(
  filename: string,
  source: string,
  read: (program: BabelNode) => T,
): T | undefined {
  let outcome: { readonly result: T } | { readonly error: unknown } | undefined
  const pre = ({ ast }: { readonly ast: { readonly program: BabelNode } }): void => {
    // Catch errors from `read`, which jiti would report as errors in the parsed file.
    try {
      outcome = { result: read(ast.program) }
    } catch (error) {
      outcome = { error }
    }
  }
  // jiti parses only legacy decorators. To accept standard ones too, enable `accessor` fields, and blank out `export` in
  // `export @dec class`.
  const parserOpts = { plugins: ['decoratorAutoAccessors'] }
  const text = source.replace(/^export(?=\s+@)/gm, ';     ')
  const babel = { parserOpts, plugins: [() => ({ pre, visitor: {} })] }
  const ts = /\.[cm]?tsx?$/.test(filename)
  createJiti(import.meta.url, { fsCache: false }).transform({
    filename,
    source: text,
    ts,
    async: true,
    babel,
  })
  if (outcome !== undefined && 'error' in outcome) throw outcome.error
  return outcome?.result
}

/** The TypeScript AST nodes that contain runtime code. All other `TS…` nodes are types. */
const RUNTIME_TS_NODES =
  /^TS(AsExpression|SatisfiesExpression|NonNullExpression|TypeAssertion|ParameterProperty|Module\w+)$/

/** Returns an AST node's children in source order, without types and comments. */
export function listChildNodes(node: BabelNode): BabelNode[] {
  const parts = Object.values(node)
    .flat()
    .filter((part: Partial<BabelNode> | null): part is BabelNode => typeof part?.type === 'string')
    .filter(
      ({ type }) => !type.startsWith('Comment') && (!type.startsWith('TS') || RUNTIME_TS_NODES.test(type)),
    )
    .sort((a, b) => a.start - b.start || b.end - a.end)
  // Drop children that overlap the previous one. In the pattern `{ a = 1 }`, the key `a` is also part of the value `a = 1`.
  return parts.filter(({ start }, i) => i === 0 || start >= parts[i - 1].end)
}

export const isFunction = ({ type }: BabelNode): boolean =>
  /Function(Expression|Declaration)$|Method$/.test(type)

export const isCall = ({ type }: BabelNode): boolean => /^(Optional)?CallExpression$/.test(type)

/** Returns the name of the method that an AST node calls, or an empty string if it is not a method call. */
export function getCalledMethod(node: BabelNode): string {
  if (!isCall(node)) return ''
  const { computed, property } = node.callee!
  const name = computed ? property!.value : property?.name
  return typeof name === 'string' ? name : ''
}
