/** Sends the steps of a recording, for two users who take turns. */
import { Addresses } from '../addresses.js'
import { returnFromIssuer, signIn } from '../issuer.js'
import { loginsOf } from '../logins.js'
import { fieldsOf, isReading, isSuccess, type Operation, textIn } from '../operation.js'
import type { HttpAnswer, HttpRequest, RequestOptions, Sending, Session } from '../source.js'
import { User } from '../user.js'
import { LOGOUT } from '../words/routes.js'
import { mayBeMailed } from './choices.js'
import { type Chosen, Draft } from './draft.js'
import { type Flow, locationOf, type RecordedStep } from './flow.js'
import { cookiesSetBy } from './secrets.js'
import { Visitor } from './visitor.js'

/** The largest numbers of requests for a step that writes, and for one that reads. */
const MAX_TRIES = { write: 16, read: 5 }

/** Returns whether a step is not sent. A restore does not bring back a session in memory, so no race could use it after its logout. */
export const isLogout = ({ operation, slots }: RecordedStep): boolean =>
  LOGOUT.isIn(operation.path) && slots.every(({ place, origins }) => place !== 'body' || origins.length > 0)

interface Refusal {
  readonly step: RecordedStep
  readonly answer: HttpAnswer
}

/** The result of a pass. */
interface Passed {
  /** The steps that the service has refused for the first user, unlike in the recording. */
  readonly refused: readonly Refusal[]
  /** Whether the second user had changed data before a writing step was refused. */
  readonly mayBeDisturbed: boolean
  /** The users of all its sessions. */
  readonly users: readonly User[]
}

/** Sends the steps, and adds notes about those that fail. */
export async function replay(session: Session, flow: Flow, options: RequestOptions): Promise<void> {
  const addresses = new Addresses(session, options)
  const operations = flow.steps.map(({ operation, url }) => {
    const same = session.origins.filter((origin) => url.port !== '' && origin.endsWith(`:${url.port}`))
    return {
      ...operation,
      servers: same.length === 1 ? same : session.origins.length === 1 ? session.origins : operation.servers,
    }
  })
  await addresses.locate(operations)
  const pass = (isPaired: boolean): Promise<Passed> =>
    new Pass(session, flow, options, addresses, operations).run(isPaired)
  let first: Passed | undefined
  // The second user may take the last piece that the recording needs later.
  const passed =
    (await session.attempt(async () => ((first = await pass(true)).mayBeDisturbed ? undefined : first))) ??
    (await session.attempt(async () => {
      const alone = await pass(false)
      return alone.refused.length < first!.refused.length ? alone : undefined
    })) ??
    (await pass(true))
  loginsOf(session).offer(passed.users)
  const advice = adviceFor(passed, flow)
  if (advice !== undefined) session.note(`${flow.name}: ${advice}`)
}

function adviceFor({ refused }: Passed, { steps }: Flow): string | undefined {
  const first = refused.find(({ step }) => !isReading(step))
  if (first === undefined) return undefined
  const { route } = first.step.operation
  if (first.step.hasPassword)
    return `${route} is refused. If it is a login, the simulated database lacks the recorded account: record the sign-up too, create the account in a setUp step, or name a seeded one with --value for each field of the login`
  const { status, headers } = first.answer
  const isDenied = status === 401 || status === 403 || headers.location !== undefined
  const hasLogin = steps.slice(0, steps.indexOf(first.step)).some((step) => !isReading(step))
  return isDenied && !hasLogin
    ? `${route} is refused. If the recording begins after a login, record it again in a private window, from the sign-up or the login on`
    : `${route} is the first step that is refused. If it needs data from before the recording, record its creation too, or add it in a setUp step`
}

/** A request that was sent, and whose effects stay. */
interface Sent {
  readonly ranks: readonly number[]
  readonly request: HttpRequest
  readonly answer: HttpAnswer
}

class Pass {
  private readonly visitors = [new Visitor('user 1')]
  private readonly refused: Refusal[] = []
  private readonly users: User[] = []
  private hasSecondWritten = false
  private mayBeDisturbed = false

  constructor(
    private readonly session: Session,
    private readonly flow: Flow,
    private readonly options: RequestOptions,
    private readonly addresses: Addresses,
    private readonly operations: readonly Operation[],
  ) {}

  async run(isPaired: boolean): Promise<Passed> {
    if (isPaired) this.visitors.push(new Visitor('user 2', this.visitors[0]))
    await this.beginSessions()
    for (const [n, step] of this.flow.steps.entries())
      await (isLogout(step) ? this.beginSessions() : this.take(n, step))
    return { refused: this.refused, mayBeDisturbed: this.mayBeDisturbed, users: this.users }
  }

  private async beginSessions(): Promise<void> {
    for (const visitor of this.visitors) {
      this.users.push((visitor.user = new User(visitor.label)))
      await signIn(this.session, visitor.user)
    }
  }

  private async take(n: number, step: RecordedStep): Promise<void> {
    const one = this.visitors[0]
    const two = this.visitors.at(1)
    const own = await this.draftOf(n, one)
    const other = two && (await this.draftOf(n, two))
    const sent = await this.sendFirst(n, one, own, other)
    if (!isSuccess(step.answer)) return
    if (!isSuccess(sent.answer)) {
      this.refused.push({ step, answer: sent.answer })
      this.mayBeDisturbed ||= this.hasSecondWritten && !isReading(step)
      // Without a login, it could only repeat the refusals of the first.
      if (step.hasPassword) this.visitors.length = 1
    } else if (two !== undefined) {
      const result = await this.sendSecond(n, two, other!, sent)
      this.hasSecondWritten ||= result === 'sent' && !isReading(step) && !step.hasPassword
      if (result === 'refused' && step.hasPassword) this.visitors.length = 1
    }
  }

