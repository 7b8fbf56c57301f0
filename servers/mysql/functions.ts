import path from 'node:path'
import type { Answer } from './answer.js'
import { replacedInCode } from './sql.js'

/** The database that contains the replacements. A call gets it as a prefix, and the names of columns lose it again. */
export const OWN = 'seedbed'

/** A time limit that never ends during a run, in seconds. */
export const NEVER = 2_000_000

/** The intervals of 100 ns between the years 1582 and 1970. */
const GREGORIAN = '122192928000000000'

/** Returns the statements that replace the functions which use the real clock, real randomness or real ids. */
export const functionsFor = (isMariaDb: boolean): string[] => [
  `CREATE DATABASE ${OWN}`,
  // For each real id of a connection, the one that programs see. A table in memory has neither row locks nor snapshots.
  `CREATE TABLE ${OWN}.connections (id bigint PRIMARY KEY, seen bigint) ENGINE = MEMORY`,
  ...[
    `uuid() RETURNS varchar(36) CHARSET ascii NO SQL BEGIN
      DECLARE t char(15) CHARSET ascii;
      SET @seedbed_uuid = GREATEST(IFNULL(CAST(@seedbed_uuid AS UNSIGNED), 0) + 1, CAST(UNIX_TIMESTAMP(NOW(6)) * 10000000 AS UNSIGNED) + ${GREGORIAN});
      SET t = LPAD(HEX(CAST(@seedbed_uuid AS UNSIGNED)), 15, '0');
      RETURN LOWER(CONCAT(RIGHT(t, 8), '-', MID(t, 4, 4), '-1', LEFT(t, 3), '-8000-', LPAD(HEX(CONNECTION_ID()), 12, '0')));
    END`,
    `uuid_short() RETURNS bigint unsigned NO SQL BEGIN
      SET @seedbed_short = GREATEST(IFNULL(CAST(@seedbed_short AS UNSIGNED), 0) + 1024, (1 << 56) + (CAST(UNIX_TIMESTAMP(NOW(6)) * 16384 AS UNSIGNED) << 10));
      RETURN CAST(@seedbed_short AS UNSIGNED) + CONNECTION_ID() % 1024;
    END`,
    `random_bytes(size int) RETURNS varbinary(1024) NO SQL BEGIN
      DECLARE bytes varbinary(1100) DEFAULT '';
      IF size IS NULL OR size < 1 OR size > 1024 THEN RETURN RANDOM_BYTES(size); END IF;
      WHILE LENGTH(bytes) < size DO SET bytes = CONCAT(bytes, UNHEX(SHA2(CONCAT(RAND(), RAND()), 256))); END WHILE;
      RETURN LEFT(bytes, size);
    END`,
    `sleep(seconds double) RETURNS int NO SQL BEGIN
      IF seconds IS NULL OR seconds < 0 THEN RETURN SLEEP(seconds); END IF;
      SET @seedbed_slept = @seedbed_slept + seconds;
      RETURN 0;
    END`,
    `get_lock(name text CHARSET utf8mb4, seconds double) RETURNS int NO SQL BEGIN
      IF @seedbed_expired THEN RETURN GET_LOCK(name, 0); END IF;
      SET @seedbed_limit = IF(seconds < 0, ${NEVER}, seconds);
      RETURN GET_LOCK(name, IF(seconds > 0${isMariaDb ? '' : ' OR seconds < 0'}, ${NEVER}, seconds));
    END`,
    `is_used_lock(name text CHARSET utf8mb4) RETURNS bigint READS SQL DATA
      RETURN (SELECT seen FROM ${OWN}.connections WHERE id = IS_USED_LOCK(name))`,
  ].map((text) => `CREATE FUNCTION ${OWN}.${text.replace(/^\w+/, '`$&`')}`),
]

/** The default of a column cannot call a stored function. */
const UUID = `(INSERT(INSERT(INSERT(INSERT(LEFT(SHA2(CONCAT(RAND(),RAND()),256),32),17,1,'-8'),13,1,'-1'),9,0,'-'),24,0,'-'))`

/** Matches a call, the beginning of a table's definition, or the end of a statement. Tables and indexes may have the name of a function. */
const CALLS =
  /\b(?=[ursgi])(?<![.@$]|\b(?:into|table|exists|references|key|index|function|procedure|call)\s+)(?:uuid(?:_short)?\s*\(\s*\)|(?:random_bytes|sleep|get_lock|is_used_lock)\s*\()|\b(?:create|alter)\s+(?:or\s+replace\s+)?(?:temporary\s+)?table\b|\bselect\b|;/

/** Returns SQL that calls the replacements, their names, and the feature for which it must be refused. */
export function translated(given: string): { sql: string; used: string[]; refused: string | undefined } {
  const used: string[] = []
  let isDefinition = false
  let refused: string | undefined
  const sql = replacedInCode(given, CALLS, (found) => {
    if (!found.includes('(')) {
      isDefinition = /table$/i.test(found)
      return found
    }
    const name = /\w+/.exec(found)![0].toLowerCase()
    used.push(name)
    if (!isDefinition) return `${OWN}.${found}`
    if (name !== 'uuid') refused = `${name.toUpperCase()}() in the definition of a table`
    return UUID
  })
  return { sql, used, refused }
}

const untranslated = (name: string): string => name.replace(/\bseedbed\.(?=\w+\s*\()/g, '')

/** Columns of the catalog that contain the real time, or the state of real files. */
const OF_MACHINE = /^((create|update|check)_time|created|last_altered|modified|data_free)$/i

/**
 * Removes the traces of the replacements and of the real machine from an answer.
 *
 * @param folder - the folder of the server. Its name is random
 */
export function withoutMachine(
  answer: Answer,
  { sql, code }: { sql: string; code: string },
  folder: string,
): void {
  const isOfCatalog = /\binformation_schema\b|^show\b/.test(code)
  if (isOfCatalog || sql.includes(`${OWN}.`))
    answer.edit(untranslated, ({ name, original }) => isOfCatalog && OF_MACHINE.test(original || name))
  if (!/@@|^show\b|_variables\b/.test(code)) return
  const name = path.basename(folder)
  for (const payload of answer.payloads)
    for (let at; (at = payload.indexOf(name)) >= 0;) payload.write('mysql'.padEnd(name.length, '_'), at)
}
