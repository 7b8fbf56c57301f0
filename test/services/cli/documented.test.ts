import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { root } from '../../../scripts/entries.mjs'
import { adoptCommand } from '../../../src/tools/cli/adopt/command.js'
import { checkCommand } from '../../../src/tools/cli/check/command.js'
import { compareCommand } from '../../../src/tools/cli/compare/command.js'
import { demoCommand } from '../../../src/tools/cli/demo/command.js'
import { exploreCommand } from '../../../src/tools/cli/explore/command.js'
import { goCommand } from '../../../src/services/cli/go/command.js'
import { initCommand } from '../../../src/services/cli/init/command.js'
import { labCommand } from '../../../src/tools/cli/lab/command.js'
import { listCommand } from '../../../src/tools/cli/list/command.js'
import { maelstromCommand } from '../../../src/services/cli/maelstrom/command.js'
import { mutantsCommand } from '../../../src/tools/cli/mutants/command.js'
import { nodeCommand } from '../../../src/services/cli/node/command.js'
import { campaignsCommand, workerCommand } from '../../../src/tools/cli/queue/command.js'
import { racesCommand } from '../../../src/services/cli/races/command.js'
import { replayCommand } from '../../../src/tools/cli/replay/command.js'
import { runCommand } from '../../../src/tools/cli/run/command.js'
import { shrinkCommand } from '../../../src/tools/cli/shrink/command.js'
import { studioCommand } from '../../../src/tools/cli/studio/command.js'

const page = readFileSync(`${root}/docs/reference/command.md`, 'utf8')
const commands = [
  adoptCommand,
  campaignsCommand,
  checkCommand,
  compareCommand,
  demoCommand,
  exploreCommand,
  initCommand,
  labCommand,
  listCommand,
  maelstromCommand,
  mutantsCommand,
  nodeCommand,
  racesCommand,
  replayCommand,
  runCommand,
  shrinkCommand,
  studioCommand,
  workerCommand,
].map((command) => command(() => undefined))

it.each(commands.map((command) => [command.name(), command] as const))(
  'docs/reference/command.md has every option of %s',
  (name, command) => {
    const section = page.split(/^## /m).find((part) => part.startsWith(`\`seedbed ${name}\``))
    for (const { long } of command.options.filter(({ hidden }) => !hidden)) expect(section).toContain(long)
  },
)

it('docs/reference/command.md has every option of go test', () => {
  const section = page.split(/^## /m).find((part) => part.startsWith('`seedbed go test`'))
  const [test] = goCommand(() => undefined).commands
  // Go's own flags are written with one hyphen.
  for (const { long } of test.options) expect(section).toContain(long === '--verbose' ? '-v' : long!.slice(1))
})

it('every command has --json, except those that docs/command.md names', () => {
  const exceptions = /All except (.*) have `--json`/.exec(page)![1].match(/(?<=`)\w+(?=`)/g)
  const without = commands.filter(({ options }) => !options.some(({ long }) => long === '--json'))
  expect(without.map((command) => command.name())).toEqual(exceptions)
})
