import { kvWorkload, type ProcessFactory, run, scenario } from 'seedbed'
import { logClient } from 'seedbed/protocols/replicated-log'

/** Runs three servers and a client. Returns the messages of the violations, which include unanswered requests. */
export async function violationsOf(server: ProcessFactory, client = logClient()) {
  const store = scenario({
    name: 'store',
    servers: { count: 3, process: server },
    clients: { count: 1, process: client, workload: kvWorkload({ operations: 10 }) },
    duration: 2000,
    checks: [],
  })
  return (await run(store, { seed: 1 })).violations.map(({ message }) => message)
}
