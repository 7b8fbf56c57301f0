// @module-tag long
// Follows each page of docs/tutorials/ as a reader does. The language of a block says what to do with it:
// `sh` is run, `text` is output of the last command, `diff` changes a file, and any other block is a new file.
import { exec } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, inject, it, onTestFinished } from 'vitest'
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

const spaced = (text: string): string => text.replace(/\s+/g, ' ').trim()

class Reader {
  readonly project = realpathSync(mkdtempSync(join(tmpdir(), 'seedbed-tutorial-')))
  private cwd = this.project
  private printed = ''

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
      const { code, printed } = await this.shell(command)
      expect([0, 1], `${command}\n${printed}`).toContain(code)
      this.printed = printed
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

  private shell(command: string): Promise<{ code: number | null; printed: string }> {
    const inherited = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_|npm_)/.test(name))
    // The reader has no database server, and npx must download nothing.
    const env = {
      ...Object.fromEntries(inherited),
      NO_COLOR: '1',
      SEEDBED_MONGODB: 'none',
      npm_config_offline: 'true',
      npm_config_yes: 'false',
      NODE_OPTIONS: '--inspect-port=0',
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
    let rest = spaced(this.printed)
    for (const part of quoted.split('…').map(spaced)) {
      expect(rest, this.printed).toContain(part)
      rest = rest.slice(rest.indexOf(part) + part.length)
    }
  }

  private edit(path: string, diff: string): void {
    const without = (sign: RegExp): string => `\n${diff.replace(sign, '').replace(/^./gm, '')}`
    const parts = readFileSync(path, 'utf8').split(without(/^\+.*\n/gm))
    expect(parts, `the old lines must occur once:\n${diff}`).toHaveLength(2)
    writeFileSync(path, parts.join(without(/^-.*\n/gm)))
  }
}

it.each(readdirSync(`${root}docs/tutorials`))('docs/tutorials/%s prints what it shows', async (name) => {
  const blocks = blocksOf(readFileSync(`${root}docs/tutorials/${name}`, 'utf8'))
  expect(blocks.map(({ language }) => language)).toEqual(expect.arrayContaining(['sh', 'text', 'diff']))
  expect(blocks.at(-1)!.language).toBe('text')
  const reader = new Reader()
  onTestFinished(() => rmSync(reader.project, { recursive: true, force: true }))
  for (const block of blocks) await reader.follow(block)
})
