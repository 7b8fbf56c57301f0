import type { Check, MessageView, NodeId } from 'seedbed'
import type { ServiceRequest } from 'seedbed/protocols/service'
import { checkOfAnswers } from '../../common/answers.js'
import type { ListQuery, Removal, WatchQuery } from '../api-server.js'
import { nameOf, checkOfChanges } from '../invariants.js'
import type { Change, Kind, Snapshot } from '../objects.js'
import type { Write } from '../store.js'
import { guarantee } from '../../common/kinds.js'

type Request = MessageView<Partial<ServiceRequest> | null | undefined>

/** Checks that a list contains the objects of its revision, and that this is as new as its caller has asked for. @internal */
export const listsAreFresh: Check = {
  name: 'lists-are-fresh',
  kind: 'guarantee',
  monitor(run) {
    const histories = new Map<Kind, Map<string, Change[]>>()
    let newest = 0
    /** By query: the newest revision when it arrived first. */
    const current = new WeakMap<object, number>()
    const changes = checkOfChanges('changes', () => (change) => {
      const { kind, name } = change.object
      if (!histories.has(kind)) histories.set(kind, new Map())
      const ofKind = histories.get(kind)!
      if (!ofKind.has(name)) ofKind.set(name, [])
      ofKind.get(name)!.push(change)
      newest = change.revision
      return undefined
    })
    const answers = checkOfAnswers<Partial<ListQuery>, Snapshot>('lists', () => (answer) => {
      const { service, caller, method, input, result } = answer
      if (method !== 'list' || !result.ok) return undefined
      const { revision, objects } = result.value
      const list = `${service} sent ${caller} a list of revision ${revision}`
      const least = input.atLeast ?? current.get(input) ?? 0
      if (revision < least) return `${list}, although it needs ${least} or later`
      const expected = (input.kinds ?? [...histories.keys()])
        .flatMap((kind) => [...(histories.get(kind)?.values() ?? [])])
        .map((history) => history.findLast((change) => change.revision <= revision))
        .filter((change) => change?.removed === false)
      const missing = expected.find(
        (change) => !objects.some((one) => one.resourceVersion === change!.revision),
      )
      if (missing) return `${list} without version ${missing.revision} of ${nameOf(missing.object)}`
      return objects.length > expected.length ? `${list} with objects that did not exist then` : undefined
    }).monitor(run)
    return {
      ...changes.monitor(run),
      ...answers,
      received(message: Request) {
        if (message.body?.method === 'list') current.set(message.body.input as object, newest)
        return answers.received!(message)
      },
    }
  },
}

/**
 * Checks that a creation replaces no object and gives it a new uid, and that a deletion strikes only the uid that it names. A database and a running
 * pod first get a deletion mark.
 * @internal
 */
export const writesKeepTheirConditions: Check = guarantee(
  checkOfAnswers<Removal & Write, Change | null>('writes-keep-their-conditions', () => {
    const uids = new Set<string>()
    return ({ service, caller, method, input, result }) => {
      if (!result.ok || result.value === null) return undefined
      const { object, removed } = result.value
      if (method === 'write') {
        const isKnown = uids.has(object.uid)
        uids.add(object.uid)
        return input.expected === 0 && isKnown ? `${service} created ${nameOf(object)} again` : undefined
      }
      if (method !== 'remove' && method !== 'evict') return undefined
      if ((input.uid ?? object.uid) !== object.uid)
        return `${service} deleted ${nameOf(object)}, although ${caller} has named ${input.uid}`
      const isInUse = object.kind === 'Database' || (object.kind === 'Pod' && object.node !== undefined)
      return removed && isInUse && !input.now
        ? `${service} removed ${nameOf(object)} without waiting`
        : undefined
    }
  }),
)

/** How long a client may ask only one API server that does not answer, ms. */
const FAILOVER_WITHIN = 60_000

/**
 * Checks the requests of processes to the API servers. A process does not return to an older state while it runs, names the uid of each pod or job that
 * it deletes, and tries another server if one is silent.
 * @internal
 */
export const clientsKeepRevisionsAndUids: Check = {
  name: 'clients-ask-rightly',
  kind: 'conformance',
  monitor(run) {
    /** By node and kinds: the revision of the last watch. */
    const watched = new Map<NodeId, Map<string, number>>()
    const unanswered = new Map<NodeId, { readonly server: NodeId; readonly since: number }>()
    return {
      wrote({ id, up }) {
        if (!up) for (const known of [watched, unanswered]) known.delete(id)
        return undefined
      },
      received: ({ to, kind }) => void (kind === 'reply' && unanswered.delete(to)),
      sent({ from, to, kind, body }: Request) {
        if (kind !== 'request' || !to.startsWith('api')) return undefined
        if (unanswered.get(from)?.server !== to) unanswered.set(from, { server: to, since: run.now() })
        const { since } = unanswered.get(from)!
        if (run.now() - since > FAILOVER_WITHIN)
          return `${from} has asked only the silent ${to} since ${since} ms`
        const input = body?.input as Partial<ListQuery & WatchQuery & Removal>
        if (body?.method === 'remove' && (input.kind === 'Pod' || input.kind === 'Job'))
          return input.uid === undefined
            ? `${from} deletes the ${input.kind} ${input.name} without its uid`
            : undefined
        const revision = input.since ?? input.atLeast
        if (revision === undefined) return undefined
        if (!watched.has(from)) watched.set(from, new Map())
        const kinds = String(input.kinds)
        const before = watched.get(from)!.get(kinds) ?? 0
        watched.get(from)!.set(kinds, revision)
        return revision < before
          ? `${from} asked for revision ${revision} after it had seen ${before}`
          : undefined
      },
    }
  },
}

/**
 * Makes a check that an API server creates a pod only after a pod of the webhook has answered it.
 *
 * @param webhook - the deployment whose own pods are exempt
 * @internal
 */
export const podsAreAdmitted = (webhook: string): Check => ({
  name: 'pods-are-admitted',
  kind: 'guarantee',
  monitor() {
    /** By API server: the consents that it has not used yet. */
    const consents = new Map<NodeId, number>()
    return {
      received({ to, kind, body }: MessageView<{ readonly revision?: string } | null | undefined>) {
        if (kind === 'reply' && body?.revision !== undefined) consents.set(to, (consents.get(to) ?? 0) + 1)
        return undefined
      },
      sent({ from, body }: Request) {
        const write = body?.method === 'write' ? (body.input as Write) : undefined
        if (write?.expected !== 0 || write.object.kind !== 'Pod' || write.object.app === webhook)
          return undefined
        const left = consents.get(from) ?? 0
        consents.set(from, left - 1)
        return left === 0
          ? `${from} creates ${write.object.name} without the consent of ${webhook}`
          : undefined
      },
    }
  },
})
