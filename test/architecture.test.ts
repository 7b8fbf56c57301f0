import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { root } from '../scripts/entries.mjs'

const depcruise = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruise.mjs')
const oxlint = join(root, 'node_modules/oxlint/bin/oxlint')
const tsc = join(root, 'node_modules/typescript-7/bin/tsc')

/** Writes a project inside the working tree, so that packages resolve, with these files of the root; says where it is. */
function build(files: readonly [file: string, source: string, ...unknown[]][], shared: string[]): string {
  mkdirSync(join(root, 'build'), { recursive: true })
  const project = mkdtempSync(join(root, 'build/project-'))
  for (const name of shared) copyFileSync(join(root, name), join(project, name))
  for (const [file, source] of files) {
    mkdirSync(dirname(join(project, file)), { recursive: true })
    writeFileSync(join(project, file), `${source}\n`)
  }
  return project
}

/** A small project: one file a line, what it imports, and the rules that must speak up. */
const planted: [file: string, source: string, rules: string[]][] = [
  // Arrows that are allowed.
  ['src/engine/kernel/world.ts', 'export const world = 1', []],
  ['src/engine/kernel/observer.ts', 'export const kind = 1', []],
  ['src/engine/network/links.ts', "export { world as links } from '../kernel/world.js'", []],
  ['src/engine/storage/disk.ts', "export { world as disk } from '../kernel/world.js'", []],
  ['src/engine/faults/plan.ts', "export { links } from '../network/links.js'", []],
  ['src/checks/history/operation.ts', 'export interface Operation { id: number }', []],
  [
    'src/engine/trace/trace.ts',
    "import type { world } from '../kernel/world.js'; export type W = typeof world",
    [],
  ],
  ['src/engine/trace/kinds.ts', "export { kind } from '../kernel/observer.js'", []],
  [
    'src/checks/check/check.ts',
    "import type { Operation } from '../history/operation.js'; export type O = Operation",
    [],
  ],
  ['src/checks/check/index.ts', "export type { O } from './check.js'", []],
  ['src/runs/run/run.ts', "export { links } from '../../engine/network/links.js'", []],
  ['src/runs/search/campaign.ts', "export { links } from '../run/run.js'", []],
  ['src/tools/report/text.ts', "export { links } from '../../runs/search/campaign.js'; import 'node:fs'", []],
  ['src/tools/cli/main.ts', "export { links } from '../../runs/search/campaign.js'; import 'node:fs'", []],
  ['src/index.ts', "export { links } from './runs/run/run.js'", []],
  ['protocols/raft/index.ts', "import { links } from 'seedbed'; export const raft = links", []],
  ['scenarios/index.ts', "export { raft } from 'seedbed/protocols/raft'; import 'seedbed/check'", []],
  ['src/engine/network/random.ts', "import 'mnemonist'; import 'fast-check'", []],

  [
    'servers/redis/codec.ts',
    "import 'seedbed/check'; import 'seedbed/protocols/raft'; import 'node:zlib'",
    [],
  ],
  ['servers/redis/index.ts', "import './codec.js'", []],
  ['src/services/cli/with.ts', "import 'seedbed/redis'; import '../../tools/cli/main.js'", []],

  ['src/stored/journal.ts', "export { links } from '../engine/network/links.js'", []],
  ['src/stored/accepted/ids.ts', 'export const id = 1', []],
  ['src/runs/search/failure.ts', "import '../../stored/journal.js'", []],
  ['src/runs/run/monitors.ts', "import '../../stored/accepted/ids.js'", []],

  // Arrows that are not.
  ['src/runs/run/old.ts', "import '../../stored/journal.js'", ['stored-by-loaders']],
  ['src/runs/search/replay.ts', "import '../../stored/accepted/ids.js'", ['stored-by-loaders']],
  ['src/stored/up.ts', "import '../tools/report/text.js'", ['stored-layer']],
  ['src/engine/kernel/up.ts', "import '../network/links.js'", ['kernel-arrows']],
  [
    'src/engine/kernel/up-type.ts',
    "import type { O } from '../../checks/check/check.js'; export type P = O",
    ['engine-layer', 'kernel-arrows'],
  ],
  ['src/engine/network/up.ts', "import '../storage/disk.js'", ['network-arrows']],
  ['src/engine/storage/up.ts', "import '../network/links.js'", ['storage-arrows']],
  ['src/engine/faults/up.ts', "import '../../runs/run/run.js'", ['engine-layer', 'faults-arrows']],
  ['src/checks/history/up.ts', "import '../../engine/kernel/world.js'", ['history-arrows']],
  ['src/engine/trace/up.ts', "import '../network/links.js'", ['trace-arrows']],
  [
    'src/engine/trace/asks.ts',
    "import { world } from '../kernel/world.js'; export { world }",
    ['trace-kernel-types-only'],
  ],
  ['src/checks/check/up.ts', "import '../../engine/kernel/world.js'", ['check-arrows']],
  ['src/runs/run/up.ts', "import '../search/campaign.js'", ['run-arrows']],
  ['src/runs/run/entry.ts', "import 'seedbed'", ['run-arrows']],
  ['src/runs/search/up.ts', "import '../../tools/report/text.js'", ['runs-layer', 'search-arrows']],
  ['src/tools/report/up.ts', "import '../cli/main.js'", ['report-arrows']],
  ['src/tools/campaign/up.ts', "import '../cli/main.js'", ['campaign-arrows']],
  ['src/tools/test/up.ts', "import '../cli/main.js'", ['test-arrows']],
  ['src/tools/vitest/up.ts', "import '../cli/main.js'", ['vitest-arrows']],
  ['src/runs/attic/new.ts', "import '../../engine/kernel/world.js'", ['unknown-module']],
  ['src/engine/kernel/files.ts', "import 'node:fs'", ['no-node-built-ins']],
  ['src/checks/check/files.ts', "import 'fs'", ['no-node-built-ins']],
  ['protocols/raft/files.ts', "import 'node:crypto'", ['no-node-built-ins']],
  ['src/tools/cli/test.ts', "import '../../../test/x.js'", ['src-knows-no-protocols']],
  ['src/tools/cli/raft.ts', "import 'seedbed/protocols/raft'", ['src-knows-no-protocols']],
  ['src/services/cli/codec.ts', "import '../../../servers/redis/codec.js'", ['tools-load-by-name']],
  ['src/tools/report/server.ts', "import 'seedbed/redis'", ['core-knows-no-services', 'report-arrows']],
  ['src/tools/cli/up.ts', "import '../../services/cli/with.js'", ['core-knows-no-services', 'tools-layer']],
  ['src/added.ts', "import './services/cli/with.js'", ['core-knows-no-services']],
  ['protocols/raft/server.ts', "import 'seedbed/redis'", ['core-knows-no-services']],
  ['test/runs/server.ts', "import 'seedbed/redis'", ['core-knows-no-services']],
  ['servers/redis/inside.ts', "import '../../src/engine/kernel/world.js'", ['public-entries-only']],
  ['servers/mail/other.ts', "import '../redis/codec.js'", ['public-entries-only']],
  ['test/x.ts', 'export {}', []],
  ['protocols/raft/inside.ts', "import '../../src/engine/kernel/world.js'", ['public-entries-only']],
  ['protocols/raft/path.ts', "import '../../src/index.js'", ['public-entries-by-name']],
  ['protocols/raft/module.ts', "import 'seedbed/kernel/world'", ['not-found']],
  ['protocols/paxos/other.ts', "import '../raft/index.js'", ['public-entries-by-name']],
  ['protocols/raft/scenario.ts', "import 'seedbed/scenarios'", ['protocols-know-no-scenarios']],
  ['scenarios/inside.ts', "import '../protocols/raft/inside.js'", []],
  ['src/checks/check/a.ts', "import './b.js'", ['no-cycles']],
  // A cycle is reported once.
  ['src/checks/check/b.ts', "import './a.js'", []],
  ['src/checks/check/gone.ts', "import './not-there.js'", ['not-found']],
  ['src/checks/check/undeclared.ts', "import 'tsup'", ['declared-packages-only']],
]

