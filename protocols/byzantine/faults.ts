import { type Fault, type Nemesis, twins } from 'seedbed'
import { at } from 'seedbed/faults'

/** One server has a twin. In half of the runs, the server and its twin fall silent at some time. */
export const byzantineServer =
  (every: readonly [number, number]): Nemesis =>
  (site) => {
    const faults = twins({ every })(site)
    const { random, duration } = site
    if (random.chance(0.5)) return faults
    const silent = Math.round(duration * random.between(0.2, 0.9))
    const [{ node }] = faults as readonly { readonly node: string }[]
    return [...faults.filter((fault) => fault.at < silent), { at: silent, fault: 'kill', node }]
  }

/**
 * A proposal reaches one server so late that it prevotes for no block. One of the others gets all prevotes in time, and locks the block. The
 * others miss one prevote until their timeouts.
 */
export const lateMessages: Nemesis = ({ random, duration, servers }) => {
  const faults: Fault[] = []
  for (let ms = random.int(0, 500); ms < duration;) {
    const period = at(ms)
    ms = Math.min(duration, ms + random.int(400, 800))
    const late = (type: string, to: string, from: string): void => {
      faults.push(period.rule({ from, to, type, action: 'delay', ms: random.int(450, 700) }).until(ms))
    }
    const [locks, misses, ...others] = random.shuffle(servers)
    for (const from of servers) if (from !== misses) late('proposal', misses, from)
    for (const to of [misses, ...others])
      late('prevote', to, random.pick([locks, ...others].filter((id) => id !== to)))
  }
  return faults
}

/** In half of the runs, servers crash again and again between two of their effects, and restart at once. `from` is the earliest crash, ms. */
export const restarts =
  (from = 0): Nemesis =>
  ({ random, duration, servers }) => {
    const faults: Fault[] = []
    if (random.chance(0.5)) return faults
    const pause = random.pick([100, 400])
    for (let ms = from + random.int(1, pause); ms < duration; ms += random.int(1, 2 * pause))
      faults.push(
        at(ms)
          .crash(random.pick(servers), { afterEffects: random.int(1, 10), restartAfter: 0 })
          .until(duration),
      )
    return faults
  }

/** In a third of the runs, proposals and timeouts of HotStuff are late for a while. A proposal may then arrive in a view that a server has given up. */
export const lateViews: Nemesis = ({ random, duration }) => {
  if (!random.chance(1 / 3)) return []
  const from = at(random.int(0, Math.floor(duration / 2)))
  return ['proposal', 'timeout'].map((type) =>
    from.rule({ type, action: 'delay', ms: random.int(100, 400) }).until(duration),
  )
}

/** In a quarter of the runs, the requests of clients are lost until the faults end. */
export const lostRequests: Nemesis = ({ random, duration, clients }) =>
  random.chance(0.25)
    ? [
        at(Math.round(duration * 0.8))
          .fault('loss', { rate: 1, from: [...clients] })
          .until(duration),
      ]
    : []
