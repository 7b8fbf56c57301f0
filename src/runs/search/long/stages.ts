/** Lets stretches grow in stages, so that a cost which grows with their length is seen before it is paid. */
import { formatDuration } from '../../../engine/input/short-text.js'
import { LONGEST_STRETCH } from '../../scenario/validate-parts.js'
import type { Sketch } from './sketch.js'

/** The longest first stretch, ms. */
const FIRST_STAGE = 180_000
/** The greatest factor between two stages. It leads from the first stage to a day. */
const MAX_GROWTH = 600
/** The burst that a run may have, in events: about 5,000 sends, 125,000 readings of the clock, or 10 MB of state. */
const MAX_BURST = 5_000

/** Returns the kind of a sketch's outage. Each kind has its own stages, because a node's backlog of work may depend on the outage. */
const getKind = ({ outage }: Sketch): string =>
  outage?.fault === 'crash' ? `crash ${outage.node}` : `${outage?.fault}`

export class Stages {
  private readonly stages = new Map<string, { readonly length: number; readonly isLast: boolean }>()
  /** The greatest burst that has not grown with the stretch. */
  private fixedBurst = 0
  /** The shortest length to which a sketch was cut, ms. */
  private shortest = Infinity

  /** Describes what was left out, if anything. */
  get note(): string | undefined {
    return this.shortest === Infinity
      ? undefined
      : `long runs of more than ${formatDuration(this.shortest)}, because a handler's work grows with the time that has passed, as when it catches up on missed ticks`
  }

  /** Returns the length with which a sketch may run now, and whether a longer one may follow. */
  getStage(sketch: Sketch): { length: number; isLast: boolean } {
    const { length, isLast } = this.stages.get(getKind(sketch)) ?? { length: FIRST_STAGE, isLast: false }
    if (sketch.length <= length) return { length: sketch.length, isLast: true }
    if (isLast) this.shortest = Math.min(this.shortest, length)
    return { length, isLast }
  }

  /** Returns whether a run of this sketch would decide on the next stage. */
  isDeciding(sketch: Sketch): boolean {
    const stage = this.stages.get(getKind(sketch))
    return stage === undefined || (!stage.isLast && stage.length < LONGEST_STRETCH)
  }

  /** @param measure - returns the burst of the same sketch with another length */
  async add(sketch: Sketch, burst: number, measure: (length: number) => Promise<number>): Promise<void> {
    const kind = getKind(sketch)
    const stage = this.stages.get(kind) ?? { length: FIRST_STAGE, isLast: false }
    const getGrowth = (): number => Math.min(MAX_GROWTH, Math.max(MAX_BURST, 4 * this.fixedBurst) / burst)
    // Work such as a compaction may be as large after a much shorter stretch.
    if (getGrowth() < 2 && !stage.isLast && (await measure(Math.ceil(sketch.length / 8))) > burst / 2)
      this.fixedBurst = burst
    const length = Math.floor(sketch.length * getGrowth())
    if (getGrowth() < 2)
      this.stages.set(kind, {
        length: Math.min(length, stage.isLast ? stage.length : Infinity),
        isLast: true,
      })
    else if (!stage.isLast) this.stages.set(kind, { length: Math.max(length, stage.length), isLast: false })
  }
}
