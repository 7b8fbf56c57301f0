import type { NodeId } from '../../kernel/index.js'
import type { Adversary } from './adversary.js'

/** Guesses which server leads, from what a run shows. It only aims faults and requests, and never decides a verdict. */
export class LeaderFinder {
  /** For each server, when it last sent a message to each other candidate, ms. */
  private readonly sent: ReadonlyMap<NodeId, Map<NodeId, number>>

  /** @param candidates - the servers that can lead */
  constructor(
    private readonly context: Adversary,
    private readonly candidates: readonly NodeId[],
  ) {
    this.sent = new Map(candidates.map((id) => [id, new Map()]))
    context.onMessage((from, to) => void (this.sent.has(to) && this.sent.get(from)?.set(to, context.now)))
  }

  /** Returns a server that has the role of a leader, apart from `excluded`. */
  findByRole(excluded?: NodeId): NodeId | undefined {
    return this.candidates.find((id) => id !== excluded && this.context.showsLeaderRole(id))
  }

  /** Returns the server that has sent to more servers than any other since a time, ms. Followers send only to their leader. */
  findByTraffic(since: number, excluded?: NodeId): NodeId | undefined {
    const counts = this.candidates.map((id) =>
      id === excluded ? 0 : [...this.sent.get(id)!.values()].filter((at) => at >= since).length,
    )
    const most = Math.max(...counts)
    const index = counts.indexOf(most)
    return most > 1 && index === counts.lastIndexOf(most) ? this.candidates[index] : undefined
  }
}