describe('the dependency rules', () => {
  let project: string
  let spoke: Map<string, string[]>

  beforeAll(() => {
    project = build(planted, ['package.json', 'tsconfig.json', 'tsconfig.base.json'])
    const config = join(root, 'dependency-cruiser.config.mjs')
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [depcruise, '--config', config, '--output-type', 'json', '.'],
      { cwd: project, encoding: 'utf8' },
    )
    if (!stdout) throw new Error(stderr)
    const { summary } = JSON.parse(stdout) as {
      summary: { violations: { from: string; rule: { name: string } }[] }
    }
    spoke = new Map(planted.map(([file]) => [file, []]))
    for (const { from, rule } of summary.violations) {
      const rules = spoke.get(from)
      if (!rules) throw new Error(`an unexpected violation of ${rule.name} in ${from}`)
      if (!rules.includes(rule.name)) rules.push(rule.name)
    }
  }, 60_000)

  afterAll(() => rmSync(project, { recursive: true, force: true }))

  it.each(planted)('for %s containing `%s` report the violations %j', (file, _source, rules) => {
    expect(spoke.get(file)!.sort()).toEqual(rules)
  })
})

/** A version of seedbed, or the name of a former portfolio. Versions of other software follow its name, as in `Redis 1.2.0`. */
const RELEASE =
  /\b(?:(?:seedbed|[Rr]eleases?) \d\.\d|[Vv]ersions? 1\.\d|(?:[Vv]ersions?|of|by|in|since|before|until|to) [12]\.(?:\d\.\d|x)\b|portfolio-\d)/

