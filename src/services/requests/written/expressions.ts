/**
 * Works out the values in a script of a document, without giving it to the engine. It follows declarations, conditions, calls and operators.
 * Everything else is unknown, and so is each value that depends on it.
 */
import { createRequire } from 'node:module'
import type * as Acorn from 'acorn'
import { type Callable, isUnknown, memberOf, pure, UNKNOWN, Unknown } from './built-ins.js'

/** The largest numbers of steps in a script, of nested steps, and of characters or items in a value. */
const [MAX_STEPS, DEEPEST, LONGEST] = [100_000, 200, 1_000_000]

const require = createRequire(import.meta.url)
let loaded: typeof Acorn | undefined

/** Returns the parser. Its first use must be outside a simulation. */
export const acorn = (): typeof Acorn => (loaded ??= require('acorn') as typeof Acorn)

export type Program = Acorn.Program

/** Returns undefined for a text that is not JavaScript. */
export function programOf(text: string): Program | undefined {
  try {
    return acorn().parse(text, {
      ecmaVersion: 'latest',
      allowReturnOutsideFunction: true,
      allowAwaitOutsideFunction: true,
    })
  } catch {
    return undefined
  }
}

const OPERATORS: Readonly<Record<string, Callable | undefined>> = {
  '+': (a: string, b: string) => a + b,
  '-': (a: number, b: number) => a - b,
  '*': (a: number, b: number) => a * b,
  '/': (a: number, b: number) => a / b,
  '%': (a: number, b: number) => a % b,
  '<': (a: number, b: number) => a < b,
  '>': (a: number, b: number) => a > b,
  '<=': (a: number, b: number) => a <= b,
  '>=': (a: number, b: number) => a >= b,
  '===': (a, b) => a === b,
  '!==': (a, b) => a !== b,
  // oxlint-disable-next-line eqeqeq -- the operator of the script
  '==': (a, b) => a == b,
  // oxlint-disable-next-line eqeqeq -- the operator of the script
  '!=': (a, b) => a != b,
  'unary !': (a) => !a,
  'unary -': (a: number) => -a,
  'unary +': Number,
  'unary typeof': (a) => typeof a,
}

const operated = (operator: string, ...values: unknown[]): unknown =>
  pure(OPERATORS[operator] ?? (() => UNKNOWN))(...values)

interface Scope {
  readonly names: Map<string, unknown>
  readonly outer?: Scope
  /** Present when its function has returned. */
  result?: { readonly value: unknown }
}

const ownerOf = (name: string, scope: Scope): Scope =>
  scope.names.has(name) || scope.outer === undefined ? scope : ownerOf(name, scope.outer)

/** Returns the names in an expression such as `json.items[0].id`; none for other expressions. */
function pathOf(node: Acorn.AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name]
  if (node.type === 'ChainExpression') return pathOf(node.expression)
  if (node.type !== 'MemberExpression') return []
  const { object, property } = node
  return [...pathOf(object), ...(property.type === 'Literal' ? [String(property.value)] : pathOf(property))]
}

/** One pass through a script. */
export class Evaluation {
  /** Whether the current statement depends on an unknown condition. */
  isUncertain = false
  private steps = 0
  private depth = 0

  /** Returns the value of the last statement. */
  run({ body }: Program, globals: Readonly<Record<string, unknown>>): unknown {
    return this.block(body, { names: new Map(Object.entries(globals)) })
  }

  private block(statements: readonly Acorn.AnyNode[], scope: Scope): unknown {
    for (const one of statements)
      if (one.type === 'FunctionDeclaration' && one.id)
        scope.names.set(one.id.name, this.functionOf(one, scope))
    return statements.map((one) => (scope.result ? undefined : this.value(one, scope))).at(-1)
  }

  private value(node: Acorn.AnyNode | null | undefined, scope: Scope): unknown {
    if (!node) return undefined
    if (++this.steps > MAX_STEPS || this.depth >= DEEPEST) return UNKNOWN
    this.depth++
    const value = /(Statement|Declaration)$/.test(node.type)
      ? this.statement(node, scope)
      : this.expression(node, scope)
    this.depth--
    return (typeof value === 'string' || Array.isArray(value)) && value.length > LONGEST ? UNKNOWN : value
  }

