/**
 * The nodes (members) of a `cluster` scenario load modules without the test runner, so the test's mocks, aliases, spies and changes to
 * exports do not reach them. This file detects and reports such cases.
 */
import { existsSync, realpathSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, relative } from 'node:path'
import { InputError } from '../../engine/input/index.js'
import { isObjectOrFunction } from '../../engine/input/is-object.js'
import { getClusterMetadata, type MemberImport } from '../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'
import { OuterStateSnapshot } from '../../runs/search/reflection/outer-state.js'
import { ScopeInspector } from '../../runs/search/reflection/scopes.js'
import { resolveWithTestRunner } from '../campaign/import-mismatch.js'
import { isOfPackage } from '../system/loops.js'
import { findChangedExport } from './changed-export.js'
import type { CurrentTest } from '../campaign/current-test.js'
import {
  type ExportedState,
  readExportedState,
  SPY_MARKER,
} from '../../runs/search/reflection/exported-state.js'
import {
  createMockGuard,
  describeImport,
  formatReplace,
  getPackageName,
  toMockGap,
} from '../campaign/runner/mocked-imports.js'
import {
  createMockFinder,
  findRunnerModules,
  isExternalToVitest,
  type MockFinder,
} from '../campaign/runner/runner-modules.js'
import { type ImportGuard, withImportGuard } from '../system/import-guard.js'
import { type FailedTestOutcome, withError } from './report-failure.js'
import { formatGap, type Gap, mergeGaps } from '../../engine/input/gap.js'

/** The number of the project's exports whose closures are compared in depth, in import order. The others get a quicker comparison. */
const MAX_DEEP_EXPORTS = 60

/**
 * Runs a test in which no simulated node can load a mocked module, then checks the modules that members have imported. A violation keeps its report, and gets the result as a note.
 *
 * @throws InputError if a mock, an alias or a setting of the test does not reach the nodes
 */
export async function runWithImportCheck(
  parts: ScenarioOptions,
  test: CurrentTest & { readonly file: string },
  work: () => Promise<FailedTestOutcome | undefined>,
): Promise<FailedTestOutcome | undefined> {
  const findMistake = await createMockGuard(test, parts.untested)
  let rejected: Error | undefined
  const guard: ImportGuard = (imported, importer) => {
    const error = findMistake(imported, importer)
    if (importer !== 'probe') rejected ??= error
    return error
  }
  const endLog = getClusterMetadata(parts.servers.process)?.logImports()
  let imports: MemberImport[] = []
  const outcome = await withImportGuard(guard, work).finally(() => (imports = endLog?.() ?? []))
  // The code may have caught that error.
  if (rejected !== undefined) throw rejected
  try {
    if (imports.length > 0) await checkImports(imports, parts, test)
    return outcome
  } catch (error) {
    if (outcome?.verdict !== 'fail') throw error
    return withError(outcome, error)
  }
}

async function checkImports(
  imports: readonly MemberImport[],
  parts: ScenarioOptions,
  test: CurrentTest & { readonly file: string },
): Promise<void> {
  const findMock = await createMockFinder(test)
  const gaps: Gap[] = []
  for (const imported of imports) {
    const gap = await checkImport(imported, test, findMock)
    if (gap !== undefined) gaps.push(gap)
  }
  const ofProject = new Map(
    imports.filter(({ from, file }) => !isOfPackage(from) && existsSync(file)).map((one) => [one.file, one]),
  )
  const ofTest = await findRunnerModules(test, [...ofProject.keys()])
  const found = mergeGaps([gaps, await compareModuleCopies(ofProject, ofTest, parts)], parts.untested)
  if (found.length > 0) throw new InputError('loadModule', found.map((gap) => formatGap(gap)).join('\n'))
}

/** Returns the gap of a mock that only the runner's resolver reveals. @throws InputError if an import of the project has an alias */
async function checkImport(
  imported: MemberImport,
  test: CurrentTest & { readonly file: string },
  findMock: MockFinder,
): Promise<Gap | undefined> {
  const isOfProject = !isOfPackage(imported.from)
  const hasAliases = isOfProject && (test.runner === 'vitest' || test.runner === 'jest')
  // Runners load a built-in module even if a package has its name, although their resolvers may return that package.
  const found = hasAliases ? await resolveWithTestRunner(imported).catch(() => undefined) : undefined
  const resolved =
    isBuiltin(imported.id) && getPackageName(found ?? '') === imported.id.split('/')[0] ? undefined : found
  const isMocked = findMock(imported) || (resolved !== undefined && findMock({ ...imported, file: resolved }))
  if (!isMocked) return void rejectAlias(imported, resolved, test.file)
  const isIgnored = !isOfProject && test.runner === 'vitest' && (await isExternalToVitest(imported.from))
  return isIgnored ? undefined : toMockGap(imported)
}

