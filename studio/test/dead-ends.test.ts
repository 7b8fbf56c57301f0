import { expect, it } from 'vitest'
import { findHint } from '../engine/live/hint.js'
import type { Move } from 'seedbed'
import { shoot } from '../engine/live/shoot.js'
import { wayBack } from '../engine/live/way-back.js'

const deliver = (type: string, from: string, to: string): Move => ({
  kind: 'deliver',
  type,
  from,
  to,
  nth: 0,
})
const propose = (node: string, value: string): Move => ({
  kind: 'request',
  node,
  input: { f: 'write', value },
})
const WAIT: Move = { kind: 'advance', ms: 1000 }

async function outcomeOf(lesson: string, moves: readonly Move[]) {
  const { deadEnd, broken, shown } = await shoot({ source: { lesson }, moves })
  if (broken.some(({ frame }) => frame <= shown)) return 'won'
  return deadEnd && deadEnd.frame <= shown ? 'lost' : 'open'
}

const hintFor = (lesson: string, moves: readonly Move[]) =>
  findHint({ source: { lesson }, moves }, () => undefined)

const ballot = (client: string, value: string, proposer: string): Move[] => [
  propose(client, value),
  deliver('put', client, proposer),
  deliver('prepare', proposer, 'n3'),
  deliver('promise', 'n3', proposer),
]

it('Paxos is lost when two servers have learned, even if one of them has crashed', async () => {
  const oneLearns = [
    ...ballot('c1', 'A', 'n1'),
    deliver('accept', 'n1', 'n3'),
    deliver('accepted', 'n3', 'n1'),
  ]
  const moves: Move[] = [
    ...oneLearns,
    { kind: 'lose', type: 'accept', from: 'n1', to: 'n2', nth: 0 },
    { kind: 'crash', node: 'n1' },
  ]
  expect(await outcomeOf('break-paxos', moves)).toBe('open')
  expect(await outcomeOf('break-paxos', [...moves, deliver('chosen', 'n1', 'n3')])).toBe('lost')
})

it('Paxos is not lost while another value is under way to the third server', async () => {
  const moves = [
    ...ballot('c1', 'A', 'n1'),
    deliver('accept', 'n1', 'n3'),
    ...ballot('c2', 'B', 'n2'),
    deliver('accepted', 'n3', 'n1'),
    deliver('chosen', 'n1', 'n2'),
  ]
  const lose: Move = { kind: 'lose', type: 'accept', from: 'n2', to: 'n3', nth: 0 }
  expect(await outcomeOf('break-paxos', [...moves, lose])).toBe('lost')
  expect(await outcomeOf('break-paxos', moves)).toBe('open')
  expect(await outcomeOf('break-paxos', [...moves, deliver('accept', 'n2', 'n3')])).toBe('won')
})

it.each([
  ['B', 'open'],
  ['A', 'won'],
])('Paxos needs two different values: with %s and then B, it is %s', async (first, outcome) => {
  const choose = (client: string, value: string, proposer: string): Move[] => [
    ...ballot(client, value, proposer),
    deliver('accept', proposer, 'n3'),
  ]
  expect(await outcomeOf('break-paxos', [...choose('c1', first, 'n1'), ...choose('c2', 'B', 'n2')])).toBe(
    outcome,
  )
})

it('two-phase commit can still be won when the savings are spent', async () => {
  const { requests } = await shoot({ source: { lesson: 'break-commit' }, moves: [] })
  const transfer: Move = { kind: 'request', node: 'c1', input: requests.c1[0].input }
  const moves = [transfer, WAIT, transfer, WAIT, transfer, WAIT]
  expect(await outcomeOf('break-commit', moves)).toBe('open')
  // The crash loses the last commit, which is not flushed. So n2 is prepared again.
  const crash: Move[] = [
    { kind: 'crash', node: 'n1' },
    { kind: 'crash', node: 'n2' },
    { kind: 'restart', node: 'n2' },
  ]
  expect(await outcomeOf('break-commit', [...moves, ...crash, WAIT])).toBe('won')
})

it('goes back to the last event from which a way is found', async () => {
  const search = async (moves: readonly Move[]) => {
    const [, step] = moves
    return step?.kind === 'step' && step.count > 17 ? undefined : [WAIT]
  }
  const first = propose('c1', 'A')
  expect(await wayBack([first, { kind: 'step', count: 40 }, WAIT], search)).toEqual({
    moves: [first, { kind: 'step', count: 17 }],
    winning: [WAIT],
  })
  expect(await wayBack([first], async () => undefined)).toBeUndefined()
})

it('the hint ends a partition and restarts crashed nodes', async () => {
  const moves: Move[] = [
    { kind: 'partition', groups: [['n1'], ['n2'], ['n3']] },
    { kind: 'crash', node: 'c1' },
  ]
  const hint = await hintFor('break-commit', moves)
  expect(await outcomeOf('break-commit', [...moves, ...hint!])).toBe('won')
})
