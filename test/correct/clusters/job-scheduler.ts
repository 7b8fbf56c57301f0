// n1 schedules a batch of ten jobs for two polling workers, and stores the results.
// Time limit: a lost claim expires after 600 ms. A job takes a worker at most 340 ms with its calls and
// pause, so the whole batch takes 1.7 s. 3 s suffice even if the faults allowed no progress.
// Bug: claims never expire, so a job is lost with its worker or with a message.
import { nemesis, scenario, typed } from 'seedbed'
import { cluster, type ClusterMember } from 'seedbed/node'

const JOBS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
type Result = { job: number; square: number }
type Request = { type: 'claim' } | { type: 'finish'; result: Result }

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

function schedule({ store, onCall }: ClusterMember, buggy: boolean) {
  const results = store.get<Result[]>('results') ?? []
  const claimed = new Set<number>()
  const isDone = (job: number) => results.some((result) => result.job === job)
  onCall((request: Request) => {
    if (request.type === 'finish') {
      if (isDone(request.result.job)) return null
      store.set('results', [...results, request.result])
      results.push(request.result)
      return null
    }
    const job = JOBS.find((next) => !isDone(next) && !claimed.has(next))
    if (job === undefined) return null
    claimed.add(job)
    if (!buggy) setTimeout(() => claimed.delete(job), 600)
    return job
  })
  return results
}

async function work({ call }: ClusterMember) {
  for (;;) {
    await sleep(150)
    try {
      const job = await call<number | null>('n1', { type: 'claim' }, { timeout: 250 })
      if (job === null) continue
      await sleep(150)
      await call('n1', { type: 'finish', result: { job, square: job * job } }, { timeout: 250 })
    } catch {
      // The scheduler hands out the job again when its claim expires.
    }
  }
}

function start(member: ClusterMember, buggy: boolean): { results: Result[] } {
  if (member.id === 'n1') return { results: schedule(member, buggy) }
  void work(member)
  return { results: [] }
}

export default scenario({
  name: 'job-scheduler',
  parameters: { buggy: false },
  build: ({ buggy }) => {
    const servers = cluster((member) => start(member, buggy), {
      view: ({ results }) => ({ done: results.map(({ job }) => job) }),
    })
    const { ensure, eventually } = typed(servers)
    return {
      servers,
      faults: nemesis(),
      duration: 3000,
      checks: [
        ensure('one-result-per-job', (all) =>
          Object.values(all).every(({ view }) => new Set(view.done).size === view.done.length),
        ),
        eventually(
          'batch-completes',
          ({ nodes }) => nodes.some(({ process }) => process?.view?.done.length === JOBS.length),
          { within: 3000 },
        ),
      ],
    }
  },
})
