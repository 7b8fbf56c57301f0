import type { Check, CheckResult, NodeId, RunView } from 'seedbed'
import { ofRun, PASS } from 'seedbed/check'
import { differences, type TrialOutcome } from './outcome.js'

/** The time of the first state, ms. The cluster and the controller start before it. */
export const FIRST = 1_000

/** The most objects that a message names. */
const NAMED = 3

const declarations = <F extends object>(faults: readonly F[]): readonly F[] =>
  faults.filter((fault) => 'command' in fault && fault.command === 'declare')

const failure = (findings: readonly string[]): CheckResult => {
  if (findings.length === 0) return PASS
  const more = findings.length > NAMED ? [`and ${findings.length - NAMED} more`] : []
  return { verdict: 'fail', message: [...findings.slice(0, NAMED), ...more].join('; '), details: findings }
}

/**
 * Returns the checks `same-end-state` and `no-extra-writes`.
 *
 * @param settle - the time between two states, ms
 */
export function trialChecks(
  controller: NodeId,
  settle: number,
  outcomeOf: (run: RunView) => TrialOutcome,
): readonly Check[] {
  // Longer than any disturbance, and than the timeouts that follow it.
  const quiet = Math.max(3 * settle, 30_000)
  const fairPhase = 4 * quiet

  /** Returns a function that describes the last changes of objects; an empty list once they have been the same for long enough. */
  const lastChanges = ofRun((run) => {
    let last: { outcome: TrialOutcome; at: number; changes: readonly string[] } | undefined
    return (): readonly string[] => {
      const outcome = outcomeOf(run)
      const changes = last ? differences(outcome, last.outcome, 'shortly before') : ['no time has passed']
      if (last === undefined || changes.length > 0) last = { outcome, at: run.now(), changes }
      return run.now() - last.at >= quiet ? [] : last.changes
    }
  })

  /** Makes a check that judges a run when its objects no longer change. */
  const whenQuiet = (name: string, judge: (run: RunView, baseline: RunView) => CheckResult): Check => ({
    name,
    kind: 'guarantee',
    fairPhase,
    monitor: (run, baseline) => ({
      waits: () => lastChanges(run)().length > 0,
      end() {
        const [change] = lastChanges(run)()
        if (change === undefined) return judge(run, baseline!)
        return { verdict: 'fail', message: `objects still change after ${run.now() / 1_000} s: ${change}` }
      },
    }),
  })
  const check = whenQuiet('settles', () => PASS)

  const sameEndState: Check = {
    ...whenQuiet('same-end-state', (run, baseline) =>
      failure(differences(outcomeOf(run), outcomeOf(baseline), 'if a new cluster gets only the last state')),
    ),
    baseline: {
      check,
      faults: (faults) =>
        declarations(faults)
          .slice(-1)
          .map((last) => ({ ...last, at: FIRST })),
    },
  }

  const noExtraWrites: Check = {
    ...whenQuiet('no-extra-writes', (run, baseline) => {
      const found = outcomeOf(run).writes
      const expected = outcomeOf(baseline).writes
      if (found.size === 0 && expected.size === 0)
        return {
          verdict: 'undecided',
          reason: `${controller} has written no object: check that it reaches the cluster, and that the states give it work`,
        }
      return failure(
        [...found].flatMap(([label, writes]) => {
          const needed = expected.get(label) ?? []
          return writes.length > needed.length
            ? `${controller} has written ${label} ${counted(writes)}, but ${counted(needed)} in an undisturbed run`
            : []
        }),
      )
    }),
    baseline: {
      check,
      // Shrinking moves states closer together. The undisturbed controller must still have the time for each.
      faults: (faults) => declarations(faults).map((state, n) => ({ ...state, at: FIRST + n * settle })),
    },
  }
  return [sameEndState, noExtraWrites]
}

const counted = (writes: readonly string[]): string =>
  writes.length === 0
    ? 'never'
    : `${writes.length === 1 ? 'once' : `${writes.length} times`} (${writes.join(', ')})`
