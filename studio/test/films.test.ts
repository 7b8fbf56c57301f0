import { scenario } from 'seedbed'
import { lesson } from 'seedbed/lab'
import { expect, it } from 'vitest'
import { shoot } from '../engine/live/shoot.js'

/** The frame and the time of each step in 22554bad. Links and saved tests name steps and frames by their numbers. */
const RELEASED = {
  'raft-election': '4@600 5@600 7@610 8@610 11@620 15@1530 16@1530 19@1550',
  'raft-log-repair': '15@50 19@70 22@90 27@130 32@170 33@170 35@180',
  'raft-figure-8': '17@50 29@100 38@140 42@170 43@180 44@180 52@220 56@250',
  'raft-stale-read': '20@80 25@120 30@160 31@160 32@170 33@180',
  'paxos-adoption': '6@10 8@20 10@30 12@40 15@50 17@60 18@70 24@100',
  'paxos-duel': '7@20 10@30 12@30 15@40 17@40 22@50 28@90',
  'commit-succeeds': '7@30 9@40 11@50 13@60 14@60 15@70 18@80',
  'commit-blocks': '13@60 15@70 19@80 21@560 32@1760 37@2070 39@2080',
  'circuit-breaker': '8@40 13@260 18@480 21@500 24@1510 27@1520 30@1540',
  linearizability: '13@80 14@80 20@130 23@150 28@190 33@230 34@230',
  'break-raft': '3@0',
  'break-paxos': '4@0',
  'break-commit': '3@0',
  'break-breaker': '3@0',
}

it.each(Object.entries(RELEASED))('the lesson %s keeps its steps', async (name, steps) => {
  const { captions, frames } = await shoot({ source: { lesson: name } })
  expect(captions.map(({ frame }) => `${frame}@${frames[frame].at}`).join(' ')).toBe(steps)
})

it('turns agreement red when two majorities accept, although nobody learns a value', async () => {
  const deliver = (type: string, from: string, to: string) => ({
    kind: 'deliver' as const,
    type,
    from,
    to,
    nth: 0,
  })
  const ballot = (client: string, value: string, proposer: string) => [
    { kind: 'request' as const, node: client, input: { f: 'write', value } },
    deliver('put', client, proposer),
    deliver('prepare', proposer, 'n3'),
    deliver('promise', 'n3', proposer),
    deliver('accept', proposer, 'n3'),
  ]
  const moves = [...ballot('c1', 'A', 'n1'), ...ballot('c2', 'B', 'n2')]
  const { broken, shown } = await shoot({ source: { lesson: 'break-paxos' }, moves })
  expect(broken.filter(({ frame }) => frame <= shown)).toMatchObject([{ check: 'agreement' }])
})

it.each([
  [{ views: ['log'] }, 'lesson.views'],
  [{ colours: { leader: 'gold' } }, 'lesson.colours'],
  [{ places: { n3: [0, 0] } }, 'lesson.places'],
  [{ places: { n1: [0, 200] } }, 'must be two numbers from 0 to 100'],
  [{ checks: { agreement: 'one value' } }, 'lesson.checks'],
  [{ deadEnds: ['too late'] }, 'lesson.deadEnds'],
  [{ deadEnds: { 'too late': true } }, 'must be a function'],
])('a lesson refuses %j', (look, error) => {
  const pair = scenario({ name: 'pair', servers: { count: 2, process: class {} }, duration: 100, checks: [] })
  expect(() =>
    lesson({ title: 'A pair', scenario: pair, ...(look as object) }, async () => undefined),
  ).toThrow(error)
})
