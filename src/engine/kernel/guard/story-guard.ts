import { appendWarningCode } from '../../input/index.js'
import { type BatchHooks, repeatInMacrotasks } from '../macrotask.js'
import { formatLineSuffix, findCallOrigin, NondeterminismError } from './calling-line.js'
import { enterStory, outsideHandlers, canGuardPromises, guardState } from './context.js'
import { keepRejectionHandler } from './guard.js'
import type { UnsimulatedWork } from './real-work.js'
import type { StoryGuardHooks } from './guard-hooks.js'

/** Receives the violations, warnings and errors that the guard detects in a story (scripted test). */
interface StoryListener {
  nondeterministic(sentence: string): void
  doubt(sentence: string): void
  /** Called for an unhandled promise rejection in the scripted test. */
  failed(error: unknown): void
}

/** Translates error hints for scripted tests, which have no `env`: a hint that mentions `env.random` becomes one about `sim.random`. */
const STORY_ADVICE: readonly (readonly [word: string, instead: string])[] = [
  ['env.random', 'draw from sim.random'],
  ['env.sleep', 'use sim.advance(ms) or sim.until(condition)'],
  ['env.call', 'use sim.ask(client, request)'],
]

const toStoryAdvice = (instead: string): string =>
  STORY_ADVICE.find(([word]) => instead.includes(word))?.[1] ?? 'do it before the story'

/** Checks that a story (scripted test) is deterministic, and catches its unhandled rejections. */
export class StoryGuard implements StoryGuardHooks {
  private hasReadClock = false

  /** @param world - the simulation's own determinism guard. In fast mode, it also counts the async resources that the scripted test creates */
  constructor(
    private readonly world: BatchHooks,
    readonly isOn: boolean,
    private readonly listener: StoryListener,
  ) {}

  /** Resumes the scripted test, and checks it for nondeterministic calls until the microtask queue is empty. No unrelated code runs meanwhile. */
  batch(resume: () => void, around: BatchHooks): Promise<void> {
    const begins = (): void => {
      this.world.begins()
      around.begins()
      if (canGuardPromises) enterStory(this)
    }
    const ends = (): void => {
      enterStory(null)
      around.ends()
      this.world.ends()
    }
    return repeatInMacrotasks(() => (resume(), false), { begins, ends })
  }

  /** Runs a callback of the scripted test, such as a wait condition, and checks it for nondeterministic calls. */
  call<T>(code: () => T): T {
    const { story, depth } = guardState
    enterStory(this)
    try {
      return code()
    } finally {
      enterStory(story, depth)
    }
  }

  refuse(call: string, instead: string): never {
    const where = formatLineSuffix(outsideHandlers(findCallOrigin).line)
    const sentence = `the story called ${call}${where}, which the seed does not decide: ${toStoryAdvice(instead)}`
    this.listener.nondeterministic(sentence)
    throw new NondeterminismError(sentence)
  }

  readClock(call: string): void {
    if (this.hasReadClock) return
    this.hasReadClock = true
    const where = formatLineSuffix(outsideHandlers(findCallOrigin).line)
    this.listener.doubt(
      appendWarningCode(
        'story-reads-real-clock',
        `the story called ${call}${where}. If a step depends on the real clock, the run cannot be replayed: read sim.now, or measure outside the story`,
      ),
    )
  }

  startedRealWork({ what, instead }: UnsimulatedWork): void {
    keepRejectionHandler()
    const where = formatLineSuffix(outsideHandlers(findCallOrigin).line)
    this.listener.nondeterministic(
      `the story started ${what}${where}, which the seed does not decide: ${toStoryAdvice(instead)}`,
    )
  }

  strayRejection(error: unknown): void {
    this.listener.failed(error)
  }
}
