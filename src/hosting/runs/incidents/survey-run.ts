import type { Fault } from '../../../engine/faults/index.js'
import { isHosting } from '../../../engine/kernel/process.js'
import { memoiseByScenario } from '../../../runs/run/memoise-by-scenario.js'
import { drawPlan, type Plan } from '../../../runs/run/plan.js'
import { withExemption } from '../../../runs/run/run-record.js'
import { simulate } from '../../../runs/run/simulate.js'
import { burst, interlude } from './crowd.js'
import { usualStart } from './incidents.js'
import { canBeCrowded, FILLING, SLOW, slowness, WAVES } from './load.js'
import { namedKindsOf } from './named.js'
import { type ServerDependency, IDLE, type Survey } from './survey.js'
import { type ScenarioInstance, instantiateScenario } from '../../../runs/run/scenario-instance.js'
import { observedIn } from '../observed.js'

/** Runs the operations of seed 0 without faults and checks. Returns undefined if the servers are no programs. */
export const surveyOf = memoiseByScenario(async (subject): Promise<Survey | undefined> => {
  const { parts } = subject
  if (!isHosting(parts.servers.process)) return undefined
  const { operations } = drawPlan(parts, 0)
  return observe(subject, { faults: [], operations, duration: parts.duration + IDLE })
})

/** Also observes the programs under load, if the scenario names a kind of incident. That takes up to two further runs. */
export const fullSurveyOf = memoiseByScenario(async (subject): Promise<Survey | undefined> => {
  const { parts } = subject
  const survey = await surveyOf(subject)
  const links = survey?.dependencies ?? []
  const hasLoad = links.length > 0 && namedKindsOf(parts).some(({ appliesTo }) => appliesTo({ parts, links }))
  return hasLoad ? underLoad(subject, survey!) : survey
})

async function observe(subject: ScenarioInstance, plan: Plan): Promise<Survey> {
  const { parts } = subject
  // The plan lasts longer than the scenario, and may have more clients.
  const scenario = withExemption(subject.scenario, parts.story ? 'without-story' : 'similar-plan')
  const unchecked = { ...subject, scenario, parts: { ...parts, checks: [], sometimes: [], story: undefined } }
  return observedIn(await simulate(unchecked, plan, 0, { quiet: true, observes: 'survey' })).survey!
}

/** Adds what only load shows: the limits of pools, and the timers of programs that wait or have met errors. */
async function underLoad(subject: ScenarioInstance, survey: Survey): Promise<Survey> {
  const { parts, scenario } = subject
  const renew = (): ScenarioInstance => ({ ...subject, ...instantiateScenario(scenario, subject) })
  const { dependencies: links } = survey
  const at = Math.round(Math.max(usualStart(parts, survey), survey.readyAt))
  const scene = { parts, seed: 0, at, operations: drawPlan(parts, 0).operations.filter((one) => one.at < at) }
  const servers = [...new Set(links.map(({ server }) => server))]
  const slow = slowness(servers, at, at + FILLING, SLOW)
  const hasCrowds = canBeCrowded({ parts, links })
  const size = hasCrowds ? WAVES[0] : parts.clients!.count
  const exits = servers
    .filter((node) => !links.some(({ client }) => client === node))
    .map((node): Fault => ({ at: at + FILLING, until: at + IDLE, fault: 'exit', node }))
  const few = await observe(renew(), {
    ...interlude(scene, 0, [...burst(size, at), ...burst(size, at + FILLING, Math.ceil(36 / size))]),
    faults: [slow, ...exits],
    duration: at + IDLE,
  })
  const crowd = (): Plan => ({
    ...interlude(scene, 0, burst(WAVES[1], at)),
    faults: [slow],
    duration: at + FILLING,
  })
  const many = hasCrowds ? await observe(renew(), crowd()) : undefined
  return {
    ...survey,
    dependencies: many ? links.map((link) => withPool(link, few, many)) : links,
    delaysUnderLoad: [...new Set([...survey.delays, ...few.delays, ...(many?.delays ?? [])])],
  }
}

/** A program has a pool if its connections grow clearly less than the number of clients. */
function withPool(link: ServerDependency, ...waves: readonly Survey[]): ServerDependency {
  const seen = waves.map(({ dependencies }) =>
    dependencies.find(({ client, server }) => client === link.client && server === link.server),
  )
  const [few, many] = seen.map((one) => one?.connections ?? 0)
  // Less than one connection for each client shows that only some of them need the server.
  const filledBy = Math.ceil(many * Math.max(1, WAVES[0] / Math.max(1, few)))
  if (filledBy >= 0.85 * WAVES[1]) return link
  return { ...link, pool: { size: many, filledBy, timeLimits: timeLimitsOfWaiting(seen[1], filledBy) } }
}

/** Each waiting request starts the timer of its time limit. So that timer is frequent in a crowd, unlike those of connections and of periodic work. */
function timeLimitsOfWaiting(crowded: ServerDependency | undefined, filledBy: number): number[] {
  const { timers = [], connections = 0 } = crowded ?? {}
  const waiting = (connections * (WAVES[1] - filledBy)) / Math.max(1, filledBy)
  return timers
    .filter(([, count]) => count >= waiting / 2)
    .sort(([a, ofA], [b, ofB]) => ofB - ofA || a - b)
    .map(([ms]) => ms)
}
