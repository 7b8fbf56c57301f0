import { exec } from 'node:child_process'
import {
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { inject } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { isWindows, linkFolder } from '../host.js'

/** What a user's shell has shown, both streams, and the exit code. */
export interface Shown {
  readonly code: number
  readonly text: string
}

/** Copies a folder with hard links, which is several times faster. Its files must not be changed. */
function linkFiles(from: string, to: string): void {
  mkdirSync(to, { recursive: true })
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const link = entry.isDirectory() ? linkFiles : linkSync
    link(join(from, entry.name), join(to, entry.name))
  }
}

/** An empty folder in which the packed tarball, vitest and fast-check are installed. */
export class UserProject {
  readonly folder = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-user-')))

  /** @param variables - for all its commands */
  constructor(private readonly variables: Readonly<Record<string, string>> = {}) {
    const modules = join(this.folder, 'node_modules')
    const packed = join(inject('project'), 'node_modules/seedbed')
    linkFiles(packed, join(modules, 'seedbed'))
    const { dependencies } = JSON.parse(readFileSync(join(packed, 'package.json'), 'utf8')) as {
      dependencies: Record<string, string>
    }
    for (const name of ['vitest', ...Object.keys(dependencies)]) {
      mkdirSync(dirname(join(modules, name)), { recursive: true })
      linkFolder(join(root, 'node_modules', name), join(modules, name))
    }
    this.write('package.json', '{ "private": true, "type": "module" }\n')
    // Tests that start these commands need a POSIX shell.
    if (isWindows) return
    mkdirSync(join(modules, '.bin'))
    symlinkSync('../seedbed/dist/cli/main.js', join(modules, '.bin/seedbed'))
    symlinkSync('../vitest/vitest.mjs', join(modules, '.bin/vitest'))
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text)
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), 'utf8')
  }

  /** Runs a command line in a new shell. */
  shell(command: string, env: Readonly<Record<string, string>> = {}): Promise<Shown> {
    // Nothing of the runner that runs this.
    const clean = Object.entries(process.env).filter(
      ([name]) => !/^(VITEST|NODE_|npm_lifecycle_|TEST$|MODE$|DEV$|PROD$|SSR$)/.test(name),
    )
    const own = { ...Object.fromEntries(clean), NO_COLOR: '1', CI: '1', ...this.variables, ...env }
    return new Promise((resolve) => {
      const child = exec(
        command,
        { cwd: this.folder, env: own, maxBuffer: 1 << 26 },
        (_error, stdout, stderr) => resolve({ code: child.exitCode ?? -1, text: stdout + stderr }),
      )
    })
  }
}
