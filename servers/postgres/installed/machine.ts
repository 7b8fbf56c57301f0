import { ownSettings } from './translate.js'

/** The clocks and the random numbers of the node. */
export interface Machine {
  /** The wall clock, ms since 1970. */
  now(): number
  /** The monotonic clock, ms. */
  uptime(): number
  random(): number
}

/**
 * PostgreSQL functions that read the clock, the random source or the process id of the real machine, and their replacements. The gate writes the virtual
 * time into files of the data folder: `seedbed/clock` for now, and one file for each connection with the start of its transaction. Each contains the date
 * and the node's uptime in seconds.
 */
const read = (file: string): string =>
  `pg_catalog.split_part(pg_catalog.pg_read_file(${file}), ' ', 1)::timestamptz`
const CLOCK = read(`'seedbed/clock'`)
const CONNECTION = `pg_catalog.seedbed_current_setting('seedbed.connection')`
const TRANSACTION = read(`'seedbed/' || ${CONNECTION}`)
const UPTIME = `pg_catalog.split_part(pg_catalog.pg_read_file('seedbed/clock'), ' ', 2)::float8`

/** The key of the advisory lock that the gate holds. A backend that sleeps waits for it. */
export const SLEEP_LOCK = 1_397_050_692

/** Messages by which a backend asks the gate for something. */
export const SLEEPS = 'seedbed: sleeps '
export const SIGNALS = 'seedbed: signals '

interface Replacement {
  readonly returns: string
  readonly body: string
  /** Default: the types of the signature. */
  readonly parameters?: string
  readonly volatile?: true
  readonly language?: 'sql' | 'plpgsql'
}

const uuid = (version: number, bytes: string): string => `
  SELECT pg_catalog.encode(pg_catalog.set_byte(pg_catalog.set_byte(h, 6, pg_catalog.get_byte(h, 6) & 15 | ${version << 4}),
    8, pg_catalog.get_byte(h, 8) & 63 | 128), 'hex')::uuid FROM (SELECT ${bytes} AS h) bytes`
const CHANCE = `pg_catalog.decode(pg_catalog.md5(pg_catalog.random()::text || pg_catalog.random()::text), 'hex')`
const MILLIS = `pg_catalog.int8send((extract(epoch FROM ${CLOCK}) * 1000)::int8)`

const signal = (how: string): Replacement => ({
  returns: 'boolean',
  body: `BEGIN RAISE LOG '${SIGNALS}${how} %', $1; RETURN true; END`,
  volatile: true,
  language: 'plpgsql',
})
const random4: Replacement = { returns: 'uuid', body: uuid(4, CHANCE), volatile: true }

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
const BACKENDS = `(SELECT key::int AS real, value::int AS seen FROM pg_catalog.json_each_text(pg_catalog.pg_read_file('seedbed/${PIDS}')::json)) backends`

/** Returns a statement that replaces a view of processes by one with only the backends of clients, their ids, and virtual times. */
const ofBackends = (view: string): string => `DO $do$ BEGIN
  ALTER VIEW pg_catalog.${view} RENAME TO seedbed_${view};
  EXECUTE pg_catalog.format($view$CREATE VIEW pg_catalog.${view} AS
    SELECT %s FROM pg_catalog.seedbed_${view} JOIN ${BACKENDS} ON real = pid ORDER BY seen$view$, (
      SELECT pg_catalog.string_agg(CASE
        WHEN attname = 'pid' THEN 'seen'
        WHEN atttypid = 'timestamptz'::regtype THEN pg_catalog.format($time$CASE WHEN %I IS NOT NULL THEN ${read(`'seedbed/' || seen`)} END$time$, attname)
        ELSE pg_catalog.quote_ident(attname) END || ' AS ' || pg_catalog.quote_ident(attname), ', ' ORDER BY attnum)
      FROM pg_catalog.pg_attribute WHERE attrelid = 'pg_catalog.seedbed_${view}'::regclass AND attnum > 0));
  GRANT SELECT ON pg_catalog.${view} TO PUBLIC;
END $do$`

