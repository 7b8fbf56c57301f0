import type { DataStatement } from 'seedbed/server'
import { analyseSql } from '../../src/hosting/server/internal.js'

/** The tables that SQL reads and writes. */
export type SqlAccess = Omit<DataStatement, 'text'>

/** Stands for every table. */
const ALL = '*'

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/))

/** First words of statements that concern only their connection. */
const OF_SESSION = words('set show reset listen unlisten discard deallocate prepare close use')
const WITHOUT_TABLES = words('begin start savepoint release rollback abort notify fetch move')
/** Words that may precede a parenthesis, and functions that use no table. */
const HARMLESS =
  words(`all and any array as between by case cast conflict cube distinct else except exists filter from group having ilike in
  include insert intersect is join lateral like limit materialized not offset on only or over returning rollup row select set sets some then to union
  using values varying when where with zone explain copy stdin stdout
  abs age avg bool_and bool_or btrim cardinality ceil ceiling char_length chr clock_timestamp coalesce concat concat_ws convert_from count crypt
  current_database current_schema current_schemas current_setting current_timestamp currval date date_bin date_part date_trunc decode dense_rank
  digest encode every exp extract first_value floor format gen_random_bytes gen_random_uuid gen_salt generate_series greatest initcap lag last_value
  lastval lead least left length ln log lower lpad ltrim max md5 min mod now nullif octet_length percentile_cont percentile_disc pg_backend_pid
  pg_is_in_recovery pg_sleep plainto_tsquery position power random rank repeat replace right round row_number row_to_json rpad rtrim set_config
  setweight sha256 sign similarity split_part sqrt starts_with statement_timestamp stddev strpos substr substring sum timezone transaction_timestamp
  translate trim trunc ts_headline ts_rank unaccent unnest upper uuidv4 uuidv7 version websearch_to_tsquery`)
const HARMLESS_FAMILY =
  /^(jsonb?_(agg|array|build|each|extract|insert|object|path|populate|set|strip|to|typeof)|array_(agg|append|cat|length|position|prepend|remove|to)|string_(agg|to)|regexp_|uuid_generate_|make_(date|interval|time)|to_(char|date|json|number|timestamp|ts|reg)|(ts|tstz|date|num|int[48])range$)/
/** Functions that use no table, but whose order among connections matters. */
const ORDERED = /^(pg_(try_)?advisory_|pg_notify$|nextval$|setval$)/
const CATALOG = /^(pg_|information_schema\.)/

/** Further functions of another dialect than that of PostgreSQL, which use no table. */
export interface Functions {
  readonly harmless: RegExp
  /** Those whose order among connections matters. */
  readonly ordered: RegExp
}

/**
 * Returns the tables that SQL reads and writes, or `*` if it cannot tell. It knows no schema, so it does not see through views and triggers. Returns undefined
 * for SQL that concerns only the connection or the catalog.
 */
export function accessOf(sql: string, functions?: Functions): SqlAccess | undefined {
  return together(analyseSql(sql).map((one) => accessOfOne(one, functions)))
}

/** Returns what several statements do together. */
export function together(parts: readonly (SqlAccess | undefined)[]): SqlAccess | undefined {
  const all = parts.filter((one) => one !== undefined)
  if (all.length === 0) return undefined
  const tables = (kind: 'reads' | 'writes'): string[] => {
    const names = new Set(all.flatMap((one) => one[kind]))
    return names.has(ALL) ? [ALL] : [...names]
  }
  const commits = all.some((one) => one.commits)
  return { reads: tables('reads'), writes: tables('writes'), ...(commits && { commits }) }
}

function accessOfOne(
  { tokens: [first], isQuery, tables, calls, hasConflicts }: ReturnType<typeof analyseSql>[number],
  functions: Functions | undefined,
): SqlAccess | undefined {
  if (OF_SESSION.has(first)) return undefined
  if (first === 'commit' || first === 'end') return { reads: [], writes: [], commits: true }
  if (WITHOUT_TABLES.has(first)) return { reads: [], writes: [] }
  if (!isQuery) return { reads: [ALL], writes: [ALL] }
  const namesOf = (all: typeof tables): string[] =>
    all.map(({ name }) => name.join('.').replace(/^public\./, '')).filter((name) => !CATALOG.test(name))
  const reads = namesOf(tables.filter(({ kind }) => kind !== 'insert' || hasConflicts))
  const writes = namesOf(tables.filter(({ kind }) => kind !== 'read'))
  const others = calls
    .map((name) => name.replace(/^(public|pg_catalog)\./, ''))
    .filter((name) => !(HARMLESS.has(name) || HARMLESS_FAMILY.test(name) || functions?.harmless.test(name)))
  const ordered = functions?.ordered ?? ORDERED
  const matters = reads.length + writes.length > 0 || others.some((name) => ordered.test(name))
  if (!matters && tables.length > 0) return undefined
  if (others.some((name) => !ordered.test(name))) return { reads: [ALL], writes: [ALL] }
  return matters ? { reads, writes } : undefined
}
