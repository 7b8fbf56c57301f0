import type { Check, CheckResult, Finding, Monitor, RunView } from 'seedbed'

/** The faults that make a timer fire at another time than the one for which it was set. */
const MOVE_TIMERS = ['pause', 'slow', 'disk-slow', 'clock-drift']

/**
 * Makes a check of a local rule that reports its first finding at the end of the run. The run continues, so that other checks can show what harm
 * the mistake does.
 *
 * @param ofTimers - whether it judges the times of timeouts. It then ignores runs with faults that move timers
 */
export const reportedAtEnd = (
  name: string,
  begin: (run: RunView) => Pick<Monitor, 'sent' | 'received' | 'changed' | 'wrote'>,
  { ofTimers = false } = {},
): Check => ({
  name,
  monitor(run) {
    const { sent, received, changed, wrote } = begin(run)
    let message: string | undefined
    const noting =
      <T>(judge: (event: T) => Finding) =>
      (event: T): undefined => {
        const finding = message === undefined && judge(event)
        if (finding) message = `at ${run.now()} ms, ${finding}`
      }
    return {
      ...(sent && { sent: noting(sent) }),
      ...(received && { received: noting(received) }),
      ...(changed && { changed: noting(changed) }),
      ...(wrote && { wrote: noting(wrote) }),
      end: ({ faults }): CheckResult =>
        message === undefined || (ofTimers && MOVE_TIMERS.some((kind) => kind in faults))
          ? { verdict: 'pass' }
          : { verdict: 'fail', message },
    }
  },
})
