// Writes the tarball of a release, and prints its path: `npm run pack [-- FOLDER]`. The default folder is build/.
// It packs a copy whose package.json has no scripts. With `prepare` in a tarball, npm would ask users to approve a script that never runs.
import { execSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { root } from './entries.mjs'

const destination = resolve(process.argv[2] ?? `${root}build`)
await import('./build-if-stale.mjs')

/** @type {{ name: string, version: string, files: string[], scripts?: object, devDependencies?: object, workspaces?: string[] }} */
const manifest = JSON.parse(readFileSync(`${root}package.json`, 'utf8'))
delete manifest.scripts
delete manifest.devDependencies
delete manifest.workspaces

const copy = mkdtempSync(join(tmpdir(), 'seedbed-pack-'))
try {
  // Whole folders are copied, and npm selects from them by `files`.
  const tops = new Set(['README.md', 'LICENSE', ...manifest.files.map((pattern) => pattern.split('/')[0])])
  const filter = (/** @type {string} */ path) => basename(path) !== 'node_modules'
  for (const top of tops)
    if (existsSync(root + top)) cpSync(root + top, join(copy, top), { recursive: true, filter })
  writeFileSync(join(copy, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  execSync('npm pack --loglevel error', { cwd: copy, stdio: ['ignore', 'ignore', 2] })
  const tarball = `${manifest.name}-${manifest.version}.tgz`
  mkdirSync(destination, { recursive: true })
  cpSync(join(copy, tarball), join(destination, tarball))
  console.log(join(destination, tarball))
} finally {
  rmSync(copy, { recursive: true })
}