function rejectAlias(imported: MemberImport, resolved: string | undefined, testFile: string): void {
  const { file } = imported
  if (resolved === undefined || !existsSync(resolved) || realpathSync(resolved) === file) return
  // Two files of the same package do not indicate an alias, because a package may have separate entry points for `import` and `require`.
  if (isOfPackage(resolved) && getPackageName(resolved) === getPackageName(file)) return
  const path = relative(dirname(testFile), resolved)
    .replaceAll('\\', '/')
    .replace(/^(?!\.\.\/)/, './')
  throw new InputError(
    'loadModule',
    `${describeImport(imported)} is ${relative('', file)} in members, but has an alias in the test runner. Add the alias to "paths" in tsconfig.json, or name it: ${formatReplace(imported, path)}`,
  )
}

/** Returns gaps if the test has changed its own copy of a module, or uses state or a class of that copy. @throws InputError for a spy */
async function compareModuleCopies(
  imports: ReadonlyMap<string, MemberImport>,
  ofTest: ReadonlyMap<string, unknown>,
  parts: ScenarioOptions,
): Promise<Gap[]> {
  if (ofTest.size === 0) return []
  const { loadPristine, starts, views } = getClusterMetadata(parts.servers.process)!
  const pristine = await loadPristine([...ofTest.keys()])
  const used = [...ofTest.keys()].every(isOfPackage)
    ? undefined
    : OuterStateSnapshot.of([parts.checks.map((check) => check.origin?.functions ?? check), starts, views])
  let count = 0
  return [...ofTest].flatMap(([file, exports]) => {
    const [first, second] = [pristine[0]?.get(file), pristine[1]?.get(file)]
    const copies = [exports, imports.get(file)!.lastExports() ?? first, first, second]
    if (!copies.every(isObjectOrFunction)) return []
    if (isOfPackage(file)) return compareQuickly(getPackageName(file)!, copies)
    const place = relative('', file)
    const others: string[] = []
    const gaps = Object.entries(copies[0]).flatMap(([name, value]) => {
      const isUsed = used?.reaches(value) === true
      const rejectsSpy = count++ < MAX_DEEP_EXPORTS
      if (rejectsSpy || isUsed) return compareExport(place, name, copies, { isUsed, rejectsSpy }) ?? []
      others.push(name)
      return []
    })
    return others.length > 0 ? [...gaps, ...compareQuickly(place, copies, others)] : gaps
  })
}

const toChangeGap = (path: string, place: string): Gap => ({
  code: 'test-module-changed',
  subject: path,
  message: `the test has changed ${path} of ${place}, but members load their own copies. Configure them in the function that you pass to cluster()`,
})

function compareQuickly(place: string, copies: readonly object[], names?: readonly string[]): Gap[] {
  const unwrapped = copies.map((copy) => ('module.exports' in copy ? copy['module.exports'] : copy))
  const path = ScopeInspector.use((scopes) => findChangedExport(unwrapped, scopes, names))
  return path ? [toChangeGap(path, place)] : []
}

/** @param copies - the module's exports in the test, in a member, and in two fresh members */
function compareExport(
  place: string,
  name: string,
  copies: readonly object[],
  { isUsed, rejectsSpy }: Record<'isUsed' | 'rejectsSpy', boolean>,
): Gap | undefined {
  const values = copies.map((exports): unknown => Reflect.get(exports, name))
  const states = ScopeInspector.use((scopes) => values.map((value) => readExportedState(name, value, scopes)))
  if (states === undefined) return undefined
  const [inTest, inMember, first, second] = states
  const spy = [...inTest.keys()].find((path) => inTest.get(path) === SPY_MARKER)
  if (spy !== undefined && rejectsSpy)
    throw new InputError(
      'loadModule',
      `the spy on ${spy} of ${place} does not reach members, which load their own copies. Set it on the result of loadModule`,
    )
  // Ignore values that differ between two fresh copies: they are generated randomly at import time.
  const listChanges = (state: ExportedState): string[] =>
    [...first].flatMap(([path, value]) =>
      second.get(path) === value && state.has(path) && state.get(path) !== value ? path : [],
    )
  // A value that members change too is state, which another test may have used, and not a setting.
  const ofMember = listChanges(inMember)
  const changed = spy ?? listChanges(inTest).find((path) => !ofMember.includes(path))
  if (changed !== undefined) return toChangeGap(changed, place)
  if (!isUsed || (!hasIdentity(values[0]) && ofMember.length === 0)) return undefined
  return {
    code: 'test-module-used',
    subject: name,
    message: `the scenario uses the test's copy of ${name} of ${place}, but members load their own. Take it from loadModule, and return the state that checks need from the \`view\` option of cluster()`,
  }
}

/** Returns whether a value is a symbol or a class, for which `===` and `instanceof` tell copies apart. */
const hasIdentity = (value: unknown): boolean =>
  typeof value === 'symbol' ||
  (typeof value === 'function' && Object.getOwnPropertyDescriptor(value, 'prototype')?.writable === false)
