import { expect } from 'vitest'
import { at, run, scenario, type ClientEnv, type Fault, type ProcessFactory } from 'seedbed'
import { constant } from 'seedbed/network'
import type { TransactionRequest } from 'seedbed/protocols/commit-wait'
import type { CommitWaitRequest } from '../messages.js'

export interface Question {
  readonly to: string
  readonly request: CommitWaitRequest | TransactionRequest
}

/** Asks a server for exactly this. */
class Asker {
  constructor(private readonly env: ClientEnv) {}

  async invoke({ to, request }: Question): Promise<void> {
    try {
      this.env.ok(await this.env.call(to, request, { timeout: 1_000 }))
    } catch {
      this.env.info('no answer')
    }
  }
}

export const read = (to: string, time: number, key = 'k'): Question => ({
  to,
  request: { type: 'read', key, at: time },
})

export const clock = (node: string, by: number): Fault =>
  at(0).fault('clock-offset', { node, by }).until(2_000)

/** Asks two servers. Each question is asked at its time, by a client of its own; messages take 1 ms. Returns the answers, and how long each took. */
export async function askServers(
  process: ProcessFactory,
  questions: readonly (readonly [number, Question])[],
  faults: readonly Fault[] = [],
) {
  const one = scenario({
    name: 'two-clocks',
    servers: { count: 2, process },
    clients: {
      count: questions.length,
      process: Asker,
      workload: {
        draw({ client }) {
          const [time, input] = questions[Number(client.slice(1)) - 1]
          return [{ at: time, input }]
        },
        probe: () => read('n1', 0),
      },
    },
    network: { latency: constant(1) },
    faults,
    duration: 2_000,
    checks: [],
  })
  const { history, violations } = await run(one, { seed: 1 })
  expect(violations).toEqual([])
  return questions.map((_, n) => {
    const { output, invoked, completed } = history.find(({ process: client }) => client === `c${n + 1}`)!
    return { output, took: Math.round(completed! - invoked) }
  })
}
