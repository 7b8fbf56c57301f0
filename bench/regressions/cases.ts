/** A flaw whose scenario has the parameter `fixed`. */
export interface Case {
  readonly name: string
  /** A file of `bench/search/flaws`, or of the folder `later`. */
  readonly file: string
  /** The text of the repaired code that an incomplete fix replaces, the new text, and their file if it is another one. */
  readonly incomplete: readonly [from: string, to: string, file?: string]
}

/** The search for similar plans was tuned with these. */
export const tuned: readonly Case[] = [
  {
    name: 'latevote',
    file: 'late-vote.ts',
    incomplete: ["this.bug === 'latevote' &&", 'm.term !== this.term - 1 &&'],
  },
  {
    name: 'readindex',
    file: 'read-index.ts',
    incomplete: ['!this.hasCommittedInTerm', 'this.commitIndex < 2'],
  },
  {
    name: 'lease',
    file: 'raft.ts',
    incomplete: ['? now : sent', '? now : (now + sent) / 2', 'raft-server.ts'],
  },
  {
    name: 'rollback',
    file: 'percolator.ts',
    incomplete: ['[...rollbacks, id]', '[...rollbacks, id].slice(-2)'],
  },
  { name: 'fence', file: 'bookkeeper.ts', incomplete: ['fences: this.fixed', 'fences: entry === 0'] },
  {
    name: 'monotonic',
    file: 'read-repair.ts',
    incomplete: ['this.fixed ?', 'cells.some(({ value }) => value === null) ?'],
  },
  { name: 'retry', file: 'cas-paxos.ts', incomplete: ['this.fixed &&', 'attempt === 0 &&'] },
  {
    name: 'doomstone',
    file: 'riak.ts',
    incomplete: ['this.newActor()', '`${this.env.id}.${(this.epoch = (this.epoch ?? 0) + 1)}`'],
  },
]

/** These are shallow flaws of other designs. */
export const later: readonly Case[] = [
  {
    name: 'presumed-abort',
    file: 'later/presumed-abort.ts',
    incomplete: ['votes !== undefined', 'votes?.has(from)'],
  },
  {
    name: 'log-shipping',
    file: 'later/log-shipping.ts',
    incomplete: ['this.fixed ? this.flushed : this.log.length', 'this.log.length'],
  },
  {
    name: 'cache-fill',
    file: 'later/cache-fill.ts',
    incomplete: ['this.tickets.get(key) === ticket', 'this.tickets.has(key)'],
  },
  {
    name: 'fenced-lock',
    file: 'later/fenced-lock.ts',
    incomplete: [
      'fences: this.fixed }, options)\n    await this.env.sleep(WORK)',
      "fences: false }, options)\n    await this.env.sleep(WORK)\n    if (this.env.uptime() >= began + LEASE) return 'busy'",
    ],
  },
]

/** A model wrote these after the further faults, without knowing them. Their flaws need hundreds or thousands of seeds. */
export const deep: readonly Case[] = [
  // The refusal deletes the expired session, so a second copy of the request opens a new one.
  {
    name: 'session',
    file: 'raft.ts',
    incomplete: [
      "delete sessions[client]\n      if (this.bug !== 'session' && time - since > SESSION)",
      'const hasExpired = client in sessions\n      delete sessions[client]\n      if (hasExpired)',
      'raft-server.ts',
    ],
  },
  // The promise is raised after the write to disk, so a restart can forget it.
  {
    name: 'accept',
    file: 'paxos.ts',
    incomplete: [
      'this.fixed ? ballot : this.promised, votes })',
      'this.promised, votes })\n    this.promised = ballot',
    ],
  },
  // The truncated log no longer counts as the latest, but all replicas of a majority may have truncated theirs.
  {
    name: 'transfer',
    file: 'vsr.ts',
    incomplete: [
      'if (!this.fixed) this.enter(view, this.log.slice(0, this.commitNumber))',
      'this.view = view\n    this.log = this.log.slice(0, this.commitNumber)\n    this.save()',
    ],
  },
  // Only a shorter history counts as behind, but one that is long enough can hold other transactions.
  {
    name: 'epoch',
    file: 'zab.ts',
    incomplete: ['if (!this.fixed)', 'if (this.history.length >= history.length)'],
  },
  // The leader checks the term of its last entry, which a majority may not have yet.
  {
    name: 'figure8b',
    file: 'raft-calls.ts',
    incomplete: ['this.termAt(replicated)', 'this.termAt(this.log.length)'],
  },
  // A merge ignores the additions that this replica has removed, but keeps those that the other one has removed.
  {
    name: 'orswot',
    file: 'or-set.ts',
    incomplete: [
      'const merged = merge(set, other.set, this.fixed ? [] : inBoth)',
      'const dots = other.set.dots.filter(({ actor, counter }) => counter > (set.clock[actor] ?? 0))\n    const merged = merge(set, { ...other.set, dots }, inBoth)',
    ],
  },
]

/** The flaws of `bench/members/flaws` that 200 seeds find, for `--fixes`. */
export const classes: readonly string[] = ['retry', 'monotonic', 'figure8']
