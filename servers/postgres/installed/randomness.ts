import { CLOCK } from './clock.js'
import { created, type Replacement, type Replacements } from './replacement.js'

/** Returns SQL for a value that a replacement keeps for its connection, or for an empty string. */
const kept = (name: string): string =>
  `coalesce(pg_catalog.seedbed_current_setting('seedbed.${name}', true), '')`

/** SQL for 16 random bytes. The gate seeds `random()` in each connection. */
export const CHANCE = `pg_catalog.decode(pg_catalog.md5(pg_catalog.random()::text || pg_catalog.random()::text || ${kept('salt')}), 'hex')`

/** Returns a query for a UUID that consists of 16 bytes, except for its version and its variant. */
export const uuid = (version: number, bytes: string): string => `
  SELECT pg_catalog.encode(pg_catalog.set_byte(pg_catalog.set_byte(h, 6, pg_catalog.get_byte(h, 6) & 15 | ${version << 4}),
    8, pg_catalog.get_byte(h, 8) & 63 | 128), 'hex')::uuid FROM (SELECT ${bytes} AS h) bytes`

export const uuid4: Replacement = { body: uuid(4, CHANCE) }

/** Returns SQL for the virtual time in steps of 1/4096 ms. The clock stands still during a statement, so each call of a connection adds a step. */
export const TICKS = 'pg_catalog.seedbed_ticks()'

/** Returns the replacement for a UUID of version 7. As in PostgreSQL, the 12 bits after the milliseconds make the values of a connection ascend. */
export function uuid7(shift = `interval '0'`): Replacement {
  const millis = `(t >> 12) + (extract(epoch FROM ${CLOCK} + ${shift} - ${CLOCK}) * 1000)::int8`
  const time = `(SELECT pg_catalog.int8send((${millis}) << 16 | (t & 4095)) FROM ${TICKS} t)`
  return { body: uuid(7, `${time} || pg_catalog.substr(${CHANCE}, 9)`) }
}

export const ticks: string = created('seedbed_ticks() RETURNS int8', {
  body: `SELECT pg_catalog.seedbed_set_config('seedbed.ticks',
    greatest(('0' || ${kept('ticks')})::int8 + 1, (extract(epoch FROM ${CLOCK}) * 1000)::int8 << 12)::text, false)::int8`,
})

/** Returns the replacement that selects `size` random elements of the first dimension of the array `$1`. The original checks the arguments. */
const sample = (original: string, size: string): Replacement => ({
  language: 'plpgsql',
  body: `DECLARE result ALIAS FOR $0; i int; BEGIN
    result := pg_catalog.seedbed_${original};
    IF cardinality(result) = 0 THEN RETURN result; END IF;
    result := '{}';
    FOR i IN SELECT n FROM generate_subscripts($1, 1) n ORDER BY random() LIMIT ${size} LOOP result := array_cat(result, $1[i:i]); END LOOP;
    RETURN result;
  END`,
})

/** The functions whose random numbers do not depend on `setseed`. */
export const ofRandomness: Replacements = {
  'gen_random_uuid()': uuid4,
  'uuidv4()': uuid4,
  'uuidv7()': uuid7(),
  'uuidv7(interval)': uuid7('$1'),
  'array_shuffle(anyarray)': sample('array_shuffle($1)', 'ALL'),
  'array_sample(anyarray, int)': sample('array_sample($1, $2)', '$2'),
  // A program that repeats the values of `random()` must not get the same UUIDs again.
  'setseed(float8)': {
    body: `SELECT pg_catalog.seedbed_set_config('seedbed.salt', pg_catalog.encode(${CHANCE}, 'hex'), false);
      SELECT pg_catalog.seedbed_setseed($1)`,
  },
}
