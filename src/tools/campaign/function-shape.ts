/** Separates the syntax of a function from the values that it takes from outside. Test runners rewrite the layout and the imports of all code. */
import { createRequire } from 'node:module'
import type * as Acorn from 'acorn'

/** A variable from outside a function, and the fields that are read from it: `['process', 'env', 'CI']`. */
export type Path = readonly string[]

type Node = Acorn.AnyNode

/** A class has its parent as its prototype, so `superClass` adds nothing. */
const IGNORED = new Set(['start', 'end', 'shorthand', 'superClass'])

/**
 * Returns the syntax tree of a function as a text; undefined if it cannot be parsed.
 *
 * @param outside - gets each use of something from outside, also `this` and `import`. It returns what stands for it in the tree
 */
export function shapeOf(source: string, outside: (path: Path) => Path): string | undefined {
  const shape = (value: unknown, around: ReadonlySet<string>): unknown => {
    if (Array.isArray(value))
      return (value as (Node | null)[])
        .filter((one) => one?.type !== 'EmptyStatement')
        .map((one) => shape(one, around))
    if (typeof value !== 'object' || value === null) return value
    const node = withoutComma(value as Node)
    if (node.type === 'Literal') return `${typeof node.value} ${String(node.value)}`
    if (loadsModule(node, around)) return 'loadModule'
    const path = pathOf(node)
    if (path !== undefined) return around.has(path[0]) ? path : { outside: outside(path) }
    const declared = declaredIn(node)
    const local = declared.length === 0 ? around : new Set([...around, ...declared])
    const fields = Object.entries(node).filter(([key]) => !IGNORED.has(key))
    return fields.map(([key, inner]) => nameIn(node, key) ?? shape(inner, local))
  }
  const tree = parsed(`(${source})`) ?? parsed(`(class { ${source} })`)
  return tree && JSON.stringify(shape(tree, new Set()))
}

/** Recognises a member's `loadModule(() => import(…))`. The arrow is never called, and each thread loads the file from the disk. */
function loadsModule(node: Node, local: ReadonlySet<string>): boolean {
  if (node.type !== 'CallExpression' || node.arguments[0]?.type !== 'ArrowFunctionExpression') return false
  const path = pathOf(node.callee)
  return path?.at(-1) === 'loadModule' && local.has(path[0])
}

function parsed(text: string): Node | undefined {
  const { parse } = createRequire(import.meta.url)('acorn') as typeof Acorn
  try {
    return parse(text, {
      ecmaVersion: 'latest',
      allowImportExportEverywhere: true,
      checkPrivateFields: false,
    })
  } catch {
    return undefined
  }
}

/** Compilers write the call of an imported function as `(0, module.name)()`. */
const withoutComma = (node: Node): Node =>
  node.type === 'SequenceExpression' &&
  node.expressions.length === 2 &&
  node.expressions[0].type === 'Literal'
    ? node.expressions[1]
    : node

/** Returns the name of a field or a label, which refers to no variable. */
function nameIn(node: Node, key: string): string | undefined {
  if (!['key', 'property', 'label'].includes(key) || ('computed' in node && node.computed)) return undefined
  const inner = Reflect.get(node, key) as Node | null
  return inner?.type === 'Identifier' ? inner.name : undefined
}

function pathOf(node: Node): Path | undefined {
  if (node.type === 'Identifier') return [node.name]
  if (node.type === 'ThisExpression') return ['this']
  if (node.type === 'Super') return ['this', 'super']
  if (node.type === 'ImportExpression') return ['import']
  if (node.type === 'MetaProperty') return [`${node.meta.name}.${node.property.name}`]
  if (node.type !== 'MemberExpression' || node.optional) return undefined
  const field = nameIn(node, 'property')
  const path = field === undefined ? undefined : pathOf(node.object)
  return path && [...path, field!]
}

/** Returns the names that are local within a node. A name that is missing here only causes a needless comparison. */
function declaredIn(node: Node): string[] {
  if (node.type === 'ArrowFunctionExpression') return node.params.flatMap(boundBy)
  if ('params' in node)
    return ['this', 'arguments', 'new.target', ...[node.id, ...node.params].flatMap(boundBy)]
  if (node.type === 'ClassExpression' || node.type === 'ClassDeclaration')
    return ['this', ...boundBy(node.id)]
  if (node.type === 'CatchClause') return boundBy(node.param)
  return statementsIn(node).flatMap((one) => {
    if (one?.type === 'VariableDeclaration') return one.declarations.flatMap(({ id }) => boundBy(id))
    return one?.type === 'FunctionDeclaration' || one?.type === 'ClassDeclaration' ? boundBy(one.id) : []
  })
}

function statementsIn(node: Node): readonly (Node | null | undefined)[] {
  if (node.type === 'BlockStatement') return node.body
  if (node.type === 'ForStatement') return [node.init]
  return node.type === 'ForOfStatement' || node.type === 'ForInStatement' ? [node.left] : []
}

function boundBy(pattern: Node | null | undefined): string[] {
  if (!pattern) return []
  if (pattern.type === 'ObjectPattern') return pattern.properties.flatMap(boundBy)
  if (pattern.type === 'ArrayPattern') return pattern.elements.flatMap(boundBy)
  if (pattern.type === 'Property') return boundBy(pattern.value)
  if (pattern.type === 'AssignmentPattern') return boundBy(pattern.left)
  if (pattern.type === 'RestElement') return boundBy(pattern.argument)
  return pattern.type === 'Identifier' ? [pattern.name] : []
}
