import type { Check, MessageView, NodeId } from 'seedbed'
import type { CoordinatorMessage, Restore, StreamElement, TaskMessage, Watermark } from './task.js'
import type { WindowsState } from './windows.js'
import { nodeOf } from '../common/nodes.js'

const showWindow = (window: number | string, count: number | undefined): string =>
  `window ${window} with ${count} records`

const showState = (watermark: number, counts: Iterable<readonly [number | string, number]>): string =>
  `a snapshot with the watermark ${watermark} and ${
    [...counts]
      .sort(([a], [b]) => Number(a) - Number(b))
      .map(([window, count]) => showWindow(window, count))
      .join(', ') || 'no window'
  }`

/** Computes what a task with windows must send in one attempt, from the elements that reach it. */
class ExpectedWindows {
  readonly expected: string[] = []
  private watermark: number
  private readonly watermarks: Map<NodeId, Watermark>
  private readonly counts: Map<number, number>
  private readonly numbers = new Map<NodeId, number>()
  private readonly barriers = new Set<NodeId>()
  private readonly held: (readonly [NodeId, StreamElement])[] = []

  constructor(
    private readonly inputs: readonly NodeId[],
    private readonly size: number,
    state: WindowsState | null,
  ) {
    this.watermark = state?.watermark ?? -1
    this.watermarks = new Map(
      inputs.map((input) => [input, state?.inputs[input] ?? { time: -1, isIdle: false }]),
    )
    this.counts = new Map(
      Object.entries(state?.counts ?? {}).map(([window, count]) => [Number(window), count]),
    )
  }

  receive(from: NodeId, number: number, element: StreamElement): void {
    if (number !== (this.numbers.get(from) ?? 0)) return
    this.numbers.set(from, number + 1)
    this.take(from, element)
  }

  private take(from: NodeId, element: StreamElement): void {
    if (this.barriers.has(from)) this.held.push([from, element])
    else if (element.type === 'record') {
      const window = Math.floor(element.record.time! / this.size)
      if (this.isOpen(window)) this.counts.set(window, (this.counts.get(window) ?? 0) + 1)
    } else if (element.type === 'watermark') this.advance(from, element)
    else if (this.barriers.add(from).size === this.inputs.length) {
      this.expected.push(showState(this.watermark, this.counts))
      this.barriers.clear()
      for (const [input, held] of this.held.splice(0)) this.take(input, held)
    }
  }

  private isOpen(window: number): boolean {
    return Math.floor((this.watermark + 1) / this.size) <= window
  }

  private advance(from: NodeId, watermark: Watermark): void {
    const all = [...this.watermarks.set(from, watermark).values()].sort((a, b) => a.time - b.time)
    this.watermark = Math.max(this.watermark, (all.find(({ isIdle }) => !isIdle) ?? all.at(-1)!).time)
    for (const [window, count] of [...this.counts].sort(([a], [b]) => a - b))
      if (!this.isOpen(window) && this.counts.delete(window)) this.expected.push(showWindow(window, count))
  }
}

/**
 * Checks the results and snapshots of the task `windows` against the elements that reach it. Its watermark is that of the slowest input that is not
 * idle, or the highest one if all are idle, and never decreases. A window contains the records that came before the watermark reached its last ms.
 *
 * @param size - the length of a window, ms
 * @internal
 */
export const windowsFollowWatermarks = (inputs: readonly NodeId[], size: number): Check => ({
  name: 'windows-follow-watermarks',
  kind: 'conformance',
  monitor({ nodes }) {
    const task = nodeOf(nodes, 'windows')
    let present:
      | { readonly incarnation: number; readonly attempt: number; readonly windows: ExpectedWindows }
      | undefined
    return {
      received({ from, to, body }: MessageView<Restore<WindowsState> | TaskMessage>) {
        if (to !== task.id) return undefined
        const { incarnation } = task
        if (present?.incarnation !== incarnation) present = undefined
        if (body.type === 'restore' && body.attempt > (present?.attempt ?? 0))
          present = {
            incarnation,
            attempt: body.attempt,
            windows: new ExpectedWindows(inputs, size, body.state),
          }
        if (body.type === 'element' && body.attempt === present?.attempt)
          present.windows.receive(from, body.number, body.element)
        return undefined
      },
      sent({ from, body }: MessageView<TaskMessage | CoordinatorMessage | null | undefined>) {
        if (from !== task.id) return undefined
        let sent: string
        if (body?.type === 'snapshot') {
          const { watermark, counts } = body.state as WindowsState
          sent = showState(watermark, Object.entries(counts))
        } else if (body?.type === 'element' && body.element.type === 'record')
          sent = showWindow(body.element.record.key, body.element.count)
        else return undefined
        const expected = present?.windows.expected.shift() ?? 'nothing'
        return sent !== expected ? `${from} has sent ${sent}, but its inputs lead to ${expected}` : undefined
      },
    }
  },
})
