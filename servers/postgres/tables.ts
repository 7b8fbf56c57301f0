import type { DataRow } from 'seedbed/server'
import type { DataEdit } from '../../src/hosting/server/server-data.js'
import type { SqlRow } from '../common/sql-check.js'
import { columnsSql, editSql } from './edits.js'
import { literal } from './protocol.js'

/** Runs SQL in one database, as a superuser. */
export type RunSql = (sql: string) => readonly SqlRow[]

/** The rows of a table in their physical order. */
export interface Content {
  /** Each row in PostgreSQL's text format, which loses nothing. */
  readonly texts: readonly string[]
  readonly rows: readonly DataRow[]
}

const EMPTY: Content = { texts: [], rows: [] }

/** A table is compacted after restores have deleted this many rows more than it has, because autovacuum is off. */
const MOST_DEAD = 2000

/** Settings under which the text of a value is exact, and neither triggers nor foreign keys act. */
const BEGIN = `BEGIN ISOLATION LEVEL READ COMMITTED READ WRITE; SET LOCAL SESSION AUTHORIZATION DEFAULT; SET LOCAL ROLE NONE;
  SET LOCAL session_replication_role = replica; SET LOCAL TimeZone = 'UTC'; SET LOCAL DateStyle = 'ISO'; SET LOCAL IntervalStyle = postgres;
  SET LOCAL extra_float_digits = 3; SET LOCAL bytea_output = hex; SET LOCAL client_encoding = 'UTF8'`

/** Each statement that may change a table adds a row to `seedbed_changed`. So cascades and triggers are seen, and open transactions are not. */
const CHANGES = `SET LOCAL allow_system_table_mods = on;
  CREATE UNLOGGED TABLE IF NOT EXISTS pg_catalog.seedbed_changed (id oid);
  CREATE OR REPLACE FUNCTION pg_catalog.seedbed_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
    AS 'BEGIN INSERT INTO pg_catalog.seedbed_changed VALUES (TG_RELID); RETURN NULL; END'`

/** Selects the relations `c` that programs have created. PostgreSQL numbers them from 16384. */
const OF_PROGRAMS = `c.oid >= 16384 AND c.relpersistence <> 't' AND c.relnamespace <> 11`

/** Returns a value that changes when a table is created, dropped, renamed or extended, and the tables that were written. */
const NEWS = `WITH gone AS (DELETE FROM pg_catalog.seedbed_changed RETURNING id)
  SELECT (SELECT string_agg(DISTINCT id::text, ' ') FROM gone) AS changed,
    (SELECT sum(c.oid::int8 * (c.relnatts + 1) + hashname(c.relname)) FROM pg_catalog.pg_class c WHERE ${OF_PROGRAMS} AND c.relkind IN ('r', 'p')) AS shape`

const CATALOG = `SELECT c.oid AS id, CASE n.nspname WHEN 'public' THEN '' ELSE n.nspname || '.' END || c.relname AS name,
    format('%I.%I', n.nspname, c.relname) AS quoted, c.relkind AS kind, c.relispartition AS "isPartition",
    (SELECT string_agg(inhparent::text, ' ') FROM pg_catalog.pg_inherits WHERE inhrelid = c.oid) AS parents,
    (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_catalog.pg_attribute
      WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '') AS columns,
    (SELECT json_object_agg(quote_ident(tgname), tgenabled ORDER BY tgname) FROM pg_catalog.pg_trigger
      WHERE tgrelid = c.oid AND tgenabled IN ('A', 'R')) AS triggers
  FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
  WHERE ${OF_PROGRAMS} AND c.relkind IN ('r', 'p')
    AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
  ORDER BY 2`

/** The ascending sequences, except those of `smallint` columns. */
const SEQUENCES = `SELECT c.oid AS id, s.seqmax AS most, coalesce(pg_sequence_last_value(c.oid), s.seqstart) AS last
  FROM pg_catalog.pg_sequence s JOIN pg_catalog.pg_class c ON c.oid = s.seqrelid
  WHERE ${OF_PROGRAMS} AND s.seqincrement > 0 AND NOT EXISTS (
    SELECT FROM pg_catalog.pg_depend d JOIN pg_catalog.pg_attribute a ON a.attrelid = d.refobjid AND a.attnum = d.refobjsubid
    WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid AND a.atttypid = 'int2'::regtype)
  ORDER BY c.oid`

/** The number of ids that each sequence has to itself. */
const RANGE = 100_000

const TRIGGER = 'seedbed_change'

