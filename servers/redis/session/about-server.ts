import { notSimulated } from '../../../src/hosting/server/internal.js'
import type { Appendfsync } from '../append-only-file.js'
import type { Instance } from '../instance.js'
import { OK, Pairs, RedisError, type Reply, Status, Verbatim } from '../resp/reply.js'
import { savePointsOf } from '../snapshot-file.js'
import { glob } from '../values/glob.js'
import { type SessionCommands, subcommands } from './command.js'
import { addressOf } from './replicating.js'
import { commands } from '../commands/index.js'
import { optionsOf, syntaxError } from '../commands/command.js'
import { VERSION } from '../client.js'

/** A setting of `CONFIG`. */
interface Setting {
  readonly get: (server: Instance) => string
  /** Changes the value, or returns an error message. Absent for settings that cannot change. */
  readonly set?: (server: Instance, value: string, name: string) => string | undefined
}

const oneOf = (all: readonly string[]): string =>
  `argument(s) must be one of the following: ${all.join(', ')}`

/** Returns a setting that the simulation does not support. It accepts only its present value. */
const fixed = (value: string): Setting => ({
  get: () => value,
  set: (_server, given, name) =>
    given === value ? undefined : notSimulated(`CONFIG SET ${name}`, `another value than '${value}'`),
})

const yesOrNo = (server: Instance, value: string, set: (on: boolean) => void): string | undefined => {
  if (value !== 'yes' && value !== 'no') return "argument must be 'yes' or 'no'"
  set(value === 'yes')
  return undefined
}

const FSYNC = ['everysec', 'always', 'no']

const settings: Readonly<Record<string, Setting>> = {
  appendfsync: {
    get: ({ appendfsync }) => appendfsync,
    set(server, value) {
      if (!FSYNC.includes(value)) return oneOf(FSYNC)
      server.appendfsync = value as Appendfsync
      return undefined
    },
  },
  appendonly: {
    get: ({ file }) => (file === undefined ? 'no' : 'yes'),
    set: (server, value) => yesOrNo(server, value, (on) => server.setAppendOnly(on)),
  },
  'min-replicas-to-write': { get: ({ settings }) => String(settings.minReplicasToWrite ?? 0) },
  'min-replicas-max-lag': { get: ({ settings }) => String(settings.minReplicasMaxLag ?? 10) },
  'cluster-enabled': { get: ({ cluster }) => (cluster === undefined ? 'no' : 'yes') },
  'cluster-node-timeout': { get: ({ cluster }) => String(cluster?.nodeTimeout ?? 15_000) },
  databases: { get: ({ store }) => String(store.databases.length) },
  maxmemory: fixed('0'),
  'maxmemory-policy': fixed('noeviction'),
  'notify-keyspace-events': fixed(''),
  port: { get: ({ port }) => String(port) },
  save: {
    get: ({ snapshots }) => snapshots.points.map(({ seconds, changes }) => `${seconds} ${changes}`).join(' '),
    set({ snapshots }, value) {
      const points = savePointsOf(value)
      if (points === undefined) return 'Invalid save parameters'
      snapshots.points = points
      return undefined
    },
  },
  timeout: fixed('0'),
}

function refuseUnknown(command: string, name: string, beginning: string): void {
  if (Object.hasOwn(settings, name.toLowerCase())) return
  throw new RedisError(
    `${beginning} - '${name}' (${notSimulated(`CONFIG ${command} ${name}`, 'this setting')})`,
  )
}

