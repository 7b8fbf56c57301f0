import type { OperatingSystem, OrphanedSockets } from './host-env.js'
import { readTime } from './retiming.js'
import type { SimNode } from './sim-node.js'
import { type Micros, toMillis } from './time.js'
import type { WorldServices } from './world-services.js'

/** The implementation of `HostEnv.system`. */
export class SystemCalls {
  /** @param startedAt - the start of the process, by the node's monotonic clock */
  constructor(
    private readonly world: WorldServices,
    private readonly node: SimNode,
    private readonly startedAt: Micros,
  ) {}

  get isBusy(): boolean {
    return this.node.busyUntil > this.world.now
  }

  block(ms: number): void {
    const { world, node } = this
    node.elapsed += node.clock.duration(ms)
    // The end of a slowdown must not cut the wait short.
    readTime(world, node, true)
  }

  leaveSockets(sockets: OrphanedSockets): OperatingSystem {
    const { world, node, startedAt } = this
    const { traffic, roster } = world
    // Nothing may leave before the event that ends the process has finished its flushes.
    const exitAt = world.now + node.elapsed
    const orphans = { sockets, sendsFor: node.elapsed > 0 ? node.incarnation : undefined }
    node.orphans = [...(node.orphans ?? []), orphans]
    const runAt = (time: Micros, act: () => void): void =>
      traffic.schedule(time, () => void (node.orphans?.includes(orphans) && act()))
    const runAfterExit = (act: () => void): void => (world.now < exitAt ? runAt(exitAt, act) : act())
    return {
      now: () => toMillis(node.clock.monotonic(Math.max(world.now, exitAt)) - startedAt),
      after(ms, act) {
        let isClosed = false
        runAt(Math.max(world.now, exitAt) + node.clock.duration(ms), () => void (isClosed || act()))
        return { close: () => void (isClosed = true) }
      },
      send: (to, message) =>
        runAfterExit(() =>
          traffic.transmit(node.index, roster.named(to).index, message, world.turn.sealOwn(message)),
        ),
      release: () =>
        runAfterExit(() => {
          const others = node.orphans?.filter((other) => other !== orphans) ?? []
          node.orphans = others.length > 0 ? others : null
        }),
    }
  }
}
