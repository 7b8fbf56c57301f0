import { readFileSync } from 'node:fs'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'
import { entries, root } from '../scripts/entries.mjs'

/** An exported name. */
interface Export {
  /** What its comment says about its users: `public`, `internal` or `deprecated`. */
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
        .filter((name) => ['public', 'internal', 'deprecated'].includes(name))
      const isTypeOnly = named.declarations!.some(ts.isTypeOnlyImportOrExportDeclaration)
      return [
        named.name,
        { marks, isValue: !isTypeOnly && (symbol.flags & ts.SymbolFlags.Value) !== 0, symbol },
      ]
    }),
  )
}

const exported = new Map(entries().map(({ specifier, source }) => [specifier, exportsOf(source)]))

/** Returns the names of an entry that are neither internal nor deprecated, sorted. */
const publicNames = (specifier: string): string[] =>
  [...(exported.get(specifier) ?? [])]
    .filter(([, { marks }]) => !marks.includes('internal') && !marks.includes('deprecated'))
    .map(([name]) => name)
    .sort()

it('each export is tagged @public, @internal or @deprecated, and public-names.txt lists the public ones', async () => {
  const unmarked = [...exported].flatMap(([specifier, names]) =>
    [...names].filter(([, { marks }]) => marks.length === 0).map(([name]) => `${specifier}: ${name}`),
  )
  expect(unmarked).toEqual([])
  // A new name is a promise to all later versions. `npm run fix` adds it to the list.
  const lists = [...exported.keys()].map(
    (specifier) => `${[specifier, ...publicNames(specifier)].join('\n  ')}\n`,
  )
  await expect(lists.join('\n'), 'public names have changed: run `npm run fix`').toMatchFileSnapshot(
    'public-names.txt',
  )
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
    expect(publicNames(specifier), `list a name in ${page}, or mark it as @internal`).toEqual(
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

it('the documentation, examples and labs import no deprecated name', () => {
  const isDeprecated = ({ name, specifier }: { name: string; specifier: string }) =>
    exported.get(specifier)?.get(name)?.marks.includes('deprecated')
  expect(isDeprecated({ name: 'kv', specifier: 'seedbed' })).toBe(true)
  expect(importsForUsers().filter(isDeprecated)).toEqual([])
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
    'examples/**/*',
    'labs/**/*',
  ]
  return ts.sys.readDirectory(root, ['.md', '.ts', '.js'], [], include).map((file) => file.slice(root.length))
}

describe('compatibility with earlier releases', () => {
  type Names = Record<string, Record<'values' | 'types', readonly string[]>>

  it.each([
    'exports.json',
    'exports-5c578f8.json',
    'exports-5a2f816d.json',
    'exports-86e310b9.json',
    'exports-924e5bdf.json',
    'exports-22554bad.json',
    'exports-2834dd13.json',
    'exports-9d0333df.json',
    'exports-abd0ec63.json',
    'exports-684f63f6.json',
    'exports-be962ecb.json',
  ])('each name in %s is still exported', (file) => {
    const released = JSON.parse(read(`test/released/${file}`)) as Names
    const missing = Object.entries(released).flatMap(([specifier, { values, types }]) => {
      const names = exported.get(specifier)
      return [
        ...values.filter((name) => names?.get(name)?.isValue !== true),
        ...types.filter((name) => names?.has(name) !== true),
      ].map((name) => `${specifier}: ${name}`)
    })
    expect(missing).toEqual([])
  })

  it('no class has a new member that can collide with that of a subclass', () => {
    const released = JSON.parse(read('test/released/class-members.json')) as Record<string, string>
    const added = Object.entries(released).flatMap(([key, members]) => {
      const [specifier, name] = key.split(' ')
      const known = new Set(members.split(' '))
      // The compiler's name for a symbol begins with __@.
      return checker
        .getDeclaredTypeOfSymbol(exported.get(specifier)!.get(name)!.symbol)
        .getProperties()
        .filter((member) => !known.has(member.name) && !/^([$#]|__@)/.test(member.name))
        .map((member) => `${key}.${member.name}`)
    })
    expect(
      added,
      'A subclass of a user may already have this name, even if our member is private. Use a function of the module, or begin the name with $. ' +
        'A name with # also works, but not in a process or its state, which explore copies. Do not add the name to class-members.json',
    ).toEqual([])
  })

  it('subclasses can still use each protected member', () => {
    type Members = Record<string, Record<string, string>>
    const released = JSON.parse(read('test/released/protected-members.json')) as Members
    const isUsable = (member: ts.Symbol | undefined): boolean =>
      member?.declarations?.every((one) => !(ts.getCombinedModifierFlags(one) & ts.ModifierFlags.Private)) ===
      true
    const missing = Object.entries(released).flatMap(([specifier, classes]) =>
      Object.entries(classes).flatMap(([name, members]) => {
        const symbol = exported.get(specifier)?.get(name)?.symbol
        const type = symbol && checker.getDeclaredTypeOfSymbol(symbol)
        return members
          .split(' ')
          .filter((member) => !isUsable(type?.getProperty(member)))
          .map((member) => `${specifier}: ${name}.${member}`)
      }),
    )
    expect(missing).toEqual([])
  })
})
