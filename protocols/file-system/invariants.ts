import type { Check, CheckResult, MessageView, Operation, RunView } from 'seedbed'
import { replies } from '../common/replies.js'
import type { FileOperation } from './client.js'
import type { DataRequest, Written } from './data-node.js'
import { disksOf } from './disks.js'
import type { FileRecord, NameMessage, NameRequest } from './name-node.js'

/** A value that a pipeline has confirmed to a client. */
interface Confirmed {
  readonly file: string
  readonly value: string
  readonly at: number
}

/** Collects the confirmed values from the messages to clients. */
function confirmations(run: RunView) {
  const requests = new Map<string, DataRequest & { readonly type: 'write' }>()
  const confirmed: Confirmed[] = []
  const isClient = (id: string): boolean => run.nodes.find((node) => node.id === id)?.role === 'client'
  return {
    confirmed,
    sent({ from, to, kind, call, body }: MessageView<DataRequest | null>): undefined {
      if (kind === 'request' && body?.type === 'write' && isClient(from))
        requests.set(`${from} ${to} ${call}`, body)
    },
    received({ from, to, kind, call, body }: MessageView<Written | null>): undefined {
      const request = kind === 'reply' ? requests.get(`${to} ${from} ${call}`) : undefined
      if (request !== undefined && body?.failed === null)
        confirmed.push({ file: request.file, value: request.value, at: run.now() })
    },
  }
}

/** Checks that each read returns all values that were confirmed before it, and that a file only grows. @public */
export const readsSeeConfirmed: Check = {
  name: 'reads-see-confirmed',
  kind: 'guarantee',
  needsClients: true,
  monitor(run) {
    const { confirmed, ...collect } = confirmations(run)
    const wrong = (
      { input, output, invoked, process }: Operation,
      longest: Map<string, readonly string[]>,
    ) => {
      const { file } = input as FileOperation
      const values = output as readonly string[]
      const missing = confirmed.find(
        (one) => one.file === file && one.at < invoked && !values.includes(one.value),
      )
      if (missing !== undefined)
        return `${process} has read ${file} without ${missing.value}, which was confirmed before`
      const known = longest.get(file) ?? []
      if (values.length > known.length) longest.set(file, values)
      const at = values.findIndex((value, i) => i < known.length && value !== known[i])
      return at === -1
        ? undefined
        : `clients have read ${known[at]} and ${values[at]} at place ${at + 1} of ${file}`
    }
    return {
      ...collect,
      end({ history }): CheckResult {
        const longest = new Map<string, readonly string[]>()
        for (const operation of history) {
          if (operation.outcome !== 'ok' || (operation.input as FileOperation).f !== 'read') continue
          const message = wrong(operation, longest)
          if (message !== undefined) return { verdict: 'fail', message, details: { operations: [operation] } }
        }
        return { verdict: 'pass' }
      },
    }
  },
}

/**
 * Checks that a client renews its lease as long as it writes, and not during later operations. After a pause, one request may come before the renewal.
 *
 * @param limit - the time after which others may take over a file, ms
 * @internal
 */
export const writersRenewLeases = (limit: number): Check => ({
  name: 'writers-renew-leases',
  kind: 'conformance',
  monitor(run) {
    const leases = new Map<string, { readonly renewed: number; overdue?: number }>()
    /** By client: the file of its present operation, if that is an append. */
    const present = new Map<string, string | null>()
    return {
      sent({ from, body }: MessageView<DataRequest | NameMessage | NameRequest | null | undefined>) {
        const now = run.now()
        if (body?.type === 'open' || body?.type === 'locate')
          present.set(from, body.type === 'open' ? body.file : null)
        if (body?.type === 'renew' && present.get(from) !== body.file)
          return `${from} renews its lease of ${body.file}, although it has begun another operation`
        if (body?.type === 'open' || body?.type === 'renew')
          leases.set(`${from} ${body.file}`, { renewed: now })
        if (body?.type !== 'write' && body?.type !== 'close') return undefined
        const lease = leases.get(`${from} ${body.file}`)
        if (lease === undefined || now - lease.renewed <= limit) return undefined
        lease.overdue ??= now
        return now > lease.overdue
          ? `${from} still writes ${body.file}, but has not renewed its lease since ${lease.renewed} ms`
          : undefined
      },
    }
  },
})

