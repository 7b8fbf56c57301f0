/** Keeps seedbed's loaders from running a module that the test has mocked. They cannot apply the mock. */
import { readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { relative } from 'node:path'
import { formatGap, type Gap, mergeGaps } from '../../../engine/input/gap.js'
import { InputError } from '../../../engine/input/index.js'
import { asTestMistake } from '../../../engine/input/input-error.js'
import type { ResolvedImport } from '../../../engine/kernel/member-state.js'
import { statOf } from '../../files/write-whole.js'
import type { ImportGuard } from '../../system/import-guard.js'
import { isOfPackage } from '../../system/loops.js'
import type { CurrentTest } from '../current-test.js'
import { resolveWithTestRunner } from '../import-mismatch.js'
import { createMockFinder } from './runner-modules.js'

export const getPackageName = (file: string): string | undefined =>
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll('\\', '/'))?.[1]

export const describeImport = ({ id, from }: ResolvedImport): string =>
  `"${id}", which ${getPackageName(from) ?? relative('', from)} imports,`

const formatOption = ({ id }: ResolvedImport, other: string): string => `replace: { '${id}': '${other}' }`

export const formatReplace = (imported: ResolvedImport, other: string): string =>
  `cluster(start, { ${formatOption(imported, other)} })`

export function toMockGap(imported: ResolvedImport, isOfMember = true): Gap {
  const [who, remedy] = isOfMember
    ? ['members', `: ${formatReplace(imported, './mock.js')}`]
    : ['programs', ` in the program's options: ${formatOption(imported, './mock.js')}`]
  return {
    code: 'mock-not-applied',
    subject: imported.id,
    message: `${describeImport(imported)} has a mock that ${who} do not get. Move the mock to a file, and name it${remedy}`,
  }
}

/** Returns a guard that rejects each mocked import of the simulated Node, unless `untested` allows its real module. */
export async function createMockGuard(
  test: CurrentTest,
  untested: readonly string[] = [],
): Promise<ImportGuard> {
  const findMock = await createMockFinder(test)
  return (imported, importer) => {
    const isOfMember = importer !== 'program'
    // Vitest applies a mock inside a package only if it inlines that package, which it cannot tell at once.
    if (isOfPackage(imported.from) && (!isOfMember || test.runner === 'vitest')) return undefined
    if (!findMock(imported)) return undefined
    const [gap] = mergeGaps([[toMockGap(imported, isOfMember)]], untested)
    return gap && asTestMistake(new InputError(isOfMember ? 'loadModule' : '', formatGap(gap)))
  }
}

/** Matches the specifiers of imports, and the relative paths of programs. The first alternative skips the imports of types. */
const SPECIFIERS =
  /\bimport\s+type\s[^'"]*['"][^'"]*['"]|\b(?:from|import|require)\s*\(?\s*['"`]([^'"`\n]+)['"`]|['"`](\.\.?\/[^'"`\n]+)['"`]/g

/** Returns a mocked import of a module or of the project's files that it names. It reads their text, and runs none of them. */
export async function findMockedImport(
  entry: string,
  test: CurrentTest,
  untested: readonly string[] = [],
): Promise<ResolvedImport | undefined> {
  const findMock = await createMockFinder(test)
  const files = new Set([entry])
  // The loop adds items to the set that it reads.
  for (const from of files)
    for (const [, imported, path] of readFileSync(from, 'utf8').matchAll(SPECIFIERS)) {
      const id = imported ?? path
      const file =
        id && (isBuiltin(id) ? id : await resolveWithTestRunner({ from, id }).catch(() => undefined))
      if (!file) continue
      const isAllowed = untested.includes(`mock-not-applied:${id}`)
      if (!isAllowed && findMock({ from, id, file })) return { from, id, file }
      if (/\.[cm]?[jt]sx?$/.test(file) && !isOfPackage(file) && !id.startsWith('seedbed') && statOf(file))
        files.add(file)
    }
  return undefined
}
