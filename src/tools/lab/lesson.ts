import { assertFunction, asInputError, interpretAsBoolean } from '../../checks/check/return-values.js'
import {
  InputError,
  rejectUnknownFields,
  formatValue,
  unknownWord,
  invalidValue,
} from '../../engine/input/index.js'
import { clientIds, type Mutant, type Scenario, serverIds, type Sim } from '../../runs/scenario/index.js'
import { instantiateScenario } from '../../runs/run/scenario-instance.js'
import { checkScenario } from '../../runs/scenario/scenario.js'
import { DefinitionSite } from '../../checks/check/definition-site.js'

const VIEWS = ['state', 'logs', 'quorums', 'states', 'clocks', 'groups', 'history', 'events'] as const
const COLOURS = ['grey', 'yellow', 'blue', 'green', 'red', 'purple'] as const

/** A question about the next step. */
interface Question {
  readonly text: string
  readonly choices: readonly string[]
  /** One of the choices. */
  readonly answer: string
}

/**
 * Ends a step of a lesson.
 *
 * @param fact - returns whether the caption is true of the run. Otherwise the lesson fails
 */
type Say = (caption: string, fact: () => unknown, question?: Question) => Promise<void>

interface LessonOptions<S> {
  readonly title: string
  readonly scenario: S
  /** A mistake that the servers have. Default: none. */
  readonly mutant?: Mutant | undefined
  /** The requests that a viewer can send, by their labels. Default: those of the workload. */
  readonly requests?: Readonly<Record<string, unknown>>
  /** Whether the viewer takes over after the last step, and must violate a check. Default: false. */
  readonly isChallenge?: boolean
  /** The states from which a challenge cannot be won: the reason that the viewer reads, and a function that returns `true` in such a state. It must have no effects. Default: none. */
  readonly deadEnds?: Readonly<Record<string, (sim: Sim<S>) => boolean>> | undefined
  /** The views beside the network, from top to bottom. Default: all that have something to show. */
  readonly views?: readonly (typeof VIEWS)[number][]
  /** The places of nodes, in percent from the left and from the top, such as `{ n1: [50, 0] }`. Default: a ring. */
  readonly places?: Readonly<Record<string, readonly [left: number, top: number]>>
  /** The colours of roles, such as `{ backup: 'purple' }`. Default: a leader is yellow. */
  readonly colours?: Readonly<Record<string, (typeof COLOURS)[number]>>
  /** The checks to show, each in plain words, such as `{ 'election-safety': 'one leader in a term' }`. A violated check is always shown. Default: all, by name. */
  readonly checks?: Readonly<Record<string, string>>
}

/** A story with a caption for each step. The studio runs it with seed 0. @public */
export interface Lesson extends LessonOptions<Scenario> {
  /**
   * Plays the lesson, or its first steps, within a story.
   *
   * @throws (rejects) Error if the fact of a caption does not hold
   */
  play(sim: Sim, steps?: number, onStep?: (caption: string, question?: Question) => void): Promise<void>
}

/**
 * Defines a lesson. `seedbed studio` opens a file that exports one.
 *
 * @throws InputError for an unknown field or a missing part
 *
 * @example
 * ```ts
 * import { lesson } from 'seedbed/lab'
 * import { raftKv } from 'seedbed/scenarios'
 * const first = lesson({ title: 'A leader', scenario: raftKv }, async (sim, say) => {
 *   const leader = await sim.until(() => sim.servers.find((node) => node.process?.role === 'leader'))
 *   await say(`${leader.id} has won the first term.`, () => leader.process?.currentTerm === 1)
 * })
 * first.title // => 'A leader'
 * ```
 * @public
 */
