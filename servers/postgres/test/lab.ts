import { createRequire } from 'node:module'
import { run, type RunResult, scenario, type ScenarioOptions } from 'seedbed'
import { client, programs } from 'seedbed/node'
import { postgres, type PostgresOptions } from 'seedbed/postgres'

/** The parts of the client of `pg` that tests use. */
interface Client {
  connect(): Promise<void>
  on(event: 'error', listener: () => void): Client
  query(query: string | object): Promise<{ rows: string[][] } | { rows: string[][] }[]>
}

const pg = createRequire(import.meta.url)('pg') as { Client: new (options: object) => Client }

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

export async function connect(options: object = {}): Promise<Client> {
  const types = { getTypeParser: () => String }
  const db = new pg.Client({ host: 'db', user: 'postgres', database: 'postgres', types, ...options })
  await db.on('error', () => {}).connect()
  return db
}

/** Returns the rows of the last statement as `1,10 2,20`, or the code and the message of an error. */
export const outcomeOf = (db: Client, text: string): Promise<string> =>
  db.query({ text, rowMode: 'array' }).then(
    (result) => [result].flat().at(-1)!.rows.join(' '),
    ({ code, message }: { code: string; message: string }) => `error ${code}: ${message}`,
  )

/** Runs a script as the only client of a simulation with the server `db`. Returns what the script returns, and throws its error. */
export async function simulated<T>(
  script: () => Promise<T>,
  options: PostgresOptions = {},
  seed = 1,
  faults: Pick<ScenarioOptions, 'faults' | 'customFaults'> = {},
): Promise<{ value: T; result: RunResult }> {
  let outcome: { value?: T; error?: unknown } | undefined
  const runs = client(
    async (isProbe: boolean) => {
      if (isProbe) return
      outcome = await script().then(
        (value) => ({ value }),
        (error: unknown) => ({ error }),
      )
    },
    { timeout: 3_000_000 },
  )
  const of = scenario({
    name: 'lab',
    servers: programs({ db: postgres({ server: true, ...options }) }),
    clients: {
      count: 1,
      process: runs,
      workload: { draw: () => [{ at: 10, input: false }], probe: () => true },
    },
    ...faults,
    duration: 3_000_000,
    checks: [],
  })
  const result = await run(of, { seed, strategy: 'random' })
  if (outcome === undefined) throw new Error(`the script did not end: ${result.violations[0]?.message}`)
  if (outcome.error !== undefined) throw outcome.error as Error
  return { value: outcome.value as T, result }
}

/** Plays lines such as `shop: SELECT 1 => 1`, each with the connection of that user. Returns them with their outcomes, of errors only the code. */
export async function played(lines: readonly string[], options?: PostgresOptions): Promise<string[]> {
  const script = async (): Promise<string[]> => {
    const connections = new Map<string, Client>()
    const seen: string[] = []
    for (const line of lines) {
      const [, name, user, sql] = /^(([a-z]+)\d?): ([^]*?)(?: => .*)?$/.exec(line)!
      if (!connections.has(name)) connections.set(name, await connect({ user }))
      const outcome = await outcomeOf(connections.get(name)!, sql)
      const short = line.includes(' => error') ? outcome.replace(/:.*/, '') : outcome
      seen.push(`${name}: ${sql}${short && ` => ${short}`}`)
    }
    return seen
  }
  return (await simulated(script, options)).value
}
