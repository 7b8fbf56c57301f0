import { at, kvWorkload, type Fault, type Nemesis, type RandomStream } from 'seedbed'
import { contending } from '../options.js'
import { operated } from '../../common/workloads.js'
import { losingDisks, operation } from './operation.js'

/** Returns faults in which one server falls behind, another restarts, and a third is then cut off. */
const restarts: Nemesis = ({ random, duration, servers }) =>
  Array.from({ length: Math.floor(duration / 700) - 1 }, (_, n): Fault[] => {
    const [behind, restarted, last] = random.shuffle(servers)
    const begin = 300 + n * 700
    const crash = begin + random.int(100, 250)
    const cut = (id: string, from: number, until: number) =>
      at(from)
        .partition(
          [id],
          servers.filter((other) => other !== id),
        )
        .until(until)
    return [
      cut(behind, begin, crash),
      at(begin)
        .loss(random.between(0.01, 0.2))
        .until(crash + 100),
      {
        at: crash,
        fault: 'crash',
        node: restarted,
        afterEffects: random.int(1, 3),
        restartAfter: random.int(1, 30),
      },
      cut(last, crash + random.int(1, 100), crash + random.int(150, 400)),
    ]
  }).flat()

/** Returns a change that leaves at least two acceptors, because the only acceptor must not lose its disk. */
function anyChange(random: RandomStream) {
  const shuffled = random.shuffle(['n1', 'n2', 'n3', 'n4', 'n5'])
  const kept = random.int(2, 4)
  return { f: 'changeMembership', add: shuffled.slice(0, kept), remove: shuffled.slice(kept) }
}

/** Returns a scenario for one run in which servers lose their disks. The seed also chooses snapshots and the size of messages. */
export function lostDisks(seed: number, changes: boolean) {
  const server = losingDisks()
  const workload = kvWorkload({ keys: 2, operations: 40 })
  const scenario = operation({
    server,
    servers: changes ? 5 : 3,
    clients: 3,
    options: {
      ...contending,
      members: 3,
      snapshotThreshold: seed % 2 === 0 ? 12 : 0,
      maxMessageBytes: seed % 3 === 0 ? 1_000 : 100_000,
    },
    workload: changes
      ? operated(workload, { client: 'c1', every: [200, 700], command: anyChange })
      : workload,
    faults: restarts,
    duration: 4_200,
    latency: 15,
    overhead: 10,
  })
  return { server, scenario }
}
