/**
 * Mutations that disable `once`, a `Durable` or the quorum of `callQuorum`. Syntax only selects candidates, and runtime values decide.
 * So an alias is mutated too, but an event emitter's `once` is not.
 */
import { callQuorum, Durable, type Env, Sessions } from 'seedbed'
import type { Kind } from './kinds.js'
import { isCall, methodOf, type Place, type Syntax, textOf } from './syntax.js'

interface Candidate {
  readonly kind: Kind
  /** The call that reports show. */
  readonly call: Syntax
  /** The mutated code that reports show. */
  readonly after: string
}

/** Returns the mutation that replaces an expression's value, if the expression may refer to one of the seedbed helpers. */
export function libraryMistake({ node, parent, source }: Place, grandparent?: Syntax): Candidate | undefined {
  const remarked = (kind: Kind, call: Syntax, remark: string): Candidate => ({
    kind,
    call,
    after: `${textOf(call, source)} /* ${remark} */`,
  })
  const isReceiver = parent.object === node && grandparent?.callee === parent && node.type !== 'Super'
  const method = isReceiver ? methodOf(grandparent) : ''
  if (method === 'once') return remarked('once', grandparent!, 'runs the function every time')
  if (method === 'callQuorum') return remarked('quorum', grandparent!, 'needs one response fewer')
  const isCalled = isCall(parent) && parent.callee === node && node.type === 'Identifier'
  const mayBeAlias = parent.arguments?.length === 4 && source.includes('callQuorum')
  if (isCalled && (node.name === 'callQuorum' || mayBeAlias))
    return remarked('quorum', parent, 'needs one response fewer')
  return node.type === 'NewExpression' ? remarked('durable', node, 'not kept on the disk') : undefined
}

/** Returns a factory for a broken replacement of `value`, or undefined if this mutation kind does not apply to the value. */
export function disablerOf(kind: Kind, value: unknown): (() => unknown) | undefined {
  if (kind === 'once')
    return value instanceof Durable || value instanceof Sessions ? () => WITHOUT_ONCE : undefined
  if (kind === 'durable')
    return value instanceof Durable ? () => Object.assign(value, { disk: WITHOUT_WRITES }) : undefined
  if (value === callQuorum) return () => callFewer
  const isModule = (value as { readonly callQuorum?: unknown }).callQuorum === callQuorum
  return isModule ? () => ({ callQuorum: callFewer }) : undefined
}

const WITHOUT_ONCE = { once: (_id: string, execute: () => unknown): unknown => execute() }

const WITHOUT_WRITES = { replace(): void {}, flush(): void {} }

function callFewer(
  env: Env,
  nodes: readonly string[],
  request: unknown,
  options: { readonly timeout: number; readonly need?: number },
): Promise<unknown> {
  const { need = Math.floor(nodes.length / 2) + 1 } = options
  return callQuorum(env, nodes, request, { ...options, need: Math.max(0, need - 1) })
}
