/** Creates the network and the kernel of a run, with the settings of its scenario and its plan. */
import type { RandomStreams } from '../../engine/kernel/index.js'
import { defaultLimits } from '../../engine/kernel/limits.js'
import { WriteSplitter } from '../../engine/kernel/splits.js'
import { World } from '../../engine/kernel/world.js'
import { Network } from '../../engine/network/index.js'
import type { ScenarioOptions } from '../scenario/index.js'
import { validateDate } from '../scenario/validate-parts.js'
import type { Plan } from './plan.js'
import { getStartDate } from './programs.js'
import type { SimulationOptions } from './simulation-options.js'

type Wiring = Pick<
  ConstructorParameters<typeof World>[0],
  'streams' | 'transport' | 'observer' | 'listener' | 'watch'
>

export function createNetwork(parts: ScenarioOptions, plan: Plan, streams: RandomStreams): Network {
  const { calm, delays, losses, schedule } = plan
  const network = new Network(streams, parts.network, {
    calm,
    delays,
    losses,
    schedule,
    until: parts.duration - (plan.stretch?.grace ?? 0),
  })
  network.await(parts.reliesOn?.messages ?? [])
  return network
}

/** @throws InputError if the start date of the plan is invalid */
export function createWorld(
  parts: ScenarioOptions,
  plan: Plan,
  options: SimulationOptions,
  { streams, transport, observer, listener, watch }: Wiring,
): World {
  if (plan.startDate !== undefined) validateDate('plan.startDate', plan.startDate)
  return new World({
    streams,
    transport,
    observer,
    listener,
    watch,
    quiet: options.quiet,
    placesOfCalls: options.placesOfCalls,
    stacks: options.stacks,
    seals: options.seals,
    limits: { virtualMs: Math.max(defaultLimits.virtualMs, 2 * parts.duration), ...parts.limits },
    software: plan.software || undefined,
    nodeDefaults: plan.nodeDefaults,
    legacy: plan.legacy,
    splits: new WriteSplitter(parts.network?.splitWrites, plan.splits),
    startDate: getStartDate(parts, plan),
  })
}
