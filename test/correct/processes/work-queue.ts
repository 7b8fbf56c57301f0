// A durable work queue with a visibility timeout of 400 ms. Two workers each poll for up to ten jobs every
// 150 ms, and need 40 ms for a batch.
// Time limit: hidden jobs return after 400 ms, and three polls of each worker drain the whole workload:
// about 900 ms. The limit is 2 s.
// Bug: the visibility timeout returns only the first job of a batch.
import { callers, Durable, ensure, nemesis, scenario, seconds, services, settles, type Env } from 'seedbed'

type Message = { type: 'poll' } | { type: 'done'; jobs: string[] }
type Jobs = { pending: string[]; done: string[] }

class Queue {
  readonly jobs: Durable<Jobs>
  private readonly hidden = new Set<string>()
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.jobs = new Durable<Jobs>(env, 'jobs', { pending: [], done: [] })
  }
  serve({ job }: { job: string }) {
    const { pending, done } = this.jobs.value
    if (!pending.includes(job) && !done.includes(job)) this.jobs.update({ pending: [...pending, job] })
    return 'queued'
  }
  async receive(message: Message, from: string) {
    const { pending, done } = this.jobs.value
    if (message.type === 'done') {
      const finished = pending.filter((job) => message.jobs.includes(job))
      this.jobs.set({
        pending: pending.filter((job) => !finished.includes(job)),
        done: [...done, ...finished],
      })
      return
    }
    const jobs = pending.filter((job) => !this.hidden.has(job)).slice(0, 10)
    if (jobs.length === 0) return
    for (const job of jobs) this.hidden.add(job)
    this.env.send(from, { type: 'batch', jobs })
    await this.env.sleep(400)
    for (const job of this.buggy ? jobs.slice(0, 1) : jobs) this.hidden.delete(job)
  }
}

class Worker {
  constructor(private readonly env: Env) {}
  start() {
    this.env.setTimer('poll', 150)
  }
  timeout() {
    this.env.send('queue', { type: 'poll' })
    this.start()
  }
  async receive({ jobs }: { jobs: string[] }) {
    await this.env.sleep(40)
    this.env.send('queue', { type: 'done', jobs })
  }
}

export default scenario({
  name: 'work-queue',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: services({ queue: (env: Env) => new Queue(env, buggy), w1: Worker, w2: Worker }),
    clients: callers('queue', {
      requests: 15,
      timeout: 300,
      request: ({ client, n }) => ({ job: `${client}-${n}` }),
    }),
    faults: nemesis(),
    duration: seconds(4),
    checks: [
      settles('drains', ({ queue }: { queue: Queue }) => queue.jobs.value.pending.length === 0, {
        within: 2000,
      }),
      ensure(
        'done-once',
        ({ queue }: { queue: Queue }) => new Set(queue.jobs.value.done).size === queue.jobs.value.done.length,
      ),
    ],
  }),
})
