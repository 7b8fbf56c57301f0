import { expect, it } from 'vitest'
import { run, variant } from 'seedbed'
import { orchestratedSaga, OrchestratedParticipant, type StepRecord } from 'seedbed/protocols/saga'
import { scarce } from '../resource.js'
import { stepKey } from '../participant.js'
import { sagaOrders } from 'seedbed/scenarios'

/** A participant that removes each record from memory after it has written it. */
class Forgetful extends OrchestratedParticipant {
  protected override apply(record: StepRecord): void {
    super.apply(record)
    this.records.delete(stepKey(record))
  }
}

it('conservation detects a participant that does not remember its records', async () => {
  const server = orchestratedSaga({ resource: scarce(60, 'n5') }, { participant: Forgetful })
  const { violations } = await run(variant(sagaOrders, { name: 'forgetful', server }), { seed: 1 })
  expect(violations).toMatchObject([
    {
      check: 'conservation',
      message: expect.stringMatching(/recorded step .* as done, but remembers it as unknown/) as string,
    },
  ])
})
