/**
 * The nodes (members) of a `cluster` scenario load modules without the test runner, so the test's mocks, aliases, spies and changes to
 * exports do not reach them. This file detects and reports such cases.
 */
import { existsSync, realpathSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import { InputError, appendWarningCode } from '../../engine/input/index.js'
import { getClusterMetadata, type MemberImport } from '../../engine/kernel/member-state.js'
import type { ScenarioOptions } from '../../runs/scenario/index.js'
import { OuterStateSnapshot } from '../../runs/search/verify/outer-state.js'
import { ScopeInspector } from '../../runs/search/verify/scopes.js'
import { resolveWithTestRunner } from '../campaign/import-mismatch.js'
import { isOfPackage } from '../system/loops.js'
import type { CurrentTest } from './current-test.js'
import { type ExportedState, readExportedState, SPY_MARKER } from './exported-state.js'
import { findRunnerModules, isMocked } from './runner-modules.js'

/** The maximum number of module exports that are compared between the test's copy and the simulated nodes' copies, in import order. */
const MAX_EXPORTS = 60

/** Runs a test, then checks the modules that its simulated nodes imported. @throws InputError if the test runner mocks or aliases one */
export async function runWithImportCheck<T>(
  parts: ScenarioOptions,
  test: CurrentTest & { readonly file: string },
  work: () => Promise<T>,
): Promise<T> {
  const endLog = getClusterMetadata(parts.servers.process)?.logImports()
  let imports: MemberImport[] = []
  const outcome = await work().finally(() => (imports = endLog?.() ?? []))
  for (const imported of imports) await rejectMockOrAlias(imported, test)
  const ofProject = new Map(
    imports.filter(({ file }) => existsSync(file) && !isOfPackage(file)).map((one) => [one.file, one]),
  )
  if (ofProject.size > 0)
    await compareModuleCopies(ofProject, await findRunnerModules(test, [...ofProject.keys()]), parts)
  return outcome
}

async function rejectMockOrAlias(
  imported: MemberImport,
  test: CurrentTest & { readonly file: string },
): Promise<void> {
  const { id, from, file } = imported
  const hasAliases = test.runner === 'vitest' || test.runner === 'jest'
  const resolved = hasAliases ? await resolveWithTestRunner(imported).catch(() => undefined) : undefined
  const subject = `"${id}", which ${relative('', from)} imports,`
  const remedy = (other: string): string => `cluster(start, { replace: { '${id}': '${other}' } })`
  if (isMocked(test, imported, resolved))
    throw new InputError(
      'loadModule',
      `${subject} has a mock that members do not get. Move the mock to a file, and name it: ${remedy('./mock.js')}`,
    )
  if (resolved === undefined || !existsSync(resolved) || realpathSync(resolved) === file) return
  // Two files of the same package do not indicate an alias, because a package may have separate entry points for `import` and `require`.
  if (isOfPackage(resolved) && getPackageName(resolved) === getPackageName(file)) return
  const path = relative(dirname(test.file), resolved)
    .replaceAll('\\', '/')
    .replace(/^(?!\.\.\/)/, './')
  throw new InputError(
    'loadModule',
    `${subject} is ${relative('', file)} in members, but has an alias in the test runner. Add the alias to "paths" in tsconfig.json, or name it: ${remedy(path)}`,
  )
}

const getPackageName = (file: string): string | undefined =>
  /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file.replaceAll('\\', '/'))?.[1]

/** Warns if the test has changed its own copy of a module, or uses state or a class of that copy. @throws InputError for a spy */
async function compareModuleCopies(
  imports: ReadonlyMap<string, MemberImport>,
  ofTest: ReadonlyMap<string, unknown>,
  parts: ScenarioOptions,
): Promise<void> {
  if (ofTest.size === 0) return
  const { loadPristine, starts, views } = getClusterMetadata(parts.servers.process)!
  const exported = [...ofTest]
    .flatMap(([file, exports]) => Object.keys(Object(exports) as object).map((name) => ({ file, name })))
    .slice(0, MAX_EXPORTS)
  const pristine = await loadPristine([...new Set(exported.map(({ file }) => file))])
  const used = OuterStateSnapshot.of([
    parts.checks.map((check) => check.origin?.functions ?? check),
    starts,
    views,
  ])
  const warnings = new Set<string>()
  for (const { file, name } of exported) {
    const copies = [
      ofTest.get(file),
      imports.get(file)!.lastExports(),
      pristine[0]?.get(file),
      pristine[1]?.get(file),
    ]
    if (copies.includes(undefined)) continue
    const values = copies.map((exports): unknown => Reflect.get(exports as object, name))
    const states = ScopeInspector.use((scopes) =>
      values.map((value) => readExportedState(name, value, scopes)),
    )
    if (states === undefined) continue
    const [inTest, inMember, first, second] = states
    const place = relative('', file)
    const spy = [...inTest.keys()].find((path) => inTest.get(path) === SPY_MARKER)
    if (spy !== undefined)
      throw new InputError(
        'loadModule',
        `the spy on ${spy} of ${place} does not reach members, which load their own copies. Set it on the result of loadModule`,
      )
    // Ignore values that differ between two fresh copies: they are generated randomly at import time.
    const findChange = (state: ExportedState): string | undefined =>
      [...first].find(
        ([path, value]) => second.get(path) === value && state.has(path) && state.get(path) !== value,
      )?.[0]
    const changed = findChange(inTest)
    if (changed !== undefined)
      warnings.add(
        appendWarningCode(
          'test-module-changed',
          `the test has changed ${changed} of ${place}, but members load their own copies. Configure them in the function that you pass to cluster()`,
        ),
      )
    else if (used?.reaches(values[0]) && (hasIdentity(values[0]) || findChange(inMember) !== undefined))
      warnings.add(
        appendWarningCode(
          'test-module-used',
          `the scenario uses the test's copy of ${name} of ${place}, but members load their own. Take it from loadModule, and return the state that checks need from the \`view\` option of cluster()`,
        ),
      )
  }
  for (const warning of warnings) console.warn(`seedbed: ${warning}`)
}

/** Returns whether a value is a symbol or a class, for which `===` and `instanceof` tell copies apart. */
const hasIdentity = (value: unknown): boolean =>
  typeof value === 'symbol' ||
  (typeof value === 'function' && Object.getOwnPropertyDescriptor(value, 'prototype')?.writable === false)
