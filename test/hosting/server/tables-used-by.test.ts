import { expect, it } from 'vitest'
import { tablesUsedBy } from 'seedbed/server'
import { footprintOf } from '../../../src/hosting/server/checks/sql/footprint.js'

it.each([
  ['SELECT extract(year FROM born) FROM people', 'people'],
  ['SELECT * FROM shows, seats', 'shows, seats'],
  ["SELECT substring(a FROM b FOR 2), trim(BOTH 'x' FROM c), overlay(a PLACING b FROM c) FROM t", 't'],
  ['SELECT extract(day FROM (SELECT max(at) FROM a)) FROM b WHERE x IS NOT DISTINCT FROM y', 'a, b'],
  ['SELECT * FROM a x, b AS y (c, d), LATERAL (SELECT 1 FROM c, d) z, unnest(x.e) u, f', 'a, b, c, d, f'],
  [
    'SELECT * FROM (a JOIN b USING (x, y)) LEFT JOIN c ON t::timestamp with time zone IN (e, f), d',
    'a, b, c, d',
  ],
  ['SELECT * FROM ROWS FROM (f(), g()) WITH ORDINALITY, (VALUES (x), (y)) v, ONLY a', 'a'],
  ['SELECT t.from, "join" x FROM db."Shop"."a.b ""c""" t, `my`.`Order`, "Shop" . d', 'a.b "c", order, d'],
  ['SELECT 1 FROM a, b ORDER BY x, y FOR NO KEY UPDATE OF a, b SKIP LOCKED', 'a, b'],
  ['SELECT 1 FROM a UNION ALL TABLE b EXCEPT (SELECT 1 FROM conflict, temp)', 'a, b, conflict, temp'],
  ['WITH a AS (SELECT 1 FROM a), b (n) AS MATERIALIZED (SELECT 1 FROM a, c) SELECT * FROM b, s.b', 'a, c, b'],
  ['WITH RECURSIVE t AS (SELECT 1 FROM a UNION SELECT 1 FROM t) SELECT * FROM t', 'a'],
  ['WITH m AS (DELETE FROM a RETURNING x, y) INSERT INTO b (x, y) SELECT * FROM m', 'delete a, insert b'],
  ['INSERT INTO a SELECT * FROM b ON CONFLICT (x) DO UPDATE SET y = 1, z = 2', 'b, insert a'],
  ['INSERT IGNORE INTO a SELECT * FROM b ON DUPLICATE KEY UPDATE y = 1, z = VALUES(z)', 'b, insert a'],
  ['REPLACE INTO a VALUES (replace(x, y, z)); INSERT b SET x = 1, y = 2', 'insert a, insert b'],
  ['DELETE FROM ONLY a x USING b, c WHERE x.n IN (SELECT n FROM d)', 'b, c, d, delete a'],
  ['DELETE a FROM a JOIN b USING (id)', 'b, delete a'],
  ['UPDATE a SET x = 1, y = extract(day FROM z) FROM b, c RETURNING x, y', 'b, c, update a'],
  ['UPDATE LOW_PRIORITY a JOIN b ON a.x = b.x SET a.y = 1, a.z = 2', 'b, update a'],
  [
    'MERGE INTO a USING (SELECT * FROM b) s ON a.x = s.x WHEN MATCHED THEN UPDATE SET y = 1, z = 2 WHEN NOT MATCHED THEN INSERT (x, y) VALUES (1, 2)',
    'b, update a, insert a',
  ],
  ['MERGE INTO a USING b ON true WHEN MATCHED THEN DELETE', 'b, delete a'],
  ["SELECT 'it''s FROM x', E'\\' FROM y', $q$ FROM z $q$ -- FROM u\n FROM /* v /* w */ JOIN w */ a", 'a'],
  ["# FROM x\nSELECT 'it\\'s FROM y' INTO @v FROM a USE INDEX FOR JOIN (i, j), b STRAIGHT_JOIN c", 'a, b, c'],
  [
    'SELECT 1 FROM DUAL; LOCK TABLE a; REVOKE SELECT ON a FROM b; ALTER TABLE a ADD x int REFERENCES b ON UPDATE CASCADE',
    '',
  ],
  [
    'TRUNCATE TABLE a, b; COPY c (x) FROM STDIN; COPY (SELECT 1 FROM d) TO STDOUT',
    'delete a, delete b, insert c, d',
  ],
  ['CREATE TABLE a AS SELECT * FROM b; PREPARE p (int) AS UPDATE c SET x = $1', 'b, update c'],
])('%s uses %s', (sql, tables) => {
  const found = tablesUsedBy(sql).map(({ kind, table }) => (kind === 'read' ? table : `${kind} ${table}`))
  expect(found.join(', ')).toBe(tables)
})

it('takes the constants of each statement from its condition, or from its new rows', () => {
  const sql =
    "UPDATE t1 SET n = 7 -- where 8\n WHERE x2 = $1 AND y = '$1' AND z > 1.5; INSERT INTO b VALUES (3, E'X')"
  expect(tablesUsedBy(sql, ["It's"]).map(({ constants }) => [...constants])).toEqual([
    ["It's", '$1', '1.5'],
    ['3', 'X'],
  ])
})

it.each([
  ['UPDATE a SET m = 1, "n" = ("a"."n" - 1)', true],
  ['UPDATE `a` SET `a`.`n` = `n` + 1', true],
  ['UPDATE a JOIN b ON a.id = b.id SET n = 1 WHERE a.m = b.m', false],
])('%s computes with the present value: %s', (sql, isRelative) => {
  expect(footprintOf(sql).at(-1)).toMatchObject({ isRelative })
})
