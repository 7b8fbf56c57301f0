import { isCallMessage, requestIdOf } from '../../../engine/kernel/calls.js'
import type { RunResult } from '../../../runs/run/index.js'
import { explain } from '../causes/explanation.js'

/** Returns a hint if operations contradict each other, and a server that takes no request id has changed its state for a repeated request. */
export function repeatLines(result: RunResult): string[] {
  const ignoreIds = result.trace?.processes.ignoreIds
  const explanation = ignoreIds?.size ? explain(result) : undefined
  if (explanation === undefined || explanation.past.named.size === 0 || explanation.isStuck) return []
  const firstTimes = new Map<string, number>()
  for (const step of explanation.run.all) {
    const { kind, node = '', peer = '', payload, at } = step.event
    if (kind !== 'deliver' || !ignoreIds!.has(node) || explanation.run.serverIds.has(peer)) continue
    if (!isCallMessage(payload) || payload.type !== 'seedbed/request') continue
    const key = `${node} ${requestIdOf(payload, peer)}`
    const first = firstTimes.get(key) ?? at
    if (
      firstTimes.has(key) &&
      step.changes.length + step.writes.length > 0 &&
      explanation.past.steps.has(step)
    )
      return [
        `${node} got a request of ${peer} at ${first.toFixed(3)} ms, and carried it out again at ${at.toFixed(3)} ms.`,
        'serve(request, from, id) gets a request id. The method once of Durable or Sessions recognises it.',
      ]
    firstTimes.set(key, first)
  }
  return []
}
