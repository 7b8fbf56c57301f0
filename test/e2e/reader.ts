// Follows a page of docs/tutorials/ as a reader does. The language of a block says what to do with it:
// `sh` is run, `text` is output of the last command, `diff` changes a file, and any other block is a new file.
import { exec } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { expect, inject, onTestFinished } from 'vitest'
import { root } from '../../scripts/entries.mjs'
import { attachDebugger } from './debugger.js'

interface Block {
  readonly language: string
  readonly code: string
  /** The last file that the text before the block names. */
  readonly file: string
}

function blocksOf(page: string): Block[] {
  let file = ''
  return Array.from(page.matchAll(/([^]*?)^```(\w*)\n([^]*?)^```$/gm), ([, prose, language, code]) => {
    file = [...prose.matchAll(/`([\w-]+(?:\.test|\.flow)?\.\w+)`/g)].at(-1)?.[1] ?? file
    return { language, code, file }
  })
}

interface Ended {
  readonly code: number | null
  readonly printed: string
}

/** Gives the reader one core. Each further thread of a campaign would load and compile all code again, for the same output. */
const ONE_CORE = join(import.meta.dirname, 'fixtures/one-core.cjs')

const spaced = (text: string): string => text.replace(/\s+/g, ' ').trim()

class Reader {
  readonly project = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-tutorial-')))
  private cwd = this.project
  /** The exit codes of the commands whose output the page shows. */
  readonly codes: (number | null)[] = []
  private last: Ended = { code: 0, printed: '' }
  private isLastShown = false
  private hasUsedNpx = false

  async follow({ language, code, file }: Block): Promise<void> {
    if (language === 'sh') for (const line of code.trim().split('\n')) await this.type(line)
    else if (language === 'text') this.compare(code)
    else if (language === 'diff') this.edit(join(this.cwd, file), code)
    else writeFileSync(join(this.cwd, file), code)
  }

  private async type(command: string): Promise<void> {
    const folder = /^cd (.+)/.exec(command)?.[1]
    const packages = /^npm install (?:--save-dev )?(.+)/.exec(command)?.[1]
    if (folder !== undefined) this.cwd = join(this.cwd, folder)
    else if (packages !== undefined) for (const name of packages.split(' ')) this.install(name)
    else {
      if (!this.isLastShown) expect(this.last.code, this.last.printed).toBe(0)
      // One start of npx shows that it finds the command. Later ones only take time.
      this.last = await this.shell(this.hasUsedNpx ? command.replace(/\bnpx /, '') : command)
      this.hasUsedNpx ||= command.includes('npx ')
      this.isLastShown = false
    }
  }

  /** Installs without a registry: the tarball is the one that the tests have packed, and other packages are those of the working tree. */
  private install(name: string): void {
    const modules = join(this.project, 'node_modules')
    mkdirSync(modules, { recursive: true })
    if (name.endsWith('.tgz')) {
      cpSync(join(inject('project'), 'node_modules'), modules, { recursive: true, verbatimSymlinks: true })
      return
    }
    symlinkSync(join(root, 'node_modules', name), join(modules, name))
    if (name === 'vitest') symlinkSync('../vitest/vitest.mjs', join(modules, '.bin/vitest'))
    const path = join(this.project, 'package.json')
    const manifest = JSON.parse(readFileSync(path, 'utf8')) as { dependencies?: object }
    writeFileSync(
      path,
      JSON.stringify({ ...manifest, dependencies: { ...manifest.dependencies, [name]: '*' } }),
    )
  }

  private shell(command: string): Promise<Ended> {
    const inherited = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_|npm_)/.test(name))
    // The file of a failure stores only preloads of its own project.
    const oneCore = join(this.project, '.one-core.cjs')
    cpSync(ONE_CORE, oneCore)
    // The reader has no database server, and npx must download nothing.
    const env = {
      ...Object.fromEntries(inherited),
      NO_COLOR: '1',
      SEEDBED_MONGODB: 'none',
      npm_config_offline: 'true',
      npm_config_yes: 'false',
      NODE_OPTIONS: `--inspect-port=0 --require ${JSON.stringify(oneCore)}`,
      ...(this.hasUsedNpx && {
        PATH: join(this.project, 'node_modules/.bin') + delimiter + process.env.PATH,
      }),
    }
    return new Promise((resolve) => {
      const child = exec(command, { cwd: this.cwd, env }, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode, printed: stdout + stderr }),
      )
      attachDebugger(child)
    })
  }

  /** Requires the parts between `…` in their order. */
  private compare(quoted: string): void {
    const { code, printed } = this.last
    if (!this.isLastShown) this.codes.push(code)
    this.isLastShown = true
    let rest = spaced(printed)
    for (const part of quoted.split('…').map(spaced)) {
      expect(rest, printed).toContain(part)
      rest = rest.slice(rest.indexOf(part) + part.length)
    }
  }

  private edit(path: string, diff: string): void {
    const without = (sign: RegExp): string => `\n${diff.replace(sign, '').replace(/^./gm, '')}`
    const parts = `\n${readFileSync(path, 'utf8')}`.split(without(/^\+.*\n/gm))
    expect(parts, `the old lines must occur once:\n${diff}`).toHaveLength(2)
    writeFileSync(path, parts.join(without(/^-.*\n/gm)).slice(1))
  }
}

/** Follows a page, and returns the exit codes of the commands whose output it shows. All other commands must succeed. */
export async function followTutorial(name: string): Promise<(number | null)[]> {
  const blocks = blocksOf(readFileSync(`${root}docs/tutorials/${name}`, 'utf8'))
  expect(blocks.map(({ language }) => language)).toEqual(expect.arrayContaining(['sh', 'text', 'diff']))
  expect(blocks.at(-1)!.language).toBe('text')
  const reader = new Reader()
  onTestFinished(() => rmSync(reader.project, { recursive: true, force: true }))
  for (const block of blocks) await reader.follow(block)
  return reader.codes
}
