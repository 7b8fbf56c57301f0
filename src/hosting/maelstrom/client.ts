import { formatValue } from '../../engine/input/index.js'
import type { ClientEnv, ClientProcess, HostEnv, NodeId } from '../../engine/kernel/index.js'
import type { Check } from '../../checks/check/index.js'
import type { RequestSite } from '../../runs/scenario/index.js'
import { type Body, errorText, STARTER } from './messages.js'
import { servicesByName } from './services.js'
import { StartUp } from './start-up.js'

/** The input of an operation in the history. */
export interface Asked {
  /** The kind of request. `final-read` is a read after the faults, when the nodes have had time to agree. */
  readonly f: string
  readonly key?: number | string
  /** The keys of a request for several logs. */
  readonly keys?: readonly string[]
  readonly value?: unknown
  readonly from?: unknown
  readonly to?: unknown
}

/** The offsets that a client remembers, by key. Only the workload `kafka` uses them. */
export type Places = Readonly<Record<'next' | 'polled' | 'sent', Map<string, number>>>

/** The place of a request in a run. */
export interface MaelstromRequestContext extends RequestSite {
  /** A small number that is unique within the run, from 0. */
  readonly number?: number
  /** The approximate number of earlier requests of all clients. */
  readonly earlier?: number
}

/** The requests of clients, and the checks of the answers. */
export interface WorkloadSpec {
  /** Returns the n-th request of a client. */
  readonly request: (site: MaelstromRequestContext) => Asked
  /** Returns the message for a request, without its id. */
  readonly body: (asked: Asked, places: Places) => Body
  /** The field of the answer that contains the output, by the type of the request. Other answers only confirm the request. */
  readonly answers: Readonly<Record<string, string>>
  /** Returns whether the value of that field fits the request. Default: every value is valid. */
  readonly fits?: (value: unknown, type: string, asked: Asked) => boolean
  /** Descriptions of the values that fit, by the type of the request. */
  readonly forms?: Readonly<Record<string, string>>
  /** Returns the output for the history. Default: the value of that field. */
  readonly shows?: (value: unknown, asked: Asked, places: Places) => unknown
  /** Returns the output for an error that is a valid answer, such as a missing key. Returns undefined for other errors. */
  readonly outputOfError?: (code: unknown, asked: Asked) => unknown
  /** Whether nodes may take time to agree, so that only final reads are checked. */
  readonly agreesInTheEnd?: boolean
  /** Returns the next request of a final read that consists of several, given the output of the last one. Returns undefined at the end. */
  readonly finalStep?: (places: Places, last: unknown) => Asked | undefined
  /** Whether nodes receive a list of their neighbours. */
  readonly hasTopology?: boolean
  readonly checks: readonly Check[]
}

/** Returns a number that is unique to a request within a run. */
export const unique = ({ client, n, number }: MaelstromRequestContext): number =>
  number ?? n * 1000 + Number(client.slice(1))

/** Codes of errors after which the request certainly had no effect. After all others, the outcome is unknown. */
const definite: ReadonlySet<unknown> = new Set([1, 10, 11, 12, 14, 20, 21, 22, 30])

const isDefinite = (code: unknown): boolean => definite.has(code)

/** The distance between the message ids of the steps of a final read. Repetitions of that read use the ids between them. */
const STEP = 1000

/** The settings of a client. */
interface ClientSettings {
  readonly workload: WorkloadSpec
  readonly nodes: readonly NodeId[]
  /** The node to which it sends its requests. */
  readonly node: NodeId
  /** The maximum time for an answer, ms. */
  readonly timeout: number
  /** The waiting time before a final read, ms. */
  readonly settle: number
}

/** A client of a program that uses Maelstrom's protocol. It sends one request at a time, always to the same node. */
export class MaelstromClient implements ClientProcess<Body, Asked> {
  static {
    // They would fill the steps of reports, and reading them is slow.
    Reflect.defineProperty(this, Symbol.for('seedbed.hidesPrivateFields'), { value: true })
  }

  private open: { readonly asked: Asked; readonly body: Body } | null = null
  /** The outputs of the steps of a final read; null during other operations. */
  private steps: unknown[] | null = null
  private readonly places: Places = { next: new Map(), polled: new Map(), sent: new Map() }
  readonly #startUp: StartUp
  /** The time for which it has waited for the start of the nodes, ms. */
  #waited = 0

  constructor(
    private readonly env: ClientEnv<Body>,
    private readonly settings: ClientSettings,
  ) {
    this.#startUp = StartUp.of(env as ClientEnv<Body> & HostEnv, settings.nodes)
  }

