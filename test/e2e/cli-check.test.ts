import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { folder, objects, seedbed as ownProcess, warm as seedbed } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

function file(name: string, ...lines: string[]): string {
  writeFileSync(join(cwd, name), lines.map((line) => `${line}\n`).join(''))
  return name
}

const event = (process: number, type: string, f: string, value: unknown = null) =>
  JSON.stringify({ process, type, f, value })
const read = (value: unknown) => [event(1, 'invoke', 'read'), event(1, 'ok', 'read', value)]
const write = (value: unknown) => [event(0, 'invoke', 'write', value), event(0, 'ok', 'write', value)]

const fine = file('fine.json', ...write(1), ...read(1))
const stale = file('stale.json', ...write(1), ...write(2), ...read(1))
const skew = file(
  'skew.edn',
  '{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]]}',
  '{:process 1, :type :invoke, :f :txn, :value [[:append :y 1] [:r :x nil]]}',
  '{:process 0, :type :ok, :f :txn, :value [[:append :x 1] [:r :y nil]]}',
  '{:process 1, :type :ok, :f :txn, :value [[:append :y 1] [:r :x nil]]}',
  '{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:r :y nil]]}',
  '{:process 0, :type :ok, :f :txn, :value [[:r :x [1]] [:r :y [1]]]}',
)

const recorded = join(root, '../shared/histories')
const present = existsSync(recorded)
if (!present) console.warn(`skipped: the recorded histories are missing at ${recorded}`)

describe.skipIf(!present)('the recorded histories', () => {
  /** Their verdicts as the command tells them, by file. */
  async function verdicts(kind: string, ...options: string[]): Promise<Record<string, string>> {
    const files = readdirSync(join(recorded, kind)).map((name) => join(recorded, kind, name))
    const printed = await seedbed(['check', ...files, '--verify', '--json', ...options], cwd)
    expect({ code: printed.code, stderr: printed.stderr }).toEqual({ code: 1, stderr: '' })
    const judged = objects(printed)
    for (const { verdict, verified, counterexample } of judged) {
      expect(verified).toBe(true)
      expect(counterexample === null).toBe(verdict === 'ok')
    }
    return Object.fromEntries(
      judged.map((one) => [one.file.slice(join(recorded, kind).length + 1), one.verdict]),
    )
  }

  it('of etcd get the expected verdicts from seedbed check, 50 files in one call', async () => {
    const ok = ['002', '005', '007', '018', '025', '031', '038', '045', '048', '049']
    const expected = Array.from({ length: 50 }, (_, i) => String(i).padStart(3, '0')).map((number) => [
      `etcd_${number}.log`,
      ok.includes(number) ? 'ok' : 'violation',
    ])
    expect(await verdicts('jepsen-etcd', '--model', 'cas-register')).toEqual(Object.fromEntries(expected))
  })

  it('of a key-value store get the expected verdicts from seedbed check', async () => {
    expect(await verdicts('kv', '--model', 'kv', '--initial', '', '--every')).toEqual({
      'c01-bad.txt': 'violation',
      'c01-ok.txt': 'ok',
      'c10-bad.txt': 'violation',
      'c10-ok.txt': 'ok',
      'c50-bad.txt': 'violation',
      'c50-ok.txt': 'ok',
    })
  })
})

