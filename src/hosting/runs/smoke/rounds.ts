import { toMillis } from '../../../engine/kernel/time.js'
import type { World } from '../../../engine/kernel/world.js'
import type { ClientDriver } from '../../../runs/run/client-driver.js'
import { splitOperationsByClient, type Plan, type PlannedOperation } from '../../../runs/run/plan.js'
import type { SmokeTest } from './smoke-test.js'

/** The time between two looks at the state of the test, ms. */
const STEP = 1000
/** The shortest time between two rounds of requests, ms. A program that each round crashes must not seem to have started between them. */
const ROUND = 8000

/**
 * Continues a smoke test after its duration, while it would not pass and its time is not up. Programs may start slowly, so the clients
 * repeat their requests.
 */
export async function runUntilSettled(
  world: World,
  test: SmokeTest,
  { violations }: { readonly violations: readonly unknown[] },
  plan: Plan,
  drivers: ReadonlyMap<string, ClientDriver>,
): Promise<void> {
  const duration = toMillis(world.now)
  const round = Math.max(duration, ROUND)
  // Requests that begin at the time limit can still end.
  const end = Math.max(duration, test.expected.within) + 5 * STEP
  let nextRound = duration
  try {
    for (let now = duration; now < end && violations.length === 0; now += STEP) {
      const hasProblems = test.problems().length > 0
      if (hasProblems ? test.cannotRecover : !test.isUnsettled) return
      if (hasProblems && now >= nextRound) {
        nextRound = now + round
        const operations = splitOperationsByClient(plan, [...drivers.keys()])
        for (const [i, driver] of [...drivers.values()].entries())
          driver.continueWith(later(operations[i], now))
      }
      await world.run(now + STEP)
    }
  } catch (error) {
    // The limits of the scenario are meant for its own duration. The test is judged by what has happened so far.
    // The world may belong to the CommonJS copy of the library, which has its own class.
    if ((error as Error).name !== 'LimitError') throw error
  }
}

function* later(operations: Iterator<PlannedOperation, void>, by: number): Generator<PlannedOperation, void> {
  for (let next = operations.next(); next.done !== true; next = operations.next())
    yield { ...next.value, at: next.value.at + by }
}
