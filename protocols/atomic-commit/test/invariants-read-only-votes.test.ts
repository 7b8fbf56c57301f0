import { describe, expect, it } from 'vitest'
import type { Check, Finding, NodeView } from 'seedbed'
import { commitOnlyIfAllVotedYes } from '../invariants/causes.js'
import { decidersAgree } from '../invariants/decisions.js'

const transaction = 't'
type Noted = readonly [node: string, kind: string, data: object]

const coordinator = { id: 'n1', up: true, incarnation: 1, process: {} } as unknown as NodeView

/** Returns the verdict for these notes after the coordinator has committed. */
function judged(check: Check, notes: readonly Noted[]): Finding {
  const monitor = check.monitor({} as never)
  const all: readonly Noted[] = [
    ['n1', 'begun', { participants: ['n2', 'n3'] }],
    ...notes,
    ['n1', 'decided', { outcome: 'commit' }],
  ]
  for (const [id, kind, data] of all) {
    const wrong = monitor.noted!({ ...coordinator, id }, kind, { transaction, ...data })
    if (wrong !== undefined) return wrong
  }
  monitor.changed?.(coordinator)
  return monitor.changed?.(coordinator)
}

const yes: Noted = ['n3', 'voted', { vote: 'yes' }]
const no: Noted = ['n2', 'voted', { vote: 'no' }]
const aborted: Noted = ['n2', 'learned', { outcome: 'abort' }]

describe.each([decidersAgree, commitOnlyIfAllVotedYes])('the atomic commit check $name', (check) => {
  it('accepts a commit if a participant votes read-only, and votes no when asked again', () => {
    expect(judged(check, [['n2', 'voted', { vote: 'read-only' }], yes, aborted, no])).toBeUndefined()
  })

  it('reports a commit if a participant votes yes, and later no', () => {
    expect(judged(check, [['n2', 'voted', { vote: 'yes' }], yes, aborted, no])).toMatch(/n2/)
  })
})

it('a vote of no counts before the first commit, but not after a commit with all votes', () => {
  const committed: Noted = ['n3', 'learned', { outcome: 'commit' }]
  const first: Noted = ['n2', 'voted', { vote: 'yes' }]
  expect(judged(commitOnlyIfAllVotedYes, [first, yes, committed, no])).toBeUndefined()
  expect(judged(commitOnlyIfAllVotedYes, [first, yes, no, committed])).toMatch('n2 has voted no')
})
