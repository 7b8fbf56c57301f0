/** The checks that `seedbed maelstrom` adds to those of a workload. */
import {
  type Anomaly,
  type Check,
  type CheckResult,
  type MessageView,
  type NodeView,
  PASS,
  type Problem,
  sameValue,
  sometimes,
} from '../../checks/check/index.js'
import type { Operation } from '../../checks/history/index.js'
import { formatValue } from '../../engine/input/index.js'
import type { Asked } from './client.js'
import type { MaelstromWorkload } from './maelstrom.js'
import type { Body } from './messages.js'
import type { SeqKv } from './services.js'
import type { Program } from '../machine/program.js'
import { TIMEOUT } from './parameters.js'

/** Returns the node to which a client sends its requests. */
type NodeOf = (client: string) => string

/** The number of lines of a program's output in a message. */
const LINES = 3

/** Fails if a program ends by itself. Maelstrom's Go library does so after a message for which the program has no handler. */
export const keepsRunning: Check = {
  name: 'keeps-running',
  monitor: () => ({
    kinds: ['seedbed/ended'],
    // A correct run has no such note.
    idle: () => [],
    noted({ id, process }: NodeView<Partial<Program>>, _kind: string, { reason }: { reason: string }) {
      // `no-uncaught-errors` reports the others, with their place.
      if (!reason.startsWith('exit with code')) return undefined
      const output = process?.record?.lastOutput().slice(-LINES) ?? []
      const last = output.length === 0 ? [] : ['last output:', ...output.map((line) => `  ${line}`)]
      return [`${id} ended (${reason}), but a node must run until the end of the test`, ...last].join('\n')
    },
  }),
}

/** The number of immediate returns after which a message counts as bouncing for ever. */
const BOUNCES = 100

const contentOf = ({ msg_id: _id, in_reply_to: _request, ...content }: Body): object => content

/** Fails if two nodes return a message to each other for ever. Only the speed of a real machine limits that, so the run would not end. */
export const noEndlessReplies: Check = {
  name: 'no-endless-replies',
  monitor(run) {
    const bounces = new WeakMap<Body, number>()
    const last = new Map<string, MessageView<Body> & { readonly at: number }>()
    return {
      received: (message: MessageView<Body>) => void last.set(message.to, { ...message, at: run.now() }),
      sent({ from, to, body }: MessageView<Body>) {
        const cause = last.get(from)
        if (cause?.from !== to || cause.at !== run.now() || cause.body.type !== body.type) return undefined
        if (!sameValue(contentOf(cause.body), contentOf(body))) return undefined
        const times = (bounces.get(cause.body) ?? 0) + 1
        bounces.set(body, times)
        return times >= BOUNCES
          ? `${[from, to].sort().join(' and ')} have returned the same message ${formatValue(body.type)} to each other ${times} times without a pause. A reply needs another type than its request`
          : undefined
      },
    }
  },
}

/** Returns a check that fails if less than this share of the requests succeeds. */
export function available(share: number, nodeOf: NodeOf): Check {
  return {
    name: 'availability',
    monitor: () => ({
      end({ history }): CheckResult {
        const failed = history.filter(({ outcome }) => outcome !== 'ok')
        if (failed.length === 0 || (history.length - failed.length) / history.length >= share) return PASS
        const [{ id, process, invoked, output = 'no answer' }] = failed
        const needed = share === 1 ? 'all must' : `a share of ${share} must`
        return {
          verdict: 'fail',
          message:
            `${history.length - failed.length} of ${history.length} requests succeeded, but ${needed}. ` +
            `Operation ${id} was sent to ${nodeOf(String(process))} at ${invoked} ms and ended with ${formatValue(output)}`,
          details: { operations: [failed[0]] },
        }
      },
    }),
  }
}

/** The requests of each workload that change something, by their names in the history and in the protocol. */
const WRITES: Partial<Record<MaelstromWorkload, Readonly<Record<string, string>>>> = {
  broadcast: { add: 'broadcast' },
  'g-counter': { add: 'add' },
  'g-set': { add: 'add' },
  kafka: { send: 'send', commit: 'commit_offsets', assign: 'list_committed_offsets' },
  'lin-kv': { get: 'read', put: 'write', cas: 'cas' },
  'pn-counter': { add: 'add' },
}

/** A run without faults in which so many requests of one type all fail is undecided. */
const MANY = 20

