import {
  cachedTemplate,
  giveUp,
  type HostEnv,
  outsideHandlers,
  Pauses,
  ServerPool,
  ServerProcess,
  setUpOf,
} from 'seedbed/server'
import { reportLocks } from '../../src/hosting/server/internal.js'
import { Database } from './database.js'
import { NEVER } from './functions.js'
import type { Edition } from './installation.js'
import { MOST_CONNECTIONS, RealServer } from './real-server.js'
import { type Host, Session } from './session.js'
import type { Contents } from './template.js'
import { failure, framed } from './wire.js'

/** The settings of a node. */
export interface NodeSettings extends Contents {
  readonly port: number
  /** The servers that it may use, the preferred one first. */
  readonly editions: readonly Edition[]
  /** Returns the folder with the first files of a server. */
  templateFor(edition: Edition): string
}

/** The name of a file on the simulated disk. Without that file, the server begins with its first data. */
const FILE = 'mysql'

const KILLED = failure(1053, '08S01', 'Server shutdown in progress')

/** The servers of this thread, by their program. */
const pools = new Map<string, ServerPool<RealServer>>()
const databases = new WeakMap<RealServer, Database>()

/** An installed MariaDB or MySQL as the process of a node, in one incarnation. */
export class MysqlNode extends ServerProcess {
  readonly #settings: NodeSettings
  #database: Database | undefined
  #template = ''
  readonly #sessions = new Map<number, Session>()

  constructor(env: HostEnv, settings: NodeSettings) {
    super(env, 'mysql')
    this.#settings = settings
  }

  /** Undefined until it has started. */
  get database(): Database | undefined {
    return this.#database
  }

  protected begin(): void {
    const { env } = this.effects
    const { editions, port, settings } = this.#settings
    const chosen = env.choose(editions.map(({ name }) => name))
    const edition = editions.find(({ name }) => name === chosen)!
    if (!pools.has(edition.program))
      pools.set(edition.program, new ServerPool(FILE, () => new RealServer(edition)))
    const server = pools.get(edition.program)!.serverOf(env)
    const isNew = this.disk.recover(FILE).length === 0
    this.#template = outsideHandlers(() => this.#settings.templateFor(edition))
    if (isNew) {
      const { isRunning, saved = this.#template } = setUpOf(env)
      databases.set(server, new Database(server, saved as string, this.#settings, isRunning))
      this.disk.replace(FILE, ['created'])
      this.disk.flush()
    }
    const database = (this.#database = databases.get(server)!)
    // Some limits are a year by default, which is too long for a timer.
    const after: Host['after'] = (ms, act) => this.after(Math.min(ms, NEVER * 1000), act)
    const doubt = (reason: string): void =>
      this.effects.attempt(() => giveUp(env, `${env.id}: ${reason}`), undefined)
    const now = (): number => this.now()
    const host: Host = {
      database,
      after,
      doubt,
      now,
      gate: database.restart({ after, doubt }, now),
      pauses: new Pauses(env, 'mysql'),
      sessions: this.#sessions,
      random: () => this.random(),
      note: (kind, data) => this.note(kind, data),
    }
    reportLocks(this.effects, () => Array.from(host.sessions.values(), ({ locks }) => locks))
    const listen = (): unknown =>
      this.listen(port, (peer) => {
        if (host.sessions.size < Number(settings.max_connections ?? MOST_CONNECTIONS))
          return new Session(host, peer, ++database.connections)
        peer.write(framed([failure(1040, '08004', 'Too many connections')], 0).toString('latin1'))
        this.after(0, peer.close)
        return { received() {}, closed() {} }
      })
    if (isNew) listen()
    else this.after(env.random('mysql recovery').between(500, 2000), listen)
  }

  refusesFailover(): undefined {}

  /** Leaves the open connections to the old writer of a failover. */
  demote(): void {
    const lost = [...this.#sessions.values()].filter((session) => !session.handOver())
    // Statements that wait end first, so that none of them continues when a lock is released.
    for (const session of lost) session.interrupt(KILLED)
    for (const session of lost) session.close()
  }

  /** Returns the template from which runs begin after set-up steps with this digest. */
  afterSetUp(digest: string): string {
    const key = [this.effects.env.id, this.#template, digest]
    return cachedTemplate('mysql-set-up', key, (folder) => this.#database!.saveTo(folder))
  }
}
