import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  writeFileSync,
  readFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { folder, objects, struck, text, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

/** In one thread, where no other number is asked for. */
const run = (...args: string[]) => {
  const threads = args.includes('--seeds') && !args.includes('--workers') ? ['--workers', '1'] : []
  return warm(['run', 'pings.ts', '--set', 'limit=70', ...threads, ...args], cwd)
}
const json = async (...args: string[]) => objects(await run(...args, '--json'))[0]
const unshrunk = (...args: string[]) => json(...args, '--no-shrink')

/** What must not depend on how a campaign was carried out. */
const essence = ({ wallMs: _wall, known: _known, failures, ...rest }: any) => ({
  ...rest,
  failures: failures.map(({ file, shrunk, replay: _replay, ...failure }: any) => ({
    ...failure,
    kept: file !== null,
    ...(shrunk && { shrunk: { ...shrunk, file: basename(shrunk.file) } }),
  })),
})

const lines = (file: string) => (existsSync(join(cwd, file)) ? text(cwd, file).split('\n') : [])
const seedsIn = (file: string): number[] =>
  lines(file)
    .slice(1, -1)
    .map((line) => JSON.parse(line).seed)

describe('seedbed run --strategy', () => {
  it.concurrent('defaults to portfolio, and counts runs and failures per strategy', async () => {
    const { strategy, strategies, failed, runs } = await unshrunk('--seeds', '30', '--out', 'portfolio')
    expect(strategy).toBe('portfolio')
    expect(Object.keys(strategies).sort()).toEqual(['guided', 'pct', 'pos', 'random', 'swarm'])
    const sum = (of: 'runs' | 'failures') =>
      Object.values<any>(strategies).reduce((all, one) => all + one[of], 0)
    expect([sum('runs'), sum('failures')]).toEqual([runs, failed])
    expect((await run('--seeds', '10', '--no-shrink', '--stats', '--out', 'portfolio')).stdout).toMatch(
      /strategy +runs +failures\n/,
    )
    const alone = await unshrunk('--seeds', '10', '--strategy', 'pos', '--out', 'pos')
    expect(alone.strategies).toEqual({ pos: { runs: 10, failures: alone.failed } })
  })

  it.concurrent('prints the strategy chosen for a seed, and produces a different run with a different strategy', async () => {
    const one = await unshrunk('--seed', '19', '--out', 'one')
    expect([one.strategy, one.plannedBy]).toEqual(['portfolio', 'guided'])
    const { digests } = await unshrunk('--seeds', '1', '--from', '19', '--out', 'one')
    const again = await unshrunk('--seed', '19', '--strategy', 'portfolio', '--out', 'one')
    expect(again.digest).toBe(one.digest)
    expect(digests).toMatch(/^[0-9a-f]{16}$/)
    expect((await unshrunk('--seed', '19', '--strategy', 'swarm', '--out', 'one')).digest).not.toBe(
      one.digest,
    )
  })
})

describe('seedbed run --shard', () => {
  it.concurrent('splits the seeds into shards that together find the same failures', async () => {
    const whole = await unshrunk('--seeds', '25', '--out', 'whole')
    const parts = []
    for (const shard of ['1/3', '2/3', '3/3'])
      parts.push(await unshrunk('--seeds', '25', '--shard', shard, '--out', 'parts'))
    expect(parts.map(({ from, runs }) => [from, runs])).toEqual([
      [0, 8],
      [8, 8],
      [16, 9],
    ])
    expect(parts.flatMap(({ failures }) => failures.map(({ seed }: any) => seed))).toEqual(
      whole.failures.map(({ seed }: any) => seed),
    )
    const kept = (out: string) => readdirSync(join(cwd, out))
    expect(kept('parts').sort()).toEqual(kept('whole').sort())
  })
})

describe('seedbed run --budget', () => {
  it.concurrent('stops at the time limit and passes, but is undecided if requested seeds remain', async () => {
    const args = ['run', 'pings.ts', '--workers', '1', '--budget', '300ms']
    const alone = await warm([...args, '--json'], cwd)
    expect(alone.code).toBe(0)
    expect(objects(alone)[0]).toMatchObject({ ended: 'budget', interrupted: false, failed: 0 })
    expect(objects(alone)[0].runs).toBeGreaterThan(0)
    const more = await warm([...args, '--seeds', '1000000'], cwd)
    expect(more.code).toBe(3)
    expect(more.stdout).toMatch(/the time limit of --budget was reached after [\d,]+ of 1,000,000 runs/)
    expect(more.stdout).toMatch(/pings · undecided/)
    const enough = await warm([...args.slice(0, -1), '10m', '--seeds', '5', '--json'], cwd)
    expect(enough.code).toBe(0)
    expect(objects(enough)[0]).toMatchObject({ ended: 'seeds', runs: 5 })
  })
})

describe('seedbed run --resume', () => {
  let whole: any
  beforeAll(async () => {
    whole = await json('--seeds', '120', '--out', 'whole-120')
  }, 240_000)

  it.each(['SIGKILL', 'SIGINT'] as const)(
    'loses no failure and runs no seed twice after an interruption by %s',
    async (signal) => {
      const journal = `${signal}.journal`
      const asked = ['--seeds', '120', '--out', `out-${signal}`]
      const args = ['run', 'pings.ts', '--set', 'limit=70', ...asked, '--workers', '2', '--resume', journal]
      await struck(args, cwd, signal, () => lines(journal).length > 20)
      const before = seedsIn(journal)
      expect(before.length).toBeGreaterThan(15)
      expect(before.length).toBeLessThan(120)
      const resumed = await json(...asked, '--resume', journal)
      expect(resumed.known).toBeGreaterThanOrEqual(before.length)
      const seeds = seedsIn(journal)
      expect(seeds.slice(0, before.length)).toEqual(before)
      expect([...seeds].sort((a, b) => a - b)).toEqual(Array.from({ length: 120 }, (_, seed) => seed))
      expect(essence(resumed)).toEqual(essence(whole))
      expect(readdirSync(join(cwd, `out-${signal}`)).sort()).toEqual(
        readdirSync(join(cwd, 'whole-120')).sort(),
      )
      if (signal === 'SIGINT') return
      const again = await json(...asked, '--resume', journal)
      expect(again.known).toBe(120)
      expect(essence(again)).toEqual(essence(whole))
    },
    240_000,
  )

  it.concurrent('accepts a folder, and reruns a seed whose journal line is truncated', async () => {
    mkdirSync(join(cwd, 'journals'))
    const first = await json('--seeds', '6', '--resume', 'journals', '--out', 'torn')
    expect(first.known).toBe(0)
    const file = join('journals', readdirSync(join(cwd, 'journals'))[0])
    const torn = text(cwd, file)
    writeFileSync(join(cwd, file), torn.slice(0, -40))
    const again = await json('--seeds', '6', '--resume', 'journals', '--out', 'torn')
    expect(again.known).toBe(5)
    expect(essence(again)).toEqual(essence(first))
    expect(text(cwd, file)).toBe(torn)
    const more = await unshrunk('--seeds', '9', '--resume', 'journals', '--out', 'torn')
    expect([more.known, more.runs]).toEqual([6, 9])
  })

  it.concurrent('takes the plan of a failure from a journal of another version', async () => {
    const asked = ['--seeds', '1', '--no-shrink', '--resume', 'other.journal']
    const [{ seed }] = whole.failures
    const failed = whole.failures.map((one: any) => one.seed)
    const passing = Array.from({ length: 120 }, (_, i) => i).find((one) => !failed.includes(one))!
    await json(...asked, '--from', String(seed), '--out', 'before')
    const [header, line] = text(cwd, 'other.journal')
      .trim()
      .split('\n')
      .map((one) => JSON.parse(one))
    // In that version, another seed had this run.
    const moved = { ...line, seed: passing, plan: { ...line.plan, chanceOf: seed } }
    const other = [{ ...header, release: '0.1.0' }, moved].map((one) => `${JSON.stringify(one)}\n`)
    writeFileSync(join(cwd, 'other.journal'), other.join(''))
    const { known, failures } = await json(...asked, '--from', String(passing), '--out', 'after')
    expect([known, failures.length]).toEqual([1, 1])
    expect(JSON.parse(text(cwd, failures[0].file))).toMatchObject({ digest: line.digest, plan: moved.plan })
  })

  it('keeps the bytes and bigints of requests in a journal', async () => {
    writeFileSync(
      join(cwd, 'bytes.mjs'),
      `import { callers, ensure, scenario } from 'seedbed'
const process = () => ({ isWhole: false, serve({ data, n }) { this.isWhole = Buffer.isBuffer(data) && n === 7n } })
const clients = callers('n1', { count: 1, requests: 1, request: () => ({ data: Buffer.from([1, 2]), n: 7n }) })
export default scenario({ name: 'bytes', servers: { count: 1, process }, clients, duration: 100, checks: [ensure('empty', ({ n1 }) => !n1.isWhole)] })`,
    )
    const args = ['run', 'bytes.mjs', '--seeds', '1', '--no-shrink', '--resume', 'bytes.journal', '--json']
    await warm([...args, '--out', 'bytes-before'], cwd)
    const older = text(cwd, 'bytes.journal').replace(/"release":"[^"]*"/, '"release":"0.1.0"')
    writeFileSync(join(cwd, 'bytes.journal'), older)
    const [{ known, failures }] = objects(await warm([...args, '--out', 'bytes-after'], cwd))
    expect(known).toBe(1)
    const [replayed] = objects(await warm(['replay', failures[0].file, '--json'], cwd))
    expect(replayed).toMatchObject({ reproduced: true, sameDigest: true })
  })

  it.concurrent('rejects the journal of another campaign, a corrupt journal and an unrelated file', async () => {
    await run('--seeds', '2', '--resume', 'mine.journal', '--no-shrink', '--out', 'mine')
    const refused = async (sentence: RegExp, ...args: string[]) => {
      const { code, stdout, stderr } = await run('--seeds', '2', '--resume', ...args)
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
      expect(stderr).toMatch(sentence)
    }
    await refused(
      /^seedbed: --resume: mine\.journal is the journal of another campaign: there, parameters is .*, here /,
      'mine.journal',
      '--set',
      'events=5000',
    )
    await refused(/there, strategy is "portfolio", here "pos"/, 'mine.journal', '--strategy', 'pos')
    writeFileSync(join(cwd, 'shopping.txt'), 'bread\nbutter\n')
    await refused(/shopping\.txt is not the journal of a campaign/, 'shopping.txt')
    const newer = readFileSync(join(cwd, 'mine.journal'), 'utf8').replace('"verdict":"', '"verdict":"half-')
    writeFileSync(join(cwd, 'newer.journal'), newer)
    await refused(/newer\.journal:2: "half-\w+" is not a verdict/, 'newer.journal')
    appendFileSync(join(cwd, 'mine.journal'), '{"seed":\n{}\n')
    await refused(/mine\.journal:4: "{\\"seed\\":" is not valid JSON/, 'mine.journal')
  })
})

describe('an undecided run of seedbed run', () => {
  it.concurrent('is saved to a file whose replay is also undecided', async () => {
    const args = ['run', 'pings.ts', '--set', 'events=40', '--out', 'open', '--json']
    const campaign = await warm([...args, '--seeds', '3'], cwd)
    expect(campaign.code).toBe(3)
    const [{ reasons, failures }] = objects(campaign)
    expect(failures).toEqual([])
    expect(reasons).toHaveLength(3)
    const [{ file }] = reasons
    expect(JSON.parse(text(cwd, file))).toMatchObject({
      verdict: 'undecided',
      violation: { check: 'undecided' },
    })
    const again = await warm(['replay', file], cwd)
    expect(again.code).toBe(3)
    expect(again.stdout).toContain('undecided again: same digest')
    const one = await warm([...args, '--seed', '1'], cwd)
    expect([one.code, objects(one)[0].file]).toEqual([3, 'open/pings-seed-1.json'])
  })
})

describe('seedbed run --causes', () => {
  it('groups failures by the causing source line instead of the violated check, and shrinks one per group', async () => {
    copyFileSync(join(import.meta.dirname, 'fixtures/ledger.ts'), join(cwd, 'ledger.ts'))
    const args = ['run', 'ledger.ts', '--seeds', '60', '--workers', '1', '--causes', '--out', 'causes']
    const { stdout } = await warm(args, cwd)
    const causes = stdout.slice(stdout.indexOf('2 groups of'), stdout.indexOf('violated'))
    expect(causes).toMatch(
      /ledger.ts:12 in start · also in 0 % of the passing runs\n +none-\w+ \d+, none-\w+ \d+\n/,
    )
    expect(causes).toMatch(/ledger.ts:14 in start · also in 0 % of the passing runs\n +none-lost \d+\n/)
    expect(causes.match(/\.min\.json/g)).toHaveLength(2)
  })
})

describe('seedbed run without --seeds', () => {
  it('continues beyond 100 seeds to the first failure, with the same result across thread counts and --resume', async () => {
    writeFileSync(
      join(cwd, 'rare.mjs'),
      `import { ensure, scenario } from 'seedbed'
const process = (env) => ({ luck: env.random('luck').int(0, 399) })
export default scenario({ name: 'rare', servers: { count: 1, process }, duration: 10, checks: [ensure('lucky', ({ n1 }) => n1.luck > 0)] })`,
    )
    const result = async (...args: string[]) =>
      objects(await warm(['run', 'rare.mjs', '--no-shrink', '--json', ...args], cwd))[0]
    const { runs, digests, failures } = await result('--workers', '1')
    expect(runs).toBeGreaterThan(100)
    expect(failures).toMatchObject([{ seed: runs - 1 }])
    expect(await result('--seeds', '150', '--resume', 'rare.journal')).toMatchObject({ runs: 150 })
    expect(await result('--workers', '2', '--resume', 'rare.journal')).toMatchObject({
      runs,
      digests,
      known: 150,
    })
    expect(await result('--shard', '1/2')).toMatchObject({ runs, digests })
  })
})
