import type { RunResult } from 'seedbed'
import { actingTurn } from '../../src/engine/kernel/active-turn.js'
import { NONE } from '../../src/engine/kernel/observer.js'
import { splitIntoSteps } from '../../src/tools/report/causes/explanation.js'
import { type Failure, type Label, replay } from './failures.js'
import { withRepairSwitch } from './repair.js'

interface Replay {
  readonly result: RunResult
  /** The ids of the events in which the faulty code or its repair has run. */
  readonly reached: readonly number[]
}

/** Replays a failure with the correct code in some events. */
async function replayRepaired(
  failure: Failure,
  repairs: (event: number) => boolean,
  trace: boolean,
): Promise<Replay> {
  const reached = new Set<number>()
  const isRepaired = (): boolean => {
    const turn = actingTurn()
    // A check that calls a method of a process is no step.
    if (turn === null || turn.watched || turn.cause === NONE) return false
    reached.add(turn.cause)
    return repairs(turn.cause)
  }
  const result = await withRepairSwitch(failure, isRepaired, (switchable) => replay(switchable, trace))
  return { result, reached: [...reached] }
}

/** Groups the events that have reached the faulty code by their step. */
function groupBySteps({ result, reached }: Replay): number[][] {
  const { run } = splitIntoSteps(result)
  const groups = new Map<unknown, number[]>()
  for (const event of reached) {
    const step = run.stepOf(event)
    if (step !== undefined) groups.set(step, [...(groups.get(step) ?? []), event])
  }
  return [...groups.values()]
}

/**
 * Replays a failure with the correct code in the step of an event. A step can have several events, as when it waits for the disk. Each
 * repaired event can change the ids of the later ones, so they are added one by one.
 */
async function replayRepairedStep(failure: Failure, first: number): Promise<RunResult> {
  const repaired = new Set([first])
  for (;;) {
    const replayed = await replayRepaired(failure, (event) => repaired.has(event), true)
    const step = groupBySteps(replayed).find((events) => events.includes(first))
    const next = step?.find((event) => !repaired.has(event))
    if (next === undefined) return replayed.result
    repaired.add(next)
  }
}

/** @throws Error unless the switch selects exactly the faulty code, and for a flaw exactly the code of `fixed: true` */
async function verifySwitch(failure: Failure, faulty: RunResult): Promise<void> {
  const original = await replay(failure, false)
  if (original.verdict !== 'fail') throw new Error('the stored run does not fail')
  if (faulty.digest !== original.digest) throw new Error('the repair switch changes the faulty run')
  const { result } = await replayRepaired(failure, () => true, false)
  if (result.verdict === 'fail') throw new Error('the run also fails with the correct code in all steps')
  if (failure.mutant !== undefined) return
  const fixed = await replay({ ...failure, parameters: { ...failure.parameters, fixed: true } }, false)
  if (result.digest !== fixed.digest) throw new Error('the repair switch differs from the parameter fixed')
}

/** Finds the guilty steps of a failure. It uses the division of a run into steps, but not their selection. */
export async function computeLabel(failure: Failure): Promise<Label> {
  const faulty = await replayRepaired(failure, () => false, true)
  await verifySwitch(failure, faulty.result)
  const { digest } = faulty.result
  const passing: number[] = []
  const changing: number[] = []
  for (const events of groupBySteps(faulty)) {
    // Most repairs change nothing, which a faster run without a trace shows.
    const { result } = await replayRepaired(failure, (event) => events.includes(event), false)
    if (result.digest === digest && result.verdict === 'fail') continue
    const repaired = await replayRepairedStep(failure, events[0])
    if (repaired.verdict === 'pass') passing.push(events[0])
    else if (repaired.digest !== digest) changing.push(events[0])
  }
  if (passing.length > 0) return { digest, rule: 'passes', guilty: passing }
  return { digest, rule: changing.length > 0 ? 'changes' : 'none', guilty: changing }
}
