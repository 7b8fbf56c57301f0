import { created, type Replacement, type Replacements } from './replacement.js'

/**
 * Returns SQL for a virtual time. The gate writes the times into files of the data folder: `seedbed/clock` for now, and one file for each connection with the
 * start of its transaction. Each contains the date and the node's uptime in seconds.
 */
export const timeIn = (file: string): string =>
  `pg_catalog.timestamptz_in(pg_catalog.textout(pg_catalog.split_part(pg_catalog.seedbed_pg_read_file(${file}), ' ', 1)), 0, -1)`
export const CLOCK = timeIn(`'seedbed/clock'`)
export const START = timeIn(`'seedbed/start'`)
export const CONNECTION = `pg_catalog.seedbed_current_setting('seedbed.connection')`
export const TRANSACTION = timeIn(`'seedbed/' || ${CONNECTION}`)
const UPTIME = `pg_catalog.split_part(pg_catalog.seedbed_pg_read_file('seedbed/clock'), ' ', 2)::float8`

/** The file with the time at which a replica has last replayed a part of the log. */
export const REPLAYED = 'replayed'

/** The key of the advisory lock that the gate holds. A backend that sleeps waits for it. */
export const SLEEP_LOCK = 1_397_050_692

/** The message by which a backend asks the gate to wake it. */
export const SLEEPS = 'seedbed: sleeps '

/** Returns SQL for the offset of the current time zone at a time. */
const offsetAt = (time: string): string => `make_interval(secs => extract(timezone FROM ${time}))`

/** The functions that read the real clock. */
export const ofClock: Replacements = {
  'now()': { body: `SELECT ${TRANSACTION}` },
  'transaction_timestamp()': { body: `SELECT ${TRANSACTION}` },
  'statement_timestamp()': { body: `SELECT ${CLOCK}` },
  'clock_timestamp()': { body: `SELECT ${CLOCK}` },
  'timeofday()': { body: `SELECT pg_catalog.to_char(${CLOCK}, 'Dy Mon DD HH24:MI:SS.US YYYY TZ')` },
  'age(timestamptz)': { body: `SELECT pg_catalog.age((${TRANSACTION})::date::timestamptz, $1)` },
  'age(timestamp)': { body: `SELECT pg_catalog.age((${TRANSACTION})::date::timestamp, $1)` },
  'pg_postmaster_start_time()': { body: `SELECT ${START}` },
  'pg_conf_load_time()': { body: `SELECT ${START}` },
  'pg_last_xact_replay_timestamp()': {
    body: `SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN ${timeIn(`'seedbed/${REPLAYED}'`)} END`,
  },
  // The offset of a zone depends on the date.
  'timezone(text, timetz)': {
    body: `SELECT timezone(timezone($1, ${TRANSACTION}) - timezone('UTC', ${TRANSACTION}), $2)`,
  },
  'pg_timezone_names()': {
    language: 'plpgsql',
    body: `DECLARE own text := current_setting('timezone'); moment timestamptz := ${TRANSACTION}; BEGIN
      FOR name IN SELECT z.name FROM pg_catalog.seedbed_pg_timezone_names() z ORDER BY 1 LOOP
        PERFORM set_config('timezone', name, true);
        abbrev := to_char(moment, 'TZ');
        utc_offset := ${offsetAt('moment')};
        is_dst := utc_offset > least(${offsetAt("date_trunc('year', moment)")}, ${offsetAt("date_trunc('year', moment) + '6 months'")});
        RETURN NEXT;
      END LOOP;
      PERFORM set_config('timezone', own, true);
    END`,
  },
  // A backend that sleeps waits for a lock. At the right time the gate cancels the statement, and the function returns.
  'pg_sleep(float8)': {
    language: 'plpgsql',
    body: `DECLARE until float8 := ${UPTIME} + $1;
      BEGIN
        IF $1 <= 0 THEN RETURN; END IF;
        RAISE LOG '${SLEEPS}%', $1;
        PERFORM pg_catalog.pg_advisory_lock_shared(${SLEEP_LOCK});
      EXCEPTION WHEN query_canceled THEN
        IF ${UPTIME} < until - 0.0005 THEN RAISE; END IF;
      END`,
  },
  'pg_sleep_for(interval)': { body: 'SELECT pg_catalog.pg_sleep(extract(epoch FROM $1)::float8)' },
  'pg_sleep_until(timestamptz)': {
    body: `SELECT pg_catalog.pg_sleep(extract(epoch FROM $1 - ${CLOCK})::float8)`,
  },
  // The input functions of times are written in SQL (see `words`), so they throw the errors that these two expect as a result.
  'pg_input_is_valid(text, text)': {
    language: 'plpgsql',
    body: 'BEGIN RETURN pg_catalog.seedbed_pg_input_is_valid($1, $2); EXCEPTION WHEN data_exception THEN RETURN false; END',
  },
  'pg_input_error_info(text, text)': {
    language: 'plpgsql',
    body: `BEGIN
      SELECT * INTO message, detail, hint, sql_error_code FROM pg_catalog.seedbed_pg_input_error_info($1, $2);
    EXCEPTION WHEN data_exception THEN message := SQLERRM; sql_error_code := SQLSTATE; END`,
  },
}