  invoke(asked: Asked, id: number): void {
    const isFinal = asked.f === 'final-read'
    this.steps = isFinal ? [] : null
    const first = isFinal ? this.settings.workload.finalStep?.(this.places, undefined) : undefined
    // Ids begin at 1, because programs may treat 0 as a missing id.
    this.prepare(first ?? asked, id + 1)
    if (isFinal) this.env.setTimer('ask', this.settings.settle)
    else this.ask()
  }

  timeout(name: 'ask' | 'answer'): void {
    // A final read is repeated until it is answered.
    if (name === 'ask' || this.steps !== null) return this.ask()
    this.open = null
    this.env.info(`no answer within ${this.settings.timeout} ms`)
  }

  receive(answer: Body): void {
    const { open, env } = this
    if (open === null || answer.in_reply_to !== open.body.msg_id) return
    env.cancelTimer('answer')
    this.open = null
    if (answer.type === 'error') return this.refused(open.asked, answer)
    const output = this.output(open.asked, open.body.type, answer)
    const { finalStep } = this.settings.workload
    if (this.steps === null || finalStep === undefined) return env.ok(output)
    this.steps.push(output)
    const next = finalStep(this.places, output)
    if (next === undefined) return env.ok(this.steps.flat())
    this.prepare(next, open.body.msg_id! + STEP)
    this.ask()
  }

  private prepare(asked: Asked, id: number): void {
    this.open = { asked, body: { ...this.settings.workload.body(asked, this.places), msg_id: id } }
  }

  /** @throws Error for an answer that violates the protocol */
  private output(asked: Asked, type: string, answer: Body): unknown {
    const { workload, node } = this.settings
    const { answers, fits = () => true, shows } = workload
    const field = answers[type] as string | undefined
    const isAnswer = answer.type === `${type}_ok`
    if (isAnswer && field === undefined) return true
    const value = field === undefined ? undefined : answer[field]
    if (isAnswer && value !== undefined && fits(value, type, asked))
      return shows === undefined ? value : shows(value, asked, this.places)
    const expected = `${type}_ok${field === undefined ? '' : ` with "${field}"`}`
    const form = workload.forms?.[type]
    throw new Error(
      `${node} answered ${formatValue(type)} with ${formatValue(answer)}; expected ${expected}${form === undefined ? '' : `: ${form}`}`,
    )
  }

  private ask(): void {
    const { node, timeout } = this.settings
    if (this.#startUp.holdsBack(Infinity, this.#waited)) {
      this.#waited += this.#startUp.spread
      return this.env.setTimer('ask', this.#startUp.spread)
    }
    this.env.send(node, this.open!.body)
    this.env.setTimer('answer', timeout)
  }

  private refused(asked: Asked, error: Body): void {
    const { env, settings } = this
    const output = settings.workload.outputOfError?.(error.code, asked)
    if (output !== undefined) env.ok(output)
    else if (isDefinite(error.code)) env.fail(errorText(error))
    else env.info(errorText(error))
  }
}

/** The parts of a program's message that are sent. */
export interface OutgoingMessage {
  readonly dest: NodeId
  readonly body: Body
}

/**
 * Parses a line of a program's output.
 *
 * @param node - the program's own node
 * @param known - the nodes to which it may send messages
 * @throws Error that says what is wrong with the line, after the words `n0 wrote`
 */
export function written(text: string, node: NodeId, known: readonly NodeId[]): OutgoingMessage {
  const message = parsed(text)
  const { src, dest, body } = message
  if (typeof dest !== 'string' || typeof body !== 'object' || body === null)
    throw new Error(`${formatValue(message)} to stdout; a message has the form {"src", "dest", "body"}`)
  if (src !== node)
    throw new Error(`a message whose src is ${formatValue(src)}; its own name is ${formatValue(node)}`)
  if (dest === STARTER || known.includes(dest)) return { dest, body: body as Body }
  const hint =
    dest in servicesByName
      ? `name it in the option services: [${formatValue(dest)}]`
      : `there are ${known.join(', ')}`
  throw new Error(`a message to ${formatValue(dest)}, which does not run; ${hint}`)
}

function parsed(text: string): Partial<Record<'src' | 'dest' | 'body', unknown>> {
  try {
    return (JSON.parse(text) ?? {}) as object
  } catch {
    throw new Error(`${formatValue(text)} to stdout, where only messages belong; write the log to stderr`)
  }
}
