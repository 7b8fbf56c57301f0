import { describe, expect, it } from 'vitest'
import { run, type Scenario } from 'seedbed'
import type { TraceEvent } from 'seedbed/trace'

/** A scenario whose servers are services: they wait for each other or sleep, and may crash meanwhile. */
export interface ServicesUnderTest {
  readonly scenario: Scenario
  /** The seeds whose traces are examined. In some of them, a server must crash while it waits or handles a request. Default: 0 to 4. */
  readonly seeds?: readonly number[]
}

/** The kinds of events that a crashed node cannot have. Its earlier messages may still arrive. */
const eventsOfRunningNodes = ['timeout', 'wake', 'invoke', 'complete', 'write', 'flush', 'note', 'log']

/** Tests that a service does not continue after an `await` if its node has crashed meanwhile. */
export function serviceSuite({ scenario, seeds = [0, 1, 2, 3, 4] }: ServicesUnderTest): void {
  describe(`a service in the scenario ${scenario.name}`, { timeout: 600_000 }, () => {
    it('does not resume after an await if its node has crashed', async () => {
      const whileDown: object[] = []
      let crashesWhileWaiting = 0
      for (const seed of seeds) {
        const { trace } = await run(scenario, { seed, trace: true })
        const down = new Set<string>()
        const waiting = new Map<string, number>()
        for (const event of trace!) {
          const { kind, node } = event
          if (node === undefined) continue
          if (kind === 'start') down.delete(node)
          if (eventsOfRunningNodes.includes(kind) && down.has(node)) whileDown.push({ seed, event })
          count(waiting, event)
          if (kind !== 'crash' && kind !== 'exit') continue
          down.add(node)
          if ((waiting.get(node) ?? 0) > 0) crashesWhileWaiting++
          waiting.delete(node)
        }
      }
      expect(whileDown).toEqual([])
      expect(crashesWhileWaiting).toBeGreaterThan(0)
    })
  })
}

/** Counts each node's open calls and the requests that it is handling, from the sent and delivered messages. */
function count(waiting: Map<string, number>, { kind, node, payload }: TraceEvent): void {
  const type = (payload as { type?: unknown } | null)?.type
  const by = (change: number): unknown => waiting.set(node!, (waiting.get(node!) ?? 0) + change)
  if ((kind === 'send' || kind === 'deliver') && type === 'seedbed/request') by(1)
  if ((kind === 'send' || kind === 'deliver') && type === 'seedbed/reply') by(-1)
}
