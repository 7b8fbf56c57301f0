import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { folder, seedbed, warm } from './command.js'

const cwd = folder()
afterAll(() => rmSync(cwd, { recursive: true, force: true }))

const only = ['--only', 'one vote in a term']

describe('seedbed lab', () => {
  it('creates starter files without overwriting, and reports the rule and method that a solution gets wrong', async () => {
    const created = await warm(['lab', 'init', 'raft-elections', 'mine'], cwd)
    expect(created).toMatchObject({ code: 0, stderr: '' })
    expect(created.stdout).toContain('npx seedbed lab raft-elections mine/raft.ts --watch')
    expect(readFileSync(join(cwd, 'mine/README.md'), 'utf8')).toContain('(GUIDE.md)')
    expect(existsSync(join(cwd, 'mine/GUIDE.md'))).toBe(true)
    const again = await warm(['lab', 'init', 'raft-elections', 'mine'], cwd)
    expect(again).toMatchObject({ code: 2, stderr: expect.stringContaining('exists already') })
    const { code, stdout } = await seedbed(['lab', 'raft-elections', 'mine', ...only], cwd)
    expect(code).toBe(1)
    expect(stdout).toMatch(/wrong +n1 votes for n2 and for n3 in term \d+\n/)
    expect(stdout).toMatch(/rule +A server votes for at most one candidate/)
    expect(stdout).toMatch(/method +onRequestVote \(raft.ts:\d+\)/)
  })

  it('lists the allowed message types if a solution waits for a reply to an unknown one', async () => {
    const preVote = join(import.meta.dirname, '../tools/lab/fixtures/correct-pre-vote.ts')
    const { code, stdout } = await seedbed(
      ['lab', 'raft-elections', preVote, '--only', 'starts an election'],
      cwd,
    )
    expect(code).toBe(1)
    expect(stdout).toMatch(/rule +Keep the messages of the lab: requestVote, vote, appendEntries, appended\./)
    expect(stdout).toMatch(/does\s+not\s+answer\s+preVote/)
  })

  it('reports an error that an unawaited async function throws after a long computation', async () => {
    writeFileSync(
      join(cwd, 'throws.ts'),
      `export class Server {
        constructor(env) { this.env = env }
        start() { this.repeat() }
        async repeat() {
          await this.env.sleep(10)
          for (let work = 0; work < 3 * 300 * 300; work++);
          throw new Error('no such text')
        }
        serve() { return new Promise(() => {}) }
      }`,
    )
    const { stdout } = await seedbed(['lab', 'deliver-once', 'throws.ts', '--only', 'tries again'], cwd)
    expect(stdout).toMatch(/no\s+such\s+text/)
  })

  it('accepts an unawaited background loop, however long it runs', async () => {
    writeFileSync(
      join(cwd, 'loop.ts'),
      `export class Server {
        open = new Map()
        constructor(env) { this.env = env }
        start() { this.repeat() }
        async repeat() {
          await new Promise((wake) => (this.wake = wake))
          for (let ticks = 0; ; ticks++) {
            for (let work = 0; work < 100; work++);
            if (ticks % 20 === 0) for (const [to, message] of this.open.values()) this.env.send(to, message)
            await this.env.sleep(10)
          }
        }
        serve({ to, text }) {
          this.open.set(text, [to, { type: 'deliver', id: text, text }])
          this.wake()
          return new Promise(() => {})
        }
        receive({ id }) { this.open.delete(id) }
      }`,
    )
    const { code, stdout } = await seedbed(['lab', 'deliver-once', 'loop.ts', '--only', 'tries again'], cwd)
    expect({ code, stdout }).toMatchObject({ code: 0, stdout: expect.stringContaining('10 of 10 points') })
  })

  it('grades a folder, with submissions that never end, read files, or are missing', async () => {
    const submissions = join(cwd, 'submissions')
    mkdirSync(join(submissions, 'empty'), { recursive: true })
    const raft = (method: string) =>
      `export class Raft {\n  constructor(env) {}\n  receive() { ${method} }\n}\n`
    writeFileSync(
      join(submissions, 'loops.ts'),
      `\uFEFF${raft('for (;;) try { continue } catch {}').replaceAll('\n', '\r\n')}`,
    )
    writeFileSync(join(submissions, 'Doe, John.ts'), raft('process.exit(0)'))
    writeFileSync(join(submissions, 'reads.ts'), `import 'node:fs'\n${raft('')}`)
    writeFileSync(join(submissions, 'Roe, Jane.ts'), raft('if ('))
    const lab = join(cwd, 'small/lab.ts')
    mkdirSync(join(cwd, 'small'))
    writeFileSync(
      lab,
      `import { conversation, lab } from 'seedbed/lab'
      export default lab({ name: 'small', summary: 'one answer', file: 'raft.ts', solution: 'Raft', stages: [{ name: 'all', properties: [
        { name: 'answers', points: 5, rule: 'Each message gets an answer.', test: conversation(async ({ send, next, broken }) => {
          await send('n2', { type: 'ping' })
          if ((await next('n2', 'pong', 10)) === undefined) broken('n1 does not answer')
        }) }] }] })`,
    )
    const { code, stdout } = await seedbed(['lab', 'small', '--grade', 'submissions'], cwd)
    expect(code).toBe(3)
    expect(stdout).toMatch(/empty +\? +not judged[^]*empty: not judged: there is no file/)
    expect(stdout).toMatch(/loops +0 +answers/)
    expect(stdout).toMatch(/reads: not judged: reads.ts imports node:fs; the lab allows seedbed/)
    const result = (student: string) =>
      JSON.parse(readFileSync(join(cwd, 'grades', student, 'results.json'), 'utf8'))
    expect(result('loops').tests[0].output).toMatch(/endless loop[^]*method +receive \(loops.ts:3\)/)
    expect(existsSync(join(cwd, 'grades/loops/report.html'))).toBe(true)
    expect(stdout).toContain('Roe, Jane.ts:3 has a syntax error')
    expect(existsSync(join(cwd, 'grades/Roe, Jane/results.json'))).toBe(false)
    expect(result('Doe, John').tests[0].output).toContain('process is not defined')
    expect(readFileSync(join(cwd, 'grades/canvas.csv'), 'utf8')).toContain('"Doe, John",,,"Doe, John",,0\n')
  })

  it('gives no grade to a submission that it could not evaluate, and says why', async () => {
    const echo = (body: string) => `export class Echo { serve(text) { ${body} } }\n`
    const files = {
      'echo/lab.ts': `import { conversation, lab } from 'seedbed/lab'
        import { renameSync, writeFileSync } from 'node:fs'
        let answer
        const talk = conversation(async ({ ask, broken }) => {
          if ((answer = await ask('a')) === 'typo') misspelled()
          if (answer === 'odd') throw new Error('an odd answer')
          if (answer !== 'a') broken('n1 does not answer')
        })
        function test(server) {
          if (answer === 'fail') throw new Error('a mistake of the grader')
          if (answer !== 'wait') return talk(server)
          writeFileSync('pid.new', String(process.pid))
          renameSync('pid.new', 'pid')
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
        }
        export default lab({ name: 'echo', summary: 'echo', file: 'echo.ts', solution: 'Echo',
          staff: async () => ({ solution: () => ({ serve: (text) => text }), mistakes: {} }),
          stages: [{ name: 'all', properties: [{ name: 'answers', points: 5, rule: 'It answers.', test }] }] })`,
      'class/odd.ts': echo("return 'odd'"),
      'class/ann/echo (1).ts': echo(''),
      'class/ann/echo (2).ts.txt': `${echo('return text')}// seedbed: 0 of 5 points in the browser\r\n`,
      'class/bob_1_2_echo-1.ts': `import { same } from './same.js'\n${echo('return same(text)')}// seedbed: 5 of 5 points in the browser`,
      'class/bob_1_3_same-1.ts': 'export const same = (text) => text',
      'class/failed.ts': echo("return 'fail'"),
      'waits.ts': echo("return 'wait'"),
      'class/packed/echo.zip': '',
      'class/typo.ts': echo("return 'typo'"),
      'class/section/eve.ts': echo('return text'),
      'class/section/joe.ts': echo(''),
      'out/failed/results.json': '{ "score": 0 }',
    }
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true })
      writeFileSync(join(cwd, name), text)
    }
    const { code, stdout } = await seedbed(['lab', 'echo', '--grade', 'class', '--out', 'out'], cwd)
    expect(code).toBe(3)
    expect(stdout).toMatch(/ann: .*echo \(2\).ts.txt, not .*echo \(1\).ts\n/)
    expect(stdout.match(/\S+: .* the file says .*/g)).toEqual([
      'ann: 5 of 5 points here, but the file says 0 of 5',
    ])
    expect(stdout).toMatch(/failed: not judged: Error: a mistake of the grader[^]*packed: not judged: unpack/)
    expect(stdout).toMatch(/section: not judged: .* use --grade class.section\b/)
    expect(stdout).toMatch(/typo: not judged: .*the lab has an error: .*misspelled is not defined/)
    const rows = readFileSync(join(cwd, 'out/canvas.csv'), 'utf8').split('\n').slice(2, -1)
    expect(rows).toEqual(['ann,,,ann,,5', 'bob,1,,,,5', 'odd,,,odd,,0'])
    expect(stdout).toMatch(/odd +0 +answers \(a test has an error\)[^]*odd: "answers": .*an odd answer/)
    expect(existsSync(join(cwd, 'out/failed/results.json'))).toBe(false)
    const alone = seedbed(['lab', 'echo', 'waits.ts'], cwd)
    await expect.poll(() => existsSync(join(cwd, 'pid'))).toBe(true)
    process.kill(Number(readFileSync(join(cwd, 'pid'), 'utf8')), 'SIGKILL')
    expect(await alone).toMatchObject({
      code: 3,
      stdout: expect.stringMatching(/5 more could not be judged\s+.* was ended/),
    })
  })
})
