import { isNativePromise } from '../../input/any-realm.js'
import type { Env, Process } from '../../kernel/index.js'
import type { SimNode } from '../../kernel/sim-node.js'
import type { World } from '../../kernel/world.js'
import type { CustomFault } from '../kinds/custom.js'
import type { EffectCounter } from '../kinds/site.js'
import { getFaultValues } from './causes.js'
import type { FaultDefinition } from './definition.js'

/** The wrapper process through which a simulated node runs an ordinary Node.js program. */
interface HostedProgram {
  /** The program's module exports; undefined until the program has started. */
  readonly exports: unknown
  /** Runs a callback as part of the program, so that it sees the program's simulated globals. */
  act(work: () => void): Promise<void>
}

const isProgram = (node: SimNode, process: object): process is HostedProgram =>
  Boolean(node.env?.host) && 'exports' in process && 'act' in process

/**
 * Calls a custom fault's `inject` and `end` as events of the target node. These events wait while the node is paused or busy.
 *
 * @param faultsHaveEnded - returns whether the recovery phase has begun
 * @returns a function that ends the fault
 */
export function injectCustom(
  world: World,
  fault: CustomFault,
  { inject, end }: FaultDefinition,
  touch: EffectCounter,
  faultsHaveEnded: () => boolean,
): () => void {
  const node = world.nodeNamed(fault.node)
  const call = (
    hook: NonNullable<typeof inject>,
    process: Process,
    use?: (result: unknown) => void,
  ): unknown =>
    callInNode(world, node, `the fault "${fault.kind}" at ${node.id}`, use, () =>
      hook(process, getFaultValues(fault), node.env as unknown as Env),
    )
  let isOver = false
  /** The process instance that the fault was injected into. After a restart the node has a new one, which must not receive `end`. */
  let struck: Process | undefined
  const begin = (process: Process): unknown => {
    if (isOver || faultsHaveEnded() || (isProgram(node, process) && process.exports === undefined))
      return undefined
    struck = process
    return call(inject!, process, (result) => {
      if (result !== false && result !== 0) touch.touched++
    })
  }
  if (inject !== undefined && node.up)
    world.operate(node, { command: fault.kind, given: 'inject', run: begin })
  return () => {
    isOver = true
    const run = (process: Process): unknown => (process === struck ? call(end!, process) : undefined)
    if (end !== undefined && node.process === struck)
      world.operate(node, { command: fault.kind, given: 'end', run })
  }
}

/**
 * Calls a custom fault's `inject` or `end`. Its errors are reported directly, so that the tested program's error handler cannot hide them.
 *
 * @param use - receives the return value, after awaiting it if it is a promise
 * @returns a promise if the event has to wait for promises
 */
function callInNode(
  world: World,
  node: SimNode,
  who: string,
  use: ((result: unknown) => void) | undefined,
  hook: () => unknown,
): unknown {
  const { incarnation, process } = node
  const report = (error: unknown): void => {
    if (node.incarnation === incarnation) world.handling.caught(node, error, who)
  }
  const work = (): unknown => {
    try {
      const result = hook()
      return isNativePromise(result) ? result.then(use, report) : use?.(result)
    } catch (error) {
      // The fault counts as effective if the node crashed during the callback, between two sends or writes.
      if (!node.up) use?.(true)
      return report(error)
    }
  }
  return isProgram(node, process!) ? process.act(() => void work()) : work()
}