/** The keywords that read the clock, with the type of their value. `translated` turns each into a call of a function with its name. */
export const KEYWORDS: Readonly<Record<string, string>> = {
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_time: 'timetz',
  localtime: 'time',
  current_date: 'date',
}

/** Statements that create the functions for the keywords. */
export const keywords: readonly string[] = Object.entries(KEYWORDS).flatMap(([name, type]) => {
  const value = `(${TRANSACTION})::${type}`
  const plain = created(`"${name}"() RETURNS ${type} STABLE`, { body: `SELECT ${value}` })
  const rounded: Replacement = { body: `SELECT pg_catalog."${type}"(${value}, least($1, 6))` }
  return type === 'date' ? [plain] : [plain, created(`"${name}"(int) RETURNS ${type} STABLE`, rounded)]
})

const day = (days: number): string => `to_char(moment::date + ${days}, 'YYYY-MM-DD')`

/**
 * Statements that give `'now'`, `'today'`, `'tomorrow'` and `'yesterday'` the virtual time. They replace the input function of each type, which all text
 * passes: constants, parameters, casts, elements of arrays and ranges, and the rows of `COPY`.
 */
export const words: readonly string[] = [
  created('seedbed_words(text) RETURNS text STABLE', {
    language: 'plpgsql',
    body: String.raw`DECLARE moment timestamptz := ${TRANSACTION}; BEGIN
      RETURN regexp_replace(regexp_replace(regexp_replace(regexp_replace($1,
        '\mnow\M', to_char(moment, 'YYYY-MM-DD HH24:MI:SS.USOF'), 'i'),
        '\mtoday\M', ${day(0)}, 'i'), '\mtomorrow\M', ${day(1)}, 'i'), '\myesterday\M', ${day(-1)}, 'i');
    END`,
  }),
  ...Object.values(KEYWORDS).flatMap((type) => {
    const text = `CASE WHEN pg_catalog.textin($1) ~* 'now|day|tomorrow' THEN pg_catalog.textout(pg_catalog.seedbed_words(pg_catalog.textin($1))) ELSE $1 END`
    const body = `SELECT pg_catalog.${type}_in(${text}${type === 'date' ? '' : ', $2, $3'})`
    const name = `seedbed_${type}_in`
    // `CREATE FUNCTION` rejects SQL with a parameter of the type `cstring`.
    return [
      created(`${name}(text, oid, int) RETURNS ${type} STABLE STRICT`, { body: `SELECT NULL::${type}` }),
      `UPDATE pg_proc SET proargtypes = (SELECT proargtypes FROM pg_proc WHERE proname = 'time_in'), prosrc = $body$${body}$body$ WHERE proname = '${name}'`,
      `UPDATE pg_type SET typinput = '${name}'::regproc WHERE oid = '${type}'::regtype`,
    ]
  }),
]
