import type { Operation } from '../../checks/history/index.js'
import { PASS, type Check, type NodeView, type RunEnd, type RunView } from '../../checks/check/index.js'
import { getHttpStatus } from '../../checks/check/confirmed.js'
import { formatCoverageGoalName } from '../../checks/check/check-coverage.js'
import { describeCall } from '../../checks/check/model.js'
import { formatAsJson } from '../../checks/check/values.js'
import type { Program } from '../machine/program.js'
import type { VisitorRequest } from './visitors.js'

interface Ended {
  readonly reason: string
  readonly finished?: boolean
}

/** The number of consecutive exits after the faults that violates `stays-up`. */
const ENDS = 3
/** A program has started successfully when it has run for this time, ms. */
const UP = 10_000

/**
 * Returns a check that fails if a program is in a restart loop after the faults end: its supervisor starts it, and it ends again within 10 s, three times
 * in a row. A job is no such loop: a program that has no work left, or that has no port and exits with code 0.
 *
 * @public
 */
export function staysUp(): Check {
  return {
    name: 'stays-up',
    fairPhase: 5 * UP,
    monitor(run) {
      const ended = new Map<string, { times: number; last: number }>()
      // Without requests, nothing else keeps the phase going while the programs start again.
      const least = run.nodes.some(({ role }) => role === 'client') ? 0 : UP
      let withoutQuorum: string | undefined
      let lastEnd: string | undefined
      return {
        detailsOfFinding: () => ({ lastEnd }),
        kinds: ['seedbed/ended'],
        // A run in which no program ends has no such notes, and is the best result.
        idle: () => [],
        noted({ id, process }: NodeView<Partial<Program>>, _kind: string, { reason, finished }: Ended) {
          if (finished === true || (reason === 'exit with code 0' && process?.record?.ports.size === 0))
            return undefined
          const now = run.now()
          const before = ended.get(id)
          const earlier = before !== undefined && now - before.last < UP ? before.times : 0
          // An end during the faults does not count, but the next start may end in the same way.
          const times = run.fairPhase === undefined ? 0 : earlier + 1
          ended.set(id, { times, last: now })
          if (times < ENDS) return undefined
          lastEnd = reason
          const loop = `${id} has ended ${times} times in a row after the faults were over, the last time with: ${reason}`
          if (run.fairPhase!.core.length > 0) return loop
          withoutQuorum ??= `stays-up: a server that may be needed was gone for good, and ${loop}`
          return undefined
        },
        end: () => (withoutQuorum === undefined ? PASS : { verdict: 'undecided', reason: withoutQuorum }),
        waits: () =>
          run.now() < run.fairPhase!.from + least ||
          [...ended.values()].some(({ last }) => run.now() - last < UP),
      }
    },
  }
}

/** A request without an answer after this time counts as never answered, ms. A network without faults is much faster. */
const FOR_EVER = 60_000

interface Request {
  readonly request: string
  readonly host: string
  /** The start of the request by the visitor's clock, ms. */
  readonly began: number
}

/** Returns false for a server that is down, or that the fair phase cuts off. A host may also be another name of a server. */
function canAnswer({ nodes, fairPhase }: RunView, host: string): boolean {
  const node = nodes.find(({ id }) => id === host)
  const { core = [] } = fairPhase ?? {}
  return node === undefined || (node.up && (core.length === 0 || core.includes(host)))
}

/**
 * Returns a check that fails if a program leaves a visitor's request unanswered for a minute after the faults, while it is running all the time. An error is an answer too.
 * The usual cause is a call to another service without a timeout.
 *
 * @public
 */
