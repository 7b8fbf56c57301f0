import { cpSync, existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { folder, objects, warm } from '../command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

const programs = join(root, 'test/hosting/node/programs')
for (const name of readdirSync(programs))
  if (name.startsWith('maelstrom-')) cpSync(join(programs, name), join(cwd, name))

const seedbed = (line: string) => warm(line.split(' '), cwd)
const maelstrom = (name: string, options: string) =>
  seedbed(`maelstrom test --bin maelstrom-${name}.cjs --time-limit 5 --seeds 2 ${options}`)

describe('seedbed maelstrom', { timeout: 600_000 }, () => {
  it('reports the messages and latencies of a broadcast with all requests', async () => {
    const printed = await maelstrom(
      'broadcast',
      '-w broadcast --node-count 3 --topology line --latency 100 --rate 40 --max-requests 20 --json',
    )
    const [{ passed, operations, fullRun }] = objects(printed)
    expect([printed.code, passed, operations.ok, fullRun.requests]).toEqual([0, 2, 2 * 23, 203])
    // Half of the requests add a value. It crosses two links, each with an answer.
    expect(fullRun.messagesPerOperation).toBeCloseTo(2, 0)
    expect(fullRun.stableLatencies.max).toBeGreaterThan(150)
    expect(fullRun.stableLatencies.max).toBeLessThan(203)
  })

  it('has the services, and cuts off neither them nor the clients', async () => {
    const { code, stdout } = await maelstrom(
      'kafka',
      '-w kafka --node-count 2 --concurrency 2n --rate 20 --nemesis partition --availability total',
    )
    expect(stdout).toContain('2 of 2 runs passed')
    expect(stdout).not.toContain('warning')
    expect(code).toBe(0)
  })

  it('judges transactions by the given model, and its failure files need no scenario', async () => {
    const options = '-w txn-rw-register --node-count 2 --rate 3'
    expect(
      (await maelstrom('local', `${options} --consistency-models read-committed --availability total`)).code,
    ).toBe(0)
    const { code, stdout } = await maelstrom('local', options)
    expect(code).toBe(1)
    expect(stdout).toContain('violated  strict-serializable')
    const [, command, file] = /npx seedbed (replay (\S+))\.min\.json/.exec(stdout)!
    const replayed = await seedbed(`${command}.min.json --report report.html`)
    expect(replayed.stdout).toContain('reproduced: same digest, same violation')
    expect(existsSync(join(cwd, 'report.html'))).toBe(true)
    expect((await seedbed(`shrink ${file}.json --runs 5 --out again.json`)).code).toBe(0)
  })

  it('fails if only the run with all requests shows a mistake', async () => {
    const { code, stdout } = await maelstrom(
      'local',
      '-w txn-rw-register --node-count 2 --max-requests 1 --key-count 1000 --max-writes-per-key 1000 --rate 100 --no-shrink',
    )
    expect(code).toBe(1)
    expect(stdout).toContain('maelstrom-local · seed 0 · failed')
  })

  it('does not pass a program that refuses its work', async () => {
    const aborts = await maelstrom('local', '-w g-counter --availability 0.9 --no-shrink')
    expect(aborts.stdout).toMatch(
      /requests succeeded, but a share of 0.9 must.* ended with "error 10: not yet"/,
    )
    // The gap makes it run 100 further seeds, so they are small.
    const refuses = await maelstrom('local', '-w g-counter --node-count 1 --time-limit 2')
    expect([refuses.code, refuses.stdout]).toEqual([
      3,
      expect.stringContaining('operation-never-succeeds:add'),
    ])
    const exits = await maelstrom('local', '-w g-counter --no-shrink -- exits')
    expect([exits.code, exits.stdout]).toEqual([1, expect.stringContaining('no handler for add')])
  })

  it('accepts null as an empty list', async () => {
    const { stdout } = await maelstrom('local', '-w broadcast --node-count 1 --no-shrink')
    expect(stdout).toContain('the final read of n0 does not contain it')
  })

  it.each([
    ['-w echo --rate fast', '--rate: "fast" is not a number'],
    ['-w echo --log-stderr', 'give --seed 0 --trace'],
    ['-w echo –-nemesis partition', 'an option begins with two hyphens'],
    ['-w echo --topology ring', '--topology: "ring" is not a topology'],
  ])('refuses %s', async (options, message) => {
    const { code, stderr } = await maelstrom('echo', options)
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
  })
})
