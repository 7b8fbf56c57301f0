import { InputError } from 'seedbed'
import { shown } from 'seedbed/server'

/** Settings of the server, by name. */
export type Settings = Readonly<Record<string, string | number | boolean>>

/** The time limits of a connection. The gate applies them in virtual time. Only MariaDB has the last but one, and only MySQL the last. */
export const LIMITS = [
  'innodb_lock_wait_timeout',
  'lock_wait_timeout',
  'wait_timeout',
  'max_statement_time',
  'max_execution_time',
] as const

/** Settings for the network, files, replication, threads and background work, and those that change how locks are released or what a crash loses. */
const RESERVED =
  /^(port|bind_|socket|user|skip_|loose_|enable_|disable_|maximum_|admin_|extra_|mysqlx|wsrep|plugin|early_|feedback|init_|log_(bin$|error$)|relay|ssl|tls|require_secure|thread_|event_|performance_schema|sysdate|secure_|idle_|big_tables|completion_type|chroot|daemon|defaults|innodb_(deadlock_d|flush|stats|status|purge|force|read_only|rollback_on|change_buffering|fast_shutdown|log|redo|undo|page_size))|(dir|_file|_path)$/

export const isReserved = (name: string): boolean => RESERVED.test(name)

/**
 * Returns settings with their names in one form.
 *
 * @throws InputError for a setting that the gate needs for itself, and for an invalid name or value
 */
export function checkedSettings(given: Settings): Settings {
  const entries = Object.entries(given).map(([written, value]) => {
    const name = written.toLowerCase().replaceAll('-', '_')
    const field = `mysql.settings.${written}`
    if (!/^\w+$/.test(name) || RESERVED.test(name))
      throw new InputError(
        field,
        'a simulation cannot change this setting; expected one for SQL or its limits, such as sql_mode, transaction_isolation or innodb_lock_wait_timeout',
      )
    if (!['string', 'number', 'boolean'].includes(typeof value))
      throw new InputError(field, `found ${shown(value)}; expected a string, a number, true or false`)
    return [name, typeof value === 'boolean' ? Number(value) : value] as const
  })
  return Object.fromEntries(entries)
}
