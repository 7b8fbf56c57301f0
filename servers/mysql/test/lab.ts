import { createRequire } from 'node:module'
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise'
import { type Check, run, type RunResult, scenario, type ScenarioOptions } from 'seedbed'
import { mysql, type MysqlOptions } from 'seedbed/mysql'
import { client, programs } from 'seedbed/node'

// mysql2 loads its encodings at their first use, and a client of a simulation cannot read real files.
const ofDriver = createRequire(createRequire(import.meta.url).resolve('mysql2'))
;(ofDriver('iconv-lite') as { encodingExists(name: string): boolean }).encodingExists('cesu8')

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

export async function connect(options: ConnectionOptions = {}): Promise<Connection> {
  const connection = await createConnection({
    host: 'db',
    user: 'shop',
    password: 'any',
    database: 'app',
    ...options,
  })
  return connection.on('error', () => {})
}

/** Runs a script as the only client of a simulation with the server `db`. Returns what the script returns, and throws its error. */
export async function simulated<T>(
  script: () => Promise<T>,
  {
    checks = [],
    faults = [],
    customFaults = [],
    ...options
  }: MysqlOptions & { checks?: Check[] } & Pick<ScenarioOptions, 'faults' | 'customFaults'> = {},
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
    servers: programs({ db: mysql(options) }),
    clients: {
      count: 1,
      process: runs,
      workload: { draw: () => [{ at: 10, input: false }], probe: () => true },
    },
    faults,
    customFaults,
    duration: 3_000_000,
    checks,
  })
  const result = await run(of, { seed: 1, strategy: 'random' })
  if (outcome === undefined && checks.length === 0)
    throw new Error(`the script did not end: ${result.violations[0]?.message}`)
  if (outcome?.error !== undefined) throw outcome.error as Error
  return { value: outcome?.value as T, result }
}

/** Returns the rows of an answer as `1,10 2,20`, the number of changed rows, or the number of an error. */
export function outcomeOf(connection: Connection, sql: string): Promise<string> {
  return connection.query({ sql, rowsAsArray: true }).then(
    ([rows]) =>
      Array.isArray(rows)
        ? rows.map((row) => (row as unknown[]).map(String).join()).join(' ') || 'no row'
        : `${rows.affectedRows} changed`,
    (error: { errno?: number; code: string }) => `error ${error.errno ?? error.code}`,
  )
}

/**
 * Plays lines such as `a: SELECT 1 => 1`, and returns them with the outcomes that they had. A statement that waits has the outcome `waits`, and a later line
 * `a: => 1` gets its answer. Lines without an outcome get one only if they fail or wait.
 *
 * @param patience - the time after which a statement counts as waiting, ms
 */
export async function play(
  lines: readonly string[],
  open: () => Promise<Connection>,
  patience: number,
): Promise<string[]> {
  const connections = new Map<string, Connection>()
  const answers = new Map<string, Promise<string>>()
  const played: string[] = []
  for (const line of lines) {
    const [, name, sql, expected] = /^(\w): ?(.*?)(?: ?=> (.*))?$/.exec(line)!
    if (!connections.has(name)) connections.set(name, await open())
    if (sql !== '') answers.set(name, outcomeOf(connections.get(name)!, sql))
    const isAwaited = expected !== 'waits'
    const outcome = await Promise.race([
      answers.get(name)!,
      sleep(isAwaited ? 20 * patience : patience).then(() => 'waits'),
    ])
    const isShown = expected !== undefined || /^(error|waits)/.test(outcome)
    played.push([`${name}:`, sql, isShown && `=> ${outcome}`].filter(Boolean).join(' '))
  }
  for (const connection of connections.values()) connection.destroy()
  await sleep(patience)
  return played
}
