import { execFileSync, spawnSync } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { root } from '../scripts/entries.mjs'

const depcruise = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruise.mjs')
const oxlint = join(root, 'node_modules/oxlint/bin/oxlint')
const tsc = join(root, 'node_modules/typescript-7/bin/tsc')

/** Writes a house inside the working tree, so that packages resolve, with these files of the root; says where it is. */
function build(files: readonly [file: string, source: string, ...unknown[]][], shared: string[]): string {
  mkdirSync(join(root, 'build'), { recursive: true })
  const house = mkdtempSync(join(root, 'build/house-'))
  for (const name of shared) copyFileSync(join(root, name), join(house, name))
  for (const [file, source] of files) {
    mkdirSync(dirname(join(house, file)), { recursive: true })
    writeFileSync(join(house, file), `${source}\n`)
  }
  return house
}

/** A small house: one file a line, what it imports, and the rules that must speak up. */
const planted: [file: string, source: string, rules: string[]][] = [
  // Arrows that are allowed.
  ['src/kernel/world.ts', 'export const world = 1', []],
  ['src/kernel/observer.ts', 'export const kind = 1', []],
  ['src/network/links.ts', "export { world as links } from '../kernel/world.js'", []],
  ['src/storage/disk.ts', "export { world as disk } from '../kernel/world.js'", []],
  ['src/faults/plan.ts', "export { links } from '../network/links.js'", []],
  ['src/history/operation.ts', 'export interface Operation { id: number }', []],
  ['src/trace/trace.ts', "import type { world } from '../kernel/world.js'; export type W = typeof world", []],
  ['src/trace/kinds.ts', "export { kind } from '../kernel/observer.js'", []],
  [
    'src/check/check.ts',
    "import type { Operation } from '../history/operation.js'; export type O = Operation",
    [],
  ],
  ['src/check/index.ts', "export type { O } from './check.js'", []],
  ['src/run/run.ts', "export { links } from '../faults/../network/links.js'", []],
  ['src/search/campaign.ts', "export { links } from '../run/run.js'", []],
  ['src/report/text.ts', "export { links } from '../search/campaign.js'; import 'node:fs'", []],
  ['src/cli/main.ts', "export { links } from '../search/campaign.js'; import 'node:fs'", []],
  ['src/index.ts', "export { links } from './run/run.js'", []],
  ['protocols/raft/index.ts', "import { links } from 'seedbed'; export const raft = links", []],
  ['scenarios/index.ts', "export { raft } from 'seedbed/protocols/raft'; import 'seedbed/check'", []],
  ['src/network/random.ts', "import 'mnemonist'; import 'fast-check'", []],

  // Arrows that are not.
  ['src/kernel/up.ts', "import '../network/links.js'", ['kernel-arrows']],
  [
    'src/kernel/up-type.ts',
    "import type { O } from '../check/check.js'; export type P = O",
    ['kernel-arrows'],
  ],
  ['src/network/up.ts', "import '../storage/disk.js'", ['network-arrows']],
  ['src/storage/up.ts', "import '../network/links.js'", ['storage-arrows']],
  ['src/faults/up.ts', "import '../run/run.js'", ['faults-arrows']],
  ['src/history/up.ts', "import '../kernel/world.js'", ['history-arrows']],
  ['src/trace/up.ts', "import '../network/links.js'", ['trace-arrows']],
  [
    'src/trace/asks.ts',
    "import { world } from '../kernel/world.js'; export { world }",
    ['trace-kernel-types-only'],
  ],
  ['src/check/up.ts', "import '../kernel/world.js'", ['check-arrows']],
  ['src/run/up.ts', "import '../search/campaign.js'", ['run-arrows']],
  ['src/run/entry.ts', "import 'seedbed'", ['run-arrows']],
  ['src/search/up.ts', "import '../report/text.js'", ['search-arrows']],
  ['src/report/up.ts', "import '../cli/main.js'", ['report-arrows']],
  ['src/attic/new.ts', "import '../kernel/world.js'", ['unknown-room']],
  ['src/kernel/files.ts', "import 'node:fs'", ['no-node-built-ins']],
  ['src/check/files.ts', "import 'fs'", ['no-node-built-ins']],
  ['protocols/raft/files.ts', "import 'node:crypto'", ['no-node-built-ins']],
  ['src/cli/test.ts', "import '../../test/x.js'", ['cli-and-entries-stand-on-top']],
  ['test/x.ts', 'export {}', []],
  [
    'protocols/raft/inside.ts',
    "import '../../src/kernel/world.js'",
    ['public-entries-by-name', 'public-entries-only'],
  ],
  ['protocols/raft/path.ts', "import '../../src/index.js'", ['public-entries-by-name']],
  ['protocols/raft/room.ts', "import 'seedbed/kernel/world'", ['public-entries-only']],
  ['protocols/paxos/other.ts', "import '../raft/index.js'", ['public-entries-by-name']],
  ['protocols/raft/scenario.ts', "import 'seedbed/scenarios'", ['protocols-know-no-scenarios']],
  [
    'scenarios/inside.ts',
    "import '../protocols/raft/inside.js'",
    ['public-entries-by-name', 'public-entries-only'],
  ],
  ['src/check/a.ts', "import './b.js'", ['no-cycles']],
  // A cycle is reported once.
  ['src/check/b.ts', "import './a.js'", []],
  ['src/check/gone.ts', "import './not-there.js'", ['not-found']],
  ['src/check/undeclared.ts', "import 'tsup'", ['declared-packages-only']],
]

