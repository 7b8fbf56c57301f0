// A request is identified by its saga alone, so that a second step at the same participant counts as a duplicate
import { variant } from 'seedbed'
import { orchestratedSaga, OrchestratedParticipant } from 'seedbed/protocols/saga'
import { scarce } from '../../../protocols/saga/resource.js'
import { sagaOrders } from 'seedbed/scenarios'
export class OneRecordASaga extends OrchestratedParticipant {
  protected override recordOf({ saga }: { saga: string; step: number }) {
    return [...this.records.values()].findLast((record) => record.saga === saga)
  }
}
export default variant(sagaOrders, {
  name: 'one-record-a-saga',
  server: orchestratedSaga({ resource: scarce(60, 'n5') }, { participant: OneRecordASaga }),
})
