import { type Answer, literal } from '../protocol.js'
import { isBlank, tokensIn } from '../script.js'
import type { Connection } from './connection.js'

/** The superuser of each server. */
const ADMIN = 'postgres'
/** The comment on the roles that the gate has created. */
const MARK = 'created by seedbed at its first login'

/** Matches the statements of migrations. The user of a container is a superuser, so they may create any extension or disable all triggers. */
const MIGRATES =
  /(^|; )(create(?! temp)|alter(?! system)|drop|truncate|grant|revoke|comment|reassign|refresh|reindex|cluster|do|(update|delete from) pg_\w+|(re)?set (local |session )?(session_replication_)?role)\b/
/** Matches a call that changes the role, and a parameter that names this setting alone or in a list of pairs. */
const SETS_ROLE = /\bset_config\s*\(\s*'(session_replication_)?role'/i
const NAMES_ROLE = /^role$|\["role",/
const OF_ROLES = /(^|; )(create|alter|drop) (role|user|group)\b/
const CREATES_ROLE = /\bcreate\s+(?:role|user)\s+(?:"([^"]+)"|(\w+))/gi

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`

/** A role that the gate has created. */
interface User {
  name: string
  /** Whether it has the rights of the owner of the schema. */
  readonly isOwner: boolean
  isSuperuser: boolean
  /** The connections whose last statement has needed a superuser. */
  readonly migrating: Set<Connection>
}

/**
 * Creates an ordinary role for each user that does not exist. If it is the only user, it stands for the owner of the schema. If `postgres` has logged in
 * before it, it is the user of an application, to which the policies of all tables apply. Both are superusers while they run a statement of a migration.
 */
export class Users {
  private hasAdmin = false
  private readonly byName = new Map<string, User>()
  private readonly byConnection = new WeakMap<Connection, User>()

  /**
   * @param rows - runs SQL as a superuser. It has no effect if a client holds a lock that it needs
   * @param isSetUp - whether set-up steps are running. They may do everything
   */
  constructor(
    private readonly rows: (sql: string) => Answer['rows'],
    private readonly isSetUp: boolean,
  ) {}

  isSuperuser(name: string): boolean {
    const role = this.roleOf(name)
    return role?.is_super === 't' && role.is_own !== 't'
  }

  /** Returns the role for a new connection. A replica cannot create one, so it takes `postgres` for an unknown user. */
  logIn(connection: Connection, name: string, isReplica: boolean): string {
    this.hasAdmin ||= name === ADMIN
    if (name === ADMIN) return name
    // PostgreSQL reserves these names.
    const isValid = !/^(pg_|(public|none|)$)/.test(name)
    const role = this.roleOf(name) ?? (isValid && !isReplica ? this.create(name) : undefined)
    if (role === undefined) return ADMIN
    if (role.is_own !== 't') return name
    const user = this.byName.get(name) ?? {
      name,
      isOwner: role.is_owner === 't',
      isSuperuser: role.is_super === 't',
      migrating: new Set(),
    }
    this.byName.set(name, user)
    this.byConnection.set(connection, user)
    return name
  }

  /** Gives the user of a connection the rights for its next statement. */
  before(connection: Connection, sql: string, values: readonly (string | null)[]): void {
    if (this.byName.size === 0) return
    for (const [, exact, name] of sql.matchAll(CREATES_ROLE)) this.giveUp(exact ?? name.toLowerCase())
    const user = this.byConnection.get(connection)
    if (user === undefined) return
    const { migrating } = user
    for (const other of migrating) if (other.wait === undefined) migrating.delete(other)
    if (this.isSetUp || migrates(user, sql) || setsRole(sql, values)) migrating.add(connection)
    if (user.isSuperuser !== migrating.size > 0) {
      user.isSuperuser = migrating.size > 0
      const change = `ALTER ROLE ${quoted(user.name)} ${user.isSuperuser ? '' : 'NO'}SUPERUSER`
      // A client may have dropped the role.
      if (this.roleOf(user.name) !== undefined) this.rows(change)
    } else if (!user.isSuperuser) return
    // A transaction sees the change after it has taken a new lock. These statements take no snapshot.
    if (connection.status === 'T')
      connection.quietly([
        'SAVEPOINT seedbed',
        'LOCK pg_catalog.pg_am IN ACCESS SHARE MODE',
        'ROLLBACK TO seedbed',
        'RELEASE seedbed',
      ])
  }

  private roleOf(name: string): Answer['rows'][number] | undefined {
    return this.rows(`SELECT rolsuper AS is_super, pg_catalog.shobj_description(oid, 'pg_authid') = '${MARK}' AS is_own,
      EXISTS (SELECT FROM pg_catalog.pg_auth_members WHERE member = r.oid AND roleid = '${ADMIN}'::regrole) AS is_owner
      FROM pg_catalog.pg_roles r WHERE rolname = ${literal(name)}::name`)[0]
  }

  private create(name: string): Answer['rows'][number] | undefined {
    // These roles exist since version 14.
    const isOwner = !this.hasAdmin || this.roleOf('pg_read_all_data') === undefined
    const roles = isOwner ? ADMIN : 'pg_read_all_data, pg_write_all_data'
    this.rows(
      `CREATE ROLE ${quoted(name)} LOGIN IN ROLE ${roles}; COMMENT ON ROLE ${quoted(name)} IS '${MARK}'`,
    )
    return this.roleOf(name)
  }

  /** Frees the name of a role that a client is about to create itself. */
  private giveUp(name: string): void {
    const user = this.byName.get(name)
    if (user === undefined || !this.byName.delete(name)) return
    const [{ oid }] = this.rows(`SELECT pg_catalog.to_regrole(${literal(quoted(name))})::oid AS oid`)
    if (oid === null) return
    user.name = `seedbed_${oid}`
    this.byName.set(user.name, user)
    this.rows(`ALTER ROLE ${quoted(name)} RENAME TO ${user.name}`)
  }
}

function migrates({ isOwner }: User, sql: string): boolean {
  const code = tokensIn(sql)
    .filter((token) => !isBlank(token) && /^(\w+|;)$/.test(token))
    .join(' ')
    .toLowerCase()
  return MIGRATES.test(code) && (isOwner || !OF_ROLES.test(code))
}

const setsRole = (sql: string, values: readonly (string | null)[]): boolean =>
  SETS_ROLE.test(sql) || (/\bset_config\b/i.test(sql) && values.some((value) => NAMES_ROLE.test(value ?? '')))
