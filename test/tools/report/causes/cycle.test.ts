import { callers, type Env, run, scenario } from 'seedbed'
import { rowTexts } from '../table-text.js'
import { describe, expect, it } from 'vitest'

describe('the report of a liveness failure', () => {
  /** No server ever answers. n1 stands for election at an interval, and is refused. */
  async function turnOf(interval: number): Promise<string> {
    class Server {
      constructor(private readonly env: Env) {}
      start() {
        if (this.env.id === 'n1') this.env.setTimer('election', interval)
      }
      timeout() {
        this.env.send('n2', { type: 'vote' })
        this.start()
      }
      receive({ type }: { type: string }, from: string) {
        if (type === 'vote') this.env.send(from, { type: 'refused' })
      }
      serve() {
        throw new Error('no leader')
      }
    }
    const stuck = scenario({
      name: 'stuck',
      servers: { count: 2, quorum: 2, process: Server },
      clients: callers(['n1', 'n2'], { count: 8, requests: 1, pauseAfterError: 200, request: () => 1 }),
      duration: 100,
      checks: [],
    })
    const lines = rowTexts(await run(stuck, { seed: 1, trace: true })).join('\n')
    return /these steps repeat[^]*/.exec(lines)![0]
  }

  it('shows the refusal of the leader, although most requests go to followers', async () => {
    const process = (env: Env) => ({
      serve() {
        throw new Error(env.id === 'n4' ? 'the log is full' : 'not the leader')
      },
    })
    const ids = ['n1', 'n2', 'n3', 'n4', 'n5']
    const full = scenario({
      name: 'full',
      servers: { count: 5, quorum: 5, process },
      clients: callers(ids, { count: 1, requests: 1, pauseAfterError: 200, request: () => 1 }),
      duration: 100,
      checks: [],
    })
    const lines = rowTexts(await run(full, { seed: 1, trace: true }))
    const turn = lines.slice(lines.findIndex((line) => line.includes('these steps repeat')))
    for (const reason of ['the log is full', 'not the leader'])
      expect(turn.filter((line) => line.includes(`answers error reply ${reason}`))).toHaveLength(1)
  })

  it.each([90, 210, 2500])(
    'shows the steps that servers repeat every %i ms, despite the traffic of eight clients',
    async (interval) => {
      const turn = await turnOf(interval)
      for (const step of ['n1 timer election', 'n2 ← n1 vote', 'n1 ← n2 refused', 'no leader'])
        expect(turn).toContain(step)
    },
  )
})
