/** Adds the calls to the code of a solution with which `Steps` counts its work. */
import { type AnyNode, type CallExpression, type NewExpression, parse, tokenizer } from 'acorn'
import type { Work } from './steps.js'

/** The name under which compiled code reaches the `ModuleCounter` of its file. */
export const COUNTER = '__seedbedCounter'

/** The name of the function that evaluates `typeof` for a global that a solution does not have. */
export const TYPE_OF = '__seedbedTypeOf'

/** The methods that read or move all items of their array. */
const LINEAR_METHOD =
  /^(concat|unshift|includes|indexOf|lastIndexOf|join|sort|reverse|toSorted|toReversed|flat)$/

/** The functions that read all items of their first argument. */
const LINEAR_FUNCTIONS = new Map<string, Work>([
  ['structuredClone', 'clone'],
  ['JSON.stringify', 'encode'],
  ...'Array.from Object.keys Object.values Object.entries Set Map'
    .split(' ')
    .map((name) => [name, 'collect'] as const),
])

const LOOP = /^(For(In|Of)?|(Do)?While)Statement$/

/**
 * Refuses a regular expression that Node 20 cannot run, because it has modifiers such as `(?i:…)` or two groups with one name.
 *
 * @throws SyntaxError
 */
export function assertCommonPattern(source: string, flags: string): void {
  if (!/\(\?[<ims-]/.test(source)) return
  const literal = `/${source.replaceAll(/\\.|[/\n\r]/gs, (part) => (part.length > 1 ? part : '\\/'))}/${flags}`
  const isValid = (ecmaVersion: 2024 | 'latest'): boolean => {
    try {
      return Boolean(parse(literal, { ecmaVersion }))
    } catch {
      return false
    }
  }
  if (!isValid(2024) && isValid('latest'))
    throw new SyntaxError(
      `/${source}/ has modifiers such as (?i:…), or two groups with one name; Node 20 lacks these, so no solution may use them`,
    )
}

/** Returns an expression such as `this.log` as text; undefined for any other, because it may have effects. */
function readPath(node: AnyNode | undefined): string | undefined {
  if (node?.type === 'ThisExpression') return 'this'
  if (node?.type === 'Identifier') return node.name
  if (node?.type !== 'MemberExpression' || node.computed || node.optional) return undefined
  const { object, property } = node
  const owner = readPath(object)
  return (
    owner &&
    `${owner}.${property.type === 'PrivateIdentifier' ? '#' : ''}${(property as { name: string }).name}`
  )
}

/** Returns the work of a call of a built-in function, and the path of the value whose size determines it. */
function findWork({ callee, arguments: given }: CallExpression | NewExpression): [Work, string | undefined] {
  const name = readPath(callee) ?? ''
  if (name.startsWith('console.')) return ['print', '0']
  if (LINEAR_FUNCTIONS.has(name)) return [LINEAR_FUNCTIONS.get(name)!, readPath(given[0])]
  const [, owner, method = ''] = /^(.+)\.(\w+)$/.exec(name) ?? []
  return [
    'copy',
    LINEAR_METHOD.test(method) || (method === 'slice' && given.length === 0) ? owner : undefined,
  ]
}

/**
 * Returns code in which each function and each round of a loop begins with a step. Lines keep their numbers. Built-in functions are charged
 * by an added argument that spreads to nothing, so that errors still quote the student's expressions.
 *
 * @param hidden - the globals that throw an error when they are read. `typeof` must not throw for them
 * @throws SyntaxError
 */
export function instrument(code: string, hidden: ReadonlySet<string> = new Set()): string {
  const insertions: [offset: number, text: string][] = []
  const charge = (offset: number, work: Work, path: string | undefined): unknown =>
    path && insertions.push([offset, `...${COUNTER}.charge('${work}',${path}),`])
  const visit = (value: unknown, parent?: AnyNode): void => {
    if (typeof value !== 'object' || value === null) return
    if (Array.isArray(value)) return value.forEach((item) => visit(item, parent))
    const node = value as AnyNode
    if (node.type === 'Literal' && node.regex) assertCommonPattern(node.regex.pattern, node.regex.flags)
    let tested = node.type === 'UnaryExpression' && node.operator === 'typeof' ? node.argument : undefined
    while (tested?.type === 'ParenthesizedExpression') tested = tested.expression
    if (tested?.type === 'Identifier' && hidden.has(tested.name))
      insertions.push([node.start, ` ${TYPE_OF}(() => `], [node.end, ')'])
    if (node.type === 'SpreadElement')
      charge(node.start, parent?.type === 'ObjectExpression' ? 'collect' : 'copy', readPath(node.argument))
    if (node.type === 'CallExpression' || (node.type === 'NewExpression' && node.arguments.length > 0))
      charge(node.arguments[0]?.start ?? node.end - 1, ...findWork(node))

    const { type = '', body } = value as { type?: string; body: AnyNode }
    const isLoop = LOOP.test(type)
    const isCounted = isLoop || /Function(Declaration|Expression)$/.test(type)
    const isBlock = isCounted && body.type === 'BlockStatement'
    // A label must stay directly before its loop.
    const loop = parent?.type === 'LabeledStatement' ? undefined : findLoop(node)
    if (loop) insertions.push([node.start, `{${COUNTER}.enter(${loop.start},${loop.loc!.start.line});`])
    const step = isLoop ? `${COUNTER}.round(${node.start})` : `${COUNTER}.call()`
    const [open, close] = isLoop ? [`{${step};`, '}'] : [`(${step},`, ')']
    if (isCounted) insertions.push(isBlock ? [body.start + 1, `${step};`] : [body.start, open])
    for (const part of Object.values(value)) visit(part, node)
    if (isCounted && !isBlock) insertions.push([body.end, close])
    if (loop) insertions.push([node.end, '}'])
  }
  const allowed = { allowReturnOutsideFunction: true, allowAwaitOutsideFunction: true }
  visit(parse(code, { ecmaVersion: 'latest', locations: true, preserveParens: true, ...allowed }))
  insertions.sort(([a], [b]) => a - b)
  const parts = insertions.map(([offset, text], i) => code.slice(insertions[i - 1]?.[0], offset) + text)
  return parts.join('') + code.slice(insertions.at(-1)?.[0])
}

/** Returns the loop that a statement is, apart from its labels. */
const findLoop = (node: AnyNode): AnyNode | undefined =>
  node.type === 'LabeledStatement' ? findLoop(node.body) : LOOP.test(node.type) ? node : undefined

/** Returns whether compiled code may start work that it does not await. Comments do not count, because the compilers keep different ones. */
export function isAsyncCode(code: string): boolean {
  const words = [...tokenizer(code, { ecmaVersion: 'latest' })].map(({ start, end }) =>
    code.slice(start, end),
  )
  return words.some((word, i) => word === 'async' || (word === 'then' && words[i + 1] === '('))
}
