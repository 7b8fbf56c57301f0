/** The plans of incidents: each has one kind of trouble of one dependency, so that no other fault hides its effect. */
import type { Fault } from '../../../engine/faults/index.js'
import { RandomStreams } from '../../../engine/kernel/index.js'
import { clientIds, type ScenarioOptions, serverIds } from '../../../runs/scenario/index.js'
import type { Plan, PlannedOperation } from '../../../runs/run/plan.js'
import type { ServerDependency, Survey } from './survey.js'

/** The place and the time of an incident. */
export interface Scene {
  readonly parts: ScenarioOptions
  readonly survey: Survey
  readonly seed: number
  /** The operations of the seed. */
  readonly operations: readonly PlannedOperation[]
  readonly server: string
  /** Those of the server's dependants that it affects. */
  readonly links: readonly ServerDependency[]
  /** ms. */
  readonly at: number
}

type Of<K extends Fault['fault']> = Extract<Fault, { readonly fault: K }>

export const SECOND = 1000
export const MINUTE = 60_000
/** The usual lengths of outages, ms: beyond the usual time limits, then beyond sessions and leases, and then beyond most limits of retries. */
export const LENGTHS = [10 * SECOND, MINUTE, 5 * MINUTE] as const
/** The longest outage that is learnt from a timer, ms. */
export const LONGEST = 60 * MINUTE

/** The numbers of further requests of each client: during a long outage, and in a round of repeated faults. They are more than most pools have connections. */
const REQUESTS = { outage: 5, round: 15 }
/** The time between the beginnings of two rounds, and between two requests of a client in one, ms. A check for leaks counts in the pause after a round. */
const [ROUND, PACE] = [MINUTE, 200]
/** The number of the first further request of a client. Those of the fair phase have lower ones. */
export const FIRST_ASKED = 1000

/** Returns the time at which a standard outage of a dependency begins, ms. */
export const usualStart = ({ duration }: ScenarioOptions, { readyAt }: Survey): number =>
  Math.round(Math.min(0.45 * duration, Math.max(duration / 4, readyAt)))

/** Returns the operations of the seed at other times, and further ones of each client. */
function withRequests(
  { parts, seed }: Scene,
  own: readonly PlannedOperation[],
  times: readonly number[],
): PlannedOperation[] {
  const streams = new RandomStreams(seed)
  const added = clientIds(parts).flatMap((client, position) => {
    const site = { client, random: streams.get(`plan/incident/${client}`), duration: parts.duration }
    return times.map((at, i) => ({
      client,
      at: Math.round(at) + position,
      input: parts.clients!.workload.probe({ ...site, asked: FIRST_ASKED + i }),
    }))
  })
  return [...own, ...added].sort((a, b) => a.at - b.at).map((one, i) => ({ ...one, id: i + 1 }))
}

const steps = (count: number, first: number, step: number): number[] =>
  Array.from({ length: count }, (_, i) => first + i * step)

/** The ways in which a server is out of reach. Open connections would outlast a refusal and a failed lookup, so these begin with a reset. */
export const ABSENCES = {
  exit: ({ server: node }, span) => [{ ...span, fault: 'exit', node }],
  crash: ({ server: node }, span) => [{ ...span, fault: 'crash', node }],
  partition: ({ server, parts }, span) => [
    {
      ...span,
      fault: 'partition',
      shape: 'custom',
      groups: [[server], [...serverIds(parts), ...clientIds(parts)].filter((id) => id !== server)],
    },
  ],
  refusal: ({ server: node }, span) => [
    { ...span, fault: 'refuse-connections', node },
    { at: span.at, fault: 'reset-connections', node },
  ],
  lookup: ({ server, links }, span) => [
    ...links.map(({ client: node }): Fault => ({ ...span, fault: 'dns-failure', node })),
    { at: span.at, fault: 'reset-connections', node: server },
  ],
} satisfies Record<string, (scene: Scene, span: { at: number; until: number }) => Fault[]>

