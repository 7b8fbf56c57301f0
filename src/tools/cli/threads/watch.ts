import type { RunSeeds } from '../../campaign/executor.js'
import type { Subject } from '../../load/subject.js'
import { integerParser } from '../options.js'
import { formatOverdueMessage, supervision } from '../supervised/supervision.js'
import type { CostlyPackage } from '../../campaign/hooks.js'
import { formatSeedCommand } from '../run/seed-command.js'

const DEFAULT_OVERDUE_MS = 30_000
const DAY_MS = 86_400_000

/**
 * Returns the time after which a run that has not ended is reported, in ms of real time: `SEEDBED_PATIENCE`. No verdict depends on it.
 *
 * @throws InputError when this value or `SEEDBED_EVENT_TIMEOUT` is not a whole number from 1 to the ms of a day
 */
export function readOverdueMs(): number {
  const { SEEDBED_PATIENCE: asked, SEEDBED_EVENT_TIMEOUT: timeout } = process.env
  if (timeout) integerParser('SEEDBED_EVENT_TIMEOUT', 1, DAY_MS)(timeout)
  return asked ? integerParser('SEEDBED_PATIENCE', 1, DAY_MS)(asked) : DEFAULT_OVERDUE_MS
}

/** Called with the seed that runs now, or null. Reports a seed that does not end. */
export type SeedWatcher = (seed: number | null) => void

/** Watches runs of this thread. The main thread reports them, because a handler that loops forever blocks this one. */
export function watchThisThread(scenario: string): SeedWatcher {
  const asked = readOverdueMs()
  return (seed) => {
    const activity = seed === null ? null : { what: `seed ${seed} of ${scenario}`, patience: asked }
    supervision?.begin(activity)
  }
}

/** Watches runs of another thread from this one. */
function watchOtherThread(scenario: string, commandOf: (seed: number) => string): SeedWatcher {
  const asked = readOverdueMs()
  let waiting: NodeJS.Timeout | undefined
  return (seed) => {
    clearTimeout(waiting)
    if (seed === null) return
    const where = `\`${commandOf(seed)}\` shows its position`
    const text = formatOverdueMessage(`seed ${seed} of ${scenario}`, asked, where)
    waiting = setTimeout(() => process.stderr.write(text), asked).unref()
  }
}

/** Wraps `runSeeds` to report seeds that take too long, and packages that dominate a seed's run time. */
export function withSeedWatchdog(subject: Subject, runSeeds: RunSeeds, isHere: boolean): RunSeeds {
  const watch: typeof watchOtherThread = isHere ? watchThisThread : watchOtherThread
  return async (task, onRun, signal) => {
    const { seeds } = task
    const { name, file, program } = subject.reference
    const scenario = name ?? file ?? program!
    const watching = watch(scenario, (seed) => formatSeedCommand(subject, seed))
    let ended = 0
    watching(seeds[0])
    try {
      await runSeeds(
        { ...task, notesCostly: true },
        ({ costly, ...summary }) => {
          printSlowPackageHint(costly, summary.seed)
          watching(seeds[++ended] ?? null)
          onRun(summary)
        },
        signal,
      )
    } finally {
      watching(null)
    }
  }
}

const reportedPackages = new Set<string>()

/** Prints a hint that a package took much of a seed's run time, once per package. */
export function printSlowPackageHint(costly: CostlyPackage | undefined, seed: number): void {
  if (costly === undefined || reportedPackages.has(costly.name)) return
  reportedPackages.add(costly.name)
  process.stderr.write(
    `hint: the package ${costly.name} took ${Math.round(100 * costly.share)} % of the time of seed ${seed}. For faster seeds, give it less work ` +
      `(such as a lower cost of password hashes), or load another module with the option replace of programs\n`,
  )
}