describe('seedbed check', () => {
  it.concurrent('prints a table of verdicts and a diagram of the violation', async () => {
    const { code, stdout } = await seedbed(['check', fine, stale, '--model', 'register', '--verify'], cwd)
    expect(code).toBe(1)
    expect(stdout).toMatch(/file +operations +verdict +algorithm +ms\n/)
    expect(stdout).toMatch(/fine\.json +2 +ok +zones/)
    expect(stdout).toMatch(/stale\.json +3 +violation +zones/)
    expect(stdout).toMatch(/^stale\.json:6 · not linearizable$/m)
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/process 1 read 1 after process 0's write of 2 had completed/)
    expect(stdout).toMatch(/├─+┤ +read → 1 ✗/)
    expect(stdout).toMatch(/2 histories · 1 ok · 1 in violation · 2 certificates verified\n$/)
  })

  it.concurrent('prints the documented fields with --json', async () => {
    const printed = await seedbed(['check', fine, stale, '--model', 'register', '--every', '--json'], cwd)
    const [one, two] = objects(printed)
    expect(one).toMatchObject({ file: 'fine.json', model: 'register', operations: 2, verdict: 'ok' })
    expect(one).toMatchObject({ algorithm: 'zones', counterexample: null, ms: expect.any(Number) })
    expect(one.partitions).toHaveLength(1)
    const { counterexample } = two
    expect(counterexample).toMatchObject({
      partition: null,
      minimal: true,
      blocked: { output: 1, completed: 6 },
    })
    expect(counterexample.operations.length).toBeLessThanOrEqual(3)
    expect(counterexample.prefix).not.toEqual([])
    expect(counterexample.summary).toMatch(/no valid order exists for these \d operations/)
  })

  it.concurrent('exits with code 0 if the history is valid for the value of --initial', async () => {
    const zero = file('zero.json', ...read(0))
    expect((await seedbed(['check', zero, '--model', 'register', '--initial', '0'], cwd)).code).toBe(0)
    expect((await seedbed(['check', zero, '--model', 'register'], cwd)).code).toBe(1)
    const empty = file('text.json', ...read(''))
    expect((await seedbed(['check', empty, '--model', 'register', '--initial', ''], cwd)).code).toBe(0)
  })

  it.concurrent('exits with code 3 if it reaches the --steps limit without a violation', async () => {
    const hard = file(
      'hard.json',
      ...[0, 1, 2, 3].map((i) => event(i, 'invoke', 'cas', [3 - i, 4 - i])),
      ...[0, 1, 2, 3].map((i) => event(i, 'ok', 'cas')),
    )
    const args = ['check', fine, hard, '--model', 'cas-register', '--initial', '0', '--steps', '1']
    const { code, stdout } = await seedbed([...args, '--verify'], cwd)
    expect(stdout).toMatch(/^hard\.json · unknown$/m)
    expect(stdout).toMatch(/no verdict within \d+ steps\. Allow more with --steps/)
    expect(code).toBe(3)
    expect((await seedbed([...args, stale], cwd)).code).toBe(1)
  })

  it.concurrent('reports a transaction anomaly with its cycle and the isolation levels that still hold', async () => {
    const told = await seedbed(['check', skew, '--model', 'list-append'], cwd)
    expect(told.code).toBe(1)
    expect(told.stdout).toMatch(
      /^skew\.edn · not strict-serializable\n {2}levels that still hold: .*snapshot/m,
    )
    expect(told.stdout).toMatch(/G2-item: T\d precedes T\d, because/)
    expect(told.stdout).toMatch(/T0, line 1: append x 1, r y null/)
    const level = ['--level', 'snapshot-isolation', '--json']
    const weaker = await seedbed(['check', skew, '--model', 'list-append', ...level], cwd)
    expect(weaker.code).toBe(0)
    expect(objects(weaker)).toMatchObject([
      { verdict: 'ok', counterexample: null, broken: expect.arrayContaining(['serializable']) },
    ])
  })

  it.concurrent('finds a transaction anomaly by trying each write order that the history leaves open', async () => {
    const txn = (process: number, type: string, ...steps: unknown[][]) => event(process, type, 'txn', steps)
    const unordered = file(
      'unordered.json',
      ...['invoke', 'ok'].map((type) => txn(0, type, ['w', 'x', 5])),
      txn(0, 'invoke', ['r', 'y', null], ['w', 'y', 6], ['r', 'x', null]),
      txn(0, 'ok', ['r', 'y', null], ['w', 'y', 6], ['r', 'x', 5]),
      txn(1, 'invoke', ['r', 'x', null], ['w', 'y', 1]),
      txn(2, 'invoke', ['r', 'y', null], ['w', 'x', 2]),
      txn(2, 'ok', ['r', 'y', 1], ['w', 'x', 2]),
      txn(1, 'ok', ['r', 'x', null], ['w', 'y', 1]),
    )
    const args = ['check', unordered, '--model', 'rw-register', '--verify', '--level']
    const broken = await seedbed([...args, 'snapshot-isolation'], cwd)
    expect(broken.code).toBe(1)
    expect(broken.stdout).toMatch(/^unordered\.json · not snapshot-isolation$/m)
    expect(broken.stdout).toMatch(/1 in violation · 1 certificates verified\n$/)
    expect((await seedbed([...args, 'serializable'], cwd)).code).toBe(1)
  })

  it.concurrent('certifies a transaction verdict with --verify, or says that it has no certificate', async () => {
    const verify = ['--model', 'list-append', '--verify']
    const violation = await seedbed(['check', skew, ...verify], cwd)
    expect(violation.stdout).toMatch(/1 in violation · 1 certificates verified\n$/)
    const weaker = await seedbed(['check', skew, ...verify, '--level', 'snapshot-isolation'], cwd)
    expect(weaker.code).toBe(0)
    expect(weaker.stdout).toMatch(/^skew\.edn · snapshot-isolation is not certified$/m)
    expect(weaker.stdout).toMatch(/1 ok · 0 in violation · 0 certificates verified\n$/)
    const [json] = objects(await seedbed(['check', skew, ...verify, '--json'], cwd))
    expect(json).toMatchObject({ verified: true, certified: null, anomalies: [{ kind: 'G2-item' }] })
    expect(json.anomalies[0].cycle[0].evidence).toMatchObject({ before: [], after: 1 })
  })
})

