import { at, type Fault, nemesis, type Nemesis, onlyFaults, seconds, services, uniform } from 'seedbed'
import { orchestratorApi, orchestratorStore } from '../index.js'
import { databaseOperator } from '../database-operator.js'
import {
  databasesAreComplete,
  databasesEndInOrder,
  deletedDatabasesDisappear,
  liveVolumesAreKept,
} from '../database-invariants.js'
import { wentBackInTime } from '../sometimes.js'
import { apiChecks } from './cluster.js'
import { ownScenarioOf } from '../../common/own-scenario.js'

const ownScenario = ownScenarioOf('orchestrator')

/**
 * Users delete a database and create it again. In the meantime an API server may lose its connection to the store, and the operator may
 * restart.
 */
const recreations: Nemesis = ({ random, duration }) => {
  const faults: Fault[] = []
  const user = { kind: 'Database', name: 'orders', size: 1 }
  for (let ms = random.int(3_000, 10_000); ms < duration - 50_000; ms += random.int(50_000, 70_000)) {
    const server = random.pick(['api-1', 'api-2'])
    const other = server === 'api-1' ? 'api-2' : 'api-1'
    const returns = ms + random.int(3_000, 20_000)
    faults.push(
      { at: ms, fault: 'operate', node: other, command: 'delete', given: user },
      { at: returns, fault: 'operate', node: other, command: 'create', given: user },
    )
    if (random.chance(0.7))
      faults.push(
        at(ms + random.int(10, 3_000))
          .partition(['store'], [server])
          .lasting(random.int(20_000, 40_000)),
      )
    // Both servers forget their changes, so a watch must begin again.
    if (random.chance(0.25))
      faults.push(
        at(ms - 200)
          .crash(server)
          .lasting(100),
        at(ms + 1_000)
          .crash(other)
          .lasting(100),
      )
    const down = random.int(1_000, 5_000)
    if (random.chance(0.5))
      faults.push(
        at(returns + random.int(0, 20_000))
          .crash('operator')
          .lasting(down),
      )
    else
      faults.push(
        at(returns)
          .crash('operator', { afterEffects: random.int(1, 8) })
          .lasting(down),
      )
  }
  return faults
}

/** An API server stops following the store between the creation of a database and that of its parts. The operator restarts after its deletion. */
const staleApiServer: Nemesis = ({ random, duration }) => {
  if (duration < 60_000 || random.chance(0.5)) return []
  const ms = random.int(0, duration - 40_000)
  const [lagging, node] = random.shuffle(['api-1', 'api-2'])
  const given = { kind: 'Database', name: 'users', size: 1 }
  return [
    { at: ms, fault: 'operate', node, command: 'create', given },
    at(ms + random.int(15, 25))
      .partition(['store'], [lagging])
      .lasting(30_000),
    { at: ms + 3_000, fault: 'operate', node, command: 'delete', given },
    at(ms + 10_000)
      .crash('operator')
      .lasting(1_000),
  ]
}

/**
 * An operator creates and deletes the volumes of databases. After a restart it reads the objects from an API server that may lag behind, so it
 * sees databases that were deleted long ago. With `--set firstRead=current` its first read is current.
 * @public
 */
export const orchestratorTimeTravel = ownScenario({
  name: 'orchestrator-time-travel',
  summary:
    'Kubernetes: an operator restarts, sees an older state, and must not delete the volumes that are in use',
  parameters: { firstRead: 'any', seconds: 180 },
  choices: { firstRead: ['any', 'current'] },
  build: ({ firstRead, seconds: length }: { firstRead: 'any' | 'current'; seconds: number }) => ({
    servers: services({
      store: orchestratorStore({ manifests: [{ kind: 'Database', name: 'orders', size: 1 }] }),
      'api-1': orchestratorApi(),
      'api-2': orchestratorApi(),
      operator: databaseOperator({ firstRead }),
    }),
    network: { latency: uniform(1, 10) },
    faults: [recreations, staleApiServer, nemesis({ only: ['crash'], most: 3 })],
    faultModel: onlyFaults('crash', 'partitions', 'latency'),
    schedules: false,
    duration: seconds(length),
    checks: [
      ...apiChecks,
      liveVolumesAreKept,
      databasesEndInOrder(2_000),
      databasesAreComplete(seconds(60)),
      deletedDatabasesDisappear(seconds(60)),
    ],
    sometimes: firstRead === 'any' ? [wentBackInTime] : [],
  }),
})
