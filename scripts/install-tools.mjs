// Installs the packages of scripts/tools/package.json at the versions of the lock file, unless they are installed.
// `npm ci` leaves them out, because `npm start`, `npm test` and an installation from git need none of them.
//   --and-build  builds dist/ at the same time
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

process.chdir(fileURLToPath(new URL('..', import.meta.url)))

/** @typedef {{ version: string, devDependencies: object, packages: Record<string, { version: string } | undefined> }} Manifest */
const read = (/** @type {string} */ file) => /** @type {Manifest} */ (JSON.parse(readFileSync(file, 'utf8')))
const { packages: locked } = read('package-lock.json')

const isInstalled = Object.keys(read('scripts/tools/package.json').devDependencies).every((name) => {
  const folder = `node_modules/${name}`
  return (
    existsSync(`${folder}/package.json`) && read(`${folder}/package.json`).version === locked[folder]?.version
  )
})

/** Runs a command with its output on stderr. @param {string} command */
async function run(command) {
  const [status] = await once(spawn(command, { shell: true, stdio: ['ignore', 2, 2] }), 'close')
  if (status !== 0) process.exitCode = 1
}

// No package needs its install script, and that of this package would build it.
const install =
  'npm install --workspaces --include-workspace-root --no-save --ignore-scripts --no-audit --no-fund'
await Promise.all([
  isInstalled || run(install),
  process.argv.includes('--and-build') && run('node scripts/build-if-stale.mjs'),
])
