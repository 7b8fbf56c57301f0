import { TRANSACTION } from './clock.js'
import { CHANCE, TICKS, uuid, uuid4, uuid7 } from './randomness.js'
import { created, type Replacement, type Replacements, replacing } from './replacement.js'

const LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'

/** Returns the replacement for `gen_salt`. It keeps the algorithm and the rounds of a real salt, and replaces the rest. */
const salt = (values: string): Replacement => ({
  body: String.raw`SELECT head || left(translate(encode(${CHANCE}, 'base64'), '${LETTERS}+/', './${LETTERS}'), length(salt) - length(head))
    FROM pg_catalog.seedbed_gen_salt(${values}) salt, substring(salt, '^(?:.*[$]|_....)?') head`,
})

/** The intervals of 100 ns between the years 1582 and 1970. */
const GREGORIAN = '122192928000000000'

/** A UUID of version 1, with a random node as in `uuid_generate_v1mc`. */
const uuid1: Replacement = {
  body: uuid(
    1,
    `(SELECT substr(b, 5, 4) || substr(b, 3, 2) || substr(b, 1, 2) FROM ${TICKS} t, int8send((t >> 12) * 10000 + (t & 4095) + ${GREGORIAN}) b)
      || substr(${CHANCE}, 9)`,
  ),
}

/** Creates the functions that write a message of OpenPGP with a password (RFC 4880, sections 3.7, 4.2, 5.3, 5.9 and 5.13). */
const pgp: readonly string[] = [
  created('seedbed_packet(tag int, body bytea) RETURNS bytea', {
    body: String.raw`SELECT set_byte('\x00', 0, 192 + tag) || CASE WHEN n < 192 THEN substr(int4send(n), 4)
      WHEN n < 8384 THEN substr(int4send(n - 192 + (192 << 8)), 3) ELSE '\xff' || int4send(n) END || body FROM length(body) n`,
  }),
  created('seedbed_pgp(kind bytea, content bytea, password text) RETURNS bytea', {
    language: 'plpgsql',
    body: String.raw`DECLARE
      salt bytea := substr(${CHANCE}, 9);
      source text := encode(salt || textsend(password), 'hex');
      key bytea := substr(pg_catalog.seedbed_digest(decode(rpad(source, greatest(2 * 65536, length(source)), source), 'hex'), 'sha1'), 1, 16);
      plain bytea := ${CHANCE};
      stream bytea;
    BEGIN
      plain := plain || substr(plain, 15) || pg_catalog.seedbed_packet(11, kind || '\x0000000000'::bytea || content) || '\xd314'::bytea;
      plain := plain || pg_catalog.seedbed_digest(plain, 'sha1');
      -- The key stream of the mode CFB equals the result of the mode CBC for a block of zeros and the text.
      stream := substr(pg_catalog.seedbed_encrypt(decode(repeat('00', 16), 'hex') || plain, key, 'aes-cbc'), 1, length(plain));
      RETURN pg_catalog.seedbed_packet(3, '\x04070302'::bytea || salt || '\x60'::bytea) || pg_catalog.seedbed_packet(18,
        '\x01'::bytea || substr(varbit_send(('x' || encode(plain, 'hex'))::varbit # ('x' || encode(stream, 'hex'))::varbit), 5));
    END`,
  }),
]

/** Returns the replacement for a function that encrypts with a password. The original checks the options. Decryption needs only `convert-crlf` of them. */
function encrypting(name: string, options: string): Replacement {
  const lines = `CASE WHEN ${options} ~ 'convert-crlf *= *1' THEN replace($1, chr(10), chr(13) || chr(10)) ELSE $1 END`
  const content = name.endsWith('bytea') ? `'b', $1` : `'t', textsend(${lines})`
  return {
    body: `SELECT pg_catalog.seedbed_${name}($1, $2, ${options}); SELECT pg_catalog.seedbed_pgp(${content}, $2)`,
  }
}

/** The functions of extensions that use real randomness or the real clock. */
const replacements: Replacements = {
  'gen_random_bytes(int)': {
    body: `SELECT pg_catalog.seedbed_gen_random_bytes($1);
      SELECT substr(string_agg(${CHANCE}, ''), 1, $1) FROM generate_series(0, $1 / 16)`,
  },
  'gen_random_uuid()': uuid4,
  'gen_salt(text)': salt('$1'),
  'gen_salt(text, int)': salt('$1, $2'),
  'pgp_sym_encrypt(text, text)': encrypting('pgp_sym_encrypt', `''`),
  'pgp_sym_encrypt(text, text, text)': encrypting('pgp_sym_encrypt', '$3'),
  'pgp_sym_encrypt_bytea(bytea, text)': encrypting('pgp_sym_encrypt_bytea', `''`),
  'pgp_sym_encrypt_bytea(bytea, text, text)': encrypting('pgp_sym_encrypt_bytea', '$3'),
  'uuid_generate_v1()': uuid1,
  'uuid_generate_v1mc()': uuid1,
  'uuid_generate_v4()': uuid4,
  'uuid_generate_v7()': uuid7(),
  // The transform of Box and Muller.
  'normal_rand(int, float8, float8)': {
    body: 'SELECT $2 + $3 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random()) FROM pg_catalog.seedbed_normal_rand($1, $2, $3)',
  },
  'moddatetime()': {
    language: 'plpgsql',
    body: `BEGIN
      IF NOT to_jsonb(NEW) ? TG_ARGV[0] THEN RAISE triggered_action_exception USING MESSAGE = format('"%s" has no attribute "%s"', TG_TABLE_NAME, TG_ARGV[0]); END IF;
      RETURN jsonb_populate_record(NEW, jsonb_build_object(TG_ARGV[0], ${TRANSACTION}));
    END`,
  },
}

/** The originals that the replacements call. */
const NEEDED = /^(gen_salt|gen_random_bytes|pgp_sym_encrypt(_bytea)?|digest|encrypt|normal_rand)$/

/** The functions of extensions that reach other servers or files, show real times or processes, or need randomness that SQL cannot supply. */
const REFUSED =
  /^(pgp_pub_encrypt|dblink(?!_build|_get_pkey|_current)|(postgres|file)_fdw_validator|pg_file_|pg_logdir_ls|pg_stat_statements|pg_buffercache_|autoprewarm_|pgrowlocks|pg_get_wal_|pg_get_logical_|pg_old_snapshot_)/

/** Selects the functions of extensions that are still written in C. */
const IN_C = `SELECT * FROM pg_proc WHERE prolang = (SELECT oid FROM pg_language WHERE lanname = 'c')
  AND oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')`

/** Statements that make a database replace the functions of each extension as soon as it is created. */
export const extensions: readonly string[] = [
  ...pgp,
  `CREATE FUNCTION pg_catalog.seedbed_extensions() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog AS $watch$ BEGIN
    PERFORM seedbed_copy(oid) FROM (${IN_C} ORDER BY oid) f WHERE proname ~ '${NEEDED.source}';
    ${replacing(IN_C, replacements, REFUSED)}
  END $watch$`,
  `CREATE EVENT TRIGGER seedbed_extensions ON ddl_command_end WHEN TAG IN ('CREATE EXTENSION')
    EXECUTE FUNCTION pg_catalog.seedbed_extensions()`,
  'ALTER EVENT TRIGGER seedbed_extensions ENABLE ALWAYS',
]
