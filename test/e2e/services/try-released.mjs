// Tries the outputs of all releases with a built checkout, and prints one line for each release. Run it in the root of the checkout:
//   node test/e2e/services/try-released.mjs FOLDER [--except COPIES] [--only REGEXP]
// FOLDER has the outputs of the first release, and a folder for each later one. --except leaves out the files that COPIES has too.
// --only selects the outputs whose path matches. An output of an unknown kind counts as a failure.
import assert from 'node:assert/strict'
import { fork, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, delimiter, dirname, join, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'

const { values: options, positionals } = parseArgs({
  options: { except: { type: 'string' }, only: { type: 'string', default: '' } },
  allowPositionals: true,
})
const all = resolve(positionals[0])
const root = process.cwd()

const FIRST_RELEASE = 'd5708c6'
/** The only failure whose recorded check no longer fires. Another check reports its run. */
const BY_ANOTHER_CHECK = 'work-queue-delivery-tags-begin-anew-seed-0.json'
/** The release whose options are still promised. */
const RELEASE_OF_HELP = '8a2761aa'

/** @typedef {{ code: number | null, stdout: string, stderr: string }} Printed */

/** An output needs a server that is not installed. */
class Skipped extends Error {}

/** @param {string} file */
const read = (file) => readFileSync(file, 'utf8')

/** @param {string} path @returns {string[]} */
const filesIn = (path) =>
  statSync(path).isDirectory() ? readdirSync(path).flatMap((name) => filesIn(join(path, name))) : [path]

const isRelease = (/** @type {string} */ name) => /^[0-9a-f]{7,}$/.test(name)

/** The folder of each release. */
const releases = new Map([[FIRST_RELEASE, all]])
for (const name of readdirSync(all).filter(isRelease)) releases.set(name, join(all, name))

const work = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-released-')))
mkdirSync(join(work, 'node_modules'))
symlinkSync(root, join(work, 'node_modules/seedbed'))
const bin = join(work, 'node_modules/.bin')
mkdirSync(bin)
writeFileSync(
  join(bin, 'seedbed'),
  `#!/bin/sh\nexec "${process.execPath}" "${join(root, 'dist/cli/main.js')}" "$@"\n`,
  { mode: 0o755 },
)
// The scripts of the releases call `npx seedbed`. This replacement saves the start of npm, and downloads nothing.
writeFileSync(join(bin, 'npx'), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 })
const env = { ...process.env, PATH: [bin, process.env.PATH].join(delimiter), NO_COLOR: '1', COLUMNS: '80' }
for (const name of ['express', 'mongodb'])
  symlinkSync(join(root, 'node_modules', name), join(work, 'node_modules', name))

/** Returns a new project with a writable copy of a file, or of the contents of a folder. @param {string} path */
function projectWith(path) {
  const project = mkdtempSync(join(work, 'project-'))
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }')
  for (const file of filesIn(path)) {
    const copy = join(project, relative(path, file) || basename(file))
    mkdirSync(dirname(copy), { recursive: true })
    writeFileSync(copy, readFileSync(file))
  }
  return project
}

/** @param {string} program @param {string[]} args @param {string} cwd @returns {Printed} */
function execute(program, args, cwd) {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: 'utf8' })
  return { code: status, stdout, stderr }
}

/** @param {string[]} args @param {string} cwd */
const node = (args, cwd) => execute(process.execPath, args, cwd)

const host = fork(
  join(import.meta.dirname, '../host.mjs'),
  [pathToFileURL(join(root, 'dist/cli/command.js')).href],
  { env },
)
host.on('exit', () => assert.fail('the process of the commands has ended'))

/** Runs a command in a process that these commands share. @param {string[]} args @returns {Promise<Printed>} */
async function warm(args, cwd = work) {
  host.send({ args, cwd })
  return (await once(host, 'message'))[0]
}

/** Asserts the exit code of a command, and returns its stdout. @param {number} wanted @param {Printed} printed */
function endsWith(wanted, { code, stdout, stderr }, pattern = /^/) {
  const text = stdout + stderr
  assert.equal(code, wanted, `exit code ${code} instead of ${wanted}\n${text.slice(-1500)}`)
  assert.match(text, pattern)
  return stdout
}

/** @param {string} file */
async function tryHelp(file) {
  const words = basename(file, '.txt')
    .split('-')
    .filter((word) => word !== 'seedbed')
  const namesIn = (/** @type {string} */ help) => help.match(/(?<=^ {2})(?:-\w, )?--[\w-]+/gm) ?? []
  const help = endsWith(
    0,
    await warm([...words, '--help']),
    new RegExp(`Usage: ${['seedbed', ...words].join(' ')}`),
  )
  const now = new Set(namesIn(help))
  assert.deepEqual(
    namesIn(read(file)).filter((name) => !now.has(name)),
    [],
  )
}

/** @param {string} file @param {Printed} printed - of `replay --json` */
function assertReproduced(file, printed) {
  const { reproduced, violation } = JSON.parse(endsWith(1, printed))
  assert.ok(reproduced || basename(file) === BY_ANOTHER_CHECK, `it now violates ${violation?.check}`)
}