describe('the names of releases', () => {
  it.each([
    'Version 1.1 did not log it',
    'Files of 1.1.0 lack it',
    'as in 1.x',
    'seedbed 1.0',
    "'portfolio-4'",
  ])('include "%s"', (text) => expect(text).toMatch(RELEASE))

  it.each(['a factor of 1.2', 'Redis 1.2.0', 'HTTP/1.1', '250 2.0.0 Ok', 'a collection of version 2.1'])(
    'exclude "%s"',
    (text) => expect(text).not.toMatch(RELEASE),
  )

  it('occur only in src/stored/', () => {
    const sources = [
      'src/*.ts',
      'protocols/*.ts',
      'scenarios/*.ts',
      'servers/*.ts',
      'studio/*.ts',
      'studio/*.tsx',
    ]
    const files = execFileSync('git', ['ls-files', ...sources, ':!src/stored', ':!*/test/*'], {
      cwd: root,
      encoding: 'utf8',
    })
    const found = files
      .trim()
      .split('\n')
      .flatMap((file) =>
        readFileSync(join(root, file), 'utf8')
          .split('\n')
          .flatMap((line, i) => (RELEASE.test(line) ? [`${file}:${i + 1}: ${line.trim()}`] : [])),
      )
    expect(found).toEqual([])
  })
})

/** The same for what a deterministic module may do. */
const written: [file: string, source: string, rules: string[]][] = [
  ...['engine/kernel', 'engine/faults', 'checks/history', 'checks/check', 'runs/run', 'runs/search']
    .map((module) => `src/${module}/random.ts`)
    .concat('protocols/raft/random.ts', 'scenarios/random.ts')
    .map((file): [string, string, string[]] => [
      file,
      'export const x = Math.random()',
      ['no-restricted-properties'],
    ]),
  ['src/engine/kernel/now.ts', 'export const x = Date.now()', ['no-restricted-globals']],
  ['src/engine/kernel/date.ts', 'export const x = new Date()', ['no-restricted-globals']],
  ['src/engine/kernel/performance.ts', 'export const x = performance.now()', ['no-restricted-globals']],
  ['src/engine/kernel/timeout.ts', 'setTimeout(() => {}, 1)', ['no-restricted-globals']],
  ['src/engine/kernel/interval.ts', 'setInterval(() => {}, 1)', ['no-restricted-globals']],
  ['src/engine/kernel/immediate.ts', 'setImmediate(() => {})', ['no-restricted-globals']],
  ['src/engine/kernel/process.ts', 'export const x = process.env', ['no-restricted-globals']],
  ['src/engine/kernel/crypto.ts', 'export const x = crypto.randomUUID()', ['no-restricted-globals']],
  [
    'src/engine/kernel/round.ts',
    'export const x = globalThis.performance.now()',
    ['no-restricted-properties'],
  ],
  ['src/engine/kernel/files.ts', "import 'node:fs'", ['no-restricted-imports']],
  ['src/engine/kernel/bare-files.ts', "import 'fs'", ['no-restricted-imports']],
  ['src/engine/kernel/console.ts', "console.log('x')", ['no-console']],
  // Comments and blank lines apart.
  ['src/engine/kernel/long.ts', '// why\n\n'.repeat(400) + 'export {}\n'.repeat(349), []],
  ['src/engine/kernel/too-long.ts', 'export {}\n'.repeat(351), ['max-lines']],
  // The host's event loop is left to one file of the kernel, and the clock to the command.
  ['src/engine/kernel/macrotask.ts', 'setImmediate(() => {})', []],
  ['src/tools/cli/clock.ts', 'export const x = Date.now()', []],
  // Test files share their modules.
  ['test/mock.test.ts', "import { vi } from 'vitest'\nvi.mock('./x.js')", ['no-restricted-properties']],
  // What needs types.
  ['src/engine/kernel/floating.ts', 'async function later() {}\nlater()', ['no-floating-promises']],
]

describe('the linter', () => {
  let project: string
  let spoke: Map<string, string[]>

  beforeAll(() => {
    project = build(written, ['tsconfig.json', 'tsconfig.base.json', 'oxlint.config.mjs'])
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [oxlint, '--config', 'oxlint.config.mjs', '--no-ignore=vcs', '--format', 'json'],
      { cwd: project, encoding: 'utf8' },
    )
    if (!stdout) throw new Error(stderr)
    const { diagnostics } = JSON.parse(stdout) as { diagnostics: { filename: string; code: string }[] }
    spoke = new Map(written.map(([file]) => [file, []]))
    for (const { filename, code } of diagnostics)
      spoke.get(filename)!.push(code.replace(/^.*\((.*)\)$/, '$1'))
  }, 60_000)

  afterAll(() => rmSync(project, { recursive: true, force: true }))

  it.each(written.map(([file, source, rules]) => [file, source.slice(0, 50), rules] as const))(
    'for %s containing %j reports the violations %j',
    (file, _source, rules) => expect(spoke.get(file)).toEqual(rules),
  )
})

describe('tsconfig.core.json', () => {
  it("does not expose Node's types to the deterministic modules", () => {
    const files = execFileSync(
      process.execPath,
      [tsc, '-p', join(root, 'tsconfig.core.json'), '--listFilesOnly'],
      {
        encoding: 'utf8',
      },
    )
    expect(files.split('\n').filter((file) => file.includes('@types/node'))).toEqual([])
  })
})
