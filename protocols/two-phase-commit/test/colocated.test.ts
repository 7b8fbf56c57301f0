import { expect, it } from 'vitest'
import { run, scenario } from 'seedbed'
import { Records, recordsInvariants, transactionClient } from 'seedbed/protocols/atomic-commit'
import { twoPhaseCommit } from 'seedbed/protocols/two-phase-commit'
import { transfers } from '../../common/workloads.js'

it.each([
  ['n1', 'fail'],
  ['no node', 'pass'],
])(
  "recordsInvariants cover a participant on the coordinator's node: wrong values on %s make the run %s",
  async (faulty, verdict) => {
    const resource = (id: string) => {
      const records = new Records()
      const set = records.values.set.bind(records.values)
      if (id === faulty) records.values.set = (name, value) => set(name, value + 1)
      return records
    }
    const colocated = scenario({
      name: 'colocated',
      servers: { count: 2, process: twoPhaseCommit({ resource, colocated: true }) },
      clients: {
        count: 1,
        process: transactionClient(),
        workload: transfers({ first: 1, participants: 2, records: 2, operations: 20 }),
      },
      duration: 2000,
      checks: [...recordsInvariants],
    })
    expect((await run(colocated, { seed: 0 })).verdict).toBe(verdict)
  },
)
