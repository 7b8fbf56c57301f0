import { basename } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { callersFolder, located } from '../../../tools/system/callers-folder.js'
import { current } from '../../../hosting/node/incarnation.js'
import { client, type ClientSite } from '../../../hosting/programs/client.js'
import { callers, type Clients } from '../../../runs/scenario/index.js'
import {
  FlowPass,
  type FlowStep,
  type HttpAnswer,
  type HttpRequest,
  isReading,
  nameOf,
  NOBODY,
  readFlow,
  valueIn,
} from '../../requests/index.js'
import { isEdit } from '../trials/edits.js'
import { ask, isSuccess } from '../trials/http.js'

/** After so many errors in a row, a visitor signs up again. A request or a crash may have removed its account. */
const MAX_ERRORS = 15

const NO_VALUES = 'no request of the flow has values for its variables'
const VISITORS = 3
const VISITOR = 'seedbed/visitor'
/** Select requests. Crowds grow with the number of inputs that differ in more than their digits. */
const LETTERS = [...'abcdefghijklmnopqrstuvwxyz']

const enters = ({ role }: FlowStep): boolean => role === 'sign-up' || role === 'login'
const writes = ({ operation, marks }: FlowStep): boolean => !isReading(operation) && !marks.has('reads')

/**
 * Returns three clients that each send the requests of a flow again and again. `seedbed races` then uses this flow too. An operation sends the next requests
 * until one has written, and then repeats one read. It fails at a status from 500 on.
 *
 * @param file - a `.http` file such as `seedbed init` writes, relative to the file that calls this function
 * @throws InputError when the file is missing or invalid
 * @public
 */
export function visitorsOf(file: string | URL): Clients {
  const flow = located('visitorsOf', file, callersFolder())
  let steps = stepsIn(flow)
  const visit = ({ choice }: { readonly choice: string }, site: ClientSite): Promise<unknown> => {
    const { env } = current()!.effects
    const clients = env.nodes('client')
    const number = LETTERS.indexOf(choice)
    const own = env.belongingsOf(clients[clients.indexOf(env.id) % VISITORS])
    if (!own.has(VISITOR)) own.set(VISITOR, new Visitor(steps, number))
    const visitor = own.get(VISITOR) as Visitor
    return clients.indexOf(env.id) < VISITORS ? visitor.visit(site) : visitor.imitate(site, number)
  }
  return callers(
    Object.assign(client(visit, { pauseAfterError: 1000 }), { flow, reread: () => (steps = stepsIn(flow)) }),
    {
      count: VISITORS,
      requests: Math.min(30, Math.max(10, steps.filter(writes).length)),
      request: ({ random }) => ({ flow: basename(flow), choice: random.pick(LETTERS) }),
    },
  )
}

/** Returns the steps for campaigns. Hashes of passwords are slow, so accounts that nothing uses are left out. */
function stepsIn(flow: string): FlowStep[] {
  const all = readFlow(flow).filter(({ marks }) => !marks.has('refused'))
  // Only the search for races can edit rows, and so give these users their rights.
  const isEdited = (user = '\0'): boolean =>
    all.some(
      (step) => isEdit(step) && step.operation.route.includes(` of ${user.replace('seeded user ', '')} in `),
    )
  const steps: FlowStep[] = []
  for (const step of all.toReversed()) {
    const user = step.marks.get('user')
    const later = JSON.stringify(steps.map(({ url, headers, body }) => [url, headers, body]))
    const isUsed =
      [`${step.name}.`, ...step.unique].some((word) => later.includes(word)) ||
      (user !== NOBODY && steps.some(({ marks }) => marks.get('user') === user))
    const isFirst = all.find(({ operation }) => operation.route === step.operation.route) === step
    if (
      !isEdit(step) &&
      !isEdited(user) &&
      (!enters(step) || isUsed || isFirst || (writes(step) && step.unique.length === 0))
    )
      steps.unshift(step)
  }
  if (steps.length === 0) steps.push(...all.filter((step) => !isEdit(step)))
  if (!steps[0]?.origin)
    throw new InputError(nameOf(flow), 'expected a request such as POST http://api:3000/orders')
  // Nothing restores the data here, so the requests that spoil it come last.
  return steps.sort((a, b) => Number(a.marks.has('undo')) - Number(b.marks.has('undo')))
}

