import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import path from 'node:path'
import { type Installation, InstalledServer, outsideHandlers } from 'seedbed/server'
import { ownSettings, settingOf } from './translate.js'
import { WriteAheadLog } from './write-ahead-log.js'

/**
 * The name of a node's server among the belongings of its machine, and of the file on the node's disk that records commits. Faults of the disk reach the server
 * through that file.
 */
export const FILE = 'postgres'

/** Settings that make the order of all work depend on the gate alone. Programs may not change them. */
const fixed: Readonly<Record<string, string | number>> = {
  listen_addresses: '',
  unix_socket_permissions: '0700',
  fsync: 'off',
  full_page_writes: 'off',
  restart_after_crash: 'off',
  // Commits do not wait for replicas: see `replication.ts`.
  max_wal_senders: 0,
  // A backend that waits for a lock reports it on its own connection.
  deadlock_timeout: '1ms',
  log_lock_waits: 'on',
  log_min_messages: 'fatal',
  logging_collector: 'off',
  // Work in the background would depend on the real clock.
  autovacuum: 'off',
  track_counts: 'off',
  track_functions: 'none',
  max_worker_processes: 0,
  max_parallel_workers_per_gather: 0,
  max_logical_replication_workers: 0,
  bgwriter_lru_maxpages: 0,
  checkpoint_timeout: '1d',
  max_wal_size: '1GB',
  synchronize_seqscans: 'off',
  allow_system_table_mods: 'on',
  // A replica replays its log at once, and cancels queries that would delay it.
  wal_retrieve_retry_interval: '1ms',
  max_standby_archive_delay: 0,
  max_standby_streaming_delay: 0,
  jit: 'off',
  // A query that takes longer would block the simulation.
  statement_timeout: '5min',
}

/** Settings of new servers. A replica needs the same as its primary. */
export const defaults: Readonly<Record<string, string | number>> = {
  shared_buffers: '16MB',
  min_wal_size: '2MB',
  // A replica needs the whole log since the template.
  wal_level: 'replica',
  timezone: 'UTC',
  ...Object.fromEntries(Object.entries(ownSettings).map(([name, value]) => [settingOf(name), value])),
}

/** A PostgreSQL server with its data folder. */
export class Cluster extends InstalledServer {
  readonly log = new WriteAheadLog(this)
  /** The open files of the folder `seedbed`, with their content. */
  private readonly files = new Map<string, { readonly fd: number; text: string }>()

  constructor(private readonly installation: Installation) {
    // After SIGQUIT, the postmaster still releases its shared memory.
    super({
      name: 'PostgreSQL',
      socket: '.s.PGSQL.5432',
      users: ['postgres', 'nobody'],
      crashSignal: 'SIGQUIT',
    })
  }

  /** Creates an empty database server in the data folder. */
  create(): void {
    const initdb = path.join(this.installation.folder, 'initdb')
    const args = [
      '-D',
      this.data,
      ...'-U postgres -A trust -E UTF8 --no-sync --wal-segsize=1 --locale=C'.split(' '),
    ]
    try {
      this.run(initdb, [...args, '--lc-ctype=C.UTF-8'])
    } catch {
      // Some systems do not have this locale.
      this.run(initdb, args)
    }
  }

  /** Lets the server replay the log of another one when it starts. */
  becomeReplica(): void {
    outsideHandlers(() => writeFileSync(path.join(this.data, 'standby.signal'), ''))
  }

  /** @throws Error when the server does not start */
  startWith(settings: Readonly<Record<string, string | number | boolean>>): void {
    const major = Number.parseInt(this.installation.version)
    const all = {
      // The first setting, because errors of the others would show the real time.
      log_line_prefix: '',
      ...defaults,
      // Keeps 1 GB of the log.
      ...(major >= 13 ? { wal_keep_size: 1000 } : { wal_keep_segments: 1000 }),
      ...(major >= 18 && { io_method: 'sync' }),
      ...Object.fromEntries(Object.entries(settings).map(([name, value]) => [settingOf(name), value])),
      ...fixed,
      unix_socket_directories: this.folder,
    }
    const flags = Object.entries(all).flatMap(([name, value]) => ['-c', `${name}=${value}`])
    this.start(this.installation.program, ['-D', this.data, ...flags], { isReady: () => this.isReady() })
  }

  override stop(signal?: NodeJS.Signals): boolean {
    const hasObeyed = super.stop(signal)
    outsideHandlers(() => {
      for (const { fd } of this.files.values()) closeSync(fd)
      this.files.clear()
      // A postmaster that was killed leaves its lock files.
      for (const file of [this.statusFile, `${this.socket}.lock`]) rmSync(file, { force: true })
    })
    return hasObeyed
  }

  /** Ends all processes of the server at once. Those with these ids may be stopped, and could not end by themselves. */
  kill(pids: readonly number[]): void {
    if (this.pid === undefined) return
    for (const pid of pids) this.signal(pid, 'SIGKILL')
    this.stop()
  }

  /** Writes a short file of the folder `seedbed`, which functions of the database read. It never shrinks: spaces fill the rest. */
  write(name: string, text: string): void {
    const open = this.files.get(name)
    if (open?.text === text) return
    outsideHandlers(() => {
      if (open !== undefined) return void writeSync(open.fd, (open.text = text.padEnd(open.text.length)), 0)
      const file = path.join(this.data, 'seedbed', name)
      const folder = path.dirname(file)
      if (!existsSync(folder)) {
        mkdirSync(folder, { mode: 0o700 })
        this.chown(folder)
      }
      writeFileSync(file, text)
      this.chown(file)
      this.files.set(name, { fd: openSync(file, 'r+'), text })
    })
  }

  private get statusFile(): string {
    return path.join(this.data, 'postmaster.pid')
  }

  private isReady(): boolean {
    try {
      return /^ready/m.test(readFileSync(this.statusFile, 'utf8'))
    } catch {
      return false
    }
  }
}
