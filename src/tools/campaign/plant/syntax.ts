/** Reads the syntax tree of a TypeScript or JavaScript file, with the Babel that jiti contains. */
import { createJiti } from '../../system/jiti.js'

/** A Babel AST node, with the fields that mutation testing reads. */
export interface Syntax {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly loc: Record<'start' | 'end', { readonly line: number }>
  readonly operator?: string
  readonly name?: string
  readonly value?: unknown
  readonly computed?: boolean
  readonly static?: boolean
  readonly left?: Syntax
  readonly right?: Syntax
  readonly argument?: Syntax
  readonly test?: Syntax
  readonly key?: Syntax
  readonly callee?: Syntax
  readonly object?: Syntax
  readonly property?: Syntax
  readonly expression?: Syntax
  readonly consequent?: Syntax
  readonly arguments?: readonly Syntax[]
  readonly body?: Syntax | readonly Syntax[]
}

/** An AST node with its parent and the file's source. */
export interface Place {
  readonly node: Syntax
  readonly parent: Syntax
  readonly source: string
}

export const textOf = ({ start, end }: Syntax, source: string): string => source.slice(start, end)

/** Calls `read` with a file's AST, before the compiler transforms it. Returns undefined for invalid code. */
export function withSyntax<T>(filename: string, source: string, read: (program: Syntax) => T): T | undefined {
  let outcome: { readonly result: T } | { readonly error: unknown } | undefined
  const pre = ({ ast }: { readonly ast: { readonly program: Syntax } }): void => {
    // Catch errors from `read`, which jiti would report as errors in the parsed file.
    try {
      outcome = { result: read(ast.program) }
    } catch (error) {
      outcome = { error }
    }
  }
  // jiti expects experimental decorators. Standard ones may also follow `export`, or belong to an `accessor`.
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
const RUNS =
  /^TS(AsExpression|SatisfiesExpression|NonNullExpression|TypeAssertion|ParameterProperty|Module\w+)$/

/** Returns an AST node's children in source order, without types and comments. */
export function partsOf(node: Syntax): Syntax[] {
  const parts = Object.values(node)
    .flat()
    .filter((part: Partial<Syntax> | null): part is Syntax => typeof part?.type === 'string')
    .filter(({ type }) => !type.startsWith('Comment') && (!type.startsWith('TS') || RUNS.test(type)))
    .sort((a, b) => a.start - b.start || b.end - a.end)
  // In `{ a = 1 }`, the key is also a part of the value.
  return parts.filter(({ start }, i) => i === 0 || start >= parts[i - 1].end)
}

export const isFunction = ({ type }: Syntax): boolean =>
  /Function(Expression|Declaration)$|Method$/.test(type)

export const isCall = ({ type }: Syntax): boolean => /^(Optional)?CallExpression$/.test(type)

/** Returns the name of the method that an AST node calls, or an empty string if it is not a method call. */
export function methodOf(node: Syntax): string {
  if (!isCall(node)) return ''
  const { computed, property } = node.callee!
  const name = computed ? property!.value : property?.name
  return typeof name === 'string' ? name : ''
}
