import { type Answer, literal } from '../protocol.js'
import type { Connection, Wait } from './connection.js'
import { ownSettings, settingOf } from './translate.js'

type Name = Extract<keyof typeof ownSettings, `${string}_timeout`>

/** Matches an assignment in a request that contains several statements. */
const SET =
  /\bset\s+(?:(?:local|session)\s+)?(?:seedbed\.)?"?(\w+_timeout)"?\s*(?:=|\bto\b)\s*('[^']*'|[\w.]+)/gi
/** Matches statements that may change the limits of a connection. */
const CHANGES = /_timeout|client_min_messages|set_config/i
const UNITS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}

/** Returns a time limit in ms. PostgreSQL's default unit is ms. */
function millis(text: string): number {
  const [, number = '0', unit = 'ms'] = /^'?\s*([\d.]+)\s*([a-z]+)?/i.exec(text) ?? []
  return Number(number) * (UNITS[unit.toLowerCase()] ?? 1)
}

/** The fields of the errors with which limits end a statement. */
export const LOCK_TIMEOUT = { C: '55P03', M: 'canceling statement due to lock timeout' }
export const STATEMENT_TIMEOUT = { C: '57014', M: 'canceling statement due to statement timeout' }

/** Matches the limit for locks in the settings or the body of a function. */
const IN_FUNCTION = /lock_timeout['"]?\s*(?:=|\bto\b|,)\s*('[^']*'|[\w.]+)/gi

/** Returns the limit that the functions in which a backend waits have set, ms. A waiting backend cannot be asked for its settings. */
export function lockLimitIn({ functions }: Wait, rows: (sql: string) => Answer['rows']): number | undefined {
  for (const name of functions) {
    const found = rows(
      `SELECT concat(proconfig, ' ', prosrc) AS text FROM pg_catalog.pg_proc WHERE proname = ${literal(name)}`,
    )
    const last = [...(found[0]?.text ?? '').matchAll(IN_FUNCTION)].at(-1)
    if (last !== undefined) return millis(last[1]) || Infinity
  }
  return undefined
}

/** The time limits of a connection. PostgreSQL would apply them by the real clock, so the gate does it by virtual time. */
export class Limits {
  private values: ReadonlyMap<string, string> = new Map()
  /** Whether a statement may have changed the limits since the connection was opened. */
  private mayDiffer = false

  /** Returns a limit in ms. Returns undefined if there is none. */
  of(name: Name): number | undefined {
    return millis(this.values.get(name) ?? '') || undefined
  }

  /** The time until a statement in a deadlock ends, ms, and the error that it gets if another limit comes first. */
  get deadlock(): { readonly ms: number; readonly error?: Readonly<Record<string, string>> } {
    const all = [
      { ms: this.of('deadlock_timeout') ?? 1000 },
      { ms: this.of('lock_timeout') ?? Infinity, error: LOCK_TIMEOUT },
      { ms: this.of('statement_timeout') ?? Infinity, error: STATEMENT_TIMEOUT },
    ]
    return all.sort((a, b) => a.ms - b.ms)[0]
  }

  /** Called before a request runs, because its first statements may set limits for the next ones. */
  expect(sql: string): void {
    if (!CHANGES.test(sql)) return
    this.mayDiffer = true
    const found = Array.from(sql.matchAll(SET), ([, name, value]) => [name.toLowerCase(), value] as const)
    this.values = new Map([...this.values, ...found])
  }

  /** Reads the settings again if a statement may have changed them. */
  update(connection: Connection): void {
    if (this.mayDiffer && connection.isIdle && connection.status !== 'E') this.read(connection)
  }

  /** Reads the settings that the gate applies itself. */
  read(connection: Connection): void {
    const names = Object.keys(ownSettings)
    // `SHOW` takes no snapshot.
    const values = connection.quietly(names.map((name) => `SHOW ${settingOf(name)}`))
    this.values = new Map(names.map((name, i) => [name, values[i]]))
    connection.level = this.values.get('client_min_messages')
  }
}
