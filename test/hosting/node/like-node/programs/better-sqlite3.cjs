// Its output was recorded with version 12, because later ones do not run in plain Node 20: npm install --no-save better-sqlite3@12
const { cases, each } = require('./lib/cases.cjs')
const Database = require('better-sqlite3')
const fs = require('node:fs')

process.chdir(require('node:os').tmpdir())
const db = new Database('a.db')
db.exec(`CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE NOT NULL, n CHECK (n IS NOT 13));
  CREATE TABLE child (t REFERENCES t); -- the end`)
const get = (sql, ...given) => db.prepare(sql).get(...given)
const run = (sql, ...given) => db.prepare(sql).run(...given)
const count = (of = db) => of.prepare('SELECT count(*) FROM t').pluck().get()
const pragmas = (of, ...names) => names.map((name) => of.pragma(name, { simple: true }))

void cases({
  statements: () =>
    each({
      insert: () => run('INSERT INTO t (name, n) VALUES (?, ?), (?, ?)', 'a', 1, ['b', 2n]),
      named: () => run('INSERT INTO t (name, n) VALUES (@name, :n + $n + ?)', { name: 'ü\0😀', n: 1.5 }, 1),
      'no change': () => run('CREATE INDEX i ON t (n)'),
      returning: () => get('UPDATE t SET n = n WHERE id = 1 RETURNING *'),
      all: () => db.prepare('SELECT *, typeof(n) FROM t').all(),
      none: () => get('SELECT * FROM t WHERE 0'),
      values: () =>
        get('SELECT ? a, ? b, ? c, ? d, ? e', Buffer.from([0, 255]), Buffer.alloc(0), '', null, NaN),
      large: () => get('SELECT length(?) n', Buffer.alloc(20e6)),
      raw: () => db.prepare('SELECT id, n FROM t').raw().all(),
      'pluck off': () => db.prepare('SELECT id FROM t').pluck().pluck(false).get(),
      expand: () => db.prepare('SELECT id, 1 one FROM t').expand().get(),
      columns: () => db.prepare('SELECT name AS x, 1 FROM t').columns(),
      bound: () => db.prepare('SELECT ? x').bind(5).get(),
      bigint: () =>
        db
          .prepare('SELECT ? x, 1.0 y')
          .safeIntegers()
          .get(2n ** 63n - 1n),
      rounded: () => get('SELECT 9007199254740993 x'),
      fields: () =>
        ['SELECT 1; -- x', 'DELETE FROM t']
          .map((sql) => db.prepare(sql))
          .map((s) => [s.reader, s.readonly, s.source, s.busy]),
      json: () =>
        get(`SELECT '{"a":[1]}' ->> '$.a[0]' x, sqrt(4) y, datetime(0, 'unixepoch', 'localtime') z`),
      'full text': () =>
        db
          .exec(`CREATE VIRTUAL TABLE f USING fts5(x); INSERT INTO f VALUES ('a b')`)
          .prepare(`SELECT * FROM f('b')`)
          .all(),
      defaults: () =>
        pragmas(db, 'foreign_keys', 'page_size', 'cache_size', 'synchronous', 'journal_mode', 'busy_timeout'),
      database: () => [db.name, db.open, db.inTransaction, db.readonly, db.memory],
    }),
  errors: () =>
    each({
      unique: () => run(`INSERT INTO t (name) VALUES ('a')`),
      'not null': () => run('INSERT INTO t (name) VALUES (?)', undefined),
      check: () => run('UPDATE t SET n = 13'),
      'foreign key': () => run('INSERT INTO child VALUES (99)'),
      syntax: () => db.exec('SELEC'),
      'double quotes': () => get('SELECT "x"'),
      empty: () => db.prepare(' -- '),
      two: () => db.prepare('SELECT 1; SELECT 2'),
      few: () => get('SELECT ?, ?', 1),
      many: () => get('SELECT ?', 1, 2),
      'no names': () => get('SELECT @a'),
      'missing name': () => get('SELECT @a', {}),
      boolean: () => get('SELECT ?', true),
      date: () => get('SELECT ?', new Date(0)),
      huge: () => get('SELECT ?', 2n ** 63n),
      'no data': () => get('DELETE FROM child'),
      'bound twice': () => db.prepare('SELECT ?').bind(1).get(1),
      'no file': () => new Database('missing.db', { fileMustExist: true }),
      'read only': () => new Database('a.db', { readonly: true }).exec('DELETE FROM t'),
      'no database': () => (fs.writeFileSync('text', 'x'.repeat(200)), count(new Database('text'))),
      closed: () => new Database().close().prepare('SELECT 1'),
    }),
  iterate: () => {
    const rows = db.prepare('SELECT id FROM t ORDER BY id').iterate()
    return each({
      first: () => rows.next(),
      read: () => count(),
      write: () => run('DELETE FROM t'),
      close: () => db.close(),
      rest: () => [...rows],
      after: () => [rows.next(), rows.return(), run('DELETE FROM child').changes],
    })
  },
  transactions: () => {
    const add = db.transaction((name) => run('INSERT INTO t (name) VALUES (?)', name) && db.inTransaction)
    return each({
      commit: () => [add.immediate('c'), count()],
      rollback: db.transaction(() => add('d') && add('a')),
      count,
    })
  },
  functions: () => {
    db.function('twice', (x) => x + x)
    db.function('kinds', { varargs: true, safeIntegers: true }, (...all) => all.map((x) => typeof x).join())
    db.function('fails', () => JSON.parse('null').x)
    db.function('object', () => ({}))
    db.function('asks', () => count())
    db.aggregate('list', {
      start: () => [],
      step: (all, x) => void all.push(x),
      result: (all) => all.join('+'),
    })
    db.aggregate('total2', { start: 0, step: (sum, x) => sum + x, inverse: (sum, x) => sum - x })
    return each({
      scalar: () => get(`SELECT twice(2) a, twice('x') b, kinds(1, 1.5, x'00', NULL) c`),
      fails: () => get('SELECT fails()'),
      object: () => get('SELECT object()'),
      asks: () => get('SELECT asks()'),
      groups: () => db.prepare('SELECT list(id) FROM t GROUP BY id % 2').pluck().all(),
      'no rows': () => get('SELECT total2(id) x FROM t WHERE 0'),
      window: () => db.prepare('SELECT total2(id) OVER (ORDER BY id ROWS 1 PRECEDING) FROM t').pluck().all(),
      verbose: () => new Database('', { verbose: console.log }).prepare('SELECT ? x').get('a'),
    })
  },
  'two connections': async () => {
    const other = new Database('a.db', { timeout: 1 })
    await each({
      writing: () => db.exec(`BEGIN; INSERT INTO t (name) VALUES ('e')`) && count(other),
      'second writer': () => other.exec('DELETE FROM t'),
      exclusive: () => db.exec('COMMIT; BEGIN EXCLUSIVE') && count(other),
      wal: () => db.exec('COMMIT').pragma('journal_mode = WAL'),
      snapshot: () => [
        count(other.exec('BEGIN')),
        run(`INSERT INTO t (name) VALUES ('f')`).changes,
        count(other),
      ],
      'old snapshot': () => other.exec('DELETE FROM t'),
      'new snapshot': () => count(other.exec('ROLLBACK')),
      synchronous: () => [db, other].map((one) => pragmas(one, 'synchronous')).at(0),
      files: () => [fs.existsSync('a.db-wal'), other.pragma('wal_checkpoint(TRUNCATE)')],
    })
    other.close()
  },
  copies: () =>
    each({
      serialize: () =>
        new Database(new Database().exec('CREATE TABLE t (x); INSERT INTO t VALUES (1)').serialize())
          .prepare('SELECT * FROM t')
          .all(),
      backup: async () => [(await db.backup('b.db')).remainingPages, count(new Database('b.db'))],
      attach: () => db.exec(`ATTACH 'b.db' AS b; VACUUM`) && get('SELECT count(*) n FROM b.t'),
      reopen: () =>
        pragmas(db.close() && new Database('a.db'), 'integrity_check', 'journal_mode', 'synchronous'),
    }),
})
