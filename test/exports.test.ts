import { readFileSync } from 'node:fs'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'
import { entries, root } from '../scripts/entries.mjs'

/** An exported name. */
interface Export {
  /** What its comment says about its users: `public`, or `internal` for a type that a public value needs. */
  readonly marks: readonly string[]
  /** Whether it exists at run time. */
  readonly isValue: boolean
  /** The declared symbol, behind all re-exports. */
  readonly symbol: ts.Symbol
}

const read = (file: string): string => readFileSync(root + file, 'utf8')

function programOfEntries(): ts.Program {
  const { options } = ts.getParsedCommandLineOfConfigFile(`${root}tsconfig.json`, undefined, {
    ...ts.sys,
    onUnRecoverableConfigFileDiagnostic: ({ messageText }) => expect(messageText).toBeUndefined(),
  })!
  // Names and comments need no types of other packages, and reading these would take most of the time.
  const host = ts.createCompilerHost(options)
  host.fileExists = (file) => !file.includes('/node_modules/') && ts.sys.fileExists(file)
  const files = entries().map(({ source }) => root + source)
  return ts.createProgram(files, { ...options, noLib: true, types: [] }, host)
}

const program = programOfEntries()
const checker = program.getTypeChecker()

/** Returns the exports of an entry by name. */
function exportsOf(source: string): ReadonlyMap<string, Export> {
  const module = checker.getSymbolAtLocation(program.getSourceFile(root + source)!)!
  return new Map(
    checker.getExportsOfModule(module).map((named) => {
      const symbol = named.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(named) : named
      const marks = [...named.getJsDocTags(checker), ...symbol.getJsDocTags(checker)]
        .map(({ name }) => name)
        .filter((name) => ['public', 'internal'].includes(name))
      const isTypeOnly = named.declarations!.some(ts.isTypeOnlyImportOrExportDeclaration)
      return [
        named.name,
        { marks, isValue: !isTypeOnly && (symbol.flags & ts.SymbolFlags.Value) !== 0, symbol },
      ]
    }),
  )
}

const exported = new Map(entries().map(({ specifier, source }) => [specifier, exportsOf(source)]))

/** Returns the names of an entry that are not internal, sorted. */
const publicNames = (specifier: string): string[] =>
  [...(exported.get(specifier) ?? [])]
    .filter(([, { marks }]) => !marks.includes('internal'))
    .map(([name]) => name)
    .sort()

it('each export is tagged @public or @internal, and public-names.txt lists the public ones', async () => {
  const unmarked = [...exported].flatMap(([specifier, names]) =>
    [...names].filter(([, { marks }]) => marks.length === 0).map(([name]) => `${specifier}: ${name}`),
  )
  expect(unmarked).toEqual([])
  const lists = [...exported.keys()].map(
    (specifier) => `${[specifier, ...publicNames(specifier)].join('\n  ')}\n`,
  )
  await expect(lists.join('\n'), 'public names have changed: run `npm run fix`').toMatchFileSnapshot(
    'public-names.txt',
  )
})

/** Returns the symbols that the declarations of these refer to, also indirectly. The bodies of functions do not count. */
function collectReferences(first: Iterable<ts.Symbol>): Set<ts.Symbol> {
  const found = new Set(first)
  const visit = (node: ts.Node): void => {
    const named = ts.isIdentifier(node) && checker.getSymbolAtLocation(node)
    if (named) found.add(named.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(named) : named)
    if (!ts.isBlock(node)) node.forEachChild(visit)
  }
  for (const { declarations = [] } of found)
    declarations.filter((one) => !ts.isSourceFile(one)).forEach(visit)
  return found
}

it('no export is dead: the manual presents it, or a name that it presents needs it', () => {
  const imported = new Set(importsForUsers().map(({ specifier, name }) => `${specifier}: ${name}`))
  const all = [...exported].flatMap(([specifier, names]) =>
    [...names].map(([name, one]) => ({ ...one, key: `${specifier}: ${name}` })),
  )
  const presented = all.filter(({ key, marks }) => !marks.includes('internal') || imported.has(key))
  const needed = collectReferences(presented.map(({ symbol }) => symbol))
  expect(all.filter(({ symbol }) => !needed.has(symbol)).map(({ key }) => key)).toEqual([])
})

/** Returns the names in the first column of an entry's table in the section "API" of a page. */
function documentedNames(page: string, specifier: string): string[] {
  const section = read(page).split('\n## API\n')[1]?.split('\n## ')[0] ?? ''
  const table = section
    .split('\n\n')
    .find((block) => block.trimStart().startsWith(`| from \`${specifier}\` |`))
  const rows = table?.trim().split('\n').slice(2) ?? []
  return rows.flatMap((row) => row.split('|')[1].match(/\w+/g) ?? []).sort()
}

describe('the public names of protocols and scenarios', () => {
  const families = [...exported.keys()].filter((specifier) =>
    /^seedbed\/(protocols|scenarios)\//.test(specifier),
  )

  it.each(families)('of %s match the section "API" of its README', (specifier) => {
    const page = `${specifier.split('/').slice(1, 3).join('/')}/README.md`
    expect(publicNames(specifier), `list a name in ${page}, or do not export it`).toEqual(
      documentedNames(page, specifier),
    )
  })

  it('of seedbed/scenarios are those in docs/reference/protocols.md plus the built-in scenario names in camel case', () => {
    const camelCase = (name: string): string =>
      name.replace('hotstuff', 'hot-stuff').replace(/-(.)/g, (_, first: string) => first.toUpperCase())
    const scenarios = Object.keys(JSON.parse(read('scenarios/names.json')) as object).map(camelCase)
    const documented = documentedNames('docs/reference/protocols.md', 'seedbed/scenarios')
    expect(publicNames('seedbed/scenarios')).toEqual([...documented, ...scenarios].sort())
  })

  it('include every name that the documentation, examples and labs import', () => {
    const hidden = importsForUsers().filter(
      ({ name, specifier }) =>
        /^seedbed\/(protocols|scenarios)/.test(specifier) && !publicNames(specifier).includes(name),
    )
    expect(hidden).toEqual([])
  })
})

/** Returns each name that a page, an example or a lab imports from this package. */
function importsForUsers() {
  return filesForUsers().flatMap((file) =>
    [...read(file).matchAll(/import (?:type )?\{([^}]*)\} from '(seedbed[^']*)'/g)].flatMap(
      ([, names, specifier]) =>
        names
          .split(',')
          .map((name) => ({ file, specifier, name: name.trim().replace(/^type | as .*/g, '') }))
          .filter(({ name }) => name !== ''),
    ),
  )
}

/** Returns the pages, and the sources of examples and labs. */
function filesForUsers(): string[] {
  const include = [
    'README.md',
    'docs/*.md',
    'docs/api',
    'docs/tutorials',
    'docs/guides',
    'docs/explanations',
    'docs/reference',
    '*/*/README.md',
    'protocols/*/*.md',
    'examples/**/*',
    'labs/**/*',
  ]
  return ts.sys.readDirectory(root, ['.md', '.ts', '.js'], [], include).map((file) => file.slice(root.length))
}
