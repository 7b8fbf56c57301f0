// @module-tag long
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { root } from '../scripts/entries.mjs'

/** Logs its call, and creates the files that later steps use. */
const STAND_IN = `#!/usr/bin/env bash
call="\${0##*/} $*"
echo "$call" >>"$CALLS"
[[ $call != $FAILS ]] || exit 1
case $call in
  'npm ci'*) mkdir node_modules ;;
  *install-tools*) touch node_modules/tools ;;
  'npm test') [ ! -e node_modules/tools ] ;;
  'npm run test:long'*) [ -e node_modules/tools ] ;;
  *--prefix*)
    while [ "$1" != --prefix ]; do shift; done
    mkdir -p "$2"/{bin,node_modules}
    cp "$0" "$2/bin/actionlint" ;;
esac
`
const COMMANDS = ['npm', 'npx', 'node', 'apt-get', 'dpkg', 'micromamba'].map((name) => `bin/${name}`)
const SCRIPTS = ['.ci/wine', '.ci/windows', '.ci/from-git']

/** Runs a copy of the script with stand-ins for its commands. Those that match the glob `fails` fail. */
function ci(stages: string[], fails = '', heading = '1.0.0') {
  const cwd = mkdtempSync(join(tmpdir(), 'seedbed-ci-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  cpSync(join(root, '.ci'), join(cwd, '.ci'), { recursive: true })
  writeFileSync(join(cwd, 'CHANGELOG.md'), `# Changelog\n\n## ${heading}\n\n## 0.9.0\n`)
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
  const all = readFileSync(join(root, '.ci/run'), 'utf8')
    .match(/(?<=^stage_)[\w-]+/gm)!
    .sort()

  it('runs all stages, and no command twice', () => {
    const { status, ran, calls } = ci([])
    expect({ status, ran }).toEqual({ status: 0, ran: all })
    expect(calls.split('\n')).toEqual([...new Set(calls.split('\n'))])
  })

  const quick = ['long', 'site', 'skips', 'start', 'static', 'test']

  it.each([
    ['Unreleased', [], 'test:quick', quick],
    ['Unreleased', ['full'], 'test:long', all],
    ['Unreleased', ['full', 'long'], 'test:long', ['long']],
    ['1.0.0', [], 'test:long', all],
    ['1.0.0', ['quick'], 'test:quick', quick],
  ])('with the heading %s and the arguments %j runs %s', (heading, args, script, ran) => {
    expect(ci(args, '', heading)).toMatchObject({ status: 0, ran, calls: expect.stringContaining(script) })
  })

  it.each(all)('runs only the stage %s if it is named', (stage) => {
    expect(ci([stage])).toMatchObject({ status: 0, ran: [stage] })
  })

  it('installs no servers for the static checks', () => {
    expect(ci(['static']).calls).not.toMatch(/apt-get|mongodb/)
  })

  it('installs Go, Bun, Deno and the newest Node only for the full tier', () => {
    expect(ci(['quick']).calls).not.toMatch(/go-nocgo|bun=|deno=|chromium|nodejs=/)
    expect(ci(['full']).calls).toMatch(/go-nocgo.*bun=.*deno=/s)
  })

  it.each(['npm run check:static', 'actionlint *', 'npm ci *', '*build-if-stale*'])(
    'stops after %s has failed',
    (fails) => {
      expect(ci([], fails)).toMatchObject({ status: 1, ran: ['site', 'start', 'static', 'test'] })
    },
  )

  it.each([
    ['npm test', ['test']],
    ['npm run site', ['site']],
    ['wine *', ['windows']],
    ['micromamba *mongodb*', ['long', 'newest-node', 'published-bugs']],
  ])('continues after %s has failed, and fails at the end', (fails, failed) => {
    expect(ci([], fails)).toMatchObject({ status: 1, ran: all, failed })
  })

  it('rejects an unknown stage', () => {
    expect(ci(['static', 'lint'])).toMatchObject({
      status: 2,
      calls: '',
      stderr: expect.stringMatching(/found lint; .* static/),
    })
  })
})
