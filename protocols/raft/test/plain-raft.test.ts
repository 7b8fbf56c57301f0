import { run, variant, type Env, type ProcessFactory } from 'seedbed'
import { PlainRaft, type RequestVote } from 'seedbed/protocols/raft'
import { hasty } from '../options.js'
import { raftFigure8, raftHandovers, raftPlain } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'
import { RaftClients } from '../core/clients.js'
import { Figure2 } from '../core/figure-2.js'

const methodsOf = ({ prototype }: { prototype: object }): string[] =>
  Object.getOwnPropertyNames(prototype).filter((name) => name !== 'constructor')

/** Returns the violations of the first of ten seeds that has any. */
async function firstViolations(server: ProcessFactory) {
  const changed = variant(raftPlain, { server })
  for (let seed = 0; seed < 10; seed++) {
    const { violations } = await run(changed, { seed })
    if (violations.length > 0) return violations
  }
  return []
}

describe('PlainRaft', () => {
  it.each([0, 1, 6])('passes the scenario raft-plain with seed %i', async (seed) => {
    expect(await run(raftPlain, { seed })).toMatchObject({ verdict: 'pass', violations: [] })
  })

  it('stays safe when an old-term entry on a majority is overwritten (Figure 8)', async () => {
    const { electionTimeout, heartbeat, maxEntriesPerMessage } = hasty
    const server = (env: Env) => new PlainRaft(env, { electionTimeout, heartbeat, maxEntriesPerMessage })
    const { verdict, reached } = await run(variant(raftFigure8, { server }), { seed: 1 })
    expect(verdict).toBe('pass')
    expect(reached).toContain('an entry of an old term on a majority, and removed')
  })

  it('overrides no method of the class Figure2 except becomeLeader', () => {
    expect(Object.getPrototypeOf(PlainRaft)).toBe(RaftClients)
    expect(Object.getPrototypeOf(RaftClients)).toBe(Figure2)
    const overridden = (base: { prototype: object }, by: { prototype: object }) =>
      methodsOf(by).filter((name) => name in base.prototype)
    expect(overridden(Figure2, RaftClients)).toEqual(['becomeLeader'])
    expect(overridden(RaftClients, PlainRaft)).toEqual([])
  })

  it('backtracks one entry per log conflict, and appends no no-op entries', async () => {
    const steps = new Set<number>()
    const commands = new Set<unknown>()
    class Watched extends PlainRaft {
      protected override conflictIndex(prevLogIndex: number) {
        const index = super.conflictIndex(prevLogIndex)
        steps.add(prevLogIndex + 1 - index)
        for (const { command } of this.log.entries) commands.add(command)
        return index
      }
    }
    await run(variant(raftPlain, { server: Watched }), { seed: 6 })
    expect([...steps]).toEqual([1])
    expect(commands).not.toContain(null)
  })

  it.each([
    [{ preVote: true }, 'preVote is not an option of PlainRaft; it has stateMachine, electionTimeout'],
    [{ heartbeat: 500 }, 'heartbeat'],
  ])('rejects the options %j', (options: object, message) => {
    expect(() => new PlainRaft({} as Env, options)).toThrow(message)
  })

  it('fails the run when it receives the unsupported request transferLeadership', async () => {
    const { violations } = await run(variant(raftHandovers, { server: PlainRaft }), { seed: 1 })
    expect(violations[0].message).toContain('PlainRaft received transferLeadership from c1')
  })
})

describe('the scenario raft-plain detects a subclass of PlainRaft', () => {
  it('that votes twice', async () => {
    class VotesTwice extends PlainRaft {
      protected override mayVoteFor({ term, lastLogIndex, lastLogTerm }: RequestVote) {
        return term >= this.currentTerm && this.upToDate(lastLogIndex, lastLogTerm)
      }
    }
    expect((await firstViolations(VotesTwice))[0]).toMatchObject({ check: 'election-safety' })
  })

  it('that commits entries of old terms', async () => {
    class CommitsOldTerms extends PlainRaft {
      protected override mayCommit() {
        return true
      }
    }
    expect((await firstViolations(CommitsOldTerms))[0]).toMatchObject({ check: 'commits-own-term' })
  })
})
