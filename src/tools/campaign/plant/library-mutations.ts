/**
 * Mutations that break seedbed's helpers: deduplication by `once`, persistence by `Durable`, and the quorum size of `callQuorum`.
 * Candidates are found by syntax, and then confirmed by their runtime value. So a renamed import is mutated, but an event emitter's
 * `once` is not.
 */
import { callQuorum, Durable, type Env, Sessions } from 'seedbed'
import type { MutationKind } from './kinds.js'
import { isCall, getCalledMethod, type NodeInSource, type BabelNode, getNodeText } from './syntax.js'

interface LibraryMutation {
  readonly kind: MutationKind
  /** The call that reports show. */
  readonly call: BabelNode
  /** The mutated code that reports show. */
  readonly after: string
}

/** Returns the mutation that replaces an expression's value, if the expression may refer to one of the seedbed helpers. */
export function findLibraryMutation(
  { node, parent, source }: NodeInSource,
  grandparent?: BabelNode,
): LibraryMutation | undefined {
  const remarked = (kind: MutationKind, call: BabelNode, remark: string): LibraryMutation => ({
    kind,
    call,
    after: `${getNodeText(call, source)} /* ${remark} */`,
  })
  const isReceiver = parent.object === node && grandparent?.callee === parent && node.type !== 'Super'
  const method = isReceiver ? getCalledMethod(grandparent) : ''
  if (method === 'once') return remarked('once', grandparent!, 'runs the function every time')
  if (method === 'callQuorum') return remarked('quorum', grandparent!, 'needs one response fewer')
  const isCalled = isCall(parent) && parent.callee === node && node.type === 'Identifier'
  const mayBeAlias = parent.arguments?.length === 4 && source.includes('callQuorum')
  if (isCalled && (node.name === 'callQuorum' || mayBeAlias))
    return remarked('quorum', parent, 'needs one response fewer')
  return node.type === 'NewExpression' ? remarked('durable', node, 'not kept on the disk') : undefined
}

/**
 * For mutation testing, returns a function that creates a broken version of a seedbed helper, such as a `Durable` that never writes to
 * disk. Returns undefined if `value` is not the helper that `kind` targets.
 */
export function findBrokenReplacement(kind: MutationKind, value: unknown): (() => unknown) | undefined {
  if (kind === 'once')
    return value instanceof Durable || value instanceof Sessions ? () => NON_DEDUPLICATING_STUB : undefined
  if (kind === 'durable')
    return value instanceof Durable ? () => Object.assign(value, { disk: NO_OP_DISK }) : undefined
  if (value === callQuorum) return () => callSmallerQuorum
  const isModule = (value as { readonly callQuorum?: unknown }).callQuorum === callQuorum
  return isModule ? () => ({ callQuorum: callSmallerQuorum }) : undefined
}

const NON_DEDUPLICATING_STUB = { once: (_id: string, execute: () => unknown): unknown => execute() }

const NO_OP_DISK = { replace(): void {}, flush(): void {} }

function callSmallerQuorum(
  env: Env,
  nodes: readonly string[],
  request: unknown,
  options: { readonly timeout: number; readonly need?: number },
): Promise<unknown> {
  const { need = Math.floor(nodes.length / 2) + 1 } = options
  return callQuorum(env, nodes, request, { ...options, need: Math.max(0, need - 1) })
}