/** Checks that a client writes only to a pipeline that the name node has on disk. A recovery would otherwise ask replicas that were left out. @internal */
export const pipelinesAreKnown: Check = {
  name: 'pipelines-are-known',
  kind: 'conformance',
  monitor: (run) => ({
    sent({ from, body }: MessageView<DataRequest | null | undefined>) {
      if (body?.type !== 'write') return undefined
      const known = disksOf(run).files().get(body.file)?.stamp ?? 0
      return body.stamp > known
        ? `${from} writes ${body.value} in generation ${body.stamp} of ${body.file}, but the name node knows only generation ${known}`
        : undefined
    },
  }),
}

/** Checks that an append succeeds only if its client has closed the file with all its values at the end, in their order. @internal */
export const appendsAreComplete: Check = {
  name: 'appends-are-complete',
  kind: 'guarantee',
  needsClients: true,
  monitor(run) {
    /** The content of a file at each `close` that the name node has accepted. */
    const closed: (readonly string[])[] = []
    return {
      ...replies<NameRequest, unknown>(({ request, answer }) => {
        if (request.type !== 'close' || answer !== 'done') return undefined
        const { replicas, file, length } = request
        closed.push(disksOf(run).replica(replicas[0], file).values.slice(0, length))
        return undefined
      }),
      end({ history }): CheckResult {
        for (const operation of history) {
          const input = operation.input as FileOperation
          if (operation.outcome !== 'ok' || input.f !== 'append') continue
          const { file, values } = input
          if (closed.some((content) => values.every((value, i) => content.at(i - values.length) === value)))
            continue
          const message = `${operation.process} has appended ${values.join(', ')}, but ${file} was never closed with these values at its end`
          return { verdict: 'fail', message, details: { operations: [operation] } }
        }
        return { verdict: 'pass' }
      },
    }
  },
}

/** A read that has asked the name node for a file. */
interface Read {
  readonly client: string
  readonly at: number
  /** The number of this call, until its first answer has arrived. */
  call: number | undefined
  /** The answer, if the file is closed. */
  record?: FileRecord
  /** By replica: the number of the call to it. */
  readonly asked: Map<string, number | undefined>
}

/** Checks that each replica of a closed file answers reads, also after a restart, and that a client asks all replicas before it gives up. @internal */
export const closedFilesAreReadable: Check = {
  name: 'closed-files-are-readable',
  kind: 'conformance',
  needsClients: true,
  monitor(run) {
    const reads: Read[] = []
    const latest = new Map<string, Read>()
    return {
      received({ to, kind, call, body }: MessageView<FileRecord | null | undefined>) {
        const read = latest.get(to)
        if (kind !== 'reply' || read === undefined || read.call !== call) return undefined
        read.call = undefined
        if (body?.writer === null) read.record = body
        return undefined
      },
      sent({ from, to, kind, call, body }: MessageView<DataRequest | NameRequest | null | undefined>) {
        if (body?.type === 'locate') {
          reads.push({ client: from, at: run.now(), call, asked: new Map() })
          latest.set(from, reads.at(-1)!)
        }
        if (body?.type === 'read') latest.get(from)?.asked.set(to, call)
        const { record, asked } = (kind === 'reply' && body === null && latest.get(to)) || {}
        return record !== undefined &&
          asked?.get(from) === call &&
          disksOf(run).replica(from, record.file).stamp === record.stamp
          ? `${from} has generation ${record.stamp} of the closed file ${record.file}, but refuses to read it`
          : undefined
      },
      end({ history }): CheckResult {
        for (const operation of history) {
          if (operation.outcome !== 'fail') continue
          const { process, invoked, completed } = operation
          const read = reads.find(
            ({ client, at }) => client === String(process).split('.')[0] && at >= invoked && at < completed!,
          )
          // An answer that came after its timeout leads to no request at all.
          const left = read?.asked.size
            ? read.record?.replicas.find((node) => !read.asked.has(node))
            : undefined
          if (left === undefined) continue
          const message = `${process} has given up a read of ${read!.record!.file} without asking ${left}`
          return { verdict: 'fail', message, details: { operations: [operation] } }
        }
        return { verdict: 'pass' }
      },
    }
  },
}
