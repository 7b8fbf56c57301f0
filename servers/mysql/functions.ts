import type { Edition } from './installation.js'
import { replacedInCode } from './sql.js'

/** The database that contains the replacements. Tools skip it, because it belongs to the server. */
export const OWN = 'sys'
/** The beginning of their names. A call gets it, and answers lose it again. */
export const PREFIX = `${OWN}.seedbed_`
export const CONNECTIONS = `${PREFIX}connections`

/** A time limit that never ends during a run, in seconds. */
export const NEVER = 2_000_000

/** The intervals of 100 ns between the years 1582 and 1970. */
const GREGORIAN = '122192928000000000'

/** Returns the statements that replace the functions which use the real clock, real randomness or real ids. */
export const functionsFor = ({ isMariaDb, version }: Edition): string[] => [
  `CREATE DATABASE IF NOT EXISTS ${OWN}`,
  // For each real id of a connection, the one that programs see. A table in memory has neither row locks nor snapshots.
  `CREATE TABLE ${CONNECTIONS} (id bigint PRIMARY KEY, seen bigint) ENGINE = MEMORY`,
  ...[
    `uuid() RETURNS ${isMariaDb && !/^10\.[0-6]\./.test(version) ? 'uuid' : 'varchar(36) CHARSET ascii'} NO SQL BEGIN
      DECLARE t char(15) CHARSET ascii;
      SET @seedbed_uuid = GREATEST(CAST(IFNULL(@seedbed_uuid, 0) AS UNSIGNED) + 1, CAST(UNIX_TIMESTAMP(NOW(6)) * 10000000 AS UNSIGNED) + ${GREGORIAN});
      SET t = LPAD(HEX(CAST(@seedbed_uuid AS UNSIGNED)), 15, '0');
      RETURN LOWER(CONCAT(RIGHT(t, 8), '-', MID(t, 4, 4), '-1', LEFT(t, 3), '-8000-', LPAD(HEX(CONNECTION_ID()), 12, '0')));
    END`,
    `uuid_short() RETURNS bigint unsigned NO SQL BEGIN
      SET @seedbed_short = GREATEST(CAST(IFNULL(@seedbed_short, 0) AS UNSIGNED) + 1024, (1 << 56) + (CAST(UNIX_TIMESTAMP(NOW(6)) * 16384 AS UNSIGNED) << 10));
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
      RETURN (SELECT seen FROM ${CONNECTIONS} WHERE id = IS_USED_LOCK(name))`,
  ].map((text) => `CREATE FUNCTION ${PREFIX}${text}`),
]

/** The default of a column cannot call a stored function. MariaDB has the type `UUID` since 10.7. */
const UUID = `(/*M!100700 CAST(*/INSERT(INSERT(INSERT(INSERT(LEFT(SHA2(CONCAT(RAND(),RAND()),256),32),17,1,'-8'),13,1,'-1'),9,0,'-'),24,0,'-')/*M!100700 AS UUID)*/)`

/** Matches white space and comments, which may stand between a function and its parentheses. */
const GAP = String.raw`(?:\s|/\*(?!M?!)(?:[^*]|\*(?!/))*\*/|\*/|(?:#|--\s)[^\n]*\n)*`
/** Matches the names by which MariaDB qualifies its own functions. */
const SCHEMA = '(?:`?(?:mariadb|oracle|maxdb)_schema`?\\s*\\.\\s*)?'
const named = (names: string): string => `${SCHEMA}(?:\`(?:${names})\`|"(?:${names})"|(?:${names}))${GAP}\\(`
/** Matches the words after which a name is that of a table, an index or a stored program. */
const NO_CALL = String.raw`\b(?:into|table|exists|references|key|index|index\s+\S+\s+on|unique|view|function|procedure|call)\s+`

/** Matches a call, the beginning of a table's definition, or the end of a statement. */
const CALLS = new RegExp(
  String.raw`(?=[ursgimo"\x60])(?<![\w.@$]|${NO_CALL})(?:${named('uuid|uuid_short')}${GAP}\)|${named('random_bytes|sleep|get_lock|is_used_lock')})` +
    String.raw`|\b(?:create|alter)\s+(?:or\s+replace\s+)?(?:temporary\s+)?table\b|\bselect\b|;`,
)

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
    const call = found.replace(new RegExp(`^${SCHEMA}[\`"]?(\\w+)[\`"]?`, 'i'), '$1')
    const name = /\w+/.exec(call)![0].toLowerCase()
    // An index names the beginning of a column in this form.
    if (isDefinition && call !== found && !name.startsWith('uuid')) return found
    used.push(name)
    if (!isDefinition) return PREFIX + call
    if (name !== 'uuid') refused = `${name.toUpperCase()}() in the definition of a table`
    return UUID
  })
  return { sql, used, refused }
}

/** Removes the prefixes of the replacements from a text. */
export const untranslated = (text: string): string => text.replaceAll(PREFIX, '')