/** By signature. A replacement applies only if the version of PostgreSQL has the function. */
const replacements: Readonly<Record<string, Replacement>> = {
  'current_setting(text)': { returns: 'text', body: shown(`pg_catalog.seedbed_current_setting(${SETTING})`) },
  'current_setting(text, bool)': {
    returns: 'text',
    body: shown(`pg_catalog.seedbed_current_setting(${SETTING}, $2)`),
  },
  'set_config(text, text, bool)': {
    returns: 'text',
    body: `SELECT pg_catalog.seedbed_set_config(${SETTING}, $2, $3)`,
    volatile: true,
  },
  'now()': { returns: 'timestamptz', body: `SELECT ${TRANSACTION}` },
  'transaction_timestamp()': { returns: 'timestamptz', body: `SELECT ${TRANSACTION}` },
  'statement_timestamp()': { returns: 'timestamptz', body: `SELECT ${CLOCK}` },
  'clock_timestamp()': { returns: 'timestamptz', body: `SELECT ${CLOCK}`, volatile: true },
  'timeofday()': {
    returns: 'text',
    body: `SELECT pg_catalog.to_char(${CLOCK}, 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`,
    volatile: true,
  },
  'age(timestamptz)': {
    returns: 'interval',
    body: `SELECT pg_catalog.age((${TRANSACTION})::date::timestamptz, $1)`,
  },
  'age(timestamp)': {
    returns: 'interval',
    body: `SELECT pg_catalog.age((${TRANSACTION})::date::timestamp, $1)`,
  },
  'pg_postmaster_start_time()': { returns: 'timestamptz', body: `SELECT ${read(`'seedbed/start'`)}` },
  'pg_conf_load_time()': { returns: 'timestamptz', body: `SELECT ${read(`'seedbed/start'`)}` },
  'pg_backend_pid()': {
    returns: 'int',
    body: `SELECT ${CONNECTION}::int`,
  },
  'pg_blocking_pids(int)': {
    returns: 'int[]',
    body: `SELECT ARRAY(SELECT seen FROM ${BACKENDS}
      WHERE real = ANY (pg_catalog.seedbed_pg_blocking_pids((SELECT real FROM ${BACKENDS} WHERE seen = $1))) ORDER BY seen)`,
    volatile: true,
  },
  'pg_cancel_backend(int)': signal('cancel'),
  'pg_terminate_backend(int)': signal('terminate'),
  'pg_terminate_backend(int, int8)': { ...signal('terminate'), parameters: 'int, int8 DEFAULT 0' },
  'gen_random_uuid()': random4,
  'uuidv4()': random4,
  'uuidv7()': {
    returns: 'uuid',
    body: uuid(7, `pg_catalog.substr(${MILLIS}, 3) || pg_catalog.substr(${CHANCE}, 7)`),
    volatile: true,
  },
  // A backend that sleeps waits for a lock. At the right time the gate cancels the statement, and the function returns.
  'pg_sleep(float8)': {
    returns: 'void',
    language: 'plpgsql',
    volatile: true,
    body: `DECLARE until float8 := ${UPTIME} + $1;
      BEGIN
        IF $1 <= 0 THEN RETURN; END IF;
        RAISE LOG '${SLEEPS}%', $1;
        PERFORM pg_catalog.pg_advisory_lock_shared(${SLEEP_LOCK});
      EXCEPTION WHEN query_canceled THEN
        IF ${UPTIME} < until - 0.0005 THEN RAISE; END IF;
      END`,
  },
  'pg_sleep_for(interval)': {
    returns: 'void',
    body: 'SELECT pg_catalog.pg_sleep(extract(epoch FROM $1)::float8)',
    volatile: true,
  },
  'pg_sleep_until(timestamptz)': {
    returns: 'void',
    body: `SELECT pg_catalog.pg_sleep(extract(epoch FROM $1 - ${CLOCK})::float8)`,
    volatile: true,
  },
}

/** The keywords that read the clock, with the type of their value. `translated` turns each into a call of a function with its name. */
const keywords: Readonly<Record<string, string>> = {
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_time: 'timetz',
  localtime: 'time',
  current_date: 'date',
}

