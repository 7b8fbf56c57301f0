import type { Check, MessageView } from 'seedbed'
import { replies } from '../common/replies.js'
import type { DataRequest } from './data-node.js'
import { changesOfFiles, disksOf } from './disks.js'
import type { NameMessage, NameNodeOptions, NameRequest } from './name-node.js'

/**
 * Checks that each stamp is given out once, and is on the disk of the name node before. Otherwise two generations may have one stamp. The
 * stamps and the length in the record of a file never decrease, and the name node stores a pipeline before it accepts it.
 * @internal
 */
export const stampsAreStored: Check = {
  name: 'stamps-are-stored',
  kind: 'conformance',
  monitor(run) {
    const changes = changesOfFiles()
    const given = new Map<string, number>()
    const give = (file: string, stamp: number, to: string): string | undefined => {
      const stored = disksOf(run).files().get(file)?.lastStamp ?? 0
      const last = given.get(file) ?? 0
      given.set(file, stamp)
      if (stamp > stored)
        return `${to} got the stamp ${stamp} for ${file}, but the last one on disk is ${stored}`
      return stamp > last
        ? undefined
        : `${to} got the stamp ${stamp} for ${file}, although ${last} was given out before`
    }
    const answers = replies<NameRequest, unknown>(({ caller, request, answer }) => {
      if (answer === null) return undefined
      if (request.type === 'stamp') return give(request.file, answer as number, caller)
      if (request.type !== 'pipeline' && request.type !== 'close') return undefined
      const { type, file, stamp, replicas } = request
      const record = disksOf(run).files().get(file)
      const isStored =
        record?.stamp === stamp &&
        record.replicas.join() === replicas.join() &&
        (record.writer === null) === (type === 'close')
      return !isStored
        ? `the name node has accepted the ${type} of ${caller} for ${file}, but its disk has ${JSON.stringify(record)}`
        : undefined
    })
    return {
      received: answers.received,
      sent: (message: MessageView<DataRequest | null | undefined>) =>
        message.body?.type === 'recover'
          ? give(message.body.file, message.body.stamp, message.to)
          : answers.sent(message),
      wrote(node) {
        for (const [before, record] of changes(node))
          for (const field of ['stamp', 'lastStamp', 'length'] as const)
            if (record[field] < (before?.[field] ?? 0))
              return `the ${field} of ${record.file} has decreased from ${before![field]} to ${record[field]}`
        return undefined
      },
    }
  },
}

/** The time that a slow name node may need to note a renewal, ms. */
const SLACK = 5_000

/** A request to the name node, with the time of its arrival by the clock of that node. */
interface Arrived {
  readonly from: string
  readonly type: string
  readonly at: number
}

/**
 * Checks how a file changes its writer. A client gets a closed file by `open`, and only this client gets stamps or closes it. A recovery begins when
 * the writer opens the file again, or has been silent for `hardLimit`, or when another client asks after `softLimit`.
 * @internal
 */
export const leasesHold = ({
  softLimit,
  hardLimit,
}: Required<Pick<NameNodeOptions, 'softLimit' | 'hardLimit'>>): Check => ({
  name: 'leases-hold',
  kind: 'conformance',
  monitor(run) {
    const { nameNode, files } = disksOf(run)
    const changes = changesOfFiles()
    /** By client and file: the time of the last renewal. */
    const renewed = new Map<string, number>()
    /** By file: the last `open` or `close` since its writer has changed. */
    const last = new Map<string, Arrived>()
    let started = { incarnation: 0, at: 0 }

    const wrong = (file: string, before: string | null, writer: string | null): string | undefined => {
      const { from, type } = last.get(file) ?? {}
      if (before === null)
        return type !== 'open' || from !== writer ? `${writer} got ${file} without opening it` : undefined
      if (before === 'recovery')
        return writer !== null ? `${writer} got ${file} during its recovery` : undefined
      if (writer === null)
        return type !== 'close' || from !== before
          ? `${file} was closed without a recovery while ${before} had its lease`
          : undefined
      if (writer !== 'recovery') return `${writer} got ${file} while ${before} had its lease`
      const silence = Math.ceil(nameNode.monotonic!() - renewed.get(`${before} ${file}`)!)
      const limit = type !== 'open' ? hardLimit : from === before ? 0 : softLimit
      return silence < limit
        ? `${before} has lost ${file} only ${silence} ms after it had renewed its lease`
        : undefined
    }

    const answers = replies<NameRequest, unknown>(({ caller, request: { type, file }, answer }) => {
      if (type !== 'open' && type !== 'stamp' && type !== 'pipeline') return undefined
      const writer = files().get(file)?.writer ?? null
      if (answer !== null)
        return writer !== caller
          ? `the name node has accepted the ${type} of ${caller}, but on its disk ${writer ?? 'nobody'} has ${file}`
          : undefined
      if (type !== 'open' || writer === 'recovery') return undefined
      if (writer === null) return `${caller} did not get ${file}, although it is closed`
      const silence = Math.floor(
        (last.get(file)?.at ?? 0) - Math.max(started.at, renewed.get(`${writer} ${file}`)!),
      )
      return silence > softLimit + SLACK
        ? `${writer} keeps ${file} after ${silence} ms without a renewal, although ${caller} asks for it`
        : undefined
    })

    return {
      sent: answers.sent,
      received(message: MessageView<NameRequest | NameMessage | null | undefined>) {
        const { from, to, body } = message
        if (to !== nameNode.id) return undefined
        if (body?.type === 'renew') renewed.set(`${from} ${body.file}`, nameNode.monotonic!())
        if (body?.type === 'open' || body?.type === 'close')
          last.set(body.file, { from, type: body.type, at: nameNode.monotonic!() })
        return answers.received(message)
      },
      wrote(node) {
        if (node === nameNode && node.incarnation !== started.incarnation)
          started = { incarnation: node.incarnation, at: node.monotonic!() }
        for (const [previous, { file, writer }] of changes(node)) {
          const before = previous?.writer ?? null
          if (writer === before) continue
          const message = wrong(file, before, writer)
          if (message !== undefined) return message
          if (before === null) renewed.set(`${writer} ${file}`, last.get(file)!.at)
          last.delete(file)
        }
        return undefined
      },
    }
  },
})
