/** Normalises a function's syntax and finds its free variables. Source text cannot be compared, because test runners rewrite layout and imports. */
import { createRequire } from 'node:module'
import type * as Acorn from 'acorn'

/** A free variable and the properties that are read from it, such as `['process', 'env', 'CI']`. */
export type FreeVariablePath = readonly string[]

type AcornNode = Acorn.AnyNode

/** The AST fields to ignore. `superClass` is redundant, because a class's prototype is its parent class. */
const IGNORED_AST_FIELDS = new Set(['start', 'end', 'shorthand', 'superClass'])

/**
 * Serialises a function's syntax tree to a string. Returns undefined if the source cannot be parsed.
 *
 * @param outside - called for each free variable, including `this` and `import`. Returns its replacement in the tree
 */
export function serializeFunction(
  source: string,
  outside: (path: FreeVariablePath) => FreeVariablePath,
): string | undefined {
  const shape = (value: unknown, around: ReadonlySet<string>): unknown => {
    if (Array.isArray(value))
      return (value as (AcornNode | null)[])
        .filter((one) => one?.type !== 'EmptyStatement')
        .map((one) => shape(one, around))
    if (typeof value !== 'object' || value === null) return value
    const node = unwrapIndirectCall(value as AcornNode)
    if (node.type === 'Literal') return `${typeof node.value} ${String(node.value)}`
    if (isLoadModuleCall(node, around)) return 'loadModule'
    const path = getPropertyPath(node)
    if (path !== undefined) return around.has(path[0]) ? path : { outside: outside(path) }
    const declared = listDeclaredNames(node)
    const local = declared.length === 0 ? around : new Set([...around, ...declared])
    const fields = Object.entries(node).filter(([key]) => !IGNORED_AST_FIELDS.has(key))
    return fields.map(([key, inner]) => getKeyName(node, key) ?? shape(inner, local))
  }
  const tree = tryParse(`(${source})`) ?? tryParse(`(class { ${source} })`)
  return tree && JSON.stringify(shape(tree, new Set()))
}

/** Returns the variables that a function does not declare, or undefined if its source cannot be parsed. */
export function listFreeVariables(source: string): string[] | undefined {
  const names: string[] = []
  return serializeFunction(source, (path) => (names.push(path[0]), path)) === undefined ? undefined : names
}

/**
 * Recognises `loadModule(() => import(…))`. Its arrow function needs no comparison, because it is never called: each thread loads the
 * file from disk.
 */
function isLoadModuleCall(node: AcornNode, local: ReadonlySet<string>): boolean {
  if (node.type !== 'CallExpression' || node.arguments[0]?.type !== 'ArrowFunctionExpression') return false
  const path = getPropertyPath(node.callee)
  return path?.at(-1) === 'loadModule' && local.has(path[0])
}

function tryParse(text: string): AcornNode | undefined {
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

/** Unwraps `(0, module.name)` to `module.name`. Compilers emit that form when an imported function is called. */
const unwrapIndirectCall = (node: AcornNode): AcornNode =>
  node.type === 'SequenceExpression' &&
  node.expressions.length === 2 &&
  node.expressions[0].type === 'Literal'
    ? node.expressions[1]
    : node

/** Returns the name of an identifier that is a property key or a label, and therefore not a variable. */
function getKeyName(node: AcornNode, key: string): string | undefined {
  if (!['key', 'property', 'label'].includes(key) || ('computed' in node && node.computed)) return undefined
  const inner = Reflect.get(node, key) as AcornNode | null
  return inner?.type === 'Identifier' ? inner.name : undefined
}

function getPropertyPath(node: AcornNode): FreeVariablePath | undefined {
  if (node.type === 'Identifier') return [node.name]
  if (node.type === 'ThisExpression') return ['this']
  if (node.type === 'Super') return ['this', 'super']
  if (node.type === 'ImportExpression') return ['import']
  if (node.type === 'MetaProperty') return [`${node.meta.name}.${node.property.name}`]
  if (node.type !== 'MemberExpression' || node.optional) return undefined
  const field = getKeyName(node, 'property')
  const path = field === undefined ? undefined : getPropertyPath(node.object)
  return path && [...path, field!]
}

/** Returns the variables that an AST node declares. Missing one is harmless: it only causes a needless comparison. */
function listDeclaredNames(node: AcornNode): string[] {
  if (node.type === 'ArrowFunctionExpression') return node.params.flatMap(listBoundNames)
  if ('params' in node)
    return ['this', 'arguments', 'new.target', ...[node.id, ...node.params].flatMap(listBoundNames)]
  if (node.type === 'ClassExpression' || node.type === 'ClassDeclaration')
    return ['this', ...listBoundNames(node.id)]
  if (node.type === 'CatchClause') return listBoundNames(node.param)
  return listStatements(node).flatMap((one) => {
    if (one?.type === 'VariableDeclaration') return one.declarations.flatMap(({ id }) => listBoundNames(id))
    return one?.type === 'FunctionDeclaration' || one?.type === 'ClassDeclaration'
      ? listBoundNames(one.id)
      : []
  })
}

function listStatements(node: AcornNode): readonly (AcornNode | null | undefined)[] {
  if (node.type === 'BlockStatement') return node.body
  if (node.type === 'ForStatement') return [node.init]
  return node.type === 'ForOfStatement' || node.type === 'ForInStatement' ? [node.left] : []
}

function listBoundNames(pattern: AcornNode | null | undefined): string[] {
  if (!pattern) return []
  if (pattern.type === 'ObjectPattern') return pattern.properties.flatMap(listBoundNames)
  if (pattern.type === 'ArrayPattern') return pattern.elements.flatMap(listBoundNames)
  if (pattern.type === 'Property') return listBoundNames(pattern.value)
  if (pattern.type === 'AssignmentPattern') return listBoundNames(pattern.left)
  if (pattern.type === 'RestElement') return listBoundNames(pattern.argument)
  return pattern.type === 'Identifier' ? [pattern.name] : []
}