/** @param {string} file */
async function tryFailure(file) {
  const { scenario } = JSON.parse(read(file))
  if (!scenario.includes('examples/')) return assertReproduced(file, await warm(['replay', file, '--json']))
  // The path of the scenario is relative to the failure file, and the examples need the packages of the checkout.
  const copy = join(
    root,
    scenario.startsWith('examples/') ? '' : 'seedbed-failures',
    `${process.pid}-${basename(file)}`,
  )
  mkdirSync(dirname(copy), { recursive: true })
  writeFileSync(copy, read(file))
  const printed = await warm(['replay', copy, '--json'], root)
  rmSync(copy)
  const lacking = /this run needs .*/.exec(printed.stderr)?.[0]
  if (lacking !== undefined) throw new Skipped(lacking)
  assertReproduced(file, printed)
}

/** @param {string} file */
async function tryJournal(file) {
  const args = ['run', 'raft-kv', '--seeds', '42', '--workers', '1', '--resume', 'journal', '--json']
  const { known, passed } = JSON.parse(endsWith(0, await warm(args, projectWith(file))))
  assert.deepEqual({ known, passed }, { known: 40, passed: 42 })
}

/** @param {string} file */
async function tryAcceptedRaces(file) {
  const args = ['races', join(root, 'examples/races/seats.scenario.ts'), '--no-interrupt', '--json']
  const { findings, unusedAccepted } = JSON.parse(
    endsWith(0, await warm([...args, '--workers', '1', '--accepted', basename(file)], projectWith(file))),
  )
  assert.deepEqual([findings.length, unusedAccepted], [1, []])
}

/** @param {string} folder */
async function tryProject(folder) {
  const project = projectWith(folder)
  const names = readdirSync(project)
  if (names.includes('cmd'))
    return void endsWith(0, execute('bash', ['cmd'], project), /\d+ passed, 0 failed/)
  for (const file of filesIn(join(project, 'seedbed-failures')))
    assertReproduced(file, await warm(['replay', file, '--json'], project))
  if (names.includes('app.accepted-causes.txt')) {
    const campaign = ['run', 'app.scenario.mjs', '--seeds', '2', '--workers', '1', '--no-shrink']
    endsWith(0, await warm(campaign, project), /with accepted causes only/)
    rmSync(join(project, 'app.accepted-causes.txt'))
  }
  endsWith(1, node(['check.mjs'], project), /it was found before, and runs first/)
  if (names.includes('lesson.ts')) {
    endsWith(0, await warm(['studio', 'lesson.ts', '--no-open', '--out', 'lesson.html'], project))
    assert.ok(read(join(project, 'lesson.html')).includes('A leader crashes'), 'the page lacks the lesson')
  }
}

/** @param {string} folder */
async function tryService(folder) {
  const project = projectWith(folder)
  endsWith(
    0,
    await warm(['run', 'seats.scenario.mjs', '--seeds', '1', '--workers', '1'], project),
    /1 of 1 runs passed/,
  )
  endsWith(0, await warm(['races', '--workers', '1'], project), /seats\.flow\.http/)
}

/** The test of each kind of output, by its name. @type {Record<string, (path: string) => unknown>} */
const TESTS = {
  help: tryHelp,
  failures: tryFailure,
  'example-failures': tryFailure,
  journal: tryJournal,
  'seats.accepted-races.txt': tryAcceptedRaces,
  project: tryProject,
  service: tryService,
  real: (folder) => endsWith(0, node(['reopen.mjs'], projectWith(folder)), /1 passed, 0 failed/),
}
/** The folders in which each file is an output of its own. */
const OF_FILES = ['help', 'failures', 'example-failures']

const copies = new Set(options.except === undefined ? [] : filesIn(options.except).map(read))
const isWanted = (/** @type {string} */ path) =>
  new RegExp(options.only).test(path) && !filesIn(path).every((file) => copies.has(read(file)))

/** @param {string} release @param {string} folder */
async function tryRelease(release, folder) {
  const counts = []
  let [failed, skipped] = [0, 0]
  const ignored = ['README.md', 'exports.json', ...(release === RELEASE_OF_HELP ? [] : ['help'])]
  for (const kind of readdirSync(folder).filter((name) => !ignored.includes(name) && !isRelease(name))) {
    const test = TESTS[kind] ?? (() => assert.fail('this kind of output has no test'))
    const paths = (OF_FILES.includes(kind) ? filesIn(join(folder, kind)) : [join(folder, kind)]).filter(
      isWanted,
    )
    let passed = 0
    for (const path of paths)
      try {
        await test(path)
        passed++
      } catch (error) {
        if (error instanceof Skipped) skipped++
        else failed++
        console.error(`${relative(all, path)}: ${error instanceof Error ? error.message : String(error)}`)
      }
    if (paths.length > 0) counts.push(`${kind} ${passed}/${paths.length}`)
  }
  if (skipped > 0) counts.push(`${skipped} skipped`)
  if (counts.length > 0)
    console.log(`${release.padEnd(8)} ${failed === 0 ? 'ok    ' : 'FAILED'} ${counts.join(', ')}`)
  if (failed > 0) process.exitCode = 1
}

try {
  for (const [release, folder] of releases) await tryRelease(release, folder)
} finally {
  host.removeAllListeners('exit').kill()
  rmSync(work, { recursive: true })
}
