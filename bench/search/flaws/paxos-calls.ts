import { type ClientEnv, type ClientProcess, type Env, nemesis, scenario, workloadOf } from 'seedbed'
import { Acceptor, Proposer } from './acceptor.js'
import { agreement, duration, recovery } from './common.js'
import { cut, hold, inputs, lose, type Proof } from './proof.js'

/** The number of failed ballots after which a client gives up. */
const ATTEMPTS = 5

/**
 * Appends a value to a log without a leader. It runs Paxos for one slot after the other, until one chooses its value.
 *
 * The flaw `accept2`: accepting a ballot does not raise the acceptor's promise, so an older proposal can overwrite the vote.
 */
class Appender implements ClientProcess {
  /** The first slot whose value this client does not know. */
  slot = 1
  readonly proposer: Proposer

  constructor(readonly env: ClientEnv) {
    this.proposer = new Proposer(env)
  }

  async invoke(own: string): Promise<void> {
    for (let failures = 0; failures < ATTEMPTS;) {
      const chosen = await this.propose(own)
      if (chosen === null) {
        failures++
        await this.proposer.backOff()
        continue
      }
      this.env.note('applied', [this.slot++, chosen])
      if (chosen === own) return this.env.ok()
    }
    this.env.info()
  }

  /** Runs one ballot. Returns the chosen value; null if the ballot has failed. */
  private async propose(own: string): Promise<string | null> {
    const key = `${this.slot}`
    const latest = await this.proposer.prepare(key)
    if (latest === null) return null
    const value = latest.value ?? own
    return (await this.proposer.accept(key, value)) ? value : null
  }
}

export default scenario({
  name: 'paxos-calls',
  parameters: { bug: 'accept2', fixed: false },
  choices: { bug: ['accept2'] },
  build: ({ fixed }) => ({
    servers: { count: 3, quorum: 2, process: (env: Env) => new Acceptor(env, fixed) },
    clients: { count: 3, process: Appender, workload: workloadOf(({ client, n }) => `${client}.${n}`) },
    faults: nemesis(),
    duration,
    checks: [agreement, recovery],
  }),
})

/** The proposal of c1 is delayed. n2 and n3 choose that of c2, whose prepare n3 has missed. Then n3 overwrites its vote, and c3 finds it. */
export const accept2: Proof = {
  operations: inputs(['c1', 500, 'a'], ['c2', 1500, 'b'], ['c3', 2500, 'c']),
  faults: [
    hold('c1', 'n3', '', 0, 2000),
    lose('c1', 'n1 n2', 'accept'),
    lose('c1', 'n1 n2 n3', 'prepare', 550),
    lose('c2', 'n3', 'prepare'),
    lose('c2', 'n1', 'accept'),
    cut('c3', 'n2', 0),
  ],
  violates: 'agreement',
  seeds: [0, 1, 2],
}
