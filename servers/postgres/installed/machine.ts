import { CONNECTION, keywords, ofClock, START, timeIn, TRANSACTION, words } from './clock.js'
import { dynamicSql } from './dynamic-sql.js'
import { extensions } from './extensions.js'
import { ofRandomness, ticks } from './randomness.js'
import { created, type Replacement, type Replacements, replacing, tools } from './replacement.js'
import { ownSettings } from './translate.js'

/** The clocks and the random numbers of the node. */
export interface Machine {
  /** The wall clock, ms since 1970. */
  now(): number
  /** The monotonic clock, ms. */
  uptime(): number
  random(): number
}

/** The message by which a backend asks the gate to send a signal. */
export const SIGNALS = 'seedbed: signals '

/** SQL that returns the name under which PostgreSQL knows the setting `$1`. */
const SETTING = `CASE WHEN pg_catalog.lower($1) IN (${Object.keys(ownSettings)
  .map((name) => `'${name}'`)
  .join()})
  THEN 'seedbed.' || pg_catalog.lower($1) ELSE $1 END`

const isLimit = `pg_catalog.lower($1) IN (${Object.keys(ownSettings)
  .filter((name) => name.endsWith('_timeout'))
  .map((name) => `'${name}'`)
  .join()})`

/** Returns SQL for the value of the setting `$1`. PostgreSQL shows a time limit in the largest unit that divides it. */
const shown = (value: string): string =>
  `SELECT CASE WHEN ${isLimit} THEN pg_catalog.seedbed_limit(${value}) ELSE ${value} END`
const LIMIT = `SELECT CASE WHEN ms = 0 THEN '0' ELSE ms / size || unit END
  FROM pg_catalog.int8(extract(epoch FROM ($1 || CASE WHEN $1 ~ '[a-z]' THEN '' ELSE 'ms' END)::interval) * 1000) ms,
    (VALUES (86400000, 'd'), (3600000, 'h'), (60000, 'min'), (1000, 's'), (1, 'ms')) units (size, unit)
  WHERE ms % size = 0 ORDER BY size DESC LIMIT 1`

/** The file of the folder `seedbed` with a JSON object: for the real process id of each client's backend, the id that programs see. */
export const PIDS = 'pids'
const BACKENDS = `(SELECT key::int AS real, value::int AS seen FROM pg_catalog.json_each_text(pg_catalog.seedbed_pg_read_file('seedbed/${PIDS}')::json)) backends`

/** Returns the replacement for a function that signals a backend. It checks the rights of the user as PostgreSQL does. */
const signal = (how: string): Replacement => ({
  language: 'plpgsql',
  body: `DECLARE owner oid := (SELECT usesysid FROM pg_catalog.pg_stat_get_activity($1)); BEGIN
    IF owner IS NULL THEN RAISE WARNING 'PID % is not a PostgreSQL backend process', $1; RETURN false; END IF;
    IF NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user)
      AND ((SELECT rolsuper FROM pg_roles WHERE oid = owner) OR NOT (pg_has_role(owner, 'USAGE') OR pg_has_role('pg_signal_backend', 'USAGE')))
    THEN RAISE insufficient_privilege USING MESSAGE = 'permission denied to ${how} ${how === 'cancel' ? 'query' : 'process'}'; END IF;
    RAISE LOG '${SIGNALS}${how} %', $1;
    RETURN true;
  END`,
})

/** The functions that show the settings of the gate or real process ids. */
const ofProcesses: Replacements = {
  'current_setting(text)': { body: shown(`pg_catalog.seedbed_current_setting(${SETTING})`) },
  'current_setting(text, bool)': { body: shown(`pg_catalog.seedbed_current_setting(${SETTING}, $2)`) },
  'set_config(text, text, bool)': { body: `SELECT pg_catalog.seedbed_set_config(${SETTING}, $2, $3)` },
  'pg_backend_pid()': { body: `SELECT ${CONNECTION}::int` },
  'pg_blocking_pids(int)': {
    body: `SELECT ARRAY(SELECT seen FROM ${BACKENDS}
      WHERE real = ANY (pg_catalog.seedbed_pg_blocking_pids((SELECT real FROM ${BACKENDS} WHERE seen = $1))) ORDER BY seen)`,
  },
  'pg_cancel_backend(int)': signal('cancel'),
  'pg_terminate_backend(int)': signal('terminate'),
  'pg_terminate_backend(int, int8)': signal('terminate'),
}

