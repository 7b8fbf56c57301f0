import { describe, expect, it } from 'vitest'
import { mysql } from 'seedbed/mysql'
import { statementReader, tablesOf } from '../access.js'
import { mysqlMessages } from '../describe.js'
import { statementsIn } from '../script.js'
import { statementOf } from '../statement.js'
import { bytesOf, failure, framed, payloadAt, query, uint32 } from '../wire.js'

describe('a statement', () => {
  it.each([
    ["LOAD DATA INFILE 'a' INTO TABLE t", 'LOAD DATA'],
    ['/* x */ show full processlist', 'SHOW FULL PROCESSLIST'],
    ['CREATE DEFINER=`a`@`b` EVENT e ON SCHEDULE EVERY 1 DAY DO DELETE FROM t', 'EVENT'],
    ['SELECT * FROM `information_schema`.`INNODB_TRX`', 'INFORMATION_SCHEMA.INNODB_TRX'],
    ["SELECT 1; XA START 'a'", 'XA'],
    ['UPDATE t SET v = SLEEP(1)', 'SLEEP() outside of a single SELECT or DO'],
    [
      'SET STATEMENT max_statement_time = 1 FOR SELECT 1',
      'max_statement_time outside of a SET, SELECT or SHOW of its own',
    ],
    ['SET GLOBAL innodb_deadlock_detect = 1', 'SET GLOBAL innodb_deadlock_detect'],
    ['CREATE TABLE t (id bigint DEFAULT UUID_SHORT())', 'UUID_SHORT() in the definition of a table'],
    ['COMMIT RELEASE', 'COMMIT RELEASE'],
    ['SELECT MAX(t.update_time) FROM information_schema.tables t', 'UPDATE_TIME'],
    ['UPDATE t SET v = @@wait_timeout', 'wait_timeout outside of a SET, SELECT or SHOW of its own'],
    ['UPDATE jobs SET max_execution_time = 5 WHERE create_time > 0', undefined],
    ["INSERT INTO sleep (a) VALUES ('LOAD DATA; it\\'s sleep(1)') -- kill", undefined],
    ['SELECT CASE WHEN a THEN `restart` ELSE clone END FROM event', undefined],
    ['SET GLOBAL max_connections = 9, SESSION lock_wait_timeout = 1', undefined],
  ])('%s is refused for: %s', (sql, feature) => expect(statementOf(sql).refused).toBe(feature))

  it('calls replacements, except in strings and names', () => {
    expect(statementOf("SELECT uuid( ), 'uuid()', t.uuid, my_uuid()").sql).toBe(
      "SELECT sys.seedbed_uuid( ), 'uuid()', t.uuid, my_uuid()",
    )
    expect(statementOf('SELECT 1 FROM t FOR UPDATE WAIT 3')).toMatchObject({
      sql: 'SELECT 1 FROM t FOR UPDATE ',
      lockLimit: 3000,
    })
  })

  it.each([
    ['ALTER TABLE t WAIT 2 ADD v int', { sql: 'ALTER TABLE t  ADD v int', lockLimit: 2000 }],
    [
      'CREATE TABLE t (v int) ENGINE = Memory STATS_AUTO_RECALC=1',
      { sql: 'CREATE TABLE t (v int) ENGINE=MyISAM STATS_AUTO_RECALC=DEFAULT' },
    ],
  ])('%s loses what the real machine would decide', (sql, parts) =>
    expect(statementOf(sql)).toMatchObject(parts),
  )

  it.each([
    [
      'SELECT IFNULL(a, 0) FROM `Shop`.`Users` u JOIN b ON 1 LOCK IN SHARE MODE',
      { reads: ['users', 'b'], writes: [] },
    ],
    [
      "INSERT INTO a VALUES ('\\' from b') ON DUPLICATE KEY UPDATE n = VALUES(n)",
      { reads: ['a'], writes: ['a'] },
    ],
    ['REPLACE INTO a VALUES (1)', { reads: ['a'], writes: ['a'] }],
    ['UPDATE a JOIN b USING (id) SET b.n = 1', { reads: ['*'], writes: ['*'] }],
    ['CALL p()', { reads: ['*'], writes: ['*'] }],
    ["SELECT GET_LOCK('a', 1)", { reads: [], writes: [] }],
    ['COMMIT', { reads: [], writes: [], commits: true }],
    ['SET NAMES utf8mb4', undefined],
  ])('%s uses %j', (sql, access) => expect(tablesOf(sql)).toEqual(access))
})