  private perhaps(act: () => unknown): Unknown {
    const before = this.isUncertain
    this.isUncertain = true
    act()
    this.isUncertain = before
    return UNKNOWN
  }

  private statement(node: Acorn.AnyNode, scope: Scope): unknown {
    if (node.type === 'ExpressionStatement') return this.value(node.expression, scope)
    if (node.type === 'BlockStatement') return this.block(node.body, scope)
    if (node.type === 'IfStatement') return this.choice(node, scope)
    if (node.type === 'TryStatement') return this.value(node.block, scope)
    if (node.type === 'VariableDeclaration')
      for (const { id, init } of node.declarations) this.bind(id, this.value(init, scope), scope)
    else if (node.type === 'ReturnStatement') {
      const value = this.value(node.argument, scope)
      if (!this.isUncertain) scope.result = { value: scope.names.has('return') ? UNKNOWN : value }
      else scope.names.set('return', UNKNOWN)
    } else if (node.type === 'SwitchStatement')
      this.perhaps(() =>
        this.block(
          node.cases.toReversed().flatMap((one) => one.consequent),
          scope,
        ),
      )
    else if (node.type !== 'FunctionDeclaration' && 'body' in node)
      this.perhaps(() => this.value(node.body as Acorn.AnyNode, scope))
    return undefined
  }

  /** If the condition is unknown, both branches count, and the first one wins. */
  private choice(
    { test, consequent, alternate }: Acorn.IfStatement | Acorn.ConditionalExpression,
    scope: Scope,
  ): unknown {
    const condition = this.value(test, scope)
    if (!isUnknown(condition)) return this.value(condition ? consequent : alternate, scope)
    return this.perhaps(() => [this.value(alternate, scope), this.value(consequent, scope)])
  }

  private bind(pattern: Acorn.AnyNode | null, value: unknown, scope: Scope): void {
    if (pattern?.type === 'Identifier') scope.names.set(pattern.name, value)
    else if (pattern?.type === 'AssignmentPattern')
      this.bind(pattern.left, value === undefined ? this.value(pattern.right, scope) : value, scope)
    else if (pattern?.type === 'ArrayPattern')
      for (const [i, one] of pattern.elements.entries()) this.bind(one, memberOf(value, String(i)), scope)
    else if (pattern?.type === 'ObjectPattern')
      for (const one of pattern.properties)
        if (one.type === 'Property')
          this.bind(one.value, this.member(value, one.key, one.computed, scope), scope)
  }

  private keyOf(key: Acorn.AnyNode, isComputed: boolean, scope: Scope): unknown {
    return key.type === 'Identifier' && !isComputed ? key.name : pure(String)(this.value(key, scope))
  }

  private member(owner: unknown, property: Acorn.AnyNode, isComputed: boolean, scope: Scope): unknown {
    const key = this.keyOf(property, isComputed, scope)
    return typeof key === 'string' ? memberOf(owner, key) : UNKNOWN
  }

  private expression(node: Acorn.AnyNode, scope: Scope): unknown {
    const of = (part: Acorn.AnyNode | null): unknown => this.value(part, scope)
    if (node.type === 'Literal') return node.regex ? new RegExp(node.value as RegExp) : node.value
    if (node.type === 'Identifier') return this.named(node.name, scope)
    if (node.type === 'ChainExpression') return of(node.expression)
    if (node.type === 'AwaitExpression') return of(node.argument)
    if (node.type === 'UnaryExpression') return operated(`unary ${node.operator}`, of(node.argument))
    if (node.type === 'BinaryExpression') return operated(node.operator, of(node.left), of(node.right))
    if (node.type === 'ConditionalExpression') return this.choice(node, scope)
    if (node.type === 'LogicalExpression') return this.logical(node, scope)
    if (node.type === 'CallExpression' || node.type === 'NewExpression') return this.call(node, scope)
    if (node.type === 'ArrowFunctionExpression' || node.type === 'FunctionExpression')
      return this.functionOf(node, scope)
    return this.access(node, scope)
  }

