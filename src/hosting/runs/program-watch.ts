import { isHosting } from '../../engine/kernel/process.js'
import type { ProgramWatch, ProgramWatchContext } from '../../runs/run/hosting.js'
import { watchSurvey } from './incidents/survey.js'
import { Connections, recordOf } from './smoke/connections.js'
import { expectationsOf } from './smoke/expectations.js'
import { runUntilSettled } from './smoke/rounds.js'
import { SmokeTest } from './smoke/smoke-test.js'
import { type Waiting, watchWaiting } from './waiting.js'
import type { Observed } from './observed.js'
import { type Gap } from '../../engine/input/gap.js'

const looked: ProgramWatch['looked'] = (node, { processes }, events) =>
  processes.lookedUp(node.id, events, recordOf(node)?.unknownHosts)

const toUnreachedGap = (id: string): Gap => ({
  code: 'unreached-server',
  subject: id,
  message: `no request reached ${id}, so no request met its faults. Send requests that use it, or remove it from the scenario`,
})

/** Watches the connections of programs. The plan may add a smoke test, and the options a survey. */
export function watchPrograms({ world, parts, plan, history, options }: ProgramWatchContext): ProgramWatch {
  if (!isHosting(parts.servers.process)) return { looked, beforeChecks() {}, end: () => ({}) }
  const connections = new Connections(world)
  const findWaiting = watchWaiting(world, connections, parts, options.observes === 'lines')
  const survey = options.observes === 'survey' ? watchSurvey(world, connections, history, parts) : undefined
  const smokeTest = plan.smoke === true ? new SmokeTest(world, connections, history, parts) : undefined
  let waiting: Waiting
  return {
    looked,
    sent: (from, to, message) => connections.sent(from, to, message),
    noted: (node, kind, data) => smokeTest?.noted(node, kind, data),
    judge: smokeTest && {
      // The checks of the scenario judge the seeds. They must not end the smoke test before it has its verdict.
      checks: parts.checks.filter(({ watchesSmokeTest }) => watchesSmokeTest),
      settle: ({ monitors, drivers }) => runUntilSettled(world, smokeTest, monitors, plan, drivers),
    },
    beforeChecks: () => void (waiting = findWaiting()),
    end({ monitors }) {
      const findings = smokeTest?.judge(monitors, parts.duration)
      const { optional, skip } = expectationsOf(parts.checks)
      const unused = skip ? [] : connections.listUnusedServers().filter((id) => !optional.includes(id))
      monitors.idle.push(...unused.map(toUnreachedGap))
      const observed: Observed = { smoke: findings, survey: survey?.(), waiting }
      return { traffic: connections.traffic(optional), observed }
    },
  }
}
