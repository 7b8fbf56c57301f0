import { basename } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { callersFolder, located } from '../../../hosting/machine/callers-folder.js'
import { current } from '../../../hosting/node/incarnation.js'
import { client, type ClientSite } from '../../../hosting/programs/client.js'
import { callers, type Clients } from '../../../runs/scenario/index.js'
import {
  FlowPass,
  type FlowStep,
  type HttpAnswer,
  isReading,
  nameOf,
  readFlow,
} from '../../requests/index.js'
import { valueIn } from '../links.js'
import { isEdit } from '../trials/edits.js'
import { ask, isSuccess } from '../trials/http.js'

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
  const visitors = new WeakMap<ClientSite, Visitor>()
  const visit = ({ read }: { readonly read: number }, site: ClientSite): Promise<unknown> =>
    visitors
      .set(site, visitors.get(site) ?? new Visitor(steps, site, read))
      .get(site)!
      .visit()
  return callers(
    Object.assign(client(visit, { pauseAfterError: 1000 }), { flow, reread: () => (steps = stepsIn(flow)) }),
    {
      requests: Math.min(30, Math.max(10, steps.filter(writes).length)),
      request: ({ random }) => ({ flow: basename(flow), read: random.int(0, 999) }),
    },
  )
}

/** Nothing restores the data here, so the requests that spoil it come last. */
function stepsIn(flow: string): FlowStep[] {
  const steps = readFlow(flow).filter((step) => !isEdit(step) && !step.marks.has('refused'))
  if (!steps[0]?.origin)
    throw new InputError(nameOf(flow), 'expected a request such as POST http://api:3000/orders')
  return steps.sort((a, b) => Number(a.marks.has('undo')) - Number(b.marks.has('undo')))
}

class Visitor {
  private pass!: FlowPass
  private unique: readonly string[] = []
  /** The numbers of steps and of operations that it has begun. */
  private sent = 0
  private visits = 0

  /** @param read - selects the read that it repeats. Otherwise a route that never recovers would be hidden by the others */
  constructor(
    private readonly steps: readonly FlowStep[],
    private readonly site: ClientSite,
    private readonly read: number,
  ) {}

  async visit(): Promise<{ status: number; body: string }> {
    const { steps } = this
    const own = ++this.visits
    let best: HttpAnswer | undefined
    // An operation that has timed out leaves the rest to the next one.
    for (
      let left = 2 * steps.length - (this.sent % steps.length || steps.length);
      left > 0 && own === this.visits;
      left--
    ) {
      if (this.sent % steps.length === 0) this.begin(`${current()!.node} ${this.sent}`)
      const step = steps[this.sent++ % steps.length]
      const answer = await this.send(step)
      if (isSuccess(answer) || best === undefined) best = answer
      if (!isSuccess(answer) || !writes(step)) continue
      const reads = steps.filter(({ operation }) => isReading(operation) && !operation.route.includes('{'))
      if (reads.length > 0 && !step.marks.has('undo')) await this.send(reads[this.read % reads.length])
      break
    }
    if (best === undefined) throw new Error('no request of the flow has values for its variables')
    return { status: best.status, body: best.text }
  }

  /** The first pass of one visitor keeps the written words, because other requests may name them in another form. */
  private begin(salt: string): void {
    this.pass = new FlowPass({}, salt)
    this.unique = salt === 'c1 0' ? [] : this.steps.flatMap(({ unique }) => unique)
  }

  private async send(step: FlowStep): Promise<HttpAnswer | undefined> {
    const { pass, site } = this
    const built = pass.build(step, this.unique)
    if (typeof built === 'string') return undefined
    const { route, method, url } = built.request
    const asking = { request: `${method} ${url}`, host: new URL(url).hostname, began: Date.now() }
    site.note('seedbed/asked', asking)
    const answer = await ask(built.request, false)
    site.note('seedbed/answered', asking)
    if (answer.status === 0 || answer.status >= 500)
      throw new Error(`${route}: ${answer.status ? `status ${answer.status}, ` : ''}${answer.text}`)
    pass.receive(step, built, answer, (part, place) => valueIn(answer, part, place))
    return answer
  }
}
