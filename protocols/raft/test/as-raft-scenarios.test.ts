import { run, variant } from 'seedbed'
import { asRaft } from 'seedbed/protocols/raft'
import { raftStaleReads } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'
import { studentsFields, StudentsRaft, studentsRaft } from './students-raft.js'

/** Its requests for votes have another name than the story knows. */
class OtherMessages extends StudentsRaft {
  protected override readonly request = 'RequestVote'
}

describe("a scripted Raft scenario with a user's implementation", () => {
  it('passes a correct server, and reaches the scripted leader change', async () => {
    const story = variant(raftStaleReads, { server: studentsRaft() })
    const reached = new Set<string>()
    for (let seed = 0; seed < 5; seed++) {
      const result = await run(story, { seed })
      expect(result).toMatchObject({ verdict: 'pass', violations: [], undecided: [] })
      result.reached.forEach((state) => reached.add(state))
    }
    expect([...reached]).toContain('a leader elected while another of an older term still ran')
  })

  it('is undecided if the server never sends the message type that the faults target', async () => {
    const server = asRaft(OtherMessages, studentsFields)
    const { verdict, undecided } = await run(variant(raftStaleReads, { server }), { seed: 1 })
    expect(verdict).toBe('undecided')
    expect(undecided).toEqual([
      expect.stringMatching(
        /^faults of this scenario target messages of type "requestVote", and none was sent/,
      ),
    ])
  })
})