/** Functions of extensions that use real randomness or the real clock. They are replaced if the schema has created the extension. */
const ofExtensions: Readonly<Record<string, Replacement>> = {
  'gen_random_bytes(int)': {
    returns: 'bytea',
    body: `SELECT pg_catalog.substr(pg_catalog.decode(pg_catalog.string_agg(pg_catalog.md5(pg_catalog.random()::text || n), ''), 'hex'), 1, $1)
      FROM pg_catalog.generate_series(0, $1 / 16) n`,
    volatile: true,
  },
  'gen_random_uuid()': random4,
  'uuid_generate_v4()': random4,
  'uuid_generate_v1()': random4,
  'uuid_generate_v1mc()': random4,
}

const definition = (name: string, { returns, body, volatile, language = 'sql' }: Replacement): string =>
  `FUNCTION ${name} RETURNS ${returns} LANGUAGE ${language} ${volatile ? 'VOLATILE' : 'STABLE'} AS $seedbed$${body}$seedbed$`

/** Statements for a new server. They need the setting `allow_system_table_mods`. */
export const machine: readonly string[] = [
  `ALTER FUNCTION pg_catalog.pg_read_file(text) STABLE`,
  `GRANT EXECUTE ON FUNCTION pg_catalog.pg_read_file(text) TO PUBLIC`,
  `CREATE ${definition('pg_catalog.seedbed_limit(text)', { returns: 'text', body: LIMIT })}`,
  ...['pg_locks', 'pg_stat_activity'].map(ofBackends),
  ...Object.entries(replacements).map(([signature, replacement]) => {
    const [, name, given] = /^(\w+)\((.*)\)$/.exec(signature)!
    return `DO $do$ BEGIN
      IF pg_catalog.to_regprocedure('pg_catalog.${signature}') IS NOT NULL THEN
        ALTER FUNCTION pg_catalog.${name}(${given}) RENAME TO seedbed_${name};
        CREATE ${definition(`pg_catalog.${name}(${replacement.parameters ?? given})`, replacement)};
      END IF;
    END $do$`
  }),
  ...Object.entries(keywords).flatMap(([name, type]) => {
    const value = `(${TRANSACTION})::${type}`
    const plain = `CREATE ${definition(`pg_catalog."${name}"()`, { returns: type, body: `SELECT ${value}` })}`
    if (type === 'date') return [plain]
    const rounded = `DECLARE result ${type}; BEGIN
      EXECUTE pg_catalog.format('SELECT %L::${type}(%s)', ${value}, $1) INTO result; RETURN result; END`
    return [
      plain,
      `CREATE ${definition(`pg_catalog."${name}"(int)`, { returns: type, body: rounded, language: 'plpgsql' })}`,
    ]
  }),
]

/** Statements that run after the schema. */
export const extensions: readonly string[] = Object.entries(ofExtensions).map(
  ([signature, replacement]) => `DO $do$ DECLARE own regproc; BEGIN
    FOR own IN SELECT p.oid FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_depend d ON d.objid = p.oid AND d.deptype = 'e'
      WHERE p.proname || '(' || pg_catalog.replace(pg_catalog.oidvectortypes(p.proargtypes), 'integer', 'int') || ')' = '${signature}'
    LOOP
      EXECUTE pg_catalog.replace($sql$CREATE OR REPLACE ${definition(`:own(${/\((.*)\)/.exec(signature)![1]})`, replacement)}$sql$, ':own', own::text);
    END LOOP;
  END $do$`,
)

/** Statements that make the server replace the functions of an extension as soon as a set-up step creates it. */
export const watchExtensions = `
  CREATE FUNCTION pg_catalog.seedbed_extensions() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER
    AS $watch$ BEGIN ${extensions.map((statement) => `EXECUTE $one$${statement}$one$;`).join('\n')} END $watch$;
  CREATE EVENT TRIGGER seedbed_extensions ON ddl_command_end WHEN TAG IN ('CREATE EXTENSION')
    EXECUTE FUNCTION pg_catalog.seedbed_extensions()`
