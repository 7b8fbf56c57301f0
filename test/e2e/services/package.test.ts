import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { describe, expect, inject, it } from 'vitest'
import { bundledLibraries } from '../../../scripts/bundled.mjs'
import { root } from '../../../scripts/entries.mjs'
import { linkFolder } from '../../host.js'
import { published, text } from '../installed.js'

const project = inject('project')

describe('the packed library with its services and servers', () => {
  it('finds PGlite in a project below the folder that has seedbed', () => {
    const cwd = join(project, 'packages/shop')
    mkdirSync(join(cwd, 'node_modules'), { recursive: true })
    linkFolder(join(root, 'node_modules/@electric-sql'), join(cwd, 'node_modules/@electric-sql'))
    const program = `require('seedbed/postgres').postgres({ server: false }); console.log('found')`
    const start = (folder: string) =>
      execFileSync(process.execPath, ['--eval', program], { cwd: folder, stdio: 'pipe' })
    expect(() => start(project)).toThrow('requires a package that is not installed')
    expect(String(start(cwd))).toBe('found\n')
  })

  it('bundles only the libraries in THIRD-PARTY-NOTICES.md', () => {
    // The bundler begins the code of each source with a comment that names it.
    const bundled = published
      .filter((file) => /^dist.*\.js$/.test(file))
      .flatMap((file) => [...text(file).matchAll(/^\/\/ .*node_modules\/([^/]+)/gm)].map(([, name]) => name))
    // The code of the command has no comments.
    const command = published.filter((file) => file.startsWith('dist/cli/')).map(text)
    for (const [name, mark] of Object.entries({
      'core-js': 'node_modules/core-js/',
      marked: 'markedjs/marked',
    }))
      if (command.some((code) => code.includes(mark))) bundled.push(name)
    expect([...new Set(bundled)].sort()).toEqual([...bundledLibraries].sort())
  })

  it('has exact versions of the libraries that decide what happens in a run', () => {
    const { dependencies } = JSON.parse(text('package.json')) as { dependencies: Record<string, string> }
    for (const name of ['bson', 'luaparse', 'rfc6902', 'seedrandom', 'undici'])
      expect(dependencies[name], name).toMatch(/^\d+\.\d+\.\d+$/)
  })

  it('has every page and picture that its pages link to, except the API reference', () => {
    const pages = published.filter((file) => file.endsWith('.md'))
    expect(pages).toEqual(
      expect.arrayContaining(['docs/guides/in-your-tests.md', 'protocols/raft/teaching.md']),
    )
    // The declarations have the same comments, as docs/README.md tells users. `page-paths.test.ts` checks these links.
    const isReference = (file: string) => file.startsWith('docs/api/')
    expect(published.filter(isReference)).toEqual([])
    const broken = pages.flatMap((page) =>
      [...text(page).matchAll(/\]\((?!\w+:|#)([^)\s#]+)|\bsrc="(?!\w+:)([^"]+)"/g)]
        .map(([, link, source]) => posix.join(dirname(page), link ?? source).replace(/\/$/, ''))
        .filter((target) => !published.includes(target) && !isReference(target))
        .map((target) => `${page} → ${target}`),
    )
    expect(broken).toEqual([])
  })
})
