import { spawnSync } from 'node:child_process'
import { cpSync, rmSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { V8_FLAGS } from '../v8-flags.js'
import { UserProject } from './user-project.js'

const VITEST = 'node_modules/.bin/vitest run'
const GROUPS = ['calls', 'concurrent', 'plain', 'suite']

function createProject(): UserProject {
  const project = new UserProject()
  onTestFinished(() => rmSync(project.folder, { recursive: true, force: true }))
  cpSync(new URL('fixtures/titles', import.meta.url), project.folder, { recursive: true })
  return project
}

it.for([
  ['vitest', `${VITEST} vitest.test.mjs --testTimeout 600000`, '-t "on disk"'],
  ['jest', 'jest jest.test.cjs --testTimeout 600000', '-t "on disk"'],
  ['node', `node ${V8_FLAGS.join(' ')}`, '--test-name-pattern "on disk|together"'],
])('a known failure belongs to the title of its test in %s', async ([runner, start, filter], { skip }) => {
  if (runner === 'jest' && spawnSync('jest', ['--version']).status !== 0) skip('jest is not in PATH')
  const project = createProject()
  const run = async (env: Record<string, string>, options = '') => {
    project.write('verdicts.txt', '')
    const { code, text } = await project.shell(
      `${start} ${options} ${runner === 'node' ? 'node.test.mjs' : ''}`,
      env,
    )
    expect(code, text).toBe(0)
    return { text, verdicts: project.read('verdicts.txt').trim().split('\n').sort() }
  }
  const onlyCachePasses = GROUPS.flatMap((group) => [`${group} cache pass`, `${group} disk fail`])

  // As version 1.4.0 has written it.
  const file = `${runner}.test.plain.accepted-causes.txt`
  project.write(
    file,
    '[test "plain"]\n# why\nkeeps-its-row: any violation  # 1 of 1 runs, also without faults\n',
  )
  const uncertain = await run({ BROKEN: 'disk' }, filter)
  expect(uncertain.verdicts).toContain('plain disk pass')
  expect(uncertain.text).toContain('[stored-owner-unclear]')

  await run({ BROKEN: 'cache', LATE: 'disk', SEEDBED_ACCEPT: '1' })
  expect(project.read(file)).toMatch(
    /^\[test "plain on cache", scenario "plain"\]\n# why\nkeeps-its-row.*\n$/,
  )
  const all = await run({ BROKEN: 'cache,disk', LATE: 'cache' })
  expect(all.verdicts).toEqual(onlyCachePasses)
  expect(all.text).not.toContain('[stored-owner-unclear]')
  const { verdicts } = await run({ BROKEN: 'cache,disk' }, filter)
  expect(verdicts.filter((line) => line.includes('disk'))).toEqual(
    GROUPS.map((group) => `${group} disk fail`),
  )
})

it('concurrent rows of simTest with one title have separate known failures', async () => {
  const project = createProject()
  const run = (env: Record<string, string>) => project.shell(`${VITEST} same-title`, env)
  await run({ BROKEN: 'disk', SEEDBED_ACCEPT: '1' })
  expect(project.read('same-title.test.store.accepted-causes.txt')).toContain(
    '[test "rows share a title (2)", scenario "store"]',
  )
  expect((await run({ BROKEN: 'cache,disk' })).text).toContain('1 failed | 1 passed')
})

it('a failing test names the known failures of a title that its file lacks, and never takes them over', async () => {
  const project = createProject()
  // Each group has its own scenario. Its first title has accepted the failure, and the others are those of its tests.
  const groups = {
    alone: ['hall/alone', 'kitchen/alone'],
    shared: ['hall/shared', 'cellar/first', 'kitchen/shared'],
    kept: ['hall/kept', 'cellar/kept', 'hall/kept'],
    other: ['hall/removed', 'hall/added'],
  }
  for (const [name, [title]] of Object.entries(groups))
    project.write(
      `lamp.test.${name}.accepted-causes.txt`,
      `[test "${title.replace('/', ' ')}", scenario "${name}"]\ndim: any violation\n`,
    )
  project.write(
    'lamp.test.mjs',
    `import { appendFileSync } from 'node:fs'
    import { describe, test } from 'vitest'
    import { ensure, scenario } from 'seedbed'
    import { assertPasses } from 'seedbed/test'
    const process = (env) => ({ watts: 0, start: () => env.setTimer('on', 10), timeout() { this.watts = 100 } })
    const checks = [ensure('dim', ({ n1 }) => n1.watts <= 60)]
    for (const [name, [, ...titles]] of Object.entries(${JSON.stringify(groups)}))
      for (const title of titles)
        describe(title.split('/')[0], () => test(title.split('/')[1], async () => {
          const lamp = scenario({ name, servers: { count: 1, process }, duration: 50, checks })
          const verdict = await assertPasses(lamp, { seeds: 1, shrink: 0, store: false, report: false })
            .then(() => 'pass', ({ message }) => /under \\[test (".*?")/.exec(message)?.[1] ?? 'fail')
          appendFileSync('verdicts.txt', title + ' ' + verdict + '\\n')
        }))`,
  )
  const { text } = await project.shell(`${VITEST} lamp --testTimeout 600000`)
  expect(project.read('verdicts.txt').trim().split('\n'), text).toEqual([
    'kitchen/alone "hall alone"',
    'cellar/first "hall shared"',
    'kitchen/shared "hall shared"',
    'cellar/kept fail',
    'hall/kept pass',
    'hall/added "hall removed"',
  ])
})