/** A table, with its partitions if it has any. */
class Table {
  content = EMPTY
  /** The `ctid` of each row. */
  places: readonly string[] = []
  /** The number of rows that restores have deleted since it was compacted. */
  dead = 0
  /** Statements that switch off the triggers which would fire in a restore, and on again. */
  readonly triggers: { readonly off: string; readonly on: string }[] = []
  readonly quoted: string
  private readonly isPartitioned: boolean
  private readonly columns: string

  constructor({ quoted, kind, columns }: SqlRow) {
    this.quoted = quoted!
    this.isPartitioned = kind === 'p'
    this.columns = columns ?? ''
  }

  /** Its name without the tables that inherit from it. */
  get own(): string {
    return this.isPartitioned ? this.quoted : `ONLY ${this.quoted}`
  }

  /** Returns how many of the first rows can stay when it gets this content. */
  keptFor({ texts }: Content): number {
    if (this.isPartitioned) return 0
    const first = this.content.texts.findIndex((text, i) => text !== texts[i])
    return first < 0 ? this.content.texts.length : first
  }

  /** Returns the statements that delete its rows from a position on, and append others. */
  replacing(kept: number, texts: readonly string[]): string[] {
    const { quoted, columns, places, triggers } = this
    const statements = triggers.map(({ off }) => off)
    if (kept < places.length)
      statements.push(`DELETE FROM ${this.own}${kept > 0 ? ` WHERE ctid >= '${places[kept]}'` : ''}`)
    if (texts.length > 0)
      statements.push(`INSERT INTO ${quoted} ${columns && `(${columns})`} OVERRIDING SYSTEM VALUE
        SELECT ${columns} FROM unnest(ARRAY[${texts.map(literal).join()}]::${quoted}[])`)
    return [...statements, ...triggers.map(({ on }) => on)]
  }

  /** Takes its current rows. It keeps the objects of the rows that it knows, and prefers those of `wanted`. */
  take(found: readonly SqlRow[], wanted: Content | undefined): void {
    const texts = found.map(({ text }) => text!)
    this.places = found.map(({ place }) => place!)
    const same = [wanted, this.content].find(
      (one) => one?.texts.length === texts.length && one.texts.every((text, i) => text === texts[i]),
    )
    const { content } = this
    const known = new Map(same ? [] : content.texts.map((text, i) => [text, content.rows[i]]))
    this.content = same ?? { texts, rows: found.map(({ text, json }) => known.get(text!) ?? rowOf(json!)) }
  }
}

/** Reads and restores the tables of one database. It reads only those that were written. */
export class Tables {
  private tables = new Map<string, Table>()
  /** The tables that a statement on a relation may change, by its oid. */
  private affected = new Map<string, Set<Table>>()
  private shape: string | null | undefined
  private readonly changed = new Set<Table>()

  constructor(private readonly run: RunSql) {}

  /** The tables by name, as of the last `refresh` or `restore`. */
  get contents(): [string, Content][] {
    return Array.from(this.tables, ([name, { content }]) => [name, content])
  }

  get columns(): readonly SqlRow[] {
    return this.transaction([columnsSql(OF_PROGRAMS)])
  }

  /** @throws Error if a constraint refuses it */
  edit(edit: DataEdit): void {
    this.transaction([
      'SET LOCAL session_replication_role = origin',
      editSql(this.tables.get(edit.table)!.quoted, edit),
    ])
  }

  /** Moves each sequence that is large enough to a range of its own. Returns the beginning of the next free range. */
  moveSequences(firstId: number): number {
    const moves: string[] = []
    for (const { id, most, last } of this.transaction([SEQUENCES])) {
      const from = firstId + moves.length * RANGE
      if (Number(last) < from && Number(most) >= from + RANGE) moves.push(`SELECT setval(${id}, ${from})`)
    }
    this.transaction(moves)
    return firstId + moves.length * RANGE
  }

  /** Reads what has been committed since the last call. */
  refresh(): void {
    const [{ changed, shape }] = this.transaction(this.shape === undefined ? [CHANGES, NEWS] : [NEWS])
    for (const id of changed?.split(' ') ?? []) this.affected.get(id)?.forEach((one) => this.changed.add(one))
    if (shape !== this.shape) this.readCatalog()
    this.shape = shape
    if (this.changed.size > 0) this.read([...this.changed], [])
    this.changed.clear()
  }

