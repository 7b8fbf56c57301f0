import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { transformSync } from 'esbuild'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { root } from '../scripts/entries.mjs'
import { asModule, files, isWhole, snippets } from './snippets.js'

/** Within the working tree, so that public names mean the sources, as in any other test. */
const folder = join(root, 'build/documentation')
const all = snippets()
const place = ({ file, line }: (typeof all)[number]) => `${file}:${line}`

beforeAll(() => mkdirSync(folder, { recursive: true }))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

describe('the code examples in the documentation', () => {
  it('include more than 15 runnable ones, with those in TSDoc comments', () => {
    const whole = all.filter(isWhole).map(({ file }) => file)
    expect(whole).toEqual(
      expect.arrayContaining([
        'src/runs/run/run.ts',
        'src/engine/faults/at.ts',
        'src/runs/search/campaign.ts',
      ]),
    )
    expect(whole.length).toBeGreaterThan(15)
  })

  it.each(all.filter(isWhole).map((snippet) => [place(snippet), snippet] as const))(
    'run and produce the values in their comments: %s',
    async (name, snippet) => {
      const path = join(folder, `${name.replace(/[^\w-]+/g, '-')}.ts`)
      writeFileSync(path, asModule(snippet))
      const { __claims } = (await import(/* @vite-ignore */ path)) as { __claims: [unknown, unknown][] }
      expect(__claims).toHaveLength(snippet.code.match(/\/\/ => /g)?.length ?? 0)
      for (const [found, claimed] of __claims) expect(found).toEqual(claimed)
    },
  )

  it('are syntactically valid, including incomplete ones', () => {
    const wrong = all.flatMap((snippet) => {
      try {
        transformSync(snippet.code, { loader: 'ts', logLevel: 'silent' })
        return []
      } catch (error) {
        return [`${place(snippet)}: ${(error as Error).message}`]
      }
    })
    expect(wrong).toEqual([])
  })
})

it('each paragraph in the Markdown files ends with a complete sentence', () => {
  const cut = files()
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => {
      const text = readFileSync(join(root, file), 'utf8').replace(/^```[^]*?^```$/gm, '')
      const lasts = text.split(/\n\s*\n/).map((paragraph) => paragraph.trimEnd().split('\n').at(-1)!)
      return lasts
        .filter((line) => /^[^#|<\s\d-].{60,}[^.:!?)|`*>"]$/.test(line))
        .map((line) => `${file}: … ${line.slice(-60)}`)
    })
  expect(cut).toEqual([])
})

const textOf = (file: string): string => readFileSync(join(root, file), 'utf8')

it('the README has at most 150 lines', () => {
  expect(textOf('README.md').trimEnd().split('\n').length).toBeLessThanOrEqual(150)
})

it('docs/README.md lists each page of docs/ and servers/', () => {
  const listed = Array.from(textOf('docs/README.md').matchAll(/\]\(([^)#]+)/g), ([, link]) =>
    posix.join('docs', link),
  )
  const pages = files().filter((file) => /^(docs\/\w+|servers(\/\w+)?)\/[\w-]+\.md$/.test(file))
  expect(pages.length).toBeGreaterThan(40)
  expect(pages.filter((page) => !listed.includes(page))).toEqual([])
})

it.each(['examples', 'scenarios'])('%s/README.md has a row for each entry of its folder', (parent) => {
  const listed = textOf(`${parent}/README.md`).match(/(?<=^\| [[`])[\w.-]+/gm)
  const entries = readdirSync(join(root, parent)).filter(
    (name) => !/^(\..*|README\.md|node_modules|seedbed-failures)$/.test(name),
  )
  expect(listed?.sort()).toEqual(entries.sort())
})

describe('instructions to install seedbed', () => {
  const inFolder = (folder: string): string[] =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.(md|[cm]?[jt]s|ya?ml)$/.test(file) && !file.includes('node_modules'))
      .map((file) => join(folder, file))
  const found = (pattern: RegExp): string[] =>
    [...files(), ...inFolder('examples'), ...inFolder('labs')].flatMap(
      (file) => textOf(file).match(pattern) ?? [],
    )

  it('never install it by name from npm, where the name belongs to another package', () => {
    const byName = /\b(?:npm|pnpm|yarn|bun) (?:install|add|i)(?: [\w@/.-]+)* seedbed(?![\w/-])/g
    expect('npm install --save-dev express seedbed@1').toMatch(byName)
    expect(found(byName)).toEqual([])
  })

  it('come with a changelog for the current version that mentions no commit hash', () => {
    const { version } = JSON.parse(textOf('package.json')) as { version: string }
    expect(/^## (\S+) \(\d{4}-\d\d-\d\d\)$/m.exec(textOf('CHANGELOG.md'))![1]).toBe(version)
    expect(textOf('CHANGELOG.md') + textOf('docs/reference/upgrading.md')).not.toMatch(/`[\da-f]{7,8}`/)
  })

  it('name the tarball of this version', () => {
    const { version } = JSON.parse(textOf('package.json')) as { version: string }
    expect(new Set(found(/seedbed-\d[\d.]*\.tgz/g))).toEqual(new Set([`seedbed-${version}.tgz`]))
  })
})

it('docs/guides/troubleshooting.md has each SEEDBED_ variable of the sources, and no other', () => {
  const sources = files().filter(
    (file) => file.endsWith('.ts') && (file.startsWith('src/') || !file.includes('/test/')),
  )
  const used = sources.flatMap((file) => textOf(file).match(/\bSEEDBED_[A-Z_]+/g) ?? [])
  const listed = textOf('docs/guides/troubleshooting.md').match(/(?<=^\| `)SEEDBED_[A-Z_]+/gm)
  expect(listed?.sort()).toEqual([...new Set(used)].sort())
})

it('docs/reference/verdicts.md has each code of a gap, and no other', () => {
  const codes = textOf('src/engine/input/gap.ts').match(/(?<=^ {2}')[a-z-]+/gm)
  const [table] = textOf('docs/reference/verdicts.md').split('## Further seeds')
  expect(table.match(/(?<=^\| `)[a-z-]+/gm)).toEqual(codes)
})

it('docs/reference/warnings.md has each warning code of the sources, and no other', () => {
  const used = files()
    .filter((file) => /^(src|protocols\/common)\//.test(file))
    .flatMap((file) => textOf(file).match(/(?<=\bappendWarningCode\(\s*')[^']+/g) ?? [])
  const listed = textOf('docs/reference/warnings.md').match(/(?<=^\| `)[a-z-]+/gm)
  expect(listed?.sort()).toEqual([...new Set(used)].sort())
})