export function answersEveryRequest(): Check {
  return {
    name: 'answers-every-request',
    fairPhase: FOR_EVER,
    needsClients: true,
    reaches: [
      {
        name: formatCoverageGoalName('answers-every-request', 'a request of a visitor'),
        monitor: () => ({ kinds: ['seedbed/asked'], noted: () => true }),
      },
    ],
    monitor(run) {
      const open = new Map<string, Request & { readonly at: number; readonly visitor: string }>()
      /** Removes the requests to a program that has ended, and those of a visitor that has ended. */
      const forget = (node: string): void => {
        for (const [key, one] of open) if (one.host === node || one.visitor === node) open.delete(key)
      }
      const incarnations = new Map<string, number>()
      const owed = () => [...open.values()].filter(({ host }) => canAnswer(run, host))
      // A partition may have kept a request or its answer away until the faults ended.
      const late = () =>
        owed().find(({ at }) => run.now() - Math.max(at, run.fairPhase?.from ?? 0) >= FOR_EVER)
      return {
        changed({ id, up, incarnation }) {
          if (!up || incarnations.get(id) !== incarnation) forget(id)
          incarnations.set(id, incarnation)
          return undefined
        },
        kinds: ['seedbed/asked', 'seedbed/answered'],
        noted({ id }, kind, asking: Request) {
          const key = `${id} ${asking.request} ${asking.began}`
          if (kind === 'seedbed/answered') open.delete(key)
          else open.set(key, { ...asking, at: run.now(), visitor: id })
          return undefined
        },
        waits: () => owed().length > 0 && late() === undefined,
        end() {
          const found = late()
          if (found === undefined) return PASS
          const { request, host, at } = found
          const message = `${host} was up all the time but has not answered ${request} for ${FOR_EVER / 1000} s, since ${at} ms`
          return { verdict: 'fail', message, details: { host, request, askedAt: at } }
        },
      }
    },
  }
}

/**
 * Returns a check that fails if a visitor gets an error: no answer, or a status from 500 on. It judges runs in which deployments and changes of the number of
 * instances are the only faults, because services may answer with errors while another fault lasts. A campaign needs at least one such run.
 *
 * @public
 */
export function answersWithoutErrors(): Check {
  return {
    name: 'answers-without-errors',
    needsClients: true,
    reaches: [
      {
        name: 'a run without faults but deployments',
        monitor: () => ({ end: ({ faults }) => isCalm(faults) }),
      },
    ],
    monitor: () => ({
      end({ history, faults }) {
        if (!isCalm(faults)) return PASS
        const answers = (history as readonly Operation<unknown, Partial<Answer>>[]).map((operation) => ({
          operation,
          error: errorOf(operation),
        }))
        // The service may need some time to start.
        const first = Math.max(
          0,
          answers.findIndex(({ error }) => error === undefined),
        )
        const failed = answers.slice(first).find(({ error }) => error !== undefined)
        if (failed === undefined) return PASS
        const { process, invoked, input } = failed.operation
        return {
          verdict: 'fail',
          message: `${process} asked ${requestIn(input)} at ${Math.round(invoked)} ms and got an error: ${failed.error}`,
          details: { core: [failed.operation] },
        }
      },
    }),
  }
}

interface Answer {
  readonly body: string
}

/** The longest part of an answer that an error message contains. */
const LONGEST = 200

/** Returns the error that a visitor got, or undefined. */
function errorOf({ outcome, output }: Operation<unknown, Partial<Answer>>): string | undefined {
  if (outcome !== 'ok') return formatAsJson(output ?? 'no answer')
  const status = getHttpStatus({ output }) ?? 200
  const { body = '' } = output ?? {}
  if (status < 500) return undefined
  const text = String(body).replace(/\s+/g, ' ').trim()
  return `status ${status}, ${text.length > LONGEST ? `${text.slice(0, LONGEST)}…` : text}`
}

function requestIn(input: unknown): string {
  const { url, body, method = body === undefined ? 'GET' : 'POST' } = (input ?? {}) as Partial<VisitorRequest>
  return url === undefined ? `for ${describeCall(input, undefined)}` : `${method} ${url}`
}

const isCalm = (faults: RunEnd['faults']): boolean =>
  Object.keys(faults).every((kind) => kind.startsWith('operate:'))