  /** Reads or changes a variable or a member. */
  private access(node: Acorn.AnyNode, scope: Scope): unknown {
    const of = (part: Acorn.AnyNode): unknown => this.value(part, scope)
    if (node.type === 'AssignmentExpression') {
      const value = of(node.right)
      return this.assign(
        node.left,
        node.operator === '=' ? value : operated(node.operator.slice(0, -1), of(node.left), value),
        scope,
      )
    }
    if (node.type === 'UpdateExpression') {
      const before = operated('unary +', of(node.argument))
      const after = this.assign(node.argument, operated(node.operator[0], before, 1), scope)
      return node.prefix ? after : before
    }
    if (node.type !== 'MemberExpression') return this.composed(node, scope)
    const owner = of(node.object)
    const isAbsent = node.optional && (owner === undefined || owner === null)
    return isAbsent ? undefined : this.member(owner, node.property, node.computed, scope)
  }

  private named(name: string, scope: Scope): unknown {
    const { names } = ownerOf(name, scope)
    return names.has(name) ? names.get(name) : UNKNOWN
  }

  /** Returns a text, a list or an object. It is unknown if one of its parts is. */
  private composed(node: Acorn.AnyNode, scope: Scope): unknown {
    if (node.type === 'TemplateLiteral')
      return node.expressions.reduce<unknown>(
        (text, one, i) =>
          operated('+', operated('+', text, this.value(one, scope)), node.quasis[i + 1].value.cooked),
        node.quasis[0].value.cooked,
      )
    if (node.type === 'ArrayExpression') {
      const items = node.elements.map((one) => this.value(one, scope))
      return items.some(isUnknown) ? UNKNOWN : items
    }
    if (node.type !== 'ObjectExpression') return UNKNOWN
    const pairs = node.properties.map((one) =>
      one.type === 'Property'
        ? [this.keyOf(one.key, one.computed, scope), this.value(one.value, scope)]
        : [UNKNOWN],
    )
    return pairs.flat().some(isUnknown) ? UNKNOWN : Object.fromEntries(pairs)
  }

  private logical({ operator, left, right }: Acorn.LogicalExpression, scope: Scope): unknown {
    const first = this.value(left, scope)
    if (isUnknown(first)) return this.perhaps(() => this.value(right, scope))
    const isDecided =
      operator === '??' ? first !== undefined && first !== null : Boolean(first) === (operator === '||')
    return isDecided ? first : this.value(right, scope)
  }

  private assign(target: Acorn.AnyNode, given: unknown, scope: Scope): unknown {
    const value = this.isUncertain ? UNKNOWN : given
    if (target.type === 'Identifier') ownerOf(target.name, scope).names.set(target.name, value)
    if (target.type !== 'MemberExpression') return value
    const owner = this.value(target.object, scope)
    const key = this.keyOf(target.property, target.computed, scope)
    const property = { value, enumerable: true, writable: true, configurable: true }
    if (isUnknown(pure(Object.defineProperty)(owner, key, property)) || isUnknown(value)) {
      const [root] = pathOf(target)
      if (root !== undefined && !['pm', 'request'].includes(root))
        ownerOf(root, scope).names.set(root, UNKNOWN)
    }
    return value
  }

  private functionOf({ params, body }: Acorn.Function, outer: Scope): Callable {
    return (...args: unknown[]) => {
      const scope: Scope = { names: new Map(), outer }
      for (const [i, one] of params.entries()) this.bind(one, args[i], scope)
      const value = this.value(body, scope)
      if (body.type !== 'BlockStatement') return value
      return scope.result ? scope.result.value : scope.names.get('return')
    }
  }

  private call(node: Acorn.CallExpression | Acorn.NewExpression, scope: Scope): unknown {
    const callee =
      node.type === 'NewExpression'
        ? this.named(`new ${pathOf(node.callee).join('.')}`, scope)
        : this.value(node.callee, scope)
    const args = node.arguments.map((one) => {
      const value = this.value(one, scope)
      return isUnknown(value) || (value === undefined && one.type !== 'Identifier')
        ? new Unknown(pathOf(one))
        : value
    })
    if (typeof callee === 'function') return (callee as Callable)(...args)
    // An unknown function may call its callbacks.
    return this.perhaps(() =>
      args.map((one) => typeof one === 'function' && (one as Callable)(UNKNOWN, UNKNOWN)),
    )
  }
}