const good = ['--model', 'register']
const cases: [what: string, args: string[], sentence: RegExp][] = [
  ['a missing --model', [fine], /required option '--model <name>' not specified/],
  ['an unknown model', [fine, '--model', 'registr'], /--model: .*did you mean "register"\?/m],
  ['a missing file argument', good, /missing required argument 'history'/],
  ['a file that is not there', [fine, 'gone.json', ...good], /there is no file gone\.json/],
  ['a folder', ['.', ...good], /\. is a folder/],
  ['stdin twice', ['-', '-', ...good], /"-" is given twice/],
  [
    '--initial with a model without an initial value',
    [fine, '--model', 'queue', '--initial', '1'],
    /--initial: the model queue/,
  ],
  [
    '--level with a non-transactional model',
    [fine, ...good, '--level', 'serializable'],
    /--level: it has no effect on/,
  ],
  ['an unknown level', [skew, '--model', 'list-append', '--level', 'x'], /--level: "x" is not a level/],
  [
    '--steps with a transactional model',
    [skew, '--model', 'list-append', '--steps', '1'],
    /--steps: it has no effect on/,
  ],
  ['an empty file', [file('empty.json'), ...good], /empty\.json:1: expected a history, found an empty file/],
  [
    'a file that is not a history',
    [file('else.txt', 'Dear diary,'), ...good],
    /else\.txt:1: expected a history: the log of/,
  ],
  [
    'a line cut short',
    [file('cut.json', ...write(1), '{"process": 1, "ty'), ...good],
    /cut\.json:3: expected a closing " before the end of the line/,
  ],
  [
    'a malformed Jepsen log line',
    [
      file('odd.log', 'INFO  jepsen.util - 3 :invoke :read nil', 'INFO  jepsen.util - 3 :answers :read 1'),
      ...good,
    ],
    /odd\.log:2: expected "process :type :f value"/,
  ],
  [
    'malformed EDN',
    [file('odd.edn', '{:process 1, :type'), ...good],
    /odd\.edn:1: the operation that begins here has no closing }/,
  ],
  [
    'a response without a request',
    [file('nobody.json', read(1)[1]), ...good],
    /nobody\.json:1: process 1 completes/,
  ],
  [
    'an operation unknown to the model',
    [file('push.json', ...write(1), event(1, 'invoke', 'push', 3)), ...good],
    /push\.json:3: the model register knows read, write; found "push"/,
  ],
  [
    'a response of the wrong type',
    [file('set.json', ...read(7)), '--model', 'set'],
    /set\.json:2: .* returned 7/,
  ],
  ['a key that is missing', [fine, '--model', 'kv'], /fine\.json:1: expected a field key for the model kv/],
  [
    'a plain operation in a transactional model',
    [fine, '--model', 'rw-register'],
    /fine\.json:1: expected a transaction, a list of steps/,
  ],
]

describe('seedbed check with invalid input', () => {
  it.concurrent('still checks the other files if one is invalid', async () => {
    const okay = file('okay.json', ...write(1), event(1, 'okay', 'read'))
    const args = ['check', okay, file('blank.edn', ''), stale, ...good]
    const told = await seedbed(args, cwd)
    expect({ code: told.code, stderr: told.stderr }).toEqual({ code: 2, stderr: '' })
    expect(told.stdout).toMatch(/okay\.json +error\n +blank\.edn +error\n +stale\.json +3 +violation/)
    expect(told.stdout).toMatch(/^okay\.json:3: type: expected invoke, ok, fail or info, found "okay"$/m)
    expect(told.stdout).toMatch(/1 in violation · 2 in error\n$/)
    const json = await seedbed([...args, '--json'], cwd)
    expect(json.code).toBe(2)
    expect(objects(json).map(({ verdict }) => verdict)).toEqual(['error', 'error', 'violation'])
    expect(objects(json)[1].error).toBe('blank.edn:1: expected a history, found an empty file')
  })

  it('reports a history that exceeds the heap as an error, and checks the other files', async () => {
    const huge = file('huge.json', event(0, 'invoke', 'write', Array(3_000_000).fill({})))
    const padded = file('padded.json', ...write(1), ...read(2), ' '.repeat(1_000_000))
    const env = { NODE_OPTIONS: '--max-old-space-size=32' }
    const printed = await ownProcess(['check', huge, padded, ...good, '--json'], cwd, env)
    expect(printed).toMatchObject({ code: 2, stderr: '' })
    expect(objects(printed)).toMatchObject([
      {
        error: expect.stringMatching(/^huge\.json: .* more than Node's heap of \d+ MB.*--max-old-space-size/),
      },
      { file: 'padded.json', verdict: 'violation' },
    ])
  })

  it.concurrent.each(cases)(
    'exits with code 2 and a one-line error for %s',
    async (_what, args, sentence) => {
      const { code, stdout, stderr } = await seedbed(['check', ...args], cwd)
      expect(stderr).toMatch(/^seedbed: [^\n]+[^.\n]\n$/)
      expect(stderr).toMatch(sentence)
      expect({ code, stdout }).toEqual({ code: 2, stdout: '' })
    },
  )
})