export function lesson<S extends Scenario>(
  options: LessonOptions<S>,
  script: (sim: Sim<S>, say: Say) => Promise<void>,
): Lesson {
  rejectUnknownFields('lesson', options, {
    title: true,
    scenario: true,
    mutant: true,
    requests: true,
    isChallenge: true,
    deadEnds: true,
    views: true,
    places: true,
    colours: true,
    checks: true,
  })
  if (typeof options.title !== 'string') throw invalidValue('lesson.title', 'a string', options.title)
  checkScenario(options.scenario, 'lesson.scenario')
  checkLook(options)
  checkDeadEnds(options.deadEnds)
  assertFunction('lesson', script, 'async (sim, say) => { … }')
  const play: Lesson['play'] = (sim, steps = Infinity, onStep) =>
    new Promise((resolve, reject) => {
      let said = 0
      const say: Say = async (caption, fact, question) => {
        checkStep(fact, question)
        const origin = new DefinitionSite()
        const untrue = new Error(`step ${++said} is not true of the run: ${caption}`)
        // The faults and requests of this step take effect.
        await sim.step(0)
        const answer = answerOf(fact, said, origin)
        if (answer === false) throw untrue
        // A word may stand for false, and `until` warns of it.
        if (typeof answer === 'string') await sim.until(() => answer)
        onStep?.(caption, question)
        // After the last requested step, the script waits for ever.
        if (said >= steps) await new Promise(() => resolve())
      }
      script(sim as unknown as Sim<S>, say).then(resolve, reject)
    })
  return { ...options, play }
}

function checkDeadEnds(deadEnds: unknown = {}): void {
  if (typeof deadEnds !== 'object' || deadEnds === null || Array.isArray(deadEnds))
    throw invalidValue(
      'lesson.deadEnds',
      "a function for each reason, such as { 'It is too late.': (sim) => sim.now > 900 }",
      deadEnds,
    )
  for (const [reason, applies] of Object.entries(deadEnds))
    assertFunction(`lesson.deadEnds.${reason}`, applies, '(sim) => sim.now > 900')
}

function checkLook({
  scenario,
  views = [],
  places = {},
  colours = {},
  checks = {},
}: Omit<LessonOptions<Scenario>, 'deadEnds'>): void {
  const among = (field: string, found: unknown, all: readonly string[], what: string): void => {
    if (!all.includes(found as string)) throw unknownWord(`lesson.${field}`, String(found), all, what)
  }
  if (!Array.isArray(views)) throw invalidValue('lesson.views', `an array of ${VIEWS.join(', ')}`, views)
  for (const view of views) among('views', view, VIEWS, 'a view')
  for (const colour of Object.values(colours)) among('colours', colour, COLOURS, 'a colour')
  if (Object.keys({ ...places, ...checks }).length === 0) return
  const { parts } = instantiateScenario(scenario, {})
  for (const name of Object.keys(checks))
    among(
      'checks',
      name,
      parts.checks.map((one) => one.name),
      'a check of its scenario',
    )
  for (const [node, place] of Object.entries(places)) {
    among('places', node, [...serverIds(parts), ...clientIds(parts)], 'a node')
    if (!(Array.isArray(place) && place.length === 2 && place.every((part) => part >= 0 && part <= 100)))
      throw invalidValue(`lesson.places.${node}`, 'two numbers from 0 to 100, such as [50, 0]', place)
  }
}

/** Returns false unless the test of a step holds, and otherwise its answer. A text with a space is a sentence about what is wrong. */
function answerOf(fact: () => unknown, step: number, origin: DefinitionSite): unknown {
  try {
    const answer = fact()
    return typeof answer === 'string' && /\s/.test(answer) ? false : interpretAsBoolean(answer) && answer
  } catch (error) {
    throw asInputError(error, 'say', `the test of step ${step}`, origin)
  }
}

function checkStep(fact: unknown, question: Question | undefined): void {
  if (typeof fact !== 'function')
    throw new InputError(
      'say',
      `found ${formatValue(fact)} after the caption; expected a function that tests it, such as () => node.up`,
    )
  if (question === undefined) return
  rejectUnknownFields('question', question, { text: true, choices: true, answer: true })
  const { choices, answer } = question
  if (!Array.isArray(choices)) throw invalidValue('question.choices', 'an array of strings', choices)
  if (!choices.includes(answer))
    throw unknownWord('question.answer', answer, question.choices, 'one of the choices')
}
