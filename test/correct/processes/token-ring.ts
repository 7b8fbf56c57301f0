// A ring of four stations that is never idle. n1 issues a numbered token for each lap, and a new one if it
// does not return within 400 ms. Stations drop tokens that are not newer than their last one.
// Time limit: one timeout and one lap of at most 130 ms take 530 ms. The limit is 1.2 s.
// Bug: a regenerated token keeps its number, so a station that has seen the lost token drops it.
import { Durable, monitor, nemesis, scenario, seconds, type Env } from 'seedbed'
import { atMostOnce } from 'seedbed/check'

const HOLD = 30
const LOST_AFTER = 400
const SIZE = 4

class Station {
  private readonly lap: Durable<number>
  private isAway = false
  constructor(
    private readonly env: Env,
    private readonly buggy: boolean,
  ) {
    this.lap = new Durable(env, 'lap', 0)
  }
  start() {
    if (this.env.id === 'n1') this.env.setTimer('issue', HOLD)
  }
  receive({ lap }: { lap: number }) {
    if (this.env.id === 'n1') {
      if (!this.isAway || lap !== this.lap.value) return
      this.isAway = false
      this.env.note('returned')
      this.env.cancelTimer('lost')
      this.env.setTimer('issue', HOLD)
    } else if (lap > this.lap.value) {
      this.lap.set(lap)
      this.env.note('visited', `${this.env.id}/${lap}`)
      this.env.setTimer('pass', HOLD)
    }
  }
  timeout(name: string) {
    if (name !== 'pass') {
      if (!(this.buggy && name === 'lost')) this.lap.set(this.lap.value + 1)
      this.isAway = true
      this.env.note('issued')
      this.env.setTimer('lost', LOST_AFTER)
    }
    const next = `n${(Number(this.env.id.slice(1)) % SIZE) + 1}`
    this.env.send(next, { type: 'token', lap: this.lap.value })
  }
}

const tokenReturns = monitor(
  'token-returns',
  {
    start: 'home',
    states: { home: { on: { issued: 'away' } }, away: { hot: true, on: { returned: 'home' } } },
  },
  { within: 1200 },
)

export default scenario({
  name: 'token-ring',
  parameters: { buggy: false },
  build: ({ buggy }) => ({
    servers: { count: SIZE, quorum: SIZE, process: (env: Env) => new Station(env, buggy) },
    faults: nemesis(),
    duration: seconds(4),
    checks: [tokenReturns, atMostOnce('visited', (visit: string) => visit)],
  }),
})