  private async draftOf(n: number, visitor: Visitor): Promise<Draft> {
    const { flow, options, session, addresses } = this
    const sent = flow.steps[n].slots.some(mayBeMailed) ? await session.sent() : {}
    return new Draft({ flow, options, visitor, n, sent }, (path) => addresses.urlOf(this.operations[n], path))
  }

  /** Tries the values of a step until the service answers as in the recording. Only that request stays, or else the most likely one. */
  private async sendFirst(
    n: number,
    visitor: Visitor,
    draft: Draft,
    other: Draft | undefined,
  ): Promise<Sent> {
    const step = this.flow.steps[n]
    const tries = draft.tries(
      !isSuccess(step.answer) ? 1 : isReading(step) ? MAX_TRIES.read : MAX_TRIES.write,
    )
    const send = async (ranks: readonly number[]): Promise<Sent> => {
      const chosen = draft.chosen(ranks)
      const request = draft.request(chosen)
      const [second] = isReading(step) || other === undefined ? [] : other.identities(other.chosen(ranks))
      const variants =
        second === undefined ? [] : [other!.aimed(second, chosen), second].map((one) => other!.request(one))
      const distinct = variants.filter(
        (one, i) => ![request, ...variants.slice(0, i)].some((known) => isSame(known, one)),
      )
      return { ranks, request, answer: await this.send(n, request, { isWritten: true, variants: distinct }) }
    }
    const failed: Sent[] = []
    let sent: Sent | undefined
    for (const ranks of tries.length > 1 ? tries : []) {
      sent = await this.session.attempt(async () => {
        const one = await send(ranks)
        return isAsRecorded(step, one.answer, step.hasPassword) ? one : void failed.push(one)
      })
      if (sent !== undefined || [0, 429].includes(failed.at(-1)!.answer.status)) break
    }
    sent ??= await send(closest(failed) ?? tries[0])
    await this.keep(n, visitor, draft.chosen(sent.ranks), sent)
    return sent
  }

  /** Sends a step as it has succeeded for the first user, unless the service could not tell the two apart. */
  private async sendSecond(
    n: number,
    visitor: Visitor,
    draft: Draft,
    first: Sent,
  ): Promise<'sent' | 'refused' | 'shared'> {
    const { steps } = this.flow
    const all = draft.identities(draft.chosen(first.ranks))
    const supplies = ({ slots }: RecordedStep): boolean =>
      slots.some(({ place, origins }) => place === 'header' && origins.some(({ step }) => step === n))
    const isOwn =
      cookiesSetBy(first.answer).length > 0 ||
      steps.some(supplies) ||
      locationOf(first.answer, first.request.url)?.searchParams.has('client_id')
    if (!isOwn && isSame(draft.request(all[0]), first.request)) return 'shared'
    for (const chosen of all) {
      const request = draft.request(chosen)
      const send = async (): Promise<Sent | undefined> => {
        const answer = await this.send(n, request, {})
        // A refused write shows a rule that a race may break.
        return !steps[n].hasPassword ||
          isAsRecorded(steps[n], answer, isAsRecorded(steps[n], first.answer, true))
          ? { ranks: first.ranks, request, answer }
          : undefined
      }
      const sent = await this.session.attempt(send)
      if (sent === undefined) continue
      await this.keep(n, visitor, chosen, sent)
      return isSuccess(sent.answer) ? 'sent' : 'refused'
    }
    return 'refused'
  }

  private send(n: number, request: HttpRequest, sending: Sending): Promise<HttpAnswer> {
    return this.addresses.send(this.operations[n], request, sending)
  }

  private async keep(n: number, visitor: Visitor, chosen: Chosen, { request, answer }: Sent): Promise<void> {
    const { session, flow } = this
    visitor.user.receive(answer, !isReading(request) && isSuccess(answer))
    visitor.paths.set(flow.steps[n].url.pathname, new URL(request.url).pathname)
    visitor.callback = await returnFromIssuer(session, locationOf(answer, request.url), visitor.label)
    if (isSuccess(answer) || !isSuccess(flow.steps[n].answer)) visitor.answers.set(n, answer)
    for (const [key, value] of isSuccess(answer) ? chosen : [])
      if (typeof key === 'string') visitor.kept.set(key, value)
  }
}

const isSame = (a: HttpRequest, b: HttpRequest): boolean =>
  JSON.stringify([a.url, a.headers, a.body]) === JSON.stringify([b.url, b.headers, b.body])

/** @param isLogin - whether the answer must also have the recorded cookies and fields. A wrong password may get the same status as the right one */
function isAsRecorded({ answer: recorded }: RecordedStep, answer: HttpAnswer, isLogin: boolean): boolean {
  const partsOf = (one: HttpAnswer): string[] => [...cookiesSetBy(one), ...Object.keys(fieldsOf(one.json))]
  const parts = partsOf(answer)
  return isSuccess(answer) && (!isLogin || partsOf(recorded).every((part) => parts.includes(part)))
}

/** Returns the try that has come furthest: one that succeeds, or that is sent elsewhere than the first. */
function closest(failed: readonly Sent[]): readonly number[] | undefined {
  const targets = failed.map(({ answer }) => textIn(answer.headers.location).split('?')[0])
  const successes = failed.filter(({ answer }) => isSuccess(answer))
  const sizeOf = ({ answer }: Sent): number =>
    cookiesSetBy(answer).length + Object.keys(fieldsOf(answer.json)).length
  const [best] = successes.toSorted((a, b) => sizeOf(b) - sizeOf(a))
  return (best ?? failed.find((_, i) => targets[0] !== '' && targets[i] !== '' && targets[i] !== targets[0]))
    ?.ranks
}
