import { withSimplerFields } from '../../../../engine/faults/custom/custom-fault.js'
import type { Fault, FaultDefinition } from '../../../../engine/faults/index.js'
import { kindOf } from '../../../../engine/faults/fault.js'
import type { Latency } from '../../../../engine/network/index.js'
import { rounderNumbers } from '../minimise.js'
import type { Reduction } from '../reduction.js'

/**
 * Returns simpler faults that can replace this one: without an end, of another kind that acts only once, with fewer nodes, or with round
 * numbers; the simplest first. Times are not changed, because they are rounded together with all other times.
 */
export function* simplerFaults(fault: Fault, customFaults: readonly FaultDefinition[] = []): Iterable<Fault> {
  if (fault.until !== undefined) yield without(fault, 'until')
  switch (fault.fault) {
    case 'partition':
      yield* simplerPartitions(fault)
      break
    case 'custom':
      yield* withSimplerFields(fault, customFaults)
      break
    case 'twins':
      yield* simplerTwins(fault)
      break
    case 'crash':
      if (fault.afterEffects !== undefined) {
        yield without(fault, 'afterEffects')
        for (const fewer of [1, Math.ceil(fault.afterEffects / 2), fault.afterEffects - 1])
          if (fewer > 0 && fewer < fault.afterEffects) yield { ...fault, afterEffects: fewer }
      }
      break
    case 'cut-answers':
      for (const field of ['times', 'nth'] as const) {
        const value = fault[field] ?? 1
        if (value > 1) yield without(fault, field)
        for (const fewer of new Set([Math.ceil(value / 2), value - 1]))
          if (fewer > 1) yield { ...fault, [field]: fewer }
      }
      break
    case 'flap': {
      const { node, at, down } = fault
      yield { fault: 'crash', node, at, until: at + down }
      break
    }
    case 'clock-strobe': {
      const { node, at, until, by } = fault
      yield { fault: 'clock-jump', node, at, ...(until !== undefined && { until }), by }
      break
    }
    case 'latency':
      if (fault.extra.model !== 'constant')
        yield { ...fault, extra: { model: 'constant', ms: usual(fault.extra) } }
      else
        for (const ms of rounderNumbers(fault.extra.ms)) yield { ...fault, extra: { model: 'constant', ms } }
      break
  }
  yield* onFewerLinks(fault)
  yield* inRoundNumbers(fault)
}

function* simplerPartitions(fault: Extract<Fault, { fault: 'partition' }>): Iterable<Fault> {
  const { groups } = fault
  if (fault.flap !== undefined) yield { ...without(fault, 'flap'), shape: 'custom' }
  if (fault.oneWay !== undefined) yield { ...without(fault, 'oneWay'), shape: 'custom' }
  if (groups.length > 2)
    for (let i = 0; i < groups.length; i++)
      yield { ...fault, shape: 'custom', groups: groups.filter((_, other) => other !== i) }
  for (const [i, group] of groups.entries()) {
    if (group.length === 1) continue
    for (const id of group)
      yield {
        ...fault,
        shape: 'custom',
        groups: groups.with(
          i,
          group.filter((other) => other !== id),
        ),
      }
  }
}

/** Lets all nodes communicate with both instances, or one node more. */
function* simplerTwins(fault: Extract<Fault, { fault: 'twins' }>): Iterable<Fault> {
  const { groups } = fault
  if (groups.flat().length > 1) yield { ...fault, groups: [[], []] }
  for (const id of new Set(groups.flat())) {
    const [first, second] = groups.map((group) => group.filter((other) => other !== id))
    yield { ...fault, groups: [first, second] }
  }
}

function* onFewerLinks(fault: Fault): Iterable<Fault> {
  for (const side of ['from', 'to'] as const) {
    const ids = (fault as { from?: readonly string[]; to?: readonly string[] })[side]
    if (ids === undefined || ids.length === 1) continue
    for (const id of ids) yield { ...fault, [side]: ids.filter((other) => other !== id) }
  }
}

function* inRoundNumbers(fault: Fault): Iterable<Fault> {
  if ('rate' in fault && fault.fault !== 'clock-drift' && fault.rate < 1) yield { ...fault, rate: 1 }
  for (const field of ['rate', 'by', 'every', 'up', 'down', 'flap', 'bytesPerSecond']) {
    const value = (fault as unknown as Record<string, unknown>)[field]
    if (typeof value !== 'number') continue
    for (const rounder of rounderNumbers(value)) yield { ...fault, [field]: rounder }
  }
}

/** Returns a typical latency of this model, ms. */
function usual(latency: Latency): number {
  switch (latency.model) {
    case 'constant':
      return latency.ms
    case 'uniform':
      return Math.ceil((latency.low + latency.high) / 2)
    case 'normal':
    case 'exponential':
      return Math.ceil(latency.mean)
    case 'lognormal':
      return Math.ceil(latency.median)
    case 'pareto':
      return Math.ceil(latency.least)
    case 'empirical':
      return [...latency.samples].sort((a, b) => a - b)[latency.samples.length >> 1]
  }
}

function without<F extends object, K extends keyof F>(fault: F, field: K): Omit<F, K> & F {
  const { [field]: _, ...rest } = fault
  return rest as Omit<F, K> & F
}

/** Replaces each fault by simpler ones, as long as the failure remains. */
export async function simplifyFaults(reduction: Reduction): Promise<void> {
  const { customFaults } = reduction.parts
  for (let i = 0; i < reduction.plan.faults.length; i++) {
    let simpler = true
    while (simpler) {
      const { faults } = reduction.plan
      simpler = await reduction.takeFirst(
        [...simplerFaults(faults[i], customFaults)].map((fault) => ({ faults: faults.with(i, fault) })),
      )
    }
  }
}

/** Replaces operations by the simpler ones that the workload suggests, as long as the failure remains. */
export async function simplifyOperations(reduction: Reduction): Promise<void> {
  const workload = reduction.parts.clients?.workload
  for (;;) {
    const { operations } = reduction.plan
    const alternatives = workload?.simpler?.(operations.map(({ input }) => input)) ?? []
    const plans = alternatives.map((inputs) => ({
      operations: operations.map((operation, i) => ({ ...operation, input: inputs[i] })),
    }))
    if (!(await reduction.takeFirst(plans))) return
  }
}

/** Replaces two faults of the same kind by one that lasts from the beginning of the first to the end of the last. */
export async function joinFaults(reduction: Reduction): Promise<void> {
  let joined = true
  while (joined) {
    const { faults } = reduction.plan
    joined = await reduction.takeFirst(pairs(faults))
  }
}

function* pairs(faults: readonly Fault[]): Iterable<{ faults: Fault[] }> {
  for (const [i, first] of faults.entries())
    for (const second of faults.slice(i + 1)) {
      if (
        kindOf(second) !== kindOf(first) ||
        first.fault === 'operate' ||
        first.until === undefined ||
        second.until === undefined
      )
        continue
      const others = faults.filter((fault) => fault !== second)
      const whole = { at: Math.min(first.at, second.at), until: Math.max(first.until, second.until) }
      for (const kept of [first, second]) yield { faults: others.with(i, { ...kept, ...whole }) }
    }
}