class Visitor {
  private pass = new FlowPass({})
  /** The salt of each unique word, and the steps that have succeeded with the present accounts. */
  private readonly salts = new Map<string, string>()
  private readonly done = new Set<FlowStep>()
  private readonly counts = { steps: 0, visits: 0, errors: 0 }
  private needsAccounts = true

  /** @param read - selects the read that it repeats. Otherwise a route that never recovers would be hidden by the others */
  constructor(
    private readonly steps: readonly FlowStep[],
    private readonly read: number,
  ) {}

  async visit(site: ClientSite): Promise<{ status: number; body: string }> {
    const { steps, counts, done } = this
    const own = ++counts.visits
    const start = steps.length * Math.ceil(counts.steps / steps.length)
    if (counts.errors >= MAX_ERRORS) [counts.steps, counts.errors, this.needsAccounts] = [start, 0, true]
    let best: HttpAnswer | undefined
    // An operation that has timed out leaves the rest to the next one.
    while (counts.steps < start + steps.length && own === counts.visits) {
      if (counts.steps % steps.length === 0) this.begin(`${current()!.node} ${counts.steps}`)
      const step = steps[counts.steps++ % steps.length]
      const answer = enters(step) && done.has(step) ? undefined : await this.send(step, site)
      if (isSuccess(answer) || best === undefined) best = answer
      if (!isSuccess(answer) || !writes(step)) continue
      const reads = [...done].filter(
        ({ operation }) => isReading(operation) && !operation.route.includes('{'),
      )
      if (reads.length > 0 && !step.marks.has('undo')) await this.send(reads[this.read % reads.length], site)
      counts.errors = 0
      break
    }
    if (best === undefined) throw new Error(NO_VALUES)
    return { status: best.status, body: best.text }
  }

  /** The first pass of one visitor keeps the written words, because other requests may name them in another form. */
  private begin(salt: string): void {
    if (this.needsAccounts || [...this.done].every((step) => enters(step) || !writes(step))) {
      this.pass = new FlowPass({}, salt)
      this.done.clear()
    }
    const renewed = salt === 'c1 0' ? [] : this.steps.filter((step) => !enters(step) || !this.done.has(step))
    for (const word of renewed.flatMap(({ unique }) => unique)) this.salts.set(word, salt)
    this.needsAccounts = false
  }

  /** Repeats one of its requests for a member of a crowd, who would otherwise only sign up. */
  async imitate(site: ClientSite, choice: number): Promise<{ status: number; body: string }> {
    const salt = `${current()!.node} ${Date.now()}`
    const usual = [...this.done].filter((step) => !enters(step) && !step.marks.has('undo'))
    const requests = (usual.length > 0 ? usual : this.steps).flatMap((step) => {
      const built = this.pass.build(
        step,
        new Map([...this.salts, ...step.unique.map((word) => [word, salt] as const)]),
      )
      return typeof built === 'string' ? [] : built.request
    })
    if (requests.length === 0) throw new Error(NO_VALUES)
    const { status, text } = await answerTo(requests[choice % requests.length], site)
    return { status, body: text }
  }

  release(): void {
    this.done.clear()
  }

  private async send(step: FlowStep, site: ClientSite): Promise<HttpAnswer | undefined> {
    const { pass, done } = this
    const built = pass.build(step, this.salts)
    if (typeof built === 'string') return undefined
    const answer = await answerTo(built.request, site).catch((error: unknown) => {
      this.counts.errors++
      throw error
    })
    this.needsAccounts ||= [401, 403, 404].includes(answer.status) && done.has(step)
    pass.receive(step, built, answer, (part, place) => valueIn(answer, part, place))
    if (isSuccess(answer)) done.add(step)
    return answer
  }
}

/** @throws Error without an answer, and for a status from 500 on */
async function answerTo(request: HttpRequest, { note }: ClientSite): Promise<HttpAnswer> {
  const { route, method, url } = request
  const asking = { request: `${method} ${url}`, host: new URL(url).hostname, began: Date.now() }
  note('seedbed/asked', asking)
  const answer = await ask(request, () => true)
  note('seedbed/answered', asking)
  if (answer.status > 0 && answer.status < 500) return answer
  throw new Error(`${route}: ${answer.status > 0 ? `status ${answer.status}, ` : ''}${answer.text}`)
}
