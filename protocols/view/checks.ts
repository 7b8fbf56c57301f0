import { isMember } from '../common/nodes.js'
import { PASS, type SometimesMonitor } from 'seedbed/check'
import {
  type Check,
  type CheckResult,
  type Finding,
  type Monitor,
  type NodeView,
  type RunView,
  sometimes,
  type Sometimes,
} from 'seedbed'
import { withheld } from '../common/reported-at-end.js'
import { Unreadable } from './process-reader.js'

/** Runs in which a check has already reported an unreadable process. Other checks would report the same. */
const reportedRuns = new WeakSet<RunView>()

/** Copies a monitor with its methods bound to it. `{ ...monitor }` would lose the hooks of a class instance. */
function copyMonitor<M extends Monitor | SometimesMonitor>(monitor: M): M {
  const copy = { ...monitor }
  for (const name of ['changed', 'wrote', 'noted', 'kinds', 'sent', 'received', 'waits', 'end']) {
    const value: unknown = Reflect.get(monitor, name)
    if (value !== undefined)
      Reflect.set(copy, name, typeof value === 'function' ? value.bind(monitor) : value)
  }
  return copy
}

/**
 * Returns the same monitor for processes by other authors. If a process cannot be read, the run fails with a message
 * that names the field. A field may have no value for some time, but not until the end of the run. If a field in the view of a
 * cluster's member has never been valid, the test is wrong, and the run throws an `InputError`.
 * @public
 */
export function readingMonitor(run: RunView, watching: Monitor): Monitor {
  /** The missing field of each node at the last read. */
  const lacking = new Map<NodeView, Unreadable>()
  const tell = ({ message, isMistake }: Unreadable, prefix = ''): string | undefined => {
    const sentence = prefix + message
    // A run turns an error of this name into an InputError.
    if (isMistake)
      throw Object.assign(new Error(`cannot read the view: ${sentence}`), { name: 'WrongAnswer' })
    if (reportedRuns.has(run)) return undefined
    reportedRuns.add(run)
    return sentence
  }
  return {
    ...copyMonitor(watching),
    changed(node: NodeView) {
      try {
        const sentence = watching.changed?.(node) ?? undefined
        if (lacking.size > 0 && node.process !== null) lacking.delete(node)
        return sentence
      } catch (error) {
        if (!(error instanceof Unreadable)) throw error
        if (!error.mayCome) return tell(error)
        lacking.set(node, error)
        return undefined
      }
    },
    end(end): CheckResult {
      const servers = run.nodes.filter(isMember).length
      for (const [{ up }, error] of lacking) {
        if (!up && lacking.size < servers) continue
        const message = tell(error, 'to the end of the run, ')
        if (message !== undefined) return { verdict: 'fail', message }
      }
      try {
        return watching.end?.(end) ?? PASS
      } catch (error) {
        if (!(error instanceof Unreadable)) throw error
        const message = tell(error)
        return message === undefined ? PASS : { verdict: 'fail', message }
      }
    },
  }
}

/** Makes an `invariant` that can read processes by other authors, like `readingMonitor`. @public */
export function readingInvariant<P>(
  name: string,
  watch: (run: RunView) => (node: NodeView<P>) => string | undefined | void,
): Check {
  return {
    name,
    monitor(run) {
      return readingMonitor(run, { changed: watch(run) as (node: NodeView) => Finding })
    },
  }
}

/**
 * Makes a `sometimes` that can read processes by other authors. A process that cannot be read has not reached the
 * state.
 * @public
 */
export function readingSometimes(name: string, monitor: (run: RunView) => SometimesMonitor): Sometimes {
  return sometimes(name, (run) => {
    const watching = monitor(run)
    if (watching.changed === undefined) return watching
    return {
      ...copyMonitor(watching),
      changed(node: NodeView) {
        try {
          return watching.changed!(node)
        } catch (error) {
          if (error instanceof Unreadable) return false
          throw error
        }
      },
    }
  })
}

/**
 * Returns the same check, but it reports its violation only at the end of the run. Use it for a broken rule whose
 * consequences other checks find: they end the run first, and describe the damage. Findings of `wrote` still end the run at once.
 * @public
 */
export function reportedLast(check: Check): Check {
  return {
    ...check,
    monitor(run) {
      const watching = check.monitor(run)
      let found: string | undefined
      return {
        ...copyMonitor(watching),
        ...withheld(run, watching, (finding) => (found = finding)),
        // Findings about writes and notes end the run at once.
        ...(watching.wrote && { wrote: watching.wrote.bind(watching) }),
        ...(watching.noted && { noted: watching.noted.bind(watching) }),
        end: (end): CheckResult =>
          found === undefined ? (watching.end?.(end) ?? PASS) : { verdict: 'fail', message: found },
      }
    },
  }
}
