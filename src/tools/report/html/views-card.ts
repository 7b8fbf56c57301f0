import type { Counterexample } from '../../../checks/check/linearizability/index.js'
import { describeCall } from '../../../checks/check/model.js'
import type { RunResult } from '../../../runs/run/index.js'
import { abbreviate } from '../values.js'
import { drawViews, hasView } from '../views/draw.js'
import type { ViewName } from '../views/section.js'
import { layOutHistory } from '../views/history.js'
import { Partitions } from '../views/partitions.js'
import type { Scene } from '../views/scene.js'

const SNAPSHOT_VIEWS: readonly ViewName[] = ['logs', 'state', 'quorums', 'states', 'clocks', 'groups']

/** Renders the non-linearizable operations of a failure, or else the state of the servers at the violation. */
export function renderViewsCard(result: RunResult): string {
  const violation = result.violations.at(0)
  const counterexample = violation?.details as Counterexample | undefined
  if (violation?.check === 'linearizable' && counterexample?.blocked) {
    const history = layOutHistory(
      result.history.filter(({ id }) => counterexample.operations.some((one) => one.id === id)),
      { counterexample },
      ({ input, output, outcome }) =>
        abbreviate(describeCall(input, outcome === 'ok' ? output : undefined), 40),
    )
    return renderCard('The conflict', { servers: [], cuts: [], history }, ['history'])
  }
  const { views = [] } = result.states ?? {}
  if (violation?.at === undefined || violation.at < result.virtualMs || views.length === 0) return ''
  const partitions = new Partitions()
  for (const { kind, payload } of result.trace ?? []) if (kind === 'fault') partitions.follow(payload)
  const servers = views.map((view) => ({ ...view, values: { role: view.role ?? '–', ...view.values } }))
  const scene = { servers, cuts: partitions.cuts }
  const names = SNAPSHOT_VIEWS.filter((name) => hasView(scene, name))
  return renderCard('At the violation', scene, names)
}

const renderCard = (title: string, scene: Scene, names: readonly ViewName[]): string =>
  `<h3>${title}</h3><div class="views">${drawViews(scene, names)}</div>`