/** Returns a statement that replaces a function by its own rows, with virtual times and ids. `rest` follows the call of the original. */
const withVirtualRows = (name: string, time: string, rest = '()'): string => `
  SELECT pg_catalog.seedbed_replace(f.oid, 'sql', format($rows$SELECT %s FROM pg_catalog.seedbed_${name}${rest}$rows$, (
    SELECT string_agg(CASE
      WHEN name = 'pid' THEN 'seen'
      WHEN name = 'system_identifier' THEN '7000000000000000000'
      WHEN type = 'timestamptz'::regtype THEN format($time$CASE WHEN %I IS NOT NULL THEN ${time} END$time$, name)
      ELSE quote_ident(name) END, ', ' ORDER BY n)
    FROM unnest(proargnames, proallargtypes, proargmodes) WITH ORDINALITY columns (name, type, mode, n) WHERE mode = 'o')))
  FROM pg_proc f WHERE proname = '${name}'`

const OF_BACKEND = timeIn(`'seedbed/' || seen`)

/**
 * The built-in functions that show the real machine: its files, its memory, the times of its commits, and the statistics of the whole server, which are
 * updated by the real clock. Those of tables are 0, because `track_counts` is off.
 */
const REFUSED = new RegExp(
  `^pg_(${[
    'read_(binary_)?file|stat_file|ls_|config$|current_logfile|show_all_file_settings|hba_file_rules|ident_file_mappings',
    'get_(backend_memory|shmem|aios|loaded_modules)|log_backend_memory|control_(checkpoint|recovery)',
    'xact_commit_timestamp|backup_start_time|last_committed_xact|isolation_test|safe_snapshot|available_wal_summ|wal_summary|get_wal_summarizer',
    'stat_get_(db_(?!numbackends)|backend_|bgwriter|buf_|checkpoint|archiver|wal$|io$|slru|recovery_prefetch|snapshot_timestamp)',
  ].join('|')})`,
)

/** Statements for a new server. They need the setting `allow_system_table_mods`. */
export const machine: readonly string[] = [
  // A function may call one that a later statement creates.
  'SET check_function_bodies = off',
  ...tools,
  ticks,
  dynamicSql,
  created('seedbed_limit(text) RETURNS text STABLE', { body: LIMIT }),
  `DO $do$ BEGIN ${replacing('SELECT * FROM pg_proc WHERE oid < 16384', { ...ofClock, ...ofRandomness, ...ofProcesses }, REFUSED)} END $do$`,
  `ALTER FUNCTION pg_catalog.seedbed_pg_read_file(text) STABLE`,
  `GRANT EXECUTE ON FUNCTION pg_catalog.seedbed_pg_read_file(text) TO PUBLIC`,
  withVirtualRows('pg_lock_status', OF_BACKEND, `() JOIN ${BACKENDS} ON real = pid ORDER BY seen`),
  withVirtualRows(
    'pg_stat_get_activity',
    OF_BACKEND,
    `(NULL) JOIN ${BACKENDS} ON real = pid WHERE $1 IS NULL OR seen = $1 ORDER BY seen`,
  ),
  withVirtualRows(
    'pg_stat_get_progress_info',
    OF_BACKEND,
    `($1) JOIN ${BACKENDS} ON real = pid ORDER BY seen`,
  ),
  ...['pg_cursor', 'pg_prepared_statement'].map((name) => withVirtualRows(name, TRANSACTION)),
  ...['pg_prepared_xact', 'pg_control_system'].map((name) => withVirtualRows(name, START)),
  // Views still call the originals.
  `DO $do$ DECLARE view record; BEGIN
    FOR view IN SELECT * FROM pg_views WHERE schemaname = 'pg_catalog' AND definition ~ 'seedbed_' ORDER BY viewname LOOP
      EXECUTE format('CREATE OR REPLACE VIEW pg_catalog.%I AS %s', view.viewname, replace(view.definition, 'seedbed_', ''));
    END LOOP;
  END $do$`,
  ...keywords,
  ...words,
  ...extensions,
  // Schemas name the locale of the usual container. A server without ICU has none of these.
  `DO $do$ BEGIN
    CREATE COLLATION IF NOT EXISTS pg_catalog."en_US.utf8" FROM "en-US-x-icu";
    CREATE COLLATION IF NOT EXISTS pg_catalog."en_US" FROM "en-US-x-icu";
  EXCEPTION WHEN undefined_object THEN NULL; END $do$`,
]