describe('the arrows', () => {
  let house: string
  let spoke: Map<string, string[]>

  beforeAll(() => {
    house = build(planted, ['package.json', 'tsconfig.json', 'tsconfig.base.json'])
    const config = join(root, 'dependency-cruiser.config.mjs')
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [depcruise, '--config', config, '--output-type', 'json', '.'],
      { cwd: house, encoding: 'utf8' },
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

  afterAll(() => rmSync(house, { recursive: true, force: true }))

  it.each(planted)('%s: %s', (file, _source, rules) => {
    expect(spoke.get(file)!.sort()).toEqual(rules)
  })
})

/** The same for what a deterministic room may do. */
const written: [file: string, source: string, rules: string[]][] = [
  ...['kernel', 'network', 'storage', 'faults', 'trace', 'history', 'check', 'run', 'search']
    .map((room) => `src/${room}/random.ts`)
    .concat('protocols/raft/random.ts', 'scenarios/random.ts')
    .map((file): [string, string, string[]] => [
      file,
      'export const x = Math.random()',
      ['no-restricted-properties'],
    ]),
  ['src/kernel/now.ts', 'export const x = Date.now()', ['no-restricted-globals']],
  ['src/kernel/date.ts', 'export const x = new Date()', ['no-restricted-globals']],
  ['src/kernel/performance.ts', 'export const x = performance.now()', ['no-restricted-globals']],
  ['src/kernel/timeout.ts', 'setTimeout(() => {}, 1)', ['no-restricted-globals']],
  ['src/kernel/interval.ts', 'setInterval(() => {}, 1)', ['no-restricted-globals']],
  ['src/kernel/immediate.ts', 'setImmediate(() => {})', ['no-restricted-globals']],
  ['src/kernel/process.ts', 'export const x = process.env', ['no-restricted-globals']],
  ['src/kernel/crypto.ts', 'export const x = crypto.randomUUID()', ['no-restricted-globals']],
  ['src/kernel/round.ts', 'export const x = globalThis.performance.now()', ['no-restricted-properties']],
  ['src/kernel/files.ts', "import 'node:fs'", ['no-restricted-imports']],
  ['src/kernel/bare-files.ts', "import 'fs'", ['no-restricted-imports']],
  ['src/kernel/console.ts', "console.log('x')", ['no-console']],
  // Comments and blank lines apart.
  ['src/kernel/long.ts', '// why\n\n'.repeat(400) + 'export {}\n'.repeat(349), []],
  ['src/kernel/too-long.ts', 'export {}\n'.repeat(351), ['max-lines']],
  // The host's event loop is left to one file of the kernel, and the clock to the command.
  ['src/kernel/macrotask.ts', 'setImmediate(() => {})', []],
  ['src/cli/clock.ts', 'export const x = Date.now()', []],
  // Test files share their modules.
  ['test/mock.test.ts', "import { vi } from 'vitest'\nvi.mock('./x.js')", ['no-restricted-properties']],
  // What needs types.
  ['src/kernel/floating.ts', 'async function later() {}\nlater()', ['no-floating-promises']],
]

describe('the linter', () => {
  let house: string
  let spoke: Map<string, string[]>

  beforeAll(() => {
    house = build(written, ['tsconfig.json', 'tsconfig.base.json', 'oxlint.config.mjs'])
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [oxlint, '--config', 'oxlint.config.mjs', '--no-ignore=vcs', '--format', 'json'],
      { cwd: house, encoding: 'utf8' },
    )
    if (!stdout) throw new Error(stderr)
    const { diagnostics } = JSON.parse(stdout) as { diagnostics: { filename: string; code: string }[] }
    spoke = new Map(written.map(([file]) => [file, []]))
    for (const { filename, code } of diagnostics)
      spoke.get(filename)!.push(code.replace(/^.*\((.*)\)$/, '$1'))
  }, 60_000)

  afterAll(() => rmSync(house, { recursive: true, force: true }))

  it.each(written.map(([file, source, rules]) => [file, source.slice(0, 50), rules] as const))(
    '%s: %s',
    (file, _source, rules) => expect(spoke.get(file)).toEqual(rules),
  )
})

describe('types', () => {
  it('know no Node global in a deterministic room', () => {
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
