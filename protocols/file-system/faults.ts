import { at, type Fault, type Nemesis, uniform } from 'seedbed'

export const dataNodes = ['data-1', 'data-2', 'data-3', 'data-4']

/** Writers die, or stop for longer than others wait for them. One data node never comes back. */
export const deadWriters: Nemesis = ({ random, duration, clients }) => {
  const faults: Fault[] = [
    { at: random.int(10_000, duration / 2), fault: 'kill', node: random.pick(dataNodes) },
  ]
  for (let ms = random.int(5_000, 20_000); ms < duration - 100_000; ms += random.int(20_000, 60_000)) {
    const writer = random.pick(clients)
    const lasting = random.int(60_000, 90_000)
    faults.push(
      random.chance(0.5) ? at(ms).crash(writer).lasting(lasting) : at(ms).pause(writer).lasting(lasting),
    )
  }
  return faults
}

/** The duration of most brief faults, ms. */
const BRIEF = 15_000

/** Faults at the rare moments: between two steps of a write, a recovery or a copy. Each run has some of the kinds. */
export const briefFaults: Nemesis = Object.assign(
  ({ random, duration, clients }: Parameters<Nemesis>[0]) => {
    const restart = (node: string, ms: number): Fault =>
      at(ms)
        .crash(node, { afterEffects: random.int(2, 20), restartAfter: random.int(0, 300) })
        .lasting(BRIEF)
    const loss = (ms: number): Fault => at(ms).loss(0.25, { from: dataNodes, to: dataNodes }).lasting(BRIEF)
    const kinds: readonly ((ms: number) => Fault[])[] = [
      (ms) => dataNodes.map((node) => restart(node, ms)),
      (ms) => [restart('name-node', ms)],
      // Clients open files while copies are under way.
      (ms) => [
        loss(ms),
        at(ms)
          .fault('latency', { extra: uniform(400, 700), from: dataNodes, to: ['name-node'] })
          .lasting(2 * BRIEF),
      ],
      // Copies of requests arrive in later generations.
      (ms) => [
        at(ms).duplicate(0.5).lasting(BRIEF),
        at(ms).fault('reorder', { rate: 0.15, by: 8_000 }).lasting(BRIEF),
      ],
      // The clock of the name node gains 110 s, so it takes files from writers that still write, and recoveries remain incomplete.
      (ms) => [
        ...[0, 5_000, 10_000].map((after) =>
          at(ms + after)
            .fault('clock-drift', { node: 'name-node', rate: 10_000 })
            .lasting(11),
        ),
        at(ms)
          .duplicate(0.3, { from: ['name-node'] })
          .lasting(BRIEF),
        at(ms).fault('reorder', { rate: 0.3, by: 2_000, from: dataNodes, to: dataNodes }).lasting(BRIEF),
      ],
      // A writer loses its lease, and still reaches the data nodes.
      (ms) => [
        at(ms)
          .partition([random.pick(clients)], ['name-node'])
          .lasting(70_000),
      ],
    ]
    const drawn = kinds.filter(() => random.chance(0.6))
    const faults: Fault[] = []
    for (let ms = 1_000; drawn.length > 0 && ms < duration - 2 * BRIEF; ms += random.int(5_000, 20_000))
      faults.push(...random.pick(drawn)(ms))
    return faults
  },
  { mixes: true },
)
