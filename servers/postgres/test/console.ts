import { run, scenario, seconds, type Check, type RunResult, type ScenarioOptions } from 'seedbed'
import { client, programs } from 'seedbed/node'
import { postgres, type PostgresOptions } from 'seedbed/postgres'

/** When, by which connection, what. */
export type Question = readonly [at: number, connection: string, sql: string]

export const schema = new URL('../../../examples/orders-db/schema.sql', import.meta.url)

/** Asks these questions, whether the ones before have been answered or not. */
export function askAll(
  questions: readonly Question[],
  {
    faults = [],
    checks = [],
    seed = 1,
    hasReplica = false,
    ...options
  }: PostgresOptions & {
    faults?: ScenarioOptions['faults']
    checks?: Check[]
    seed?: number
    hasReplica?: boolean
  } = {},
): Promise<RunResult> {
  const of = scenario({
    name: 'console',
    servers: programs({
      console: '../../../test/hosting/node/programs/postgres-console.cjs',
      db: postgres({ schema, ...options }),
      ...(hasReplica && { replica: postgres({ schema, ...options, replicaOf: 'db' }) }),
    }),
    clients: {
      count: questions.length,
      process: client(async ([, connection, sql]: Question) => {
        const reply = await fetch(`http://console/${connection}`, { method: 'POST', body: sql })
        return { rows: (await reply.json()) as unknown, at: Date.now() - Date.UTC(2030, 0, 1) }
      }),
      workload: {
        draw: ({ client }) => {
          const question = questions[Number(client.slice(1)) - 1]
          return [{ at: question[0], input: question }]
        },
        probe: ({ client }) => [0, client, 'SELECT 1'],
      },
    },
    faults,
    duration: seconds(3),
    checks,
  })
  return run(of, { seed, trace: true })
}

export const answerTo = ({ history }: RunResult, sql: string): { rows: unknown; at: number } =>
  history.find(({ input }) => (input as Question)[2] === sql)!.output as { rows: unknown; at: number }
