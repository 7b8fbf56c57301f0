import { InputError, shown } from '../../../engine/input/index.js'
import type { Mutant, Scenario } from '../../scenario/index.js'
import { workOf } from '../work.js'
import { type Attempt, type Candidate, type Findings, Judge } from './judge.js'
import { comparedParts } from './same-violation.js'
import { Player, type PlayerData } from './walk/tape.js'

/** Threads that run candidates of shrinking. @internal */
export interface Others {
  /** The number of threads. No more tasks are open at once. Some may still be open when shrinking ends. */
  readonly size: number
  /** Lets a thread call `runCandidate`, and returns its result. Both are plain data. If it rejects, shrinking goes on alone. */
  run(task: unknown): Promise<unknown>
}

interface Task {
  readonly candidate: Candidate
  readonly only: string | undefined
  readonly player: PlayerData | undefined
}

interface Answer extends Findings {
  readonly work: number
}

/** Runs a task that `shrink` has given to `others`, and returns the result for it. @internal */
export async function runCandidate(
  scenario: Scenario,
  mutant: Mutant | undefined,
  task: unknown,
): Promise<unknown> {
  const { candidate, only, player } = task as Task
  const attempt = { candidate, player: player && Player.of(player) }
  const result = await new Judge(scenario, mutant, only).runIfValid(attempt, false)
  if (result === undefined) return null
  const { violations, undecided, outsideModel } = result
  return {
    violations: violations.map(comparedParts),
    undecided,
    outsideModel,
    work: workOf(result, false),
  } satisfies Answer
}

/** An attempt, and a value that is the same only for attempts with the same run. */
export interface KeyedAttempt extends Attempt {
  readonly key: unknown
}

/** Runs upcoming attempts in other threads. An answer has no effect until its attempt has its turn. */
export class OtherThreads {
  private readonly sent = new Map<
    unknown,
    { readonly judge: Judge; readonly answer: Promise<Answer | null> }
  >()
  private idle: number

  /** @throws InputError for an invalid number of threads */
  constructor(private readonly others: Others) {
    if (!(Number.isInteger(others.size) && others.size >= 0))
      throw new InputError('others.size', `${shown(others.size)} is not a whole number from 0 on`)
    this.idle = others.size
  }

  /** Returns the answer for an attempt that was sent. Otherwise the caller must run it, and the idle threads get the upcoming ones. */
  answerOrSend(judge: Judge, key: unknown, upcoming: Iterable<KeyedAttempt>): Promise<Answer | null> | null {
    const sent = this.sent.get(key)
    if (sent?.judge === judge) return sent.answer
    if (this.idle <= 0) return null
    this.sent.clear()
    for (const next of upcoming) {
      if (next.key !== key && !this.sent.has(next.key))
        this.sent.set(next.key, { judge, answer: this.ask(judge, next) })
      if (this.idle <= 0) break
    }
    return null
  }

  private async ask({ only }: Judge, { candidate, player }: Attempt): Promise<Answer | null> {
    this.idle--
    try {
      const answer = await this.others.run({ candidate, only, player: player?.data } satisfies Task)
      this.idle++
      return answer as Answer | null
    } catch {
      // If the run itself has thrown, it throws again in this thread when it has its turn.
      this.idle = -Infinity
      return null
    }
  }
}
