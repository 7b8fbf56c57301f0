// Checks that one module writes the commands that messages advise, and that a test executes each of them.
import { readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { expect, it } from 'vitest'
import { root } from '../scripts/entries.mjs'
import { advise } from '../src/tools/files/advise.js'

/** A command that a package manager starts, or the start of one whose first words are computed. */
const COMMAND =
  /\b(npx|pnpm exec|pnpm dlx|yarn) (seedbed|vitest|jest|node|\$\{)|['"`](npx|yarn) ?['"`]|find\w+Launcher\(/
const COMMENT = /^\s*(\/\/|\/?\*)/

const OWNERS = ['tools/files/advise.ts', 'tools/files/launcher.ts']
/** This error is thrown during a run, so the ids of accepted failures contain its text. */
const FROZEN = 'two copies of seedbed are loaded'

const writesCommand = (line: string): boolean =>
  COMMAND.test(line) && !COMMENT.test(line) && !line.includes(FROZEN)

it('no other module writes a command', () => {
  const files = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => /\.m?[jt]s$/.test(file) && !OWNERS.includes(file))
  const found = files.flatMap((file) =>
    readFileSync(join(root, 'src', file), 'utf8')
      .split('\n')
      .filter(writesCommand)
      .map((line) => `${file}: ${line.trim()}`),
  )
  expect(found, 'Add the command to src/tools/files/advise.ts').toEqual([])
})

it.each([
  'print(`npx seedbed replay ${file}`)',
  "const command = 'yarn seedbed lab'",
  "['npx', 'seedbed'].join(' ')",
  'return `${findSeedbedLauncher()} races`',
])('the check finds %s', (line) => expect(writesCommand(line)).toBe(true))

it('a test executes each command', () => {
  const test = readFileSync(join(root, 'test/e2e/services/advice.test.ts'), 'utf8')
  const executed = new Set([...test.matchAll(/follow\(\s*'(\w+)'/g)].map(([, name]) => name))
  expect(executed).toEqual(new Set(Object.keys(advise)))
})
