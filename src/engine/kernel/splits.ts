/** A stream offset at which a TCP write reaches the receiving program in two parts. */
export interface WriteSplit {
  /** The directed link, such as `n1>n2`. */
  readonly link: string
  /** The number of bytes that all connections have sent over the link before the split. */
  readonly after: number
}

export const DISABLE_SPLITS_HINT =
  'to look for other bugs, add network: { splitWrites: false } to the scenario'

/** One segment in 16 is cut at a random position, so that programs cannot rely on message boundaries. */
const SEGMENTS_PER_SPLIT = 16

/**
 * Decides where TCP writes are split. If a plan lists its splits, segments are still cut at random, and the receiver rejoins the unlisted
 * ones. Removing a split therefore changes no latency: if the failure disappears, it depended on that split.
 */
export class WriteSplitter {
  /** The splits that were chosen at random, rather than by the plan. */
  readonly drawn: WriteSplit[] = []
  private readonly sent = new Map<string, number>()

  constructor(
    private readonly isOn = true,
    private readonly planned?: readonly WriteSplit[],
  ) {}

  /** Returns the length of a link's next segment, up to `most` bytes, and whether the receiver waits for the rest. */
  next(link: string, most: number, random: () => number): { length: number; isJoined: boolean } {
    if (!this.isOn) return { length: most, isJoined: false }
    const before = this.sent.get(link) ?? 0
    let length = most > 1 && random() * SEGMENTS_PER_SPLIT < 1 ? 1 + Math.floor(random() * (most - 1)) : most
    let isJoined = length < most && this.planned !== undefined
    if (length < most && !isJoined) this.drawn.push({ link, after: before + length })
    for (const split of this.planned ?? [])
      if (split.link === link && split.after > before && split.after <= before + length) {
        length = split.after - before
        isJoined = false
      }
    this.sent.set(link, before + length)
    return { length, isJoined }
  }
}
