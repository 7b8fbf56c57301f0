import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { root } from '../scripts/entries.mjs'
import { LANES } from '../scripts/lanes.mjs'

/** Logs its call, and creates the files that later steps use. */
const STAND_IN = `#!/usr/bin/env bash
call="\${0##*/} $*"
echo "$call" >>"$CALLS"
[[ $call != $FAILS ]] || exit 1
case $call in
  'npm ci'*) mkdir node_modules ;;
  *install-tools*) touch node_modules/tools ;;
  'npm test') [ ! -e node_modules/tools ] ;;
  'npm run test:lane'*) [ -e node_modules/tools ] ;;
  *--prefix*)
    while [ "$1" != --prefix ]; do shift; done
    mkdir -p "$2"/{bin,node_modules}
    cp "$0" "$2/bin/actionlint" ;;
esac
`
const COMMANDS = ['npm', 'npx', 'node', 'apt-get', 'dpkg', 'micromamba'].map((name) => `bin/${name}`)
const SCRIPTS = ['.ci/wine', '.ci/windows', '.ci/from-git']

/** Runs a copy of the script with stand-ins for its commands. Those that match the glob `fails` fail. */
function ci(stages: string[], fails = '') {
  const cwd = mkdtempSync(join(tmpdir(), 'seedbed-ci-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  cpSync(join(root, '.ci'), join(cwd, '.ci'), { recursive: true })
  for (const folder of ['bin', 'examples/published-bugs/current'])
    mkdirSync(join(cwd, folder), { recursive: true })
  for (const file of [...COMMANDS, ...SCRIPTS]) writeFileSync(join(cwd, file), STAND_IN, { mode: 0o755 })
  const env = { PATH: `${cwd}/bin:${process.env.PATH}`, CALLS: join(cwd, 'calls'), FAILS: fails }
  writeFileSync(env.CALLS, '')
  const { status, stdout, stderr } = spawnSync('.ci/run', stages, { cwd, env, encoding: 'utf8' })
  const named = (pattern: RegExp) => [...new Set(stdout.match(pattern))].sort()
  const calls = readFileSync(env.CALLS, 'utf8')
  return {
    status,
    stderr,
    calls,
    ran: named(/(?<=== stage )[\w-]+/g),
    failed: named(/(?<=== failed in )[\w-]+/g),
  }
}

describe.skipIf(process.platform !== 'linux')('.ci/run', () => {
  const stages: Record<string, string[]> = {
    core: ['files', 'site', 'skips', 'start', 'static', 'test'],
    command: ['files', 'runners', 'skips'],
    services: ['files', 'newest-node', 'published-bugs', 'skips'],
    outer: ['accessibility', 'files', 'from-git', 'skips', 'windows'],
  }

  it('has each stage in a lane, and the workflow runs each lane', () => {
    const defined = readFileSync(join(root, '.ci/run'), 'utf8').match(/(?<=^stage_)[\w-]+/gm)
    expect(new Set(LANES.flatMap((lane) => stages[lane]))).toEqual(new Set(defined))
    const [, listed] = /lane: \[(.*)\]/.exec(readFileSync(join(root, '.github/workflows/ci.yml'), 'utf8'))!
    expect(new Set(listed.split(', '))).toEqual(new Set(LANES))
  })

  it.each(LANES)('runs all stages of the lane %s, and no command twice', (lane) => {
    const { status, ran, calls } = ci([lane])
    expect({ status, ran }).toEqual({ status: 0, ran: stages[lane] })
    expect(calls).toContain(`npm run test:lane -- ${lane} `)
    expect(calls.split('\n')).toEqual([...new Set(calls.split('\n'))])
  })

  it("runs the lane core by default, with the README's commands", () => {
    expect(ci([])).toMatchObject({
      status: 0,
      ran: stages.core,
      calls: expect.stringMatching(/^npm start$.*^npm test$/ms),
    })
  })

  it.each(LANES.flatMap((lane) => stages[lane].map((stage) => [lane, stage])))(
    'runs only the named stage: %s %s',
    (lane, stage) => {
      expect(ci([lane, stage])).toMatchObject({ status: 0, ran: [stage] })
    },
  )

  it('installs no servers for the static checks', () => {
    expect(ci(['static']).calls).not.toMatch(/apt-get|mongodb/)
  })

  it('installs Go, Bun, Deno, browsers and the newest Node only for the lanes that use them', () => {
    expect(ci([]).calls).not.toMatch(/go-nocgo|bun=|deno=|chromium|firefox|nodejs=/)
    expect(ci(['command']).calls).toMatch(/bun=.*deno=/)
    expect(ci(['services']).calls).toMatch(/go-nocgo/)
    expect(ci(['outer']).calls).toMatch(/nodejs=/)
  })

  it.each(['npm run check:static', 'actionlint *', 'npm ci *', '*build-if-stale*'])(
    'stops after %s has failed',
    (fails) => {
      expect(ci([], fails)).toMatchObject({ status: 1, ran: ['site', 'start', 'static', 'test'] })
    },
  )

  it.each([
    ['core', 'npm test', ['test']],
    ['core', 'npm run site', ['site']],
    ['outer', 'wine *', ['windows']],
    ['services', 'micromamba *mongodb*', ['files', 'newest-node', 'published-bugs']],
  ])('continues the lane %s after %s has failed, and fails at the end', (lane, fails, failed) => {
    expect(ci([lane], fails)).toMatchObject({ status: 1, ran: stages[lane], failed })
  })

  it('rejects an unknown stage', () => {
    expect(ci(['static', 'lint'])).toMatchObject({
      status: 2,
      calls: '',
      stderr: expect.stringMatching(/found lint; .* static/),
    })
  })
})
