/** Classifies scenarios of programs for the default strategy. */
import { getClusterMetadata } from '../../engine/kernel/member-state.js'
import type { HostingPlugIn } from '../../runs/run/hosting.js'
import { getDeferrableNemeses } from '../../runs/run/live-faults.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'
import { hasTargets, incidentsBy, namedKinds } from './incidents/strategy.js'
import { fullSurveyOf, surveyOf } from './incidents/survey-run.js'

/** Returns whether the default strategy draws incidents. A scenario that selects its faults does not claim to survive others. */
export function drawsIncidents(parts: ScenarioOptions): boolean {
  const { faults, faultModel } = parts
  const isPlain = typeof faults === 'function' && faults.isPlain === true
  return isPlain && faultModel?.hasIncidents === true && getDeferrableNemeses(parts).length > 0
}

export const forPortfolio: Pick<HostingPlugIn, 'classify' | 'hasIncidentTargets' | 'createIncidents'> = {
  classify(parts) {
    if (drawsIncidents(parts))
      return parts.clients && namedKinds(parts).length > 0 ? 'named-incidents' : 'incidents'
    const cluster = getClusterMetadata(parts.servers.process)
    return cluster === undefined ? 'programs' : cluster.hasView ? 'cluster-with-view' : 'cluster'
  },
  async hasIncidentTargets(subject, kinds) {
    const survey = await (kinds === 'named' ? fullSurveyOf : surveyOf)(subject)
    return survey !== undefined && hasTargets(survey)
  },
  createIncidents: (countEarlier, kinds) =>
    incidentsBy(countEarlier, kinds === 'named' ? namedKinds : undefined),
}
