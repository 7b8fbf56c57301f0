import { isMember } from '../../common/nodes.js'
import { PASS, structureKey } from 'seedbed/check'
import type { Role } from '../core/figure-2.js'
import type { Check, NodeView, RunView } from 'seedbed'
import { fieldsOf, ProcessReader, readingMonitor } from 'seedbed/protocols/view'
import type { LogView, RaftView } from './raft-view.js'
import { OthersLog } from './others-log.js'

const ROLES: Readonly<Record<string, Role>> = {
  follower: 'follower',
  candidate: 'candidate',
  precandidate: 'preCandidate',
  leader: 'leader',
}

const roleOf = (value: unknown): Role | undefined =>
  typeof value === 'string' ? ROLES[value.toLowerCase().replace(/[^a-z]/g, '')] : undefined

const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0
const anIndex = 'an index that counts from 1, or 0 for none (add 1 to one that counts from 0)'

const isLog = (value: unknown): boolean =>
  Array.isArray(value) || Array.isArray((value as { entries?: unknown } | null | undefined)?.entries)

const isConfiguration = (value: unknown): boolean =>
  Array.isArray((value as { voters?: unknown } | null | undefined)?.voters)

/** The fields of Figure 2, and those that further checks need. */
const reader = new ProcessReader('asRaft', {
  role: {
    what: '"follower", "candidate" or "leader"',
    accepts: (value) => roleOf(value) !== undefined,
    aliases: ['state', 'status', 'kind', 'mode'],
  },
  currentTerm: { what: 'a whole number', accepts: isCount, aliases: ['term', 'epoch'], inView: 'term' },
  log: {
    what: 'an array of entries, or { entries, snapshotIndex, snapshotTerm }',
    accepts: isLog,
    aliases: ['entries', 'logs', 'journal'],
  },
  commitIndex: { what: anIndex, accepts: isCount, aliases: ['committed', 'committedIndex', 'commit'] },
  lastApplied: { what: anIndex, accepts: isCount, aliases: ['applied', 'appliedIndex', 'commitIndex'] },
  durableIndex: {
    what: anIndex,
    accepts: (value) => isCount(value) || value === Infinity,
    optional: true,
  },
  configuration: { what: '{ voters }, a list of node ids', accepts: isConfiguration, optional: true },
  leaderId: {
    what: 'the id of a node, or null',
    accepts: (value) => value === null || typeof value === 'string',
    aliases: ['leader'],
  },
  hearsLeader: { what: 'true or false', accepts: (value) => typeof value === 'boolean' },
})

/** A server by other authors, as the invariants read it. Each field is read when a check asks for it. */
class OthersServer implements RaftView {
  private incarnation: number
  private copy: OthersLog
  private wasTruncated = false

  constructor(private readonly node: NodeView) {
    this.incarnation = node.incarnation
    this.copy = this.newCopy()
  }

  /** Prepares for reading the server, whose node may have restarted. Call it before each access. */
  look(): void {
    const { incarnation } = this.node
    if (incarnation !== this.incarnation) {
      this.wasTruncated ||= this.copy.truncated
      this.copy = this.newCopy()
    }
    this.incarnation = incarnation
    this.copy.process = this.node.process as object
  }

  private newCopy(): OthersLog {
    return new OthersLog(this.node, this.node.process as object, (...of) => reader.read(...of))
  }

  /** Compares the whole log, if only a sample was compared after the last event. */
  rereadLog(): void {
    if (this.copy.skipped > 0) this.copy.refresh()
  }

  /** Whether entries of its log have ever been replaced or deleted. */
  get truncated(): boolean {
    return this.wasTruncated || this.copy.truncated
  }

  /** Whether its log contains a request twice: two equal commands that name their client. */
  get hasRetry(): boolean {
    const commands = this.copy.entries.flatMap(({ command }) =>
      typeof command?.client === 'string' ? [structureKey(command)] : [],
    )
    return new Set(commands).size < commands.length
  }

  get role(): Role {
    return roleOf(this.read('role'))!
  }

  get currentTerm(): number {
    return this.read('currentTerm') as number
  }

  get commitIndex(): number {
    return this.read('commitIndex') as number
  }

  get lastApplied(): number {
    return this.read('lastApplied') as number
  }

  get log(): LogView {
    this.copy.update()
    return this.copy
  }

  get durableIndex(): number {
    return (this.read('durableIndex') as number | undefined) ?? Infinity
  }

  get configuration(): RaftView['configuration'] {
    return this.read('configuration') as RaftView['configuration']
  }

  get leaderId(): string | null {
    return this.read('leaderId') as string | null
  }

  get hearsLeader(): boolean {
    return this.read('hearsLeader') as boolean
  }

  private read(field: Parameters<typeof reader.read>[2]): unknown {
    return reader.read(this.node, this.node.process as object, field)
  }
}

const others = new WeakMap<NodeView, OthersServer>()

/**
 * Returns the Raft server on a node while it runs. The fields of servers by other authors are read as `asRaft` says.
 * @internal
 */
export function serverOn(node: NodeView): RaftView | null {
  if (!isMember(node)) return null
  const process = node.process as RaftView | null
  if (process === null || (process.log?.keepsEntries === true && fieldsOf(process) === undefined))
    return process
  let server = others.get(node)
  if (server === undefined) others.set(node, (server = new OthersServer(node)))
  server.look()
  return server
}

/** Returns the servers by other authors that were read so far. They send no notes to the checks. */
export function othersServersOf(run: RunView): OthersServer[] {
  return run.nodes.flatMap((node) => others.get(node) ?? [])
}

/** Returns all nodes with Raft servers. */
export function serversOf(run: RunView): NodeView[] {
  return run.nodes.filter(isMember)
}

/** Makes an invariant about whole logs. At the end of a run it also sees the changes of old entries that sampling has missed so far. */
export function logInvariant(name: string, watch: () => (node: NodeView) => string | void): Check {
  return {
    name,
    monitor(run) {
      const changed = watch()
      return readingMonitor(run, {
        changed,
        end() {
          for (const node of run.nodes.filter((one) => others.has(one) && serverOn(one) !== null)) {
            others.get(node)!.rereadLog()
            const message = changed(node)
            if (message) return { verdict: 'fail', message }
          }
          return PASS
        },
      })
    },
  }
}
