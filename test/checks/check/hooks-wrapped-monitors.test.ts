import { describe, expect, it } from 'vitest'
import { type Check, type Env, type RunView, run, scenario, type ScenarioOptions } from 'seedbed'
import { readingMonitor, readingSometimes, reportedLast } from 'seedbed/protocols/view'

class Greeter {
  constructor(private readonly env: Env) {}
  start() {
    for (const peer of this.env.peers) this.env.send(peer, 'hello')
  }
  receive() {}
}

const runWith = (parts: Partial<ScenarioOptions>) =>
  run(
    scenario({ name: 'greet', servers: { count: 2, process: Greeter }, duration: 100, checks: [], ...parts }),
    { seed: 0 },
  )

describe('a monitor that is an instance of a class keeps its hooks', () => {
  it.each([
    [1, 'fail'],
    [2, 'pass'],
  ])('when wrapped in readingMonitor (message limit %i, verdict %s)', async (limit, verdict) => {
    class MessageLimit {
      #count = 0
      sent() {
        return ++this.#count > limit ? 'too many messages' : undefined
      }
    }
    const check: Check = { name: 'limit', monitor: (view) => readingMonitor(view, new MessageLimit()) }
    expect((await runWith({ checks: [check] })).verdict).toBe(verdict)
  })

  it('when wrapped in readingSometimes', async () => {
    class Greeting {
      changed() {
        return false
      }
      sent() {
        return true
      }
    }
    const { reached } = await runWith({ sometimes: [readingSometimes('greeted', () => new Greeting())] })
    expect(reached).toContain('greeted')
  })

  it('when wrapped in reportedLast', async () => {
    const endTimes: number[] = []
    class NeverWaits {
      constructor(private readonly view: RunView) {}
      waits() {
        return false
      }
      end() {
        endTimes.push(this.view.now())
        return { verdict: 'pass' as const }
      }
    }
    const check: Check = { name: 'done', fairPhase: 50_000, monitor: (view) => new NeverWaits(view) }
    await runWith({ checks: [check] })
    await runWith({ checks: [reportedLast(check)] })
    expect(endTimes).toEqual([endTimes[0], endTimes[0]])
  })
})
