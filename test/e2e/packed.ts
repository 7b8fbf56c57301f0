import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import type { TestProject } from 'vitest/node'
import { root } from '../../scripts/entries.mjs'
import { isWindows, linkFolder } from '../host.js'

declare module 'vitest' {
  interface ProvidedContext {
    /** An empty project in which the packed tarball is installed. */
    project: string
  }
}

const pack = (folder: string): string =>
  execFileSync(process.execPath, ['scripts/pack.mjs', folder], {
    cwd: root,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 2],
  }).trim()

/**
 * Packs the library once and installs the tarball into an empty project outside the working tree, without a
 * registry: its files are unpacked, and the packages it declares as dependencies, only these, are linked from
 * the working tree. A file left out of the tarball or a dependency left out of package.json fails here.
 */
export default function setup(tests: TestProject): () => void {
  const project = mkdtempSync(join(tmpdir(), 'seedbed-packed-'))
  const modules = join(project, 'node_modules')
  const installed = join(modules, 'seedbed')
  mkdirSync(installed, { recursive: true })

  const tarball = resolve(process.env.SEEDBED_TARBALL ?? pack(project))
  // The tar of Git Bash takes a drive for the name of a host.
  execFileSync('tar', ['-xz', '--strip-components=1', '-f', '-'], {
    cwd: installed,
    input: readFileSync(tarball),
  })

  const manifest = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')) as {
    dependencies: Record<string, string>
    optionalDependencies: Record<string, string>
    bin: Record<string, string>
  }
  const optional = Object.keys(manifest.optionalDependencies).filter((name) =>
    existsSync(join(root, 'node_modules', name)),
  )
  for (const name of [...Object.keys(manifest.dependencies), ...optional]) {
    mkdirSync(dirname(join(modules, name)), { recursive: true })
    linkFolder(join(root, 'node_modules', name), join(modules, name))
  }
  mkdirSync(join(modules, '.bin'))
  for (const [name, path] of Object.entries(manifest.bin)) {
    if (isWindows) writeFileSync(join(modules, '.bin', `${name}.cmd`), `@node "%~dp0../seedbed/${path}" %*`)
    else symlinkSync(join('../seedbed', path), join(modules, '.bin', name))
  }
  writeFileSync(join(project, 'package.json'), '{ "private": true }\n')

  tests.provide('project', project)
  return () => rmSync(project, { recursive: true, force: true })
}
