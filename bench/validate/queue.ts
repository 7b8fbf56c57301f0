import { type Env, exponential, run, scenario } from 'seedbed'
import { toMillis } from '../../src/engine/kernel/time.js'
import { samplerOf } from 'seedbed/network'
import { openLoop, poisson, Service } from 'seedbed/protocols/service'
import { meanOf, type Row, type Section, table } from './section.js'

/** Compares the queues of `Service` with the formulas of queueing theory. */
export async function queueSection(): Promise<Section> {
  const rows: Row[] = []
  for (const places of [1, 2, 4]) {
    for (const [utilisation, customers] of customersAt) {
      const queue: Queue = { places, utilisation }
      rows.push({
        what: `M/M/${places}, utilisation ${utilisation}`,
        published: erlangWait(queue),
        measured: meanOf(await waits(queue, customers)),
        sample: `${customers.toLocaleString('en')} customers`,
        within: 0.03,
      })
    }
  }
  return { title: 'Services: queues', body: [text, table(rows, ' ms', 1, 'Erlang C')].join('\n\n') }
}

/** The mean service time, ms. It is long, so that rounding to whole microseconds has no effect. */
const SERVICE_TIME = 100

const BATCHES = 20

/** A queue with random arrivals, several places and one line. */
interface Queue {
  readonly places: number
  /** The utilization of the places. */
  readonly utilisation: number
}

/** Returns the number of arrivals per second. */
const arrivalRate = ({ places, utilisation }: Queue): number => (places * utilisation * 1000) / SERVICE_TIME

/** Returns the mean waiting time in each of twenty batches of customers, ms. An earlier batch is left out. */
async function waits(queue: Queue, customers: number): Promise<number[]> {
  const rate = arrivalRate(queue)
  const perBatch = Math.round(customers / BATCHES)
  const sums = new Float64Array(BATCHES + 1)
  const counts = new Float64Array(BATCHES + 1)
  const work = samplerOf(exponential(SERVICE_TIME))
  class Counter extends Service {
    private served = 0

    constructor(env: Env) {
      super(env, { concurrency: queue.places })
    }

    start(): Promise<void> {
      return openLoop(this.env, { arrivals: poisson(rate) }, () => {
        const input = this.env.uptime()
        return this.serve({ type: 'service/request', name: 0, method: 'wait', input }, this.env.id)
      })
    }

    async wait(since: number): Promise<void> {
      const batch = Math.floor(this.served++ / perBatch)
      sums[batch] += this.env.uptime() - since
      counts[batch]++
      await this.env.sleep(toMillis(work(this.env.random('work').next())))
    }
  }
  const trial = scenario({
    name: 'queue',
    servers: { count: 1, process: Counter },
    duration: ((BATCHES + 1) * perBatch * 1000) / rate,
    limits: { events: 1e9, virtualMs: 1e12 },
    checks: [],
  })
  await run(trial, { seed: 1, guard: false })
  return Array.from({ length: BATCHES }, (_, batch) => sums[batch + 1] / counts[batch + 1])
}

/** Returns the mean waiting time of an M/M/c queue, ms, by Erlang's C formula. */
function erlangWait({ places, utilisation }: Queue): number {
  const offered = places * utilisation
  let term = 1
  let sum = 1
  for (let k = 1; k < places; k++) sum += term *= offered / k
  const all = (term * offered) / places / (1 - utilisation)
  return ((all / (sum + all)) * SERVICE_TIME) / (places * (1 - utilisation))
}

/** The number of customers for each utilization. A busy queue has longer correlations, so its mean needs more customers. */
const customersAt = new Map([
  [0.5, 300_000],
  [0.8, 1_000_000],
  [0.9, 4_000_000],
])

const text = `Random requests (\`poisson\`), a \`Service\` with one, two or four places, and an exponential service time of 100 ms on average. The table compares the mean wait in the queue with Erlang's C formula. Bound: within 3 %. The interval is that of twenty batches.`
