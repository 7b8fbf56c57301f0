import { controllerTrial, type Manifest } from '../index.js'
import { databaseOperator } from '../database-operator.js'
import { ownScenarioOf } from '../../common/own-scenario.js'

const ownScenario = ownScenarioOf('orchestrator')

const database = (name: string, size: number): Manifest => ({ kind: 'Database', name, size })

/** The operator for databases under the two checks that apply to any controller. @public */
export const orchestratorTrial = ownScenario({
  name: 'orchestrator-trial',
  summary:
    'Kubernetes: an operator must reach the same end state after lost events and crashes, without extra writes',
  parameters: { firstRead: 'current' },
  choices: { firstRead: ['any', 'current'] },
  build: ({ firstRead }: { firstRead: 'any' | 'current' }) =>
    controllerTrial({
      servers: { operator: databaseOperator({ firstRead }) },
      controller: 'operator',
      states: [[], [database('orders', 1)], [database('orders', 2), database('users', 1)]],
    }),
})
