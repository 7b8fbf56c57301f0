import { expect, it } from 'vitest'
import { withSqlValues } from '../../../src/hosting/server/checks/sql/tokens.js'
import { message, query, tagged } from '../protocol.js'
import { accessOf } from '../../common/sql-access.js'
import { statementReader } from '../statements.js'

it.each([
  [
    'SELECT * FROM a, public.b x JOIN "Shop"."C d" ON f IN (1, 2), LATERAL (SELECT 1 FROM e) y ORDER BY g, h',
    'a,b,Shop.C d,e',
    '',
  ],
  [
    'SELECT "U"."from", count(*) FROM ("Users" AS "U" LEFT JOIN b USING (id)) GROUP BY 1 FOR UPDATE OF "U"',
    'Users,b',
    '',
  ],
  [
    "SELECT extract(year FROM born), x IS DISTINCT FROM y, 'FROM z', n::numeric(5, 2) FROM a -- FROM b",
    'a',
    '',
  ],
  [
    'WITH a AS (SELECT * FROM a), m (n) AS (DELETE FROM b USING c RETURNING 1) INSERT INTO d (x) SELECT * FROM a, m',
    'a,b,c',
    'b,d',
  ],
  [
    'WITH RECURSIVE t AS (SELECT 1 FROM a UNION SELECT 1 FROM t) UPDATE ONLY b SET x = 1, y = 2 FROM t, c',
    'a,b,c',
    'b',
  ],
  [
    'INSERT INTO a AS x (n) VALUES (now()) ON CONFLICT (n) DO UPDATE SET n = 1, m = 2 RETURNING n, m',
    'a',
    'a',
  ],
  ['MERGE INTO a USING b ON a.n = b.n WHEN MATCHED THEN UPDATE SET n = 1, m = 2', 'a,b', 'a'],
  ['UPDATE `shop`.`a` SET n = (SELECT max(n) FROM `b`)', 'shop.a,b', 'shop.a'],
  ['COPY a (n) FROM STDIN', '', 'a'],
  ['TRUNCATE TABLE a, b RESTART IDENTITY', 'a,b', 'a,b'],
  ['SELECT 1 FROM a; DELETE FROM b', 'a,b', 'b'],
  ['SELECT * FROM unnest($1::int[]) AS u(n) JOIN a ON true', 'a', ''],
  ['SELECT book($1)', '*', '*'],
  ['SELECT * FROM shop.take(1)', '*', '*'],
  ['CALL book()', '*', '*'],
  ['SAVEPOINT a', '', ''],
  ['SELECT pg_advisory_xact_lock(1)', '', ''],
])('finds the tables of %s', (sql, reads, writes) => {
  const access = accessOf(sql)
  expect([access?.reads.join(), access?.writes.join()]).toEqual([reads, writes])
})

it.each([
  "SET TIME ZONE 'UTC'; SHOW server_version",
  'SELECT 1+1 AS result',
  'SELECT format_type(oid, 1) FROM pg_catalog.pg_type JOIN information_schema.columns ON true',
  '/* nothing */',
])('takes %s for no statement', (sql) => {
  expect(accessOf(sql)).toBeUndefined()
})

it('fills in parameters outside of strings', () => {
  expect(withSqlValues("SELECT '$1', $1, -- one\n $2, $3", ['$2', null])).toBe("SELECT '$1', '$2', NULL, $3")
})

it('frames a request for encryption, a description, a pipeline and a COPY', () => {
  const bind = (value: string): Buffer[] => [
    tagged('B', `\0s\0\0\0\0\x01\0\0\0\x01${value}\0\0`).bytes,
    tagged('E', '\0\0\0\0\0').bytes,
    message('S'),
  ]
  let bytes = Buffer.concat([
    Buffer.from('0000000804d2162f' + '000000090003000000', 'hex'),
    ...[tagged('P', 's\0DELETE FROM a WHERE n = $1\0\0\0').bytes, tagged('D', 'Ss\0').bytes, message('H')],
    ...bind('1'),
    ...bind('2'),
    ...[query('COPY a FROM STDIN'), tagged('d', '1\n').bytes, message('c')],
  ]).toString('latin1')
  const read = statementReader()
  const texts: (string | undefined)[] = []
  for (let next; (next = read(bytes)); bytes = bytes.slice(next.size)) texts.push(next.statement?.text)
  expect(bytes).toBe('')
  expect(texts).toEqual([
    ...[undefined, undefined, undefined],
    ...["DELETE FROM a WHERE n = '1'", "DELETE FROM a WHERE n = '2'", 'COPY a FROM STDIN'],
    ...[undefined, undefined],
  ])
})
