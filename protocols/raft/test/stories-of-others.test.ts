import { run, variant } from 'seedbed'
import { asRaft } from 'seedbed/protocols/raft'
import { raftStaleReads } from 'seedbed/scenarios'
import { describe, expect, it } from 'vitest'
import { studentsFields, StudentsRaft, studentsRaft } from './students-raft.js'

/** Its requests for votes have another name than the story knows. */
class OtherMessages extends StudentsRaft {
  protected override readonly request = 'RequestVote'
}

describe('a story with a server of your own', () => {
  it('runs with it, and all checks judge it', async () => {
    const story = variant(raftStaleReads, { server: studentsRaft() })
    const reached = new Set<string>()
    for (let seed = 0; seed < 5; seed++) {
      const result = await run(story, { seed })
      expect(result).toMatchObject({ verdict: 'pass', violations: [], undecided: [] })
      result.reached.forEach((state) => reached.add(state))
    }
    expect([...reached]).toContain('a leader elected while another of an older term still ran')
  })

  it('is undecided where the messages that its faults strike have other names', async () => {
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