it('splits scripts at their delimiters, but not within a stored program', () => {
  const script = `/*M!999999\\- enable the sandbox mode */\r\n-- a;\r\nSELECT ';';\r\nDELIMITER $$\r\nSELECT 1; SELECT 2$$\r\nDELIMITER ;
    CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN IF 1 THEN SET @a = CASE WHEN 1 THEN 2 END; END IF; END;\n/*!40101 SET @b = 1 */;`
  expect(statementsIn(script).map(({ sql, line }) => `${line} ${sql.slice(0, 18)}`)).toEqual([
    "3 SELECT ';'",
    '5 SELECT 1; SELECT 2',
    '7 CREATE TRIGGER g B',
    '8 /*!40101 SET @b = ',
  ])
})

it('splits and joins a payload of 16 MB', () => {
  const payload = Buffer.alloc(0xff_ffff, 1)
  const bytes = framed([payload], 255)
  expect([...bytes.subarray(-4)]).toEqual([0, 0, 0, 0])
  expect(payloadAt(bytes)!.payload.equals(payload)).toBe(true)
  expect(payloadAt(bytes.subarray(0, -1))).toBeUndefined()
})

it('describes prepared statements with their values, and their answers', () => {
  const text = (payload: Buffer, number: number): string => framed([payload], number).toString('latin1')
  const execute = bytesOf([0x17], uint32(1), [0], uint32(1), [2, 1, 253, 0, 6, 0], "\x04it's")
  const requests = [
    text(bytesOf(uint32(0), Buffer.alloc(28), 'ann\0\0'), 1),
    ...[bytesOf([0x16], "UPDATE t SET a = ?, b = '?', c = ?"), execute, query('COMMIT')].map((one) =>
      text(one, 0),
    ),
  ]
  const ok = bytesOf([0, 1, 0, 2, 0, 0, 0])
  const answers = [
    text(bytesOf([10]), 0),
    text(ok, 2),
    text(bytesOf([0], uint32(1), Buffer.alloc(7)), 1),
    text(ok, 1),
    text(failure(1213, '40001', 'Deadlock'), 1),
  ]
  const read = (bytes: string[], fromClient: boolean): string[] =>
    mysqlMessages.read(bytes.join(''), fromClient, () => requests.join('')).flatMap((one) => one.text || [])
  const update = "UPDATE t SET a = 'it''s', b = '?', c = NULL"
  expect(read(requests, true)).toEqual([update, 'COMMIT'])
  expect(read(answers, false)).toEqual(['OK, 1 row', 'error 1213: Deadlock'])
  const reader = statementReader()
  expect(requests.map((one) => reader(one)!.statement?.text)).toEqual([
    undefined,
    undefined,
    update,
    'COMMIT',
  ])
})

it.each([
  [
    { settings: { 'skip-networking': 0 } },
    'mysql.settings.skip-networking: a simulation cannot change this setting',
  ],
  [{ settings: { sql_mode: null as never } }, 'mysql.settings.sql_mode: found null'],
  [{ database: 'mysql' }, 'mysql.database: "mysql" is not a name'],
  [
    { server: 3 },
    process.platform === 'linux' ? 'mysql.server: no MariaDB or MySQL 3 was found' : 'expected Linux',
  ],
])('refuses the options %j', (options, message) => expect(() => mysql(options)).toThrow(message))