const config = subcommands('config', {
  get: [
    3,
    (server, _client, ...patterns) => {
      for (const name of patterns) if (!/[*?[]/.test(name)) refuseUnknown('GET', name, 'ERR CONFIG GET')
      return new Pairs(
        Object.entries(settings)
          .filter(([name]) => patterns.some((pattern) => glob(pattern.toLowerCase()).test(name)))
          .map(([name, { get }]) => [name, get(server)]),
      )
    },
  ],
  set: [
    4,
    (server, _client, ...words) => {
      if (words.length % 2 === 1)
        throw new RedisError("ERR wrong number of arguments for 'config|set' command")
      for (let i = 0; i < words.length; i += 2) {
        const name = words[i].toLowerCase()
        const value = words[i + 1]
        refuseUnknown('SET', name, 'ERR Unknown option or number of arguments for CONFIG SET')
        const { set } = settings[name]
        const problem = set === undefined ? "can't set immutable config" : set(server, value, name)
        if (problem !== undefined)
          throw new RedisError(
            `ERR CONFIG SET failed (possibly related to argument '${words[i]}') - ${problem}`,
          )
      }
      return OK
    },
  ],
  resetstat: [2, () => OK, 2],
  rewrite: [
    2,
    (server) => {
      server.rewriteConfig()
      return OK
    },
    2,
  ],
})

/** Returns the lines of `INFO`, by section. */
function information({
  store,
  clients,
  waiters,
  file,
  replicas,
  shownMaster: master,
  port,
  snapshots,
  cluster,
}: Instance): Record<string, string[]> {
  const used = store.databases.filter(({ keys }) => keys.length > 0)
  return {
    server: [
      `redis_version:${VERSION}`,
      `redis_mode:${cluster === undefined ? 'standalone' : 'cluster'}`,
      'os:Linux',
      'arch_bits:64',
      `tcp_port:${port}`,
    ],
    clients: [`connected_clients:${clients.size}`, `blocked_clients:${waiters.count}`],
    memory: ['used_memory:1000000', 'maxmemory:0', 'maxmemory_policy:noeviction'],
    persistence: [
      'loading:0',
      `rdb_changes_since_last_save:${snapshots.changes}`,
      'rdb_bgsave_in_progress:0',
      `rdb_last_save_time:${Math.floor(snapshots.savedAt / 1000)}`,
      `rdb_last_bgsave_status:${snapshots.hasFailed ? 'err' : 'ok'}`,
      `aof_enabled:${file === undefined ? 0 : 1}`,
    ],
    replication:
      master === undefined
        ? [
            'role:master',
            `connected_slaves:${replicas.count}`,
            ...replicas.all.map(({ replica, offset, lag }, i) => {
              const [host, listening] = addressOf(replica)
              return `slave${i}:ip=${host},port=${listening},state=online,offset=${offset},lag=${lag}`
            }),
            `master_repl_offset:${replicas.offset}`,
          ]
        : [
            'role:slave',
            `master_host:${master.host}`,
            `master_port:${master.port}`,
            `master_link_status:${master.isUp ? 'up' : 'down'}`,
            `master_last_io_seconds_ago:${master.isUp ? master.silence : -1}`,
            `slave_repl_offset:${replicas.offset}`,
            ...(master.isUp ? [] : [`master_link_down_since_seconds:${master.lostFor}`]),
            'slave_priority:100',
            'slave_read_only:1',
            `master_repl_offset:${replicas.offset}`,
          ],
    cluster: [`cluster_enabled:${cluster === undefined ? 0 : 1}`],
    keyspace: used.map((db) => {
      const expiring = db.keys.filter((key) => typeof db.until(key) === 'number')
      return `db${db.index}:keys=${db.keys.length},expires=${expiring.length},avg_ttl=0`
    }),
  }
}

const title = (section: string): string => `# ${section[0].toUpperCase()}${section.slice(1)}`

function described(name: string): Reply {
  const { arity, writes } = commands[name]
  return [name, arity, [new Status(writes ? 'write' : 'readonly')], 0, 0, 0]
}

const aboutCommands = subcommands('command', {
  count: [2, () => Object.keys(commands).length, 2],
  info: [
    2,
    (_server, _client, ...names) =>
      names.map((name) =>
        Object.hasOwn(commands, name.toLowerCase()) ? described(name.toLowerCase()) : null,
      ),
  ],
  docs: [2, () => new Pairs([])],
  list: [2, () => Object.keys(commands)],
})

export const aboutServer: SessionCommands = {
  info: {
    arity: -1,
    inScripts: true,
    act(server, _client, ...words) {
      const wanted = words.map((word) => word.toLowerCase())
      const isAll = wanted.length === 0 || wanted.some((word) => /^(default|all|everything)$/.test(word))
      const sections = Object.entries(information(server))
        .filter(([section]) => isAll || wanted.includes(section))
        .map(([section, lines]) => [title(section), ...lines, ''].join('\r\n'))
      return new Verbatim(sections.join('\r\n'))
    },
  },
  config,
  command: {
    arity: -1,
    inScripts: true,
    act(server, client, ...words) {
      return words.length === 0
        ? Object.keys(commands).map(described)
        : aboutCommands.act(server, client, ...words)
    },
  },
  save: {
    arity: 1,
    act: ({ snapshots }) => (snapshots.save() ? OK : new RedisError('ERR')),
  },
  bgsave: {
    arity: -1,
    act({ snapshots }, _client, ...words) {
      if (words.length > 1 || (words.length === 1 && !/^schedule$/i.test(words[0]))) throw syntaxError()
      snapshots.save()
      return new Status('Background saving started')
    },
  },
  lastsave: { arity: 1, inScripts: true, act: ({ snapshots }) => Math.floor(snapshots.savedAt / 1000) },
  shutdown: {
    arity: -1,
    act(server, _client, ...words) {
      const { nosave, save, abort } = optionsOf(words, { nosave: 0, save: 0, now: 0, force: 0, abort: 0 })
      if (nosave && save) throw syntaxError()
      if (abort) throw new RedisError('ERR No shutdown in progress.')
      return server.shutDown(
        save !== undefined || (nosave === undefined && server.snapshots.points.length > 0),
      )
    },
  },
  bgrewriteaof: {
    arity: 1,
    act(server) {
      server.rewriteFile()
      return new Status('Background append only file rewriting started')
    },
  },
}
