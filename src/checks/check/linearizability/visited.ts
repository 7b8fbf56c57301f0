const NO_USE = -1
const GROUP = 1
const COUNT = 2
const IS_UNDONE = 3
const USE_WIDTH = 4

/**
 * The hash set of configurations (search states) that the linearizability search has visited. A configuration consists of the model's
 * state, the completed operations linearized so far (a prefix length and a bit mask), and how many of each group of equal operations
 * with unknown outcome ("crashed" operations) are linearized.
 *
 * Keys are compared exactly. A configuration also counts as visited if another visited one differs only in having used *fewer* crashed
 * operations, because everything that can follow the new one can also follow the visited one.
 *
 * A long history has thousands of groups, so a configuration does not store a count for each. It refers to its last *use* of a crashed
 * operation, which refers to the use before.
 */
export class VisitedConfigurations {
  /**
   * The number of hash table entries compared so far. It counts toward the search budget, because these comparisons dominate the running
   * time of histories with many unanswered operations.
   */
  compared = 0
  private readonly keyWidth: number
  private readonly width: number
  private arena: Int32Array<ArrayBuffer>
  private used = 0
  private entries = 0
  private buckets = new Int32Array(128).fill(-1)
  /** Four numbers for each use: the use before it, its group, the count of that group after it, and whether the search has undone it. */
  private uses = new Int32Array(16 * USE_WIDTH)
  private usesEnd = 0
  private lastUse = NO_USE

  /** @param crashedUsed - the current count of each group. The search updates it */
  constructor(
    private readonly maskWords: number,
    private readonly crashedUsed: Int32Array,
  ) {
    this.keyWidth = 2 + maskWords
    this.width = this.keyWidth + 3
    this.arena = new Int32Array(this.width * 16)
  }

  /** Called after the search has increased the count of `group`. */
  useCrashed(group: number): void {
    const at = this.usesEnd
    const uses = (this.uses = withRoom(this.uses, (this.usesEnd += USE_WIDTH)))
    uses[at] = this.lastUse
    uses[at + GROUP] = group
    uses[at + IS_UNDONE] = 0
    uses[at + COUNT] = this.crashedUsed[group]
    this.lastUse = at
  }

  /** Called when the search backtracks over its last crashed operation. */
  undoCrashed(): void {
    this.uses[this.lastUse + IS_UNDONE] = 1
    this.lastUse = this.uses[this.lastUse]
  }

  get bytes(): number {
    return (this.used + this.usesEnd + this.buckets.length) * Int32Array.BYTES_PER_ELEMENT
  }

  /** Forgets the configurations whose state is not kept, and the oldest ones beyond about `bytes`. */
  forget(bytes: number, isKept: (state: number) => boolean): void {
    const { arena, width } = this
    const share = Math.min(1, bytes / this.bytes)
    const end = this.used
    let at = (this.entries - Math.floor(this.entries * share)) * width
    for (this.used = 0; at < end; at += width) {
      if (!isKept(arena[at + 1])) continue
      arena.copyWithin(this.used, at, at + width)
      this.used += width
    }
    this.entries = this.used / width
    this.dropUnreferencedUses()
    this.rehash(2 ** Math.ceil(Math.log2(this.entries + 1)))
  }

  private dropUnreferencedUses(): void {
    const { arena, uses, keyWidth, width } = this
    // First a mark for each use that is referenced, then its new position.
    const moved = new Int32Array(this.usesEnd / USE_WIDTH)
    const mark = (last: number): void => {
      for (let use = last; use !== NO_USE && moved[use / USE_WIDTH] === 0; use = uses[use])
        moved[use / USE_WIDTH] = 1
    }
    const locate = (use: number): number => (use === NO_USE ? NO_USE : moved[use / USE_WIDTH])
    mark(this.lastUse)
    for (let at = keyWidth; at < this.used; at += width) mark(arena[at])
    this.usesEnd = 0
    for (let i = 0; i < moved.length; i++) {
      if (moved[i] === 0) continue
      const to = (moved[i] = this.usesEnd)
      uses.copyWithin(to, i * USE_WIDTH, (i + 1) * USE_WIDTH)
      uses[to] = locate(uses[to])
      this.usesEnd += USE_WIDTH
    }
    this.lastUse = locate(this.lastUse)
    for (let at = keyWidth; at < this.used; at += width) arena[at] = locate(arena[at])
  }

  /** Marks a search state as visited. Returns false if it was already visited, possibly with fewer unanswered operations used up. */
  add(frontier: number, state: number, mask: Int32Array): boolean {
    let hash = Math.imul(frontier, 0x85ebca6b) ^ Math.imul(state + 1, 0xc2b2ae35)
    for (let w = 0; w < this.maskWords; w++) {
      hash = Math.imul(hash ^ mask[w], 0x27d4eb2f)
      hash ^= hash >>> 15
    }
    hash = Math.imul(hash ^ (hash >>> 13), 0x165667b1)
    hash ^= hash >>> 16
    const bucket = hash & (this.buckets.length - 1)
    for (let at = this.buckets[bucket]; at !== -1; at = this.arena[at + this.width - 1]) {
      this.compared++
      if (this.covers(at, frontier, state, mask)) return false
    }
    this.insert(bucket, hash, frontier, state, mask)
    return true
  }

  private covers(at: number, frontier: number, state: number, mask: Int32Array): boolean {
    const { arena, uses } = this
    if (arena[at] !== frontier || arena[at + 1] !== state) return false
    for (let w = 0; w < this.maskWords; w++) if (arena[at + 2 + w] !== mask[w]) return false
    // The current configuration shares all uses that are not undone.
    for (let use = arena[at + this.keyWidth]; use !== NO_USE && uses[use + IS_UNDONE] === 1; use = uses[use])
      if (uses[use + COUNT] > this.crashedUsed[uses[use + GROUP]]) return false
    return true
  }

  private insert(bucket: number, hash: number, frontier: number, state: number, mask: Int32Array): void {
    this.arena = withRoom(this.arena, this.used + this.width)
    const { arena, used } = this
    arena[used] = frontier
    arena[used + 1] = state
    for (let w = 0; w < this.maskWords; w++) arena[used + 2 + w] = mask[w]
    arena[used + this.keyWidth] = this.lastUse
    arena[used + this.width - 2] = hash
    arena[used + this.width - 1] = this.buckets[bucket]
    this.buckets[bucket] = used
    this.used += this.width
    if (++this.entries > this.buckets.length) this.rehash(this.buckets.length * 4)
  }

  private rehash(buckets: number): void {
    this.buckets = new Int32Array(buckets).fill(-1)
    const mask = this.buckets.length - 1
    for (let at = 0; at < this.used; at += this.width) {
      const bucket = this.arena[at + this.width - 2] & mask
      this.arena[at + this.width - 1] = this.buckets[bucket]
      this.buckets[bucket] = at
    }
  }
}

/** Returns the array, or a copy of twice its length if it is shorter than `length`. */
function withRoom(array: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
  if (length <= array.length) return array
  const larger = new Int32Array(array.length * 2)
  larger.set(array)
  return larger
}