  /** Gives each table its saved rows, in their physical order: queries without `ORDER BY` show it. Call `refresh` before. */
  restore(savedOf: (name: string) => Content | undefined): void {
    const wanted = new Map<Table, Content>()
    for (const [name, table] of this.tables) {
      const content = savedOf(name) ?? EMPTY
      if (content !== table.content) wanted.set(table, content)
    }
    if (wanted.size === 0) return
    this.write(wanted)
    for (const [table, content] of wanted) {
      // New rows may have filled gaps between older ones. A compacted table has none.
      if (table.content === content && table.dead < MOST_DEAD + content.texts.length) continue
      this.read([table], table.replacing(table.keptFor(content), []))
      this.run(`VACUUM FULL ${table.quoted}`)
      table.dead = 0
      this.read([table], [])
      this.write(new Map([[table, content]]))
    }
  }

  private write(wanted: ReadonlyMap<Table, Content>): void {
    const statements = [...wanted].flatMap(([table, content]) => {
      const kept = table.keptFor(content)
      table.dead += table.places.length - kept
      return table.replacing(kept, content.texts.slice(kept))
    })
    this.read([...wanted.keys()], [...statements, 'DELETE FROM pg_catalog.seedbed_changed'], wanted)
  }

  /** Runs statements, and then reads tables. */
  private read(
    tables: readonly Table[],
    before: readonly string[],
    wanted?: ReadonlyMap<Table, Content>,
  ): void {
    const queries = tables.map(
      ({ own }, n) =>
        `SELECT ${n} AS n, t.ctid AS place, ROW(t.*)::text AS text, to_json(t.*) AS json FROM ${own} t`,
    )
    const found = tables.map((): SqlRow[] => [])
    for (const row of this.transaction([...before, ...queries])) found[Number(row.n)].push(row)
    tables.forEach((table, n) => table.take(found[n], wanted?.get(table)))
  }

  private readCatalog(): void {
    const relations = new Map(this.transaction([CATALOG]).map((one) => [one.id!, one]))
    const parentsOf = (one: SqlRow): SqlRow[] =>
      (one.parents?.split(' ') ?? []).map((id) => relations.get(id)).filter((parent) => parent !== undefined)
    const withAncestors = (one: SqlRow): SqlRow[] => [one, ...parentsOf(one).flatMap(withAncestors)]
    const tables = new Map<string, Table>()
    const affected = new Map(Array.from(relations.keys(), (id) => [id, new Set<Table>()]))
    const watching: string[] = []
    for (const one of relations.values()) if (one.isPartition === 'f') tables.set(one.name!, new Table(one))
    for (const one of relations.values()) {
      const line = withAncestors(one)
      const table = tables.get(line.find(({ isPartition }) => isPartition === 'f')?.name ?? '')
      if (table === undefined) continue
      for (const { id } of line) affected.get(id!)!.add(table)
      const alter = `ALTER TABLE ONLY ${one.quoted}`
      const { [TRIGGER]: isWatched, ...others } = JSON.parse(one.triggers ?? '{}') as Record<string, string>
      for (const [name, when] of Object.entries(others))
        table.triggers.push({
          off: `${alter} DISABLE TRIGGER ${name}`,
          on: `${alter} ENABLE ${when === 'A' ? 'ALWAYS' : 'REPLICA'} TRIGGER ${name}`,
        })
      if (!isWatched)
        watching.push(`DROP TRIGGER IF EXISTS ${TRIGGER} ON ${one.quoted};
          CREATE TRIGGER ${TRIGGER} BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON ${one.quoted} EXECUTE FUNCTION pg_catalog.seedbed_change();
          ${alter} ENABLE ALWAYS TRIGGER ${TRIGGER}`)
    }
    // One transaction can hold only a limited number of locks.
    while (watching.length > 0) this.transaction(watching.splice(0, 200))
    this.changed.clear()
    for (const [name, table] of tables) {
      table.content = this.tables.get(name)?.content ?? EMPTY
      this.changed.add(table)
    }
    this.tables = tables
    this.affected = affected
  }

  private transaction(statements: readonly string[]): readonly SqlRow[] {
    return this.run([BEGIN, ...statements, 'COMMIT'].join(';\n'))
  }
}

/** Parses a row. A number that JavaScript would round becomes a string. */
function rowOf(json: string): DataRow {
  if (!/[\d.]{16}/.test(json)) return JSON.parse(json) as DataRow
  const exact = json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) => {
    const isExact =
      token[0] === '"' ||
      token.length < 16 ||
      String(Number(token)) === token.replace(/(\.\d*[1-9])0+$|\.0+$/, '$1')
    return isExact ? token : `"${token}"`
  })
  return JSON.parse(exact) as DataRow
}
