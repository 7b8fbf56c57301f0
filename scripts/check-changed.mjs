// Checks the format, lint rules, types and imports of the changed files, in seconds. It runs no test.
//   npm run check:changed           uncommitted and untracked files
//   npm run check:changed -- main   also the commits since this branch left `main`
import { spawnSync } from 'node:child_process'
import { checkFiles } from './check-files.mjs'
import { root } from './entries.mjs'

process.chdir(root)

/** @param {string} message @param {number} code @returns {never} */
function end(message, code) {
  console.log(`check:changed: ${message}`)
  process.exit(code)
}

/** Returns the names that a command of git prints. @param {string[]} args */
function git(...args) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { encoding: 'utf8', maxBuffer: Infinity })
  if (status !== 0) end(error?.message ?? stderr.trim(), 2)
  return stdout.split('\0').filter((name) => name !== '')
}

const [since = 'HEAD', ...further] = process.argv.slice(2)
if (since.startsWith('-') || further.length > 0)
  end(`found ${process.argv.slice(2).join(' ')}; expected at most one commit`, 2)

const untracked = git('ls-files', '-z', '--others', '--exclude-standard')
const changed = [
  ...git('diff', '-z', '--name-only', '--no-renames', '--merge-base', since, '--'),
  ...untracked,
]
if (changed.length === 0) end(`no file has changed since ${since}, so nothing was checked.`, 0)
if (!(await checkFiles(changed, [...git('ls-files', '-z'), ...untracked]))) end('FAILED.', 1)
end('the changed files passed. No test has run.', 0)
