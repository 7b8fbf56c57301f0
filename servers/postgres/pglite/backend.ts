import { LOCKED } from './catalog.js'
import type { PgliteDatabase } from './database.js'
import { type Effect, EFFECTS, effects, type OwnState, type Session, type Temporary } from './session.js'
import { literal, message, messagesIn, query, textIn, type Answer } from '../protocol.js'

/** Finds assignments of custom settings, whose names contain a dot. */
const CUSTOM = /\bSET\s+(?:SESSION\s+)?(\w+\.\w+)|\bset_config\s*\(\s*'(\w+\.\w+)'/gi

/** The setting with the user of a connection. */
const USER = 'session_authorization'

/** Returns the kinds of connection state that functions created by this script may change. */
function hiddenIn(sql: string): readonly Effect[] {
  if (!/\bCREATE\b[^;]*\b(FUNCTION|PROCEDURE)\b/i.test(sql)) return []
  const bodies = (sql.match(/\$(\w*)\$[^]*?\$\1\$/g) ?? []).join('\n')
  return EFFECTS.filter((effect) =>
    effect === 'sequences' ? /\b(nextval|insert|merge)\b/i.test(bodies) : effects[effect].test(bodies),
  )
}

/** The only backend of the server. Before it serves a connection, it loads the state of that connection. */
export class Backend {
  private served: OwnState | undefined
  /** The backend's current settings. */
  private settings: ReadonlyMap<string, string> = new Map()
  /** The states of all open connections. */
  private readonly all = new Set<OwnState>()
  /** Whether a setting may have been changed whose name could not be read from the SQL. */
  private isDirty = false
  /** The kinds of state that any statement may change, because it may call a function. */
  private readonly hidden: Set<Effect>

  /** @param scripts - the SQL that created the database */
  constructor(
    private readonly database: PgliteDatabase,
    scripts: readonly string[],
  ) {
    this.hidden = new Set(scripts.flatMap(hiddenIn))
  }

  /**
   * Sends messages of a connection to PostgreSQL and returns the answer. Returns undefined if they must wait for a lock of another connection: then they have
   * had no effect and the caller tries them again later.
   */
  ask({ own }: Session, messages: Buffer, rows?: Uint8Array): ReturnType<PgliteDatabase['ask']> | undefined {
    this.serve(own)
    this.note(own, messages)
    const answer = this.database.ask(messages, rows)
    if (answer.inTransaction !== false) return answer
    this.look(own)
    if (answer.error?.code !== LOCKED || endsTransaction(messages)) return answer
    const texts = messagesIn(messages).messages.map(({ type, bytes }) => textIn(type, bytes))
    this.close(texts.flatMap(({ name, sql }) => (name && sql !== undefined ? [name] : [])))
    return undefined
  }

  /** Applies the user and the settings of a new connection. A user that does not exist stands for `postgres`. Returns PostgreSQL's answer. */
  begin({ own, startup }: Session): Answer & { readonly bytes: Uint8Array } {
    this.all.add(own)
    this.serve(own)
    const { user } = startup!
    const isOwn =
      user !== 'postgres' &&
      this.run(`SELECT 1 FROM pg_catalog.pg_roles WHERE rolname = ${literal(user)}`).length > 0
    const settings = [...(isOwn ? [[USER, user] as const] : []), ...startup!.settings]
    const calls = settings.map(([name, value]) => setting(name, value))
    const answer = this.database.ask(query(`SELECT ${calls.join(', ')}`))
    if (answer.error === undefined)
      own.startup = own.settings = this.settings = new Map([...this.settings, ...settings])
    return answer
  }

  /** Removes the state of a closed connection. */
  end({ own }: Session): void {
    if (!this.all.has(own)) return
    this.reset(own)
    this.all.delete(own)
  }

  /** Carries out `DISCARD ALL` for this connection. */
  reset(own: OwnState): void {
    const { temporary, locks, prepared } = own
    if (temporary.length > 0 || locks.length > 0 || prepared.size > 0 || this.served === own) {
      this.serve(own)
      if (own.changed.has('temporary') || temporary.length > 0) this.dropTemporary()
      if (locks.length > 0) this.unlock(locks)
      this.forget(own)
    }
    const drawsNumbers = own.changed.has('sequences')
    Object.assign(own, { settings: own.startup, temporary: [], locks: [], lastValue: '' })
    own.sequences.clear()
    own.changed.clear()
    if (this.served !== own) return
    this.becomeSuperuser()
    if (drawsNumbers) this.run('DISCARD SEQUENCES')
    this.apply(own)
  }

  /** Carries out `DEALLOCATE ALL` for this connection. */
  forget(own: OwnState): void {
    this.close([...own.prepared.keys()])
    own.prepared.clear()
  }

  /** Saves the state of the current connection and loads that of the next. */
  private serve(next: OwnState): void {
    const { served } = this
    if (served === next) return
    if (served !== undefined) this.put(served)
    this.served = next
    if (this.isDirty) this.run('RESET ALL')
    if (this.isDirty) this.settings = new Map()
    this.isDirty = false
    if (next.temporary.length > 0) this.rename(next.temporary, ({ name }) => name)
    next.temporary = []
    this.apply(next)
  }

  /** Moves the state of a connection from the backend into `own`. */
  private put(own: OwnState): void {
    this.becomeSuperuser()
    if (own.changed.delete('sequences')) {
      const [{ seedbed_sequences: used }] = this.run(
        'SELECT pg_catalog.seedbed_sequences(); DISCARD SEQUENCES',
      )
      const [last, ...values] = used!.split(' ')
      if (last !== '') own.lastValue = last
      for (const value of values) own.sequences.set(...(value.split(':') as [string, string]))
    }
    if (!own.changed.has('temporary')) return
    own.temporary = this.temporaryObjects()
    this.rename(own.temporary, ({ oid }) => `~${oid}`)
  }

  /** Ends the use of the connection's user and role. `RESET ALL` would keep them. */
  private becomeSuperuser(): void {
    if (!this.settings.has('role') && !this.settings.has(USER)) return
    this.run('SET SESSION AUTHORIZATION postgres; RESET ROLE')
    this.settings = new Map([...this.settings].filter(([name]) => name !== 'role' && name !== USER))
  }

  private temporaryObjects(): readonly Temporary[] {
    return this.run(
      `SELECT 'class' AS catalog, oid, relname AS name FROM pg_catalog.pg_class WHERE relnamespace = pg_catalog.pg_my_temp_schema() AND relname !~ '^~'
       UNION ALL SELECT 'type', oid, typname FROM pg_catalog.pg_type WHERE typnamespace = pg_catalog.pg_my_temp_schema() AND typname !~ '^~'`,
    ) as unknown as readonly Temporary[]
  }

  /** Renames temporary objects. All connections share one schema for them, so the objects of inactive connections get other names. */
  private rename(all: readonly Temporary[], nameOf: (one: Temporary) => string): void {
    const statements = all.map((one) => {
      const column = one.catalog === 'class' ? 'relname' : 'typname'
      return `UPDATE pg_catalog.pg_${one.catalog} SET ${column} = ${literal(nameOf(one))} WHERE oid = ${one.oid}`
    })
    if (statements.length > 0) this.run(statements.join('; '))
  }

  private dropTemporary(): void {
    const kinds: Readonly<Record<string, string>> = { r: 'TABLE', p: 'TABLE', v: 'VIEW', S: 'SEQUENCE' }
    const all = this.run(
      `SELECT relkind, pg_catalog.quote_ident(relname) AS name FROM pg_catalog.pg_class
       WHERE relnamespace = pg_catalog.pg_my_temp_schema() AND relname !~ '^~' AND relkind IN ('r', 'p', 'v', 'S') ORDER BY relkind <> 'S'`,
    )
    const drops = all.map(({ relkind, name }) => `DROP ${kinds[relkind!]} IF EXISTS pg_temp.${name} CASCADE`)
    if (drops.length > 0) this.run(drops.reverse().join('; '))
  }

  private close(names: readonly string[]): void {
    if (names.length === 0) return
    const closing = names.map((name) => message('C', Buffer.from(`S${name}\0`)))
    this.database.ask(Buffer.concat([...closing, message('S')]))
  }

  private unlock(locks: readonly string[]): void {
    for (const lock of locks) {
      const [high, low, kind, mode] = lock.split(':')
      const name = `seedbed_pg_advisory_unlock${mode === 'ShareLock' ? '_shared' : ''}`
      const key =
        kind === '1' ? `(${high}::bigint << 32) | ${low}` : `(${high}::bit(32))::int, (${low}::bit(32))::int`
      // A connection may hold the same lock several times.
      this.run(`DO $$ BEGIN WHILE pg_catalog.${name}(${key}) LOOP END LOOP; END $$`)
    }
  }

  /** Applies the settings of a connection and those that the functions of `catalog.ts` read. */
  private apply(own: OwnState): void {
    const others = [...this.all].filter((one) => one !== own).flatMap(({ locks }) => locks)
    const wanted = new Map(own.settings)
    if (others.length > 0) wanted.set('seedbed.locks', others.map((lock) => ` ${lock}`).join(''))
    if (own.lastValue !== '') wanted.set('seedbed.last', own.lastValue)
    if (own.sequences.size > 0)
      wanted.set(
        'seedbed.sequences',
        Array.from(own.sequences, ([oid, value]) => ` ${oid}:${value}`).join(''),
      )
    const isSubset = [...this.settings.keys()].every((name) => wanted.has(name))
    const changes = [...wanted].filter(([name, value]) => !isSubset || this.settings.get(name) !== value)
    if (!isSubset) this.run('RESET ALL')
    if (changes.length > 0)
      this.run(`SELECT ${changes.map(([name, value]) => setting(name, value)).join(', ')}`)
    this.settings = wanted
  }

  /** Records the kinds of state that these messages may change. */
  private note(own: OwnState, messages: Buffer): void {
    for (const { type, bytes } of messagesIn(messages).messages) {
      const { name, sql } = textIn(type, bytes)
      if (sql !== undefined) {
        const found = EFFECTS.filter((effect) => effects[effect].test(sql))
        for (const effect of found) own.changed.add(effect)
        if (name !== undefined) own.prepared.set(name, found)
        const [, prepared] = /^\s*PREPARE\s+"([^"]+)"/i.exec(sql) ?? []
        if (prepared !== undefined) own.prepared.set(prepared, found)
        for (const effect of hiddenIn(sql)) this.hidden.add(effect)
        for (const [, set, config] of sql.matchAll(CUSTOM)) own.custom.add(set ?? config)
        if (/\bset_config\s*\(\s*[^'\s]/i.test(sql)) this.isDirty = true
      } else if (name !== undefined)
        for (const effect of own.prepared.get(name) ?? []) own.changed.add(effect)
    }
    for (const effect of this.hidden) own.changed.add(effect)
  }

  /** Reads the settings and locks that the connection may have changed. Requires that no transaction is open. */
  private look(own: OwnState): void {
    if (own.changed.delete('settings')) {
      const rows = this.run(
        `SELECT name, setting FROM pg_catalog.pg_settings WHERE source = 'session'
         ${[...own.custom].map((name) => `UNION ALL SELECT ${literal(name)}, coalesce(pg_catalog.current_setting(${literal(name)}, true), '')`).join(' ')}
         UNION ALL SELECT '${USER}', session_user WHERE session_user <> 'postgres'
         UNION ALL SELECT 'role', pg_catalog.current_setting('role') WHERE pg_catalog.current_setting('role') <> 'none'`,
      )
      this.settings = new Map(rows.map(({ name, setting: value }) => [name!, value!]))
      own.settings = new Map([...own.startup, ...this.settings])
      // The client's `RESET ALL` also removed the settings that `catalog.ts` reads.
      this.apply(own)
    }
    if (own.changed.delete('locks')) {
      const rows = this.run(
        `SELECT classid || ':' || objid || ':' || objsubid || ':' || mode AS lock FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND granted`,
      )
      const others = new Set([...this.all].filter((one) => one !== own).flatMap(({ locks }) => locks))
      own.locks = rows.map(({ lock }) => lock!).filter((lock) => !others.has(lock))
    }
  }

  /** @throws Error when PostgreSQL rejects the statement */
  private run(sql: string): Answer['rows'] {
    const { rows, error } = this.database.ask(query(sql))
    if (error !== undefined) throw new Error(`${error.message}, in ${sql}`)
    return rows
  }
}

const setting = (name: string, value: string): string =>
  `pg_catalog.set_config(${literal(name)}, ${literal(value)}, false)`

/** Returns whether these messages end a transaction that began earlier. Its first statements cannot be repeated. */
const endsTransaction = (messages: Buffer): boolean =>
  messagesIn(messages).messages.some(({ type, bytes }) =>
    /^\s*(COMMIT|END)\b/i.test(textIn(type, bytes).sql ?? ''),
  )
