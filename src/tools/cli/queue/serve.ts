import { randomUUID } from 'node:crypto'
import { availableParallelism, hostname } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { Exit } from '../exit-code.js'
import { printNote } from '../output/print.js'
import { formatThousands } from '../output/table.js'
import { formatCliError } from '../sentence.js'
import { Interrupt } from '../supervised/supervision.js'
import { readOverdueMs } from '../threads/watch.js'
import { QueueStore } from './queue-store.js'
import { type QueuedCampaign, findCodeMismatch, findResultMismatch } from './order.js'
import { CampaignWorker } from './assignment.js'

/** The options of `seedbed worker`. */
export interface WorkerArguments {
  readonly queue: string
  readonly workers?: number
  /** The time without work after which the worker ends, in ms. Default: never. */
  readonly idle?: number
}

const QUEUE_POLL_MS = 1_000
/** The delay before a worker repeats the reference runs of a campaign that it has rejected. */
const RECHECK_DELAY_MS = 15_000
/** The interval at which the worker looks for an interrupt. It has less than a second to return its jobs. */
const INTERRUPT_POLL_MS = 50

/** Works on the campaigns of a queue until it is interrupted or has been idle for too long. */
export async function serveQueue({
  queue,
  workers = availableParallelism(),
  idle = Infinity,
}: WorkerArguments): Promise<Exit> {
  // An invalid SEEDBED_PATIENCE is reported now, not with the first job.
  readOverdueMs()
  const store = await QueueStore.connect(queue)
  const interrupt = new Interrupt()
  const machine = new QueueWorkerHost(store, workers)
  printNote(`worker ${machine.name} is ready, with ${workers} ${workers === 1 ? 'thread' : 'threads'}`)
  try {
    let lastWork = performance.now()
    while (!interrupt.aborted) {
      if (await machine.round()) lastWork = performance.now()
      else if (performance.now() - lastWork >= idle) break
      for (let ms = 0; ms < QUEUE_POLL_MS && !interrupt.aborted; ms += INTERRUPT_POLL_MS)
        await sleep(INTERRUPT_POLL_MS)
    }
    return Exit.passed
  } finally {
    interrupt.release()
    await machine.leave()
    await store.close()
  }
}

/** Decides which campaigns this process works on. */
class QueueWorkerHost {
  /** Containers may have the same host name and process id. */
  readonly name = `${hostname()}-${randomUUID().slice(0, 4)}`
  private readonly assignments = new Map<string, CampaignWorker>()
  private readonly refusals = new Map<string, string>()
  /** The cached result or error of `findResultMismatch` for each campaign, with its expiry time. */
  private readonly probes = new Map<
    string,
    { order: QueuedCampaign; reason: string | undefined; until: number }
  >()

  constructor(
    private readonly store: QueueStore,
    private readonly threads: number,
  ) {}

  /** Starts and stops campaign workers to match the open campaigns that this machine can run. Returns whether there is work. */
  async round(): Promise<boolean> {
    const orders = await this.store.campaigns()
    const listed = new Set(orders.map(({ id }) => id))
    for (const known of [this.refusals, this.probes])
      for (const id of known.keys()) if (!listed.has(id)) known.delete(id)
    const wanted: QueuedCampaign[] = []
    for (const order of orders)
      if ((await this.store.progressOf(order)).open > 0 && (await this.accepts(order))) wanted.push(order)
    // A campaign with a new sample needs new threads, because the old ones may hold outdated code.
    for (const [id, assignment] of this.assignments)
      if (!wanted.some((order) => isDeepStrictEqual(order, assignment.order))) await this.endAssignment(id)
    for (const order of wanted.filter(({ id }) => !this.assignments.has(id))) {
      printNote(`campaign ${order.id}: working on ${order.scenario}`)
      this.assignments.set(order.id, await CampaignWorker.begin(this.store, order, this.threads))
    }
    const { name, threads } = this
    await this.store.appear({ name, threads, refuses: Object.fromEntries(this.refusals) })
    return wanted.length > 0
  }

  async leave(): Promise<void> {
    await Promise.all([
      this.store.disappear(this.name),
      ...[...this.assignments.keys()].map((id) => this.endAssignment(id)),
    ])
  }

  private async accepts(order: QueuedCampaign): Promise<boolean> {
    const { id } = order
    const reason = findCodeMismatch(order) ?? (await this.probe(order))
    if (reason === undefined) this.refusals.delete(id)
    else if (this.refusals.get(id) !== reason) {
      this.refusals.set(id, reason)
      printNote(`campaign ${id}: refused, because ${reason}`)
    }
    return reason === undefined
  }

  private async probe(order: QueuedCampaign): Promise<string | undefined> {
    const last = this.probes.get(order.id)
    if (last !== undefined && performance.now() < last.until && isDeepStrictEqual(order, last.order))
      return last.reason
    const reason = await findResultMismatch(order).catch(formatCliError)
    this.probes.set(order.id, {
      order,
      reason,
      until: reason === undefined ? Infinity : performance.now() + RECHECK_DELAY_MS,
    })
    return reason
  }

  private async endAssignment(id: string): Promise<void> {
    const assignment = this.assignments.get(id)!
    this.assignments.delete(id)
    await assignment.end()
    printNote(
      `campaign ${id}: ${assignment.runs === 0 ? 'stopped working' : `ran ${formatThousands(assignment.runs)} seeds`}`,
    )
  }
}
