/** Observes the long timers of the user's code. The code behind a timer that is never fired or cancelled has not been tested. */
import { captureCallSites, captureStackBelow } from '../input/capture-stack.js'
import type { Gap } from '../input/gap.js'
import { formatDuration } from '../input/short-text.js'
import { findCallingPlace } from '../input/thrown-at.js'

/** The timers of one name, or else of one source line. */
export interface TimerGroup {
  /** `file:line`; undefined for a timer of seedbed or of a package. */
  readonly place: string | undefined
  readonly isNamed: boolean
  /** The shortest delay, ms. */
  ms: number
  /** Whether one of them has fired, or was cancelled or restarted. */
  hasEnded: boolean
}

/** A timer can be a gap from this share of the duration on. */
const LONG_SHARE = 1 / 2

/** Timers are observed from this share on, so that the shorter steps of a backoff count for its longest one. */
const OBSERVED_SHARE = 1 / 8

/** The number of stacks that a run captures for each power of two of the delay. */
const MAX_STACKS = 12

/** The source line of each raw stack. Formatting a stack is slow, because it applies source maps. */
const placesByStack = new Map<string, string | undefined>()

export class LongTimers {
  /** The duration of the faults and requests, ms. Without one, no timer is observed. */
  duration = Infinity
  private readonly groups = new Map<string, TimerGroup>()
  private readonly stacks: number[] = []

  /**
   * Returns the group of a timer that is being set, if that timer is observed.
   *
   * @param frames - the number of calling frames among which the user's code must be
   */
  observe(ms: number, frames: number, name?: string): TimerGroup | undefined {
    if (!(ms >= OBSERVED_SHARE * this.duration)) return undefined
    const label = name === undefined ? undefined : removeIds(name)
    let group = label === undefined ? undefined : this.groups.get(label)
    if (group === undefined) {
      const size = Math.clz32(ms)
      if (label === undefined && (this.stacks[size] = (this.stacks[size] ?? 0) + 1) > MAX_STACKS)
        return undefined
      const place = findPlace(frames + 1)
      const subject = label ?? place
      if (subject === undefined) return undefined
      group = this.groups.get(subject) ?? { place, isNamed: label !== undefined, ms, hasEnded: false }
      this.groups.set(subject, group)
    }
    group.ms = Math.min(group.ms, ms)
    return group
  }

  /** Returns whether each group has ended, and a gap for each long one that has not. */
  conclude(): { longTimers?: Record<string, boolean>; unfiredTimers?: Gap[] } {
    const groups = [...this.groups].filter(
      ([, { place, ms, hasEnded }]) => place !== undefined && (hasEnded || ms >= LONG_SHARE * this.duration),
    )
    if (groups.length === 0) return {}
    const unfiredTimers = groups.flatMap(([subject, group]) => (group.hasEnded ? [] : toGap(subject, group)))
    return {
      longTimers: Object.fromEntries(groups.map(([subject, { hasEnded }]) => [subject, hasEnded])),
      ...(unfiredTimers.length > 0 && { unfiredTimers }),
    }
  }
}

/** Records that a timer has fired, or was cancelled or restarted. */
export function endGroup(group: TimerGroup | undefined): void {
  if (group !== undefined) group.hasEnded = true
}

/** Removes the generated part of a name, as in `expire:alice` or `retry-17`. */
const removeIds = (name: string): string => /^\D+?(?=[:/#@ ]|[-_.]?\d|$)/.exec(name)?.[0] ?? 'timer'

function findPlace(frames: number): string | undefined {
  const key = captureCallSites(frames, findPlace)
    .map((site) => `${site.getFileName()}:${site.getPosition()}`)
    .join()
  if (!placesByStack.has(key)) placesByStack.set(key, findCallingPlace(captureStackBelow(frames, findPlace)))
  return placesByStack.get(key)
}

const toGap = (subject: string, { place, isNamed, ms }: TimerGroup): Gap => ({
  code: 'timer-never-fires',
  subject,
  message: `the timer ${isNamed ? `"${subject}" ` : ''}of ${formatDuration(ms)} at ${place} was set, but never fired or was cancelled, so the code behind it is untested. Raise \`duration\`, or shorten the timer in the test`,
})
