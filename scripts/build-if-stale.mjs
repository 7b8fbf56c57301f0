// Builds dist/ when a source is newer than the last build. It prints nothing on stdout, so that it can run
// before commands whose output is read by programs (`npm pack --json`).
//   --force  always builds and reports the time on stderr
//   --js     builds only the ES modules, at their full size and without the studio. That is enough to run scenarios
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { fileURLToPath } from 'node:url'

process.chdir(fileURLToPath(new URL('..', import.meta.url)))

const force = process.argv.includes('--force')
const isForPackage = !process.argv.includes('--js')
const contents = isForPackage ? 'js and types' : 'js'
const stamp = 'build/built'
const inputs = [
  ...['src', 'servers', 'protocols', 'scenarios', 'studio', 'scripts', 'tsup.config.ts'],
  ...['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.base.json', 'THIRD-PARTY-NOTICES.md'],
]

/**
 * Returns the latest modification time under a path. Folders count too, so that deleted files are noticed.
 *
 * @param {string} path
 * @returns {number}
 */
function newest(path) {
  if (!existsSync(path)) return 0
  const stat = statSync(path)
  if (!stat.isDirectory()) return stat.mtimeMs
  return Math.max(stat.mtimeMs, ...readdirSync(path).map((name) => newest(`${path}/${name}`)))
}

/** @param {string} file */
const remove = (file) => rmSync(file, { recursive: true, force: true })

/** Stores what `seedbed list` prints. The scenarios import the package by its name, so the build must already be in dist/. */
async function storeOverview() {
  /** @type {{ collectOverview: () => Promise<unknown> }} */
  const { collectOverview } = await import(new URL('../dist/cli/overview.js', import.meta.url).href)
  writeFileSync('dist/cli/overview.part', JSON.stringify(await collectOverview()))
  renameSync('dist/cli/overview.part', 'dist/cli/overview.json')
}

/** @param {string} out */
async function writeCode(out) {
  const tsup = fileURLToPath(import.meta.resolve('tsup')).replace(/index\.js$/, 'cli-default.js')
  const bundler = spawn(process.execPath, [tsup, '--silent'], {
    // Send the output of tsup to stderr.
    stdio: ['ignore', 2, 2],
    env: { ...process.env, SEEDBED_BUILD_OUT: out, SEEDBED_BUILD_CONTENTS: contents },
  })
  const [status] = await once(bundler, 'close')
  if (status !== 0) throw new Error('tsup has failed: see its messages above')
  const { refuseOtherHosts } = await import('./needs-node.mjs')
  refuseOtherHosts(out)
  if (!isForPackage) return
  const { reduceSize } = await import('./reduce-size.mjs')
  await reduceSize(out)
}

/** Both are made from the sources, so they need not wait for the code. @param {string} out */
async function writeStudioAndTypes(out) {
  const { writeStudioFile } = await import('./studio.mjs')
  await writeStudioFile(`${out}/studio/studio.html`)
  // Import the compiler only when declarations are built, because it loads slowly.
  const { writeDeclarations } = await import('./declarations.mjs')
  writeDeclarations(out)
}

const fresh =
  existsSync('dist') &&
  existsSync(stamp) &&
  readFileSync(stamp, 'utf8').startsWith(contents) &&
  newest(stamp) > Math.max(...inputs.map(newest))

if (force || !fresh) {
  const startedAt = Date.now()
  // Build in another folder and rename it at the end, so that programs that use dist/ never see an incomplete build.
  const out = `.dist-${process.pid}`
  // esbuild and the compiler are written in Go. With more memory they collect garbage less often.
  process.env.GOGC ??= '400'
  const parts = await Promise.allSettled([writeCode(out), isForPackage && writeStudioAndTypes(out)])
  const failed = parts.find((part) => part.status === 'rejected')
  if (failed !== undefined) {
    remove(out)
    throw failed.reason
  }
  remove(stamp)
  remove('dist')
  renameSync(out, 'dist')
  if (isForPackage) await storeOverview()
  mkdirSync('build', { recursive: true })
  writeFileSync(stamp, `${contents}\n`)
  // A source that was edited during the build must count as newer than the build.
  utimesSync(stamp, startedAt / 1000, startedAt / 1000)
  if (force) process.stderr.write(`built dist/ in ${((Date.now() - startedAt) / 1000).toFixed(1)} s\n`)
}
