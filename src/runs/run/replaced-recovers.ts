/** The part of the default check `recovers` that remains when another liveness check replaces it. */
import type { Recovery } from '../../checks/check/index.js'
import { appendWarningCode } from '../../engine/input/index.js'
import { toMillis } from '../../engine/kernel/time.js'
import { DEFAULT_RECOVERY_MS, findCustomLivenessCheck } from '../scenario/default-checks.js'
import { serverIds } from '../scenario/index.js'
import type { Plan } from './plan.js'
import type { RunComponents } from './recovery-phase.js'
import type { SimulationOptions } from './simulation-options.js'

/**
 * Examines the clients that had no success after the faults. In general they cause only a warning, because a correct system may block or
 * reject every request, as an empty queue does. A client that observes decisions must get one, if all servers have recovered.
 *
 * Call it after the checks have ended. It may prolong the run, which must not give them more time.
 * A run with added load is skipped, because its plan also runs without it.
 */
export async function examineUnservedClients(
  site: RunComponents,
  recovery: Recovery | undefined,
  options: SimulationOptions,
  plan: Plan,
): Promise<void> {
  const { world, parts, drivers, monitors } = site
  if (!recovery?.requests.some(({ answered }) => answered === undefined) || options.load) return
  if (options.ignoredChecks?.includes('recovers') || plan.ignoredChecks?.includes('recovers')) return
  const replacement = findCustomLivenessCheck(parts)?.name
  if (replacement === undefined) return
  const { core, requests, length, effectsEnd: from = recovery.from } = recovery
  if (core.length === 0 || monitors.violations.length > 0) return
  const listUnserved = (): string[] =>
    requests.map(({ client }) => client).filter((client) => !drivers.get(client)!.isServed)
  const listWithoutDecision = (): string[] =>
    listUnserved().filter((client) => drivers.get(client)!.observesDecisions)

  if (core.length === serverIds(parts).length && listWithoutDecision().length > 0) {
    const deadline = Math.max(from + DEFAULT_RECOVERY_MS, toMillis(world.now))
    await world.run(deadline, () => listWithoutDecision().length === 0)
    await world.guard.rest()
    const waiting = listWithoutDecision()
    if (monitors.violations.length > 0) return
    if (waiting.length > 0) {
      const message = `${waiting.join(', ')} received neither a commit nor an abort within ${DEFAULT_RECOVERY_MS} ms after the faults had ended at ${from} ms, though all servers were connected`
      return void monitors.violations.push({ check: 'recovers', message, details: recovery })
    }
  }
  if (listUnserved().length === 0) return
  const text = `a client had no successful operation within ${length} ms after the faults. That is no violation, because ${replacement} replaces the default check recovers. To make it one, add recovers({ within }) to the checks`
  monitors.runWarnings.add(appendWarningCode('client-not-served', text))
}
