import {
  type Check,
  type CheckResult,
  invariant,
  type MessageView,
  type NodeView,
  type RunView,
} from 'seedbed'
import type { Replica } from '../primary-backup.js'
import type { ClientRequest } from 'seedbed/protocols/replicated-log'
import { sameJsonText } from '../../common/same-json-text.js'
import type { Position, PrimaryBackupMessage } from '../messages.js'
import type { ViewService } from '../view-service.js'
import { compareBy } from '../../common/compare-by.js'
import { guarantee } from '../../common/kinds.js'
import { attributed } from '../../common/late-findings.js'

const comparePositions = compareBy<Position>('view', 'index')

/** Checks that copies that end at the same entry have the same state. @internal */
export const copiesAgree = guarantee(
  invariant<Replica>('copies-agree', () => {
    const states = new Map<string, { readonly state: string; readonly id: string }>()
    const seen = new Map<string, string>()
    return ({ id, process }): string | void => {
      if (process?.copy === undefined) return
      const { last, machine } = process.copy
      const position = `${last.view}/${last.index}`
      if (seen.get(id) === position) return
      seen.set(id, position)
      const state = JSON.stringify(machine.snapshot())
      const other = states.get(position)
      if (other === undefined) states.set(position, { state, id })
      else if (!sameJsonText(other.state, state))
        return `at index ${last.index}, written in view ${last.view}, ${id} is in state ${state}, and ${other.id} in ${other.state}`
    }
  }),
)

/** Returns whether a message is a request that changes something. */
const isWrite = (body: { readonly type: string }): body is ClientRequest =>
  body.type === 'clientRequest' &&
  ((body as ClientRequest).command as { readonly f?: string } | null)?.f !== 'get'

/**
 * Checks that every server that the view service lists as in sync has all acknowledged writes, because it may be
 * promoted at any time. The check reads the replies to clients, not the notes of the primary.
 * @internal
 */
export const inSyncHoldAcknowledged: Check = {
  name: 'in-sync-hold-acknowledged',
  kind: 'guarantee',
  monitor(run) {
    const { nodes } = run
    const writes = new Map<string, number>()
    const acknowledged = new Map<string, number>()
    const lacking = (ids: readonly string[]): string | undefined => {
      for (const { id, process } of nodes as readonly NodeView<Replica>[]) {
        const answers = ids.includes(id) ? process?.copy?.answers : undefined
        if (answers === undefined) continue
        for (const [client, serial] of acknowledged)
          if ((answers.get(client)?.serial ?? -1) < serial)
            return `the view service lists ${id} as in sync, and ${id} lacks request ${serial} of ${client}, which was acknowledged`
      }
      return undefined
    }
    const listed = (): readonly string[] => (nodes[0].process as ViewService | null)?.inSync ?? []
    let before: readonly string[] = []
    /** Reported at the end, because another check describes promotions that lose writes. */
    let found: string | undefined
    return {
      received({ body }: MessageView<PrimaryBackupMessage>) {
        if (isWrite(body)) writes.set(body.client, body.serial)
      },
      sent({ to, body }: MessageView<PrimaryBackupMessage>) {
        if (body.type !== 'clientReply' || writes.get(to) !== body.serial) return
        acknowledged.set(to, body.serial)
        found ??= attributed(run, lacking(listed()))
      },
      changed({ id }: NodeView) {
        const now = listed()
        found ??= attributed(run, lacking(now === before ? now.filter((one) => one === id) : now))
        before = now
      },
      end: (): CheckResult =>
        found === undefined ? { verdict: 'pass' } : { verdict: 'fail', message: found },
    }
  },
}

interface Server {
  readonly copy?: { readonly last: Position }
}

/**
 * Checks that a server still has everything after a crash that it has forwarded, confirmed or answered. The check reads
 * the messages of the server, and its copy after the restart.
 * @internal
 */
export const keptOnDisk: Check = {
  name: 'kept-on-disk',
  kind: 'conformance',
  monitor: ({ nodes }: RunView) => {
    const servers = new Map((nodes as readonly NodeView<Server>[]).map((node) => [node.id, node]))
    /** The last write of each client. */
    const writes = new Map<string, number>()
    const speaks = (to: string, body: PrimaryBackupMessage): boolean =>
      body.type === 'held' ||
      (body.type === 'update' && body.entries.length > 0) ||
      (body.type === 'clientReply' && writes.get(to) === body.serial)
    const spoken = new Map<string, { readonly last: Position; readonly incarnation: number }>()
    return {
      sent({ from, to, body }: MessageView<PrimaryBackupMessage>) {
        const node = speaks(to, body) ? servers.get(from) : undefined
        const last = node?.process?.copy?.last
        if (last !== undefined) spoken.set(from, { last, incarnation: node!.incarnation })
      },
      received({ to, body }: MessageView<PrimaryBackupMessage>) {
        if (isWrite(body)) writes.set(body.client, body.serial)
        // A snapshot may remove entries that no other server has.
        if (body.type === 'transfer') spoken.delete(to)
      },
      changed({ id, incarnation, process }: NodeView<Server>) {
        const before = spoken.get(id)
        if (before === undefined || before.incarnation === incarnation || !process?.copy) return undefined
        spoken.delete(id)
        const { last } = process.copy
        if (comparePositions(before.last, last) <= 0) return undefined
        return `${id} had sent or confirmed its log up to index ${before.last.index}, and has it up to ${last.index} after a restart`
      },
    }
  },
}
