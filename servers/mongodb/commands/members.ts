import { type Binary, Long, ObjectId } from 'bson'
import { refuse } from '../errors.js'
import { first, type Steps } from '../steps.js'
import type { Instance } from '../instance.js'
import { type Document, fieldOf } from '../values.js'
import type { Call, Command } from './command.js'
import { login } from './login.js'

export const VERSION = '8.0.0'

const LIMITS = {
  maxBsonObjectSize: 16_777_216,
  maxMessageSizeBytes: 48_000_000,
  maxWriteBatchSize: 100_000,
  logicalSessionTimeoutMinutes: 30,
  minWireVersion: 0,
  // That of MongoDB 8.0.
  maxWireVersion: 25,
}

/** Describes the server and its replica set, as drivers ask for it again and again. */
export function description(server: Instance): Document {
  const { member, settings, name, life } = server
  const hostOf = (node: string): string => `${node}:${settings.portOf(node)}`
  const isPrimary = member.role === 'primary'
  return {
    helloOk: true,
    isWritablePrimary: isPrimary,
    ismaster: isPrimary,
    topologyVersion: { processId: new ObjectId(life), counter: Long.fromNumber(member.changes) },
    ...(settings.replSetName !== undefined && {
      setName: settings.replSetName,
      setVersion: 1,
      secondary: !isPrimary,
      hosts: settings.members.map(hostOf),
      me: hostOf(name),
      ...(member.primary !== undefined && { primary: hostOf(member.primary) }),
      ...(isPrimary && { electionId: new ObjectId(`7fffffff${member.term.toString(16).padStart(16, '0')}`) }),
    }),
    ...LIMITS,
    localTime: new Date(server.now()),
    connectionId: 1,
    readOnly: false,
    ok: 1,
  }
}

/** Answers at once, or when something has changed since the description that the driver has. */
function* hello({ server, command }: Call): Steps<Document> {
  const { topologyVersion, maxAwaitTimeMS } = command as {
    readonly topologyVersion?: { readonly processId: ObjectId; readonly counter: number }
    readonly maxAwaitTimeMS?: number
  }
  const { member, life } = server
  if (maxAwaitTimeMS !== undefined && topologyVersion?.processId.toHexString() === life) {
    const end = server.now() + Number(maxAwaitTimeMS)
    while (member.changes === Number(topologyVersion.counter) && server.now() < end)
      yield first(member.changed.wait, server.until(end))
  }
  return description(server)
}

const done: Command = () => ({ ok: 1 })

function killSessions({ server, cursors, command }: Call): Document {
  const sessions = command.killSessions as readonly { readonly id: Binary }[]
  if (sessions.length === 0) server.transactions.endAll()
  for (const { id } of sessions) {
    server.transactions.abort(id.toString('hex'))
    cursors.closeAllOf(id.toString('hex'))
  }
  return { ok: 1 }
}

const PARAMETERS: Document = {
  featureCompatibilityVersion: { version: '8.0' },
  transactionLifetimeLimitSeconds: 60,
  ttlMonitorEnabled: true,
  ttlMonitorSleepSecs: 60,
}

function getParameter({ command }: Call): Document {
  const names = Object.keys(command).filter(
    (name) => !/^(getParameter|lsid|comment|maxTimeMS|api[A-Z].*|\$.*)$/.test(name),
  )
  if (names.length === 0) refuse('the list of all parameters')
  return {
    ...Object.fromEntries(
      names.map((name) => [name, fieldOf(PARAMETERS, name) ?? refuse(`the parameter ${name}`)]),
    ),
    ok: 1,
  }
}

/** Commands that primaries and secondaries answer. */
export const members: Readonly<Record<string, Command>> = {
  hello,
  ismaster: hello,
  ...login,
  ping: done,
  endsessions: done,
  killsessions: killSessions,
  refreshsessions: done,
  buildinfo: () => ({
    version: VERSION,
    versionArray: [8, 0, 0, 0],
    maxBsonObjectSize: LIMITS.maxBsonObjectSize,
    ok: 1,
  }),
  serverstatus: ({ server }) => ({
    host: server.name,
    version: VERSION,
    process: 'mongod',
    localTime: new Date(server.now()),
    storageEngine: { name: 'wiredTiger' },
    ok: 1,
  }),
  getparameter: getParameter,
  replsetgetstatus({ server: { settings, member, name } }) {
    const stateOf = (node: string): string => {
      if (node === member.primary) return 'PRIMARY'
      return node === name || member.primary !== undefined ? 'SECONDARY' : 'UNKNOWN'
    }
    return {
      set: settings.replSetName,
      term: member.term,
      members: settings.members.map((node, _id) => ({
        _id,
        name: node,
        health: 1,
        stateStr: stateOf(node),
        self: node === name,
      })),
      ok: 1,
    }
  },
  replsetstepdown({ server }) {
    server.mustBePrimary()
    server.member.stepDown()
    return { ok: 1 }
  },
}
