/** Turns the values of a user's arbitrary into operations. */
import { stringify } from 'fast-check'
import { invalidValue } from '../../engine/input/index.js'
import { drawPlan, type Plan, type PlannedOperation } from '../../runs/run/index.js'
import { RandomStreams } from '../../engine/kernel/index.js'
import { clientIds, type ScenarioOptions, type Workload } from '../../runs/scenario/index.js'

/** The fraction of a run's duration in which operations start. */
const WORKLOAD_TIME_FRACTION = 0.9

/**
 * Returns scenario options whose clients send these inputs in array order. The seed assigns a client and a time to each input.
 *
 * @throws InputError if `inputs` is not an array
 */
export function withClientInputs(
  parts: ScenarioOptions,
  inputs: readonly unknown[],
  seed: number,
): ScenarioOptions {
  if (!Array.isArray(inputs as unknown))
    throw invalidValue(
      'workload',
      'an arbitrary that generates arrays of inputs',
      inputs,
      'Wrap it in fc.array(…).',
    )
  const random = new RandomStreams(seed).get('plan/workload')
  const times = inputs
    .map(() => Math.floor(WORKLOAD_TIME_FRACTION * parts.duration * random.next()))
    .sort((a, b) => a - b)
  const ids = clientIds(parts)
  // Inputs with the same time have the same client, so that the plan keeps their order.
  const clientAt = new Map(times.map((at) => [at, random.pick(ids)]))
  const draw: Workload['draw'] = ({ client }) =>
    times.flatMap((at, i) => (clientAt.get(at) === client ? { at, input: inputs[i] } : []))
  const clients = parts.clients!
  // Override `draw` by inheritance instead of spreading, which would lose the methods of a workload that is a class instance.
  const workload = Object.create(clients.workload, { draw: { value: draw } }) as Workload
  return { ...parts, clients: { ...clients, workload } }
}

/** Returns a plan with shrunk inputs. Those that remain keep their clients and times. */
export function withShrunkInputs(
  plan: Plan,
  inputs: readonly unknown[],
  parts: ScenarioOptions,
  seed: number,
): Plan {
  if (inputs.length > plan.operations.length)
    return { ...plan, operations: drawPlan(withClientInputs(parts, inputs, seed), seed).operations }
  const texts = plan.operations.map(({ input }) => stringify(input))
  const operations: PlannedOperation[] = []
  // Matching begins at the end, because fast-check removes items from the front.
  for (let i = inputs.length - 1, last = texts.length - 1; i >= 0; i--, last--) {
    const same = texts.lastIndexOf(stringify(inputs[i]), last)
    if (same >= i) last = same
    operations.push({ ...plan.operations[last], input: inputs[i] })
  }
  return { ...plan, operations: operations.reverse() }
}
