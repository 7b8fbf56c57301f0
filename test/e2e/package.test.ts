import { execFileSync } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { builtinModules, SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module'
import { dirname, join } from 'node:path'
import { describe, expect, inject, it } from 'vitest'
import { entries, root } from '../../scripts/entries.mjs'
import { installed, published, text } from './installed.js'

const project = inject('project')
/** The adapter for vitest works within vitest alone, which has no CommonJS: `sim-test.test.ts` tries it there. */
const anywhere = entries().filter(({ specifier }) => specifier !== 'seedbed/vitest')
const specifiers = anywhere.map(({ specifier }) => specifier)

/** What a program of the empty project prints, as JSON. */
function printed(kind: 'module' | 'commonjs', program: string): unknown {
  const output = execFileSync(process.execPath, [`--input-type=${kind}`, '--eval', program], {
    cwd: project,
    encoding: 'utf8',
  })
  return JSON.parse(output)
}

const load = {
  module: `const rooms = {}; for (const s of ${JSON.stringify(specifiers)}) rooms[s] = await import(s)`,
  commonjs: `const rooms = {}; for (const s of ${JSON.stringify(specifiers)}) rooms[s] = require(s)`,
}

/** Returns the names that each entry exports, and the classes that differ between two entries that export them. */
const exported = (kind: 'module' | 'commonjs') =>
  printed(
    kind,
    `${load[kind]}; const names = {}; const seen = {}; const twice = []; let shared = 0
    for (const s in rooms) names[s] = Object.keys(rooms[s]).filter((name) => name !== 'default').sort()
    for (const s in rooms) for (const [name, value] of Object.entries(rooms[s])) {
      if (!/^class\\b/.test(String(value)) || name === 'default') continue
      if (name in seen) { shared++; if (seen[name] !== value) twice.push(name) }
      seen[name] = value
    }
    console.log(JSON.stringify({ names, shared, twice }))`,
  ) as { names: Record<string, string[]>; shared: number; twice: string[] }

describe('the packed library in an empty project', () => {
  // An error thrown through one entry must be an instance of the class that another entry exports.
  it('exports the same names through import and require, and shares classes between entry points', () => {
    const byImport = exported('module')
    const byRequire = exported('commonjs')
    expect(byImport.names.seedbed).not.toEqual([])
    expect(byRequire.names).toEqual(byImport.names)
    for (const { shared, twice } of [byImport, byRequire]) {
      expect(shared).toBeGreaterThan(0)
      expect(twice).toEqual([])
    }
  })

  // ESM is rewritten to CommonJS by names alone: where an object's field is called as an export of its module is, it would be written to both.
  it('has no field assignment that overwrites an export in CommonJS', () => {
    const files = published.filter((file) => file.endsWith('.cjs'))
    expect(files).not.toEqual([])
    const overwriting = /\.\w+ ?= ?exports\.\w+ ?=/g
    expect(files.flatMap((file) => text(file).match(overwriting) ?? [])).toEqual([])
  })

  // The command is a bundle of its own. A copy of the simulator in it would not recognise the errors of the library.
  it('contains exactly one copy of the simulator per module format', () => {
    const code = published.filter((file) => /\.c?js$/.test(file))
    expect(code.filter((file) => text(file).includes('is not a client, and ended'))).toHaveLength(2)
  })

  it('imports no Node built-in from the entry points meant for browsers', () => {
    const builtin = new RegExp(
      `(?:from|import|require\\()\\s*["'](?:node:[^"']+|${builtinModules.join('|')})["']`,
    )
    const forNode = entries().flatMap(({ name, needsNode }) => (needsNode ? [dirname(name)] : []))
    // Chunks are shared: those count that a browser's entries load.
    const loaded = new Set(
      published.filter(
        (file) =>
          /^dist.*\.c?js$/.test(file) &&
          !/^dist.(cli|test|campaign|real|[\w-]+-\w{8}\.)/.test(file) &&
          !forNode.some((name) => file.startsWith(`dist/${name}`)),
      ),
    )
    expect(loaded.size).toBeGreaterThan(0)
    for (const file of loaded)
      for (const [, target] of text(file).matchAll(
        /(?:from|(?<!loadModule\(\(\) => )import\(?|require\()\s*["'](\.[^"']+)["']/g,
      ))
        loaded.add(join(dirname(file), target))
    expect([...loaded].filter((file) => builtin.test(text(file)))).toEqual([])
  })

  it('includes its licences and type declarations, but no tests or build scripts', () => {
    expect(published).toEqual(expect.arrayContaining(['LICENSE', 'THIRD-PARTY-NOTICES.md', 'CHANGELOG.md']))
    // The only sources are those that Go compiles.
    const forGo = 'src/hosting/go/internals'
    const others = published.filter((file) => !file.startsWith(forGo) && !forGo.startsWith(file))
    expect(
      others.filter((file) => /^(src|test|bench\/(?!measured)|scripts|build|node_modules)\b/.test(file)),
    ).toEqual([])
    for (const { name, needsNode } of anywhere) {
      // What needs Node is an ES module, which Node can `require`.
      const code = needsNode ? ['js'] : ['js', 'cjs']
      for (const end of [...code, 'd.ts', 'd.cts']) expect(published).toContain(`dist/${name}.${end}`)
    }
  })

  it('has no files besides its entries that a pattern of `exports` could match', () => {
    const matched = published.flatMap(
      (file) => /^dist\/((?:protocols|scenarios)\/.+\/index)\.(?:c?js|d\.c?ts)$/.exec(file)?.[1] ?? [],
    )
    const names = entries().map(({ name }) => name)
    expect(matched).not.toEqual([])
    expect(matched.filter((name) => !names.includes(name))).toEqual([])
  })

  it('has source maps that map each protocol class to its source line', () => {
    const places = published
      .filter((file) => file.endsWith('.js.map'))
      .flatMap((file) => {
        const map = new SourceMap(JSON.parse(text(file)) as SourceMapPayload)
        const lines = text(file.replace(/\.map$/, '')).split('\n')
        return lines.flatMap((code, line) => {
          const name = /^var ([A-Z][A-Za-z]+) = class\b/.exec(code)?.[1]
          if (name === undefined) return []
          const { originalSource, originalLine } = map.findEntry(line, code.indexOf('class')) as SourceMapping
          const source = /^(?:\.\.\/)+(protocols\/.*)/.exec(originalSource)?.[1]
          return source === undefined ? [] : [{ name, source, originalLine }]
        })
      })
    expect(places.length).toBeGreaterThan(100)
    for (const { name, source, originalLine } of places)
      expect(readFileSync(root + source, 'utf8').split('\n')[originalLine], source).toContain(name)
  })

  it('contains no path of the machine that built it', () => {
    const files = published.filter((file) => /\.(c?js|map|ts|cts|json|md)$/.test(file))
    expect(files.filter((file) => text(file).includes(root.replace(/.$/, '')))).toEqual([])
  })

  it('takes at most 25 MB of disk space', () => {
    const sizes = published.map((file) => statSync(join(installed, file))).filter((stat) => stat.isFile())
    expect(sizes.reduce((sum, { size }) => sum + size, 0)).toBeLessThanOrEqual(25e6)
  })

  it('has a package.json without scripts, devDependencies or workspaces', () => {
    const sources = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Record<string, unknown>
    // An installation from git builds the package with this script.
    expect(sources.scripts).toHaveProperty('prepare')
    expect(JSON.parse(text('package.json'))).toEqual({
      ...sources,
      scripts: undefined,
      devDependencies: undefined,
      workspaces: undefined,
    })
  })

  // npm resolves the peers of each listed peer, even of an optional one that the project lacks, and stops at a conflict.
  it('names its optional peers only in peerDependenciesMeta', () => {
    const manifest = JSON.parse(text('package.json')) as { peerDependenciesMeta: object }
    expect(manifest).not.toHaveProperty('peerDependencies')
    const optional = { optional: true }
    expect(manifest.peerDependenciesMeta).toEqual({
      '@electric-sql/pglite': optional,
      bullmq: optional,
      ioredis: optional,
      vitest: optional,
    })
  })

  it('installs a working seedbed executable', () => {
    const output = execFileSync(`${join('node_modules/.bin/seedbed')} --help`, {
      cwd: project,
      shell: true,
      encoding: 'utf8',
    })
    expect(output).toContain('Usage: seedbed')
  })
})
