import {
  type ClientEnv,
  type ClientProcess,
  type Env,
  kvWorkload,
  linearizable,
  nemesis,
  scenario,
} from 'seedbed'
import { kv } from 'seedbed/check'
import { Acceptor, Proposer } from './acceptor.js'
import { duration, type Input, recovery } from './common.js'
import { cut, inputs, lose, type Proof } from './proof.js'

type Operation = Input | { f: 'cas'; key: string; from: string | null; to: string }

const ATTEMPTS = 5

function execute(input: Operation, value: string | null): { next: string | null; result: unknown } {
  if (input.f === 'get') return { next: value, result: value }
  if (input.f === 'put') return { next: input.value, result: null }
  return value === input.from ? { next: input.to, result: true } : { next: value, result: false }
}

/**
 * A client of CASPaxos (Rystsov, 2018). Each operation reads a register in the first phase, and writes it in the second.
 *
 * The flaw `retry`: the client begins again if no majority has accepted its change. But a minority may have, and a later ballot may complete
 * the change. A compare-and-set then reports a mismatch although it has written. The repair reports that the outcome is unknown.
 */
class Client implements ClientProcess {
  readonly proposer: Proposer

  constructor(
    readonly env: ClientEnv,
    readonly fixed: boolean,
  ) {
    this.proposer = new Proposer(env)
  }

  async invoke(input: Operation): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const latest = await this.proposer.prepare(input.key)
      if (latest !== null) {
        const { next, result } = execute(input, latest.value)
        if (await this.proposer.accept(input.key, next)) return this.env.ok(result)
        if (this.fixed && next !== latest.value) break
      }
      await this.proposer.backOff()
    }
    this.env.info()
  }
}

export default scenario({
  name: 'cas-paxos',
  parameters: { bug: 'retry', fixed: false },
  choices: { bug: ['retry'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env) => new Acceptor(env) },
    clients: {
      count: 3,
      process: (env: ClientEnv) => new Client(env, fixed),
      workload: kvWorkload({ operations: 20, mix: { delete: 0 } }),
    },
    faults: nemesis(),
    duration,
    checks: [linearizable(kv()), recovery],
  }),
})

/** Only n1 accepts a compare-and-set. Its second attempt finds that value, completes it, and reports a mismatch. */
export const retry: Proof = {
  operations: inputs(['c1', 500, { f: 'cas', key: 'k', from: null, to: 'a' }]),
  faults: [cut('c1', 'n3', 0), lose('c1', 'n2', 'accept', 0, 590)],
  violates: 'linearizable',
  seeds: [0, 1, 2],
}
