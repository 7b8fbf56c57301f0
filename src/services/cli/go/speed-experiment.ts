/** Finds out by further runs whether a failure only shows that the test assumes a fast machine. */
import type { Parameters } from 'seedbed'
import type { TestedSeed } from './worker-tasks.js'

/** The most runs of each half of the experiment. */
export const MOST_TRIES = 60
/** The runs with pauses that must have the failure. A rare bug may strike in one of them by chance. */
const REPEATS = 3
/** The longest pause of a run, in longest delays. Several delays add up, but with long pauses an earlier assertion may always fail first. */
const PAUSES = [1 / 3, 1, 4]

/** The evidence that a failure depends on the speed of the machine. */
export interface NeedsSpeed {
  /** The runs with pauses of the whole machine, and those of them with the same failure. */
  readonly paused: number
  readonly failed: number
  /** The runs with delays of 1 ms, none of which has it. */
  readonly fast: number
}

/** Returns a text that is equal for two failures of one assertion: its places, and its message without values. */
const assertionOf = ({ message }: TestedSeed): string =>
  message.replace(/\S+/g, (word) => (/\d/.test(word) && !/\.go:\d/.test(word) ? '' : word))

/** Returns whether the test itself has reported the failure. A crash or a test that never ends is a bug on a machine of any speed. */
const isReported = ({ end, code, log, message }: TestedSeed): boolean =>
  end === 'failed' &&
  code === 1 &&
  !/^(panic|fatal error): /.test(message) &&
  log.some((line) => line.includes('--- FAIL: '))

/**
 * A delay has two effects: time is lost, and other goroutines overtake the delayed one. The experiment separates them. Pauses of the whole machine only
 * lose time, and delays of 1 ms only change the order. A race that needs a long delay needs both, so it stays a failure.
 */
export class SpeedExperiment {
  /** The assertions that have failed, by run. All failures of a test share these runs. */
  private readonly known = new Map<string, Promise<string | undefined>>()

  /** @param longest - the longest delay of the search, ms */
  constructor(
    private readonly run: (seed: number, changes: Parameters) => Promise<TestedSeed>,
    private readonly longest: number,
    private readonly tries: number,
  ) {}

  /** Returns the evidence if lost time alone causes the failure, and another order alone does not. */
  async explain(one: TestedSeed): Promise<NeedsSpeed | undefined> {
    if (!isReported(one) || one.delays === 0) return undefined
    const { longest, tries } = this
    const recurs = async (seed: number, changes: Parameters): Promise<boolean> =>
      (await this.assertionIn(seed, changes)) === assertionOf(one)
    if (await recurs(one.seed, { longest: 1 })) return undefined
    let [paused, failed] = [0, 0]
    while (failed < REPEATS) {
      if (++paused > tries) return undefined
      const pause = Math.ceil(longest * PAUSES[paused % PAUSES.length])
      if (await recurs(paused, { longest: 0, pause })) failed++
    }
    for (let seed = 1; seed <= tries; seed++) if (await recurs(seed, { longest: 1 })) return undefined
    return { paused, failed, fast: tries }
  }

  private assertionIn(seed: number, changes: Parameters): Promise<string | undefined> {
    const key = JSON.stringify([seed, changes])
    const found =
      this.known.get(key) ??
      this.run(seed, changes).then((one) => (one.end === 'failed' ? assertionOf(one) : undefined))
    this.known.set(key, found)
    return found
  }
}
