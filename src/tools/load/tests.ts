/** Finds the scenarios of a test file without its runner. The file is loaded with functions that only list its tests. */
import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { format } from 'node:util'
import type { Mutant, Parameters, Scenario } from 'seedbed'
import { InputError, unknownWord } from '../../engine/input/index.js'
import { refused } from '../files/bad-input.js'
import type { Reference } from '../files/reference.js'
import { assertFile, loadModule } from './module.js'
import { readSimTest } from './sim-test-call.js'

/** Matches a test that may replace functions. Other threads would run the originals, and a sample of runs need not call them. */
export const REPLACES_CODE =
  /\b(?:mock|doMock|unstable_mockModule|spyOn|stubGlobal|sinon)\s*[.(]|\.prototype\.\w+ *=[^=]/

interface Options {
  readonly name?: string
  readonly parameters?: Parameters
  readonly mutant?: Mutant
  readonly accepted?: string | readonly string[]
}

/** A call of `simTest` or `assertPasses`. */
export interface ListedTest extends Options {
  /** The name under which its failures are stored. */
  readonly name: string
  readonly scenario: Scenario
  readonly suites: readonly Suite[]
}

interface Suite {
  readonly name?: string
  hasSetUp?: boolean
}

type Body = (...given: unknown[]) => unknown

/** Stands for the tools of a runner. It accepts every use, and does nothing. */
const nothing: unknown = new Proxy(() => undefined, {
  get: (_, key) => (key === 'then' ? undefined : nothing),
  apply: () => nothing,
})

/** Returns a function such as `describe`, with its variants such as `describe.only` and `describe.each`. */
function definer(define: (name: string, body: Body, given: unknown[]) => void): Body {
  const withRow =
    (row: unknown[]): Body =>
    (name, ...rest) => {
      const body = [name, ...rest].find((one): one is Body => typeof one === 'function')
      if (body !== undefined) define(row.length === 0 ? String(name) : titleOf(String(name), row), body, row)
    }
  const own = withRow([])
  const table =
    (rowOf: (item: unknown) => unknown[]) =>
    (items: unknown[]): Body =>
    (...given) =>
      items.forEach((item) => withRow(rowOf(item))(...given))
  return Object.assign(own, {
    ...{ only: own, skip: own, todo: own, concurrent: own, sequential: own, fails: own },
    ...{ skipIf: () => own, runIf: () => own, extend: () => own },
    ...{ each: table((item) => [item].flat()), for: table((item) => [item]) },
  })
}

/** Fills in a title as vitest does. */
function titleOf(title: string, row: readonly unknown[]): string {
  const values = row.flat().slice(0, title.match(/%[sdifjo]/g)?.length ?? 0)
  return format(title, ...values).replace(/\$(\w+)/g, (_, key: string) =>
    format('%o', Reflect.get(Object(row[0]) as object, key)),
  )
}

/** Loads vitest, or the package `expect` of jest, as the test file would. */
async function assertionsOfRunner(file: string, text: string): Promise<Record<string, unknown>> {
  const { createJiti } = await import('jiti')
  const jiti = createJiti(pathToFileURL(file).href)
  const packages = text.includes('vitest') ? ['vitest'] : text.includes('expect') ? ['expect', 'vitest'] : []
  const url = packages.map((name) => jiti.esmResolve(name, { try: true })).find(Boolean)
  return url === undefined ? {} : (import(url).catch(() => ({})) as Promise<Record<string, unknown>>)
}

class Listing {
  readonly tests: ListedTest[] = []
  private isListing = true
  private suites: readonly Suite[] = [{}]
  private readonly bodies: { readonly suites: readonly Suite[]; readonly run: () => unknown }[] = []

  async load(file: string, field: string): Promise<void> {
    assertFile(file, field)
    const text = readFileSync(file, 'utf8')
    // The loader cannot replace a module of Node.
    const source = text.replace(/(['"])node:test\1/g, '$1vitest$1')
    const assertions = await this.assertions(file, text)
    const runner = this.runner()
    const simTest = (...given: unknown[]): void => {
      const { name: title, scenario, options } = readSimTest<Options>(given)
      const name = [...this.suites.flatMap((suite) => suite.name ?? []), title].join(' ')
      this.add(scenario, { ...options, name })
    }
    const assertPasses = (scenario: Scenario, options?: Options): Promise<void> =>
      Promise.resolve(this.add(scenario, options))
    const module = Object.assign(runner.test, runner, assertions, { default: runner.test })
    const modules = {
      vitest: module,
      '@jest/globals': module,
      'seedbed/vitest': { simTest },
      'seedbed/test': { assertPasses },
    }
    Object.assign(globalThis, runner, assertions)
    try {
      await loadModule(file, field, { source, modules })
      // The loop adds items to the list that it reads.
      for (const { suites, run } of this.bodies) {
        this.suites = suites
        await run()
      }
    } finally {
      this.isListing = false
      for (const name of Object.keys(runner)) Reflect.deleteProperty(globalThis, name)
    }
  }

  /** Returns `expect` and `assert`, if the file names them. They do nothing while tests are listed. Stories and checks then get those of the runner. */
  private async assertions(file: string, text: string): Promise<Record<string, unknown>> {
    const used = ['expect', 'assert'].filter((name) => new RegExp(`\\b${name}[.( ,]`).test(text))
    if (used.length === 0) return {}
    const real = await assertionsOfRunner(file, text)
    const standIn = (name: string): unknown => {
      const current = (key?: PropertyKey): Body => {
        // Matchers and values such as `expect.any(Number)` may be created when the file is loaded.
        if (this.isListing && (name !== 'expect' || key === undefined || !real.expect)) return nothing as Body
        if (real[name] !== undefined) return real[name] as Body
        throw new InputError(name, `it cannot be loaded outside the test. ${WITH_RUNNER}`)
      }
      return new Proxy(() => undefined, {
        get: (_, key) => Reflect.get(current(key), key) as unknown,
        apply: (_, __, given: unknown[]) => current()(...given),
      })
    }
    return Object.fromEntries(used.map((name) => [name, standIn(name)]))
  }

  private add(scenario: Scenario, options: Options = {}): void {
    this.tests.push({ ...options, name: options.name ?? scenario.name, scenario, suites: this.suites })
  }

  private runner(): { readonly test: Body } & Record<string, unknown> {
    const describe = definer((name, body, row) =>
      this.bodies.push({ suites: [...this.suites, { name }], run: () => body(...row) }),
    )
    const test = definer((_name, body, row) => {
      // Other tests may have effects, and must not run.
      if (String(body).includes('assertPasses'))
        this.bodies.push({ suites: this.suites, run: () => body(...row, nothing) })
    })
    const before = (): void => void (this.suites.at(-1)!.hasSetUp = true)
    const ignored = ['after', 'afterAll', 'afterEach', 'vi', 'jest', 'mock'].map(
      (name) => [name, nothing] as const,
    )
    return {
      describe,
      suite: describe,
      test,
      it: test,
      before,
      beforeAll: before,
      beforeEach: before,
      ...Object.fromEntries(ignored),
    }
  }
}

const listed = new Map<string, readonly ListedTest[]>()

const WITH_RUNNER =
  'Use its runner, with SEEDBED_REPLAY=FILE for a replay or SEEDBED_NEARBY=1 for similar plans'

/** Returns the tests of a file that run scenarios. @throws InputError */
export async function listTests(file: string, field: string): Promise<readonly ListedTest[]> {
  if (listed.has(file)) return listed.get(file)!
  const listing = new Listing()
  await listing.load(file, field).catch((error: unknown) => {
    throw refused(error, `the tests of ${file} cannot be listed`)
  })
  listed.set(file, listing.tests)
  return listing.tests
}

/**
 * Returns the tests of one name. They may differ in their parameters and mutants.
 *
 * @throws InputError if there is none, or if its runner may change its code
 */
export async function loadTests(
  { file = '', test }: Reference,
  field: string,
): Promise<readonly ListedTest[]> {
  const path = relative('', file)
  assertFile(file, field)
  const all = await listTests(file, field).catch((error: Error) => {
    throw new InputError('', `${error.message}. ${WITH_RUNNER}`)
  })
  if (all.length === 0)
    throw new InputError(field, `no test of ${path} calls simTest or assertPasses itself. ${WITH_RUNNER}`)
  const found = all.filter(({ name }) => name === test)
  if (found.length === 0)
    throw unknownWord(
      'test',
      test,
      all.map(({ name }) => name),
      `a test of ${path}`,
    )
  if (REPLACES_CODE.test(readFileSync(file, 'utf8')) || found[0].suites.some(({ hasSetUp }) => hasSetUp))
    throw new InputError(
      field,
      `${path} has mocks or set-up hooks, which this command does not apply. ${WITH_RUNNER}`,
    )
  return found
}
