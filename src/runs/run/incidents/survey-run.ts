import { isHosting } from '../../../engine/kernel/index.js'
import { onceForSubject } from '../once-for-subject.js'
import { drawPlan } from '../plan.js'
import { simulate } from '../simulate.js'
import { IDLE, type Survey } from './survey.js'

/** Runs the operations of seed 0 without faults and checks. Returns undefined if the servers are no programs. */
export const surveyOf = onceForSubject(async (subject): Promise<Survey | undefined> => {
  const { parts } = subject
  if (!isHosting(parts.servers.process)) return undefined
  const plan = { faults: [], operations: drawPlan(parts, 0).operations, duration: parts.duration + IDLE }
  const unchecked = { ...subject, parts: { ...parts, checks: [], sometimes: [], story: undefined } }
  return (await simulate(unchecked, plan, 0, { quiet: true, surveys: true })).survey
})
