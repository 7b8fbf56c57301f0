// Checks the format, lint rules, types and import rules of changed files.
//   npm run check:changed           uncommitted and untracked files
//   npm run check:changed -- main   also the commits since this branch left `main`
import { execFile, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { root } from './entries.mjs'
import { importGraph, onCyclesWith } from './import-graph.mjs'

process.chdir(root)

const CODE = /\.[cm]?[jt]s$/
const SETTINGS = /(^|\/)tsconfig[\w.]*\.json$|^(oxlint|dependency-cruiser)\.config\.mjs$|^\.oxfmtrc\.json$/
/** The programs of tests, which tsconfig.json excludes. */
const UNTYPED =
  /^(test\/services\/(hosting\/node(\/like-node)?|races)|servers\/[^/]+\/test)\/(programs|probes)\//
const LINT = 'oxlint/bin/oxlint --config oxlint.config.mjs --no-error-on-unmatched-pattern'
/** The largest number of unchanged files that are checked because they import a changed one. */
const MOST_IMPORTERS = 100

/** @param {string} message @returns {never} */
function refuse(message) {
  console.error(`check:changed: ${message}`)
  process.exit(2)
}

/** Returns the names that a command of git prints. @param {string[]} args */
function git(...args) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { encoding: 'utf8', maxBuffer: Infinity })
  if (status !== 0) refuse(error?.message ?? stderr.trim())
  return stdout.split('\0').filter((name) => name !== '')
}

/** Runs a tool on files, and prints its output if it fails. @param {string} name @param {string} command @param {string[]} files */
function check(name, command, files) {
  const present = [...new Set(files)].filter((file) => existsSync(file))
  if (present.length === 0) return
  const args = [...`node_modules/${command}`.split(' '), ...present]
  execFile(process.execPath, args, { maxBuffer: Infinity }, (error, stdout, stderr) => {
    console.log(
      `${error ? 'FAILED' : 'passed'}  ${name}: ${present.length} ${present.length === 1 ? 'file' : 'files'}`,
    )
    if (!error) return
    console.log(stdout + stderr)
    process.exitCode = 1
  })
}

const [since = 'HEAD', ...others] = process.argv.slice(2)
if (since.startsWith('-') || others.length > 0)
  refuse(`found ${[since, ...others].join(' ')}; expected one commit or branch, or nothing`)

const changed = [
  ...git('diff', '-z', '--name-only', '--no-renames', '--merge-base', since, '--'),
  ...git('ls-files', '-z', '--others', '--exclude-standard'),
]
const code = changed.filter((file) => CODE.test(file))
const all = code.length === 0 ? [] : [...git('ls-files', '-z').filter((file) => CODE.test(file)), ...code]
// Deleted files stay in the graph, so that their importers are found.
const graph = importGraph(
  new Map(all.map((file) => [file, existsSync(file) ? readFileSync(file, 'utf8') : ''])),
)
const importersOf = (/** @type {string[]} */ files) =>
  [...new Set(files.flatMap((file) => graph.importers.get(file) ?? []))].filter(
    (file) => !code.includes(file),
  )
const importers = importersOf(code)

if (changed.length === 0) console.log(`No file has changed since ${since}.`)
if (changed.some((file) => SETTINGS.test(file)))
  console.log('The settings of a check have changed. `npm run check:static` applies them to all files.')
if (importers.length > MOST_IMPORTERS)
  console.log(
    `Only ${MOST_IMPORTERS} of ${importers.length} importers are checked. \`npm run typecheck\` checks all.`,
  )

check('format', 'oxfmt/bin/oxfmt --check --no-error-on-unmatched-pattern', changed)
const linted = [...code, ...importers.slice(0, MOST_IMPORTERS)]
// The linter computes the types anyway, so it reports their errors in less time than an incremental tsc.
check(
  'lint and types',
  `${LINT} --type-check`,
  linted.filter((file) => !UNTYPED.test(file)),
)
check(
  'lint of test programs',
  LINT,
  code.filter((file) => UNTYPED.test(file)),
)
// It parses only the files that it is given, so it needs all files of a cycle.
check(
  'import rules',
  'dependency-cruiser/bin/dependency-cruise.mjs --config dependency-cruiser.config.mjs --do-not-follow .',
  [
    ...code,
    ...code.flatMap((file) => onCyclesWith(file, graph)),
    ...importersOf(code.filter((file) => !existsSync(file))),
  ],
)
