import type { Scenario } from '../../scenario/index.js'
import { isHosting } from '../../../engine/kernel/index.js'
import { drawPlan } from '../plan.js'
import { simulate, type Subject } from '../simulate.js'
import { IDLE, type Survey } from './survey.js'

/** The surveys of scenarios, by their parameters. They only save time. */
const known = new WeakMap<Scenario, Map<string, Survey | undefined>>()

/** Runs the operations of seed 0 without faults and checks. Returns undefined if the servers are no programs. */
export async function surveyOf(subject: Subject): Promise<Survey | undefined> {
  const { scenario, parameters, parts, mutant } = subject
  if (!isHosting(parts.servers.process)) return undefined
  const surveys = (mutant === undefined && known.get(scenario)) || new Map<string, Survey | undefined>()
  if (mutant === undefined) known.set(scenario, surveys)
  const key = JSON.stringify(parameters)
  if (!surveys.has(key)) {
    const plan = { faults: [], operations: drawPlan(parts, 0).operations, duration: parts.duration + IDLE }
    const unchecked = { ...subject, parts: { ...parts, checks: [], sometimes: [] } }
    surveys.set(key, (await simulate(unchecked, plan, 0, { quiet: true, surveys: true })).survey)
  }
  return surveys.get(key)
}
