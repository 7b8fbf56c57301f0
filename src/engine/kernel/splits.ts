/** A place at which a program receives a TCP write in two parts. */
export interface Split {
  /** Such as `n1>n2`. */
  readonly link: string
  /** The number of bytes that all connections have sent over the link before this place. */
  readonly after: number
}

export const WITHOUT_SPLITS = 'to look for other bugs, add network: { splitWrites: false } to the scenario'

/** One segment in 16 is cut at a random position, so that programs cannot rely on message boundaries. */
const CUT = 16

/**
 * Decides where TCP writes are split. If a plan lists its splits, the seed still cuts segments, and the receiving machine joins the unlisted ones. So the
 * removal of a split changes no latency, and a failure that goes away with it has needed it.
 */
export class Splits {
  /** The splits that the seed has decided. */
  readonly drawn: Split[] = []
  private readonly sent = new Map<string, number>()

  constructor(
    private readonly isOn = true,
    private readonly planned?: readonly Split[],
  ) {}

  /** Returns how many of `most` bytes the next segment of a link has, and whether its receiver waits for the rest. */
  next(link: string, most: number, random: () => number): { length: number; isJoined: boolean } {
    if (!this.isOn) return { length: most, isJoined: false }
    const before = this.sent.get(link) ?? 0
    let length = most > 1 && random() * CUT < 1 ? 1 + Math.floor(random() * (most - 1)) : most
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
