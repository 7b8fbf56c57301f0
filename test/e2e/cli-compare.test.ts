import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { folder, objects, warm as seedbed } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

it('seedbed compare tabulates the results for each value of a parameter, and writes a report', async () => {
  const { code, stdout, stderr } = await seedbed(
    ['compare', 'replicated-kv', '--by', 'store=raft,asynchronous', '--seeds', '4', '--report', 'both.html'],
    cwd,
  )
  expect(stderr).toBe('')
  expect(code).toBe(0)
  expect(stdout).toMatch(/^replicated-kv by store · 4 seeds each/)
  expect(stdout).toMatch(/raft +[\d.]+ % +\d+ % +0 % +linearizable +none/)
  expect(stdout).toContain('asynchronous  gives up')
  expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(100)
  expect(readFileSync(join(cwd, 'both.html'), 'utf8')).toContain('What clients met in seed')
})

it('seedbed compare accepts a numeric parameter, and prints JSON', async () => {
  const printed = await seedbed(
    ['compare', 'raft-kv', '--by', 'servers=3,5', '--seeds', '2', '--set', 'seconds=3', '--json'],
    cwd,
  )
  expect(printed.code).toBe(0)
  expect(objects(printed)[0]).toMatchObject({
    scenario: 'raft-kv',
    by: 'servers',
    sides: [
      { value: 3, runs: 2, passed: 2 },
      { value: 5, runs: 2, passed: 2 },
    ],
  })
})

it.each([
  [
    ['raft-kv'],
    '--by: "raft-kv" has no parameter with choices: name one and its values, such as --by servers=5,6',
  ],
  [
    ['raft-kv', '--by', 'server=3,5'],
    '--by: "server" is not a parameter of "raft-kv"; did you mean "servers"?',
  ],
  [['raft-kv', '--by', 'servers=3'], '--by: give two different values or more, such as --by servers=5,6'],
  [['raft-kv', '--by', 'servers=3,x'], '--by: servers must be a number, but got "x"'],
  [
    ['replicated-kv', '--by', 'store=raft,rft'],
    '--by: store: "rft" is not one of its values; did you mean "raft"?',
  ],
  [['replicated-kv', '--set', 'store=raft'], '--set: store is the parameter to compare'],
])('seedbed compare rejects %j with "%s"', async (args, sentence) => {
  const { code, stderr, stdout } = await seedbed(['compare', ...args], cwd)
  expect(stderr).toContain(`seedbed: ${sentence}`)
  expect([code, stdout]).toEqual([2, ''])
})