/** Returns a check that leaves a campaign undecided if one type of request never succeeds. A counter that refuses all additions is always right. */
export function serves(workload: MaelstromWorkload, hasFaults: boolean): Check {
  const types = Object.entries(WRITES[workload] ?? {})
  const reaches = types.map(([f, type]) =>
    sometimes(`an answer ${type}_ok`, () => ({
      end: ({ history }) =>
        history.some(({ input, outcome }) => (input as Asked).f === f && outcome === 'ok'),
    })),
  )
  const end = ({ history }: { readonly history: readonly Operation[] }): CheckResult => {
    // A correct store refuses most compare-and-sets.
    for (const [f, type] of hasFaults ? [] : types.filter(([f]) => f !== 'cas')) {
      const all = history.filter(({ input }) => (input as Asked).f === f)
      if (all.length < MANY || all.some(({ outcome }) => outcome === 'ok')) continue
      const last = formatValue(all.at(-1)!.output ?? 'no answer')
      return {
        verdict: 'undecided',
        reason: `none of ${all.length} requests ${formatValue(type)} succeeded; the last ended with ${last}`,
      }
    }
    return PASS
  }
  return { name: 'serves', reaches, monitor: () => ({ end }) }
}

/** Returns a check of a history that ignores early final reads, and whose messages name the nodes that have answered. */
export function explained(check: Check, nodeOf: NodeOf): Check {
  const node = ({ process }: Operation): string => nodeOf(String(process))
  return {
    ...check,
    monitor: (run) => ({
      end(end): CheckResult {
        // Shrinking moves operations. A final read that comes too soon after the faults would fail with a correct program too.
        const earliest = (end.recovery?.from ?? 0) - TIMEOUT
        const history = (end.history as Operation<Asked>[]).filter(
          ({ input, invoked }) => input.f !== 'final-read' || invoked >= earliest,
        )
        const result = check.monitor(run).end!({ ...end, history })
        if (result.verdict !== 'fail' || !Array.isArray(result.details)) return result
        const [problem] = result.details as Partial<Problem>[]
        const sentence = sentenceFor(check.name, problem, history, node)
        if (sentence !== undefined)
          return {
            ...result,
            message:
              sentence + aboutStaleRead(run.nodes as NodeView<SeqKv>[], node(problem.operations!.at(-1)!)),
          }
        const message = result.message.replace(/\boperation (\d+)/g, (words, id: string) => {
          const operation = history.find((one) => one.id === Number(id))
          return operation === undefined ? words : `${words} (at ${node(operation)})`
        })
        const [anomaly] = result.details as (Partial<Anomaly> | undefined)[]
        const isZero = anomaly?.kind === 'garbage-read' && anomaly.values?.[0] === 0
        return {
          ...result,
          message: isZero ? `${message}\na read of a key without a value must return null` : message,
        }
      },
    }),
  }
}

/** Returns a further line for a message if the last read of a node from seq-kv was stale. */
function aboutStaleRead(nodes: readonly NodeView<SeqKv>[], reader: string): string {
  const stale = nodes.find(({ id }) => id === 'seq-kv')?.process?.staleReads
  if (stale?.has(reader) !== true) return ''
  return `\nseq-kv answered the last read of ${formatValue(stale.get(reader))} by ${reader} from a past state. It may do so until ${reader} writes a new value`
}

/** Describes the problems of final reads. The general checks speak of bounds and of stale reads, because they judge reads at any time. */
function sentenceFor(
  check: string,
  { kind, operations = [] }: Partial<Problem>,
  history: readonly Operation<Asked>[],
  node: (operation: Operation) => string,
): string | undefined {
  if (check === 'set-full' && kind !== 'unexpected') {
    const [add, read] = operations as readonly Operation<Asked>[]
    const how = add.outcome === 'ok' ? `acknowledged` : `received`
    return `${node(add)} ${how} the value ${formatValue(add.input.value)} at ${Math.round(add.outcome === 'ok' ? add.completed! : add.invoked)} ms, but the final read of ${node(read)} does not contain it, long after the last fault and request`
  }
  if (kind !== 'out-of-bounds') return undefined
  const [read] = operations
  const adds = history.filter(({ input, outcome }) => input.f === 'add' && outcome !== 'fail')
  const sure = adds.filter(({ outcome }) => outcome === 'ok')
  const sum = sure.reduce((all, { input }) => all + (input.value as number), 0)
  const unsure =
    adds.length === sure.length
      ? ''
      : `, and the ${adds.length - sure.length} without an answer do not explain that`
  return `the final read of ${node(read)} returned ${formatValue(read.output)}, long after the last fault and request, but the acknowledged additions sum to ${sum}${unsure}`
}
