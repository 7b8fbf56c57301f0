/** The kinds of incidents that a scenario gets only if its fault model names them. Every new kind belongs here, so that an upgrade changes no run. */
import type { IncidentName } from '../../../engine/faults/fault-model.js'
import { drawLogUniform } from '../../../engine/faults/kinds/kind.js'
import type { RandomStream } from '../../../engine/kernel/index.js'
import type { ScenarioOptions } from '../../../runs/scenario/index.js'
import type { Plan } from '../../../runs/run/plan.js'
import { ABSENCES, LENGTHS, MINUTE, type Scene, SECOND } from './incidents.js'
import {
  type Absence,
  affordable,
  canBeCrowded,
  crowded,
  crowdSize,
  mixedCrowdSize,
  quietOutage,
  reconnecting,
  SLOW,
  timeLimitsOf,
  type ServerTrouble,
} from './load.js'

export interface NamedKind {
  /** The words with which a campaign offers it. */
  readonly summary: string
  readonly appliesTo: (scene: Pick<Scene, 'parts' | 'links'>) => boolean
  /** Its standard outages, by their names. */
  readonly standard: Readonly<Record<string, (scene: Scene) => Plan>>
  /** @param turn - the number of earlier seeds with this kind and this dependency */
  readonly draw: (scene: Scene, random: RandomStream, turn: number) => Plan
}

const [SHORT, , LONG] = LENGTHS
const anyAbsence = (random: RandomStream): Absence => random.pick(Object.keys(ABSENCES) as Absence[])

/** Draws a time, ms: somewhat more than a timer of the programs, or any time up to `longest`. */
function anyTime({ survey: { delaysUnderLoad = [] } }: Scene, random: RandomStream, longest: number): number {
  const isLearnt = delaysUnderLoad.length > 0 && random.chance(0.5)
  return Math.round(
    isLearnt
      ? random.pick(delaysUnderLoad) * random.between(1.05, 2.2)
      : drawLogUniform(random, SECOND, longest),
  )
}

/** Returns a time after which those who wait for a connection have given up, ms. */
const beyondTimeLimits = (scene: Scene): number => Math.min(1.5 * MINUTE, affordable(scene, 10, SHORT))

const standardCrowd = (scene: Scene, trouble: ServerTrouble): Plan =>
  crowded(scene, crowdSize(scene), trouble)

const crowds: NamedKind = {
  summary: 'crowds larger than a pool',
  appliesTo: canBeCrowded,
  standard: {
    'is slow under a crowd': (scene) =>
      crowded(scene, mixedCrowdSize(scene), { is: 'slow', length: SHORT, delay: SLOW }),
    'stalls under a crowd': (scene) =>
      standardCrowd(scene, { is: 'paused', length: beyondTimeLimits(scene) }),
    'goes down under a crowd': (scene) => standardCrowd(scene, { is: 'exit', length: SHORT, delay: SLOW }),
  },
  draw(scene, random, turn) {
    const length = Math.min(anyTime(scene, random, 2 * MINUTE), affordable(scene, 2, SHORT))
    const is = anyAbsence(random)
    const delay = Math.round(drawLogUniform(random, SLOW / 4, 16 * SLOW))
    const troubles: readonly ServerTrouble[] = [
      { is, length },
      { is: 'slow', length, delay },
      { is, length, delay },
      { is: 'paused', length },
    ]
    return crowded(scene, crowdSize(scene, random.between(1, 3)), troubles[turn % troubles.length])
  },
}

/** Returns quiet times that double until one exceeds five minutes and each timer. A window of time often has no timer that would show its length. */
function doubling({ survey: { delaysUnderLoad = [] } }: Scene): number[] {
  const gaps = [3 * SECOND]
  while (gaps.at(-1)! <= Math.max(LONG, ...delaysUnderLoad)) gaps.push(2 * gaps.at(-1)!)
  return gaps
}

const quietTimes: NamedKind = {
  summary: 'quiet times within outages',
  appliesTo: ({ parts }) => parts.clients !== undefined,
  standard: {
    'is down in quiet times': (scene) =>
      quietOutage(scene, 'exit', {
        requests: 100,
        gaps: doubling(scene),
        most: affordable(scene, 10, 2 * MINUTE),
      }),
  },
  draw: (scene, random) =>
    quietOutage(scene, anyAbsence(random), {
      requests: Math.round(drawLogUniform(random, 8, 128)),
      gaps: Array.from({ length: random.int(1, 4) }, () => anyTime(scene, random, 2 * LONG)),
      most: affordable(scene, 3, MINUTE),
    }),
}

/** The rounds of a seed. Where only some requests lose their place, each round loses a part of the pool. */
const ROUNDS = 3

const reconnects: NamedKind = {
  summary: 'slow reconnects under a crowd',
  appliesTo: (scene) => canBeCrowded(scene) && timeLimitsOf(scene).length > 0,
  standard: {
    'reconnects slowly under a crowd': (scene) => reconnecting(scene, timeLimitsOf(scene), 'reset'),
  },
  draw(scene, random, turn) {
    const limits = timeLimitsOf(scene)
    const limit = limits[turn % limits.length]
    const length = Math.min(ROUNDS, Math.ceil(affordable(scene, 4, MINUTE / 2) / limit))
    return reconnecting(
      scene,
      Array.from({ length }, () => limit),
      random.pick(['reset', 'close'] as const),
    )
  },
}

/** New kinds go to the end, because the order decides which seed has which kind. */
export const NAMED_KINDS: Readonly<Record<IncidentName, NamedKind>> = { crowds, quietTimes, reconnects }

const NAMES = Object.keys(NAMED_KINDS) as readonly IncidentName[]

export const namedKindsOf = ({ faultModel }: ScenarioOptions): NamedKind[] =>
  NAMES.flatMap((name) => (faultModel?.namedIncidents?.[name] === true ? NAMED_KINDS[name] : []))

/** Returns the sentence that offers the kinds which a scenario neither takes nor declines. */
export function offerFor({ faultModel }: ScenarioOptions): string | undefined {
  const given = faultModel?.namedIncidents ?? {}
  // Reconnects need crowds.
  const named = given.crowds === false ? { ...given, reconnects: false } : given
  const open = NAMES.filter((name) => named[name] === undefined)
  if (open.length === 0) return undefined
  const fields = NAMES.map((name) => `${name}: ${named[name] ?? true}`).join(', ')
  const summaries = open.map((name) => NAMED_KINDS[name].summary).join(open.length > 2 ? ', ' : ' and ')
  return `to test ${summaries}, write \`faultModel: inProductionWith({ ${fields} })\`; false declines`
}