/** Makes the run longer by an outage. Half of the later operations fall into it, and the others follow it. */
export function longOutage(scene: Scene, length: number, absence: keyof typeof ABSENCES): Plan {
  const { at, parts, operations } = scene
  const half = (parts.duration - at) / 2
  const moved = (time: number): number =>
    time <= at ? time : time < at + half ? at + ((time - at) * (length + half)) / half : time + length
  const own = operations.map((operation) => ({ ...operation, at: Math.round(moved(operation.at)) }))
  return {
    faults: ABSENCES[absence](scene, { at, until: at + length }),
    operations: withRequests(scene, own, steps(REQUESTS.outage, at + PACE, length / REQUESTS.outage)),
    duration: parts.duration + length,
  }
}

function onLinks(
  { links, operations }: Scene,
  faultsOf: (link: { node: string; client: string }) => Fault[],
): Plan {
  const faults = links.flatMap(({ server, client }) => faultsOf({ node: server, client }))
  return { faults: faults.sort((a, b) => a.at - b.at), operations }
}

/** Closes idle connections several times, each shortly before a request: a client may then use one before it has seen its end. */
export function idleCloses(scene: Scene): Plan {
  const later = scene.operations.filter(({ at }) => at > scene.at).filter((_, i) => i % 4 === 0)
  const times = [scene.at, ...later.slice(0, 4).map(({ at }, i) => at + 5 * i)]
  return onLinks(scene, (link) => times.map((at) => ({ at, fault: 'close-connections', ...link })))
}

/** Returns the number of answers within which a new connection comes through one operation. */
export const answersOf = ({ links }: Scene): number =>
  Math.min(12, Math.max(...links.map(({ answers, isHttp }) => Math.ceil(answers) + (isHttp ? 1 : 3))))

export const cutAnswers = (
  scene: Scene,
  how: Pick<Of<'cut-answers'>, 'by' | 'nth' | 'times' | 'delivers'>,
): Plan => onLinks(scene, (link) => [{ at: scene.at, fault: 'cut-answers', ...link, ...how }])

/** Returns the number of answers in a handshake. At least two count, because many clients prepare a connection with an ordinary request. */
export const handshakeOf = ({ links }: Scene): number =>
  Math.max(2, ...links.map(({ handshake }) => handshake))

/** A proxy loses its server: it closes the open connections, and for a while accepts new ones that end within their handshake. */
export const failedHandshakes = (scene: Scene, how: Pick<Of<'cut-answers'>, 'by' | 'nth' | 'times'>): Plan =>
  onLinks(scene, (link) => [
    { at: scene.at, fault: 'cut-answers', ...link, ...how, connections: 'new' },
    { at: scene.at, fault: 'close-connections', ...link },
  ])

export const silence = (scene: Scene, nth?: number): Plan =>
  onLinks(scene, (link) => [{ at: scene.at, fault: 'silence-connections', ...link, ...(nth && { nth }) }])

/** @param starts - the beginnings of the errors, ms. They last for a fifth of the run */
export function httpErrors(
  scene: Scene,
  how: Pick<Of<'http-error'>, 'answer' | 'cut'>,
  starts: readonly number[],
): Plan {
  const { parts, survey } = scene
  return onLinks(scene, (link) =>
    starts.map((at) => {
      const until = Math.round(Math.max(at, survey.readyAt) + parts.duration / 5)
      return { at, until, fault: 'http-error', ...link, ...how }
    }),
  )
}

/** Repeats one fault without a restart. After the operations of the seed come three rounds of requests: one without faults, and two with them. */
export function repeatedCuts(scene: Scene, by: Of<'cut-answers'>['by']): Plan {
  const rounds = steps(3, scene.parts.duration + ROUND / 1.5, ROUND)
  const times = rounds.flatMap((start) => steps(REQUESTS.round, start + PACE, PACE))
  const how = { fault: 'cut-answers', by, nth: answersOf(scene), times: 100 } as const
  const { faults } = onLinks(scene, (link) =>
    rounds.slice(1).map((at) => ({ at, until: at + ROUND / 3, ...link, ...how })),
  )
  return { faults, operations: withRequests(scene, scene.operations, times), duration: rounds[2] + ROUND }
}

/** The run has the random numbers of the survey, so that programs choose the same replica as there. */
export const removal = ({ server: node, at, operations }: Scene): Plan => ({
  faults: [{ at, fault: 'remove', node }],
  operations,
  chanceOf: 0,
})
