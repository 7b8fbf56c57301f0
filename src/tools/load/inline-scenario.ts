/** Finds a scenario that only its test file has. The option `lines` needs this, because it must compile the code itself. No verdict depends on it. */
import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import type { Mutant, Scenario } from 'seedbed'
import { InputError, isObject } from '../../engine/input/index.js'
import { loadModule } from './module.js'
import { readSimTest } from './sim-test-call.js'

interface Options {
  readonly name?: string
  readonly mutant?: Mutant
  readonly lines?: boolean
}

type Found = Options & {
  readonly name: string
  readonly scenario: Scenario
  readonly titles: readonly string[]
}

const OF_RUNNERS =
  'describe suite test it expect assert vi jest mock before beforeAll beforeEach after afterAll afterEach'.split(
    ' ',
  )

/** Loads a test file with a stand-in for its runner, which calls only the functions that define simulations. @throws InputError */
export async function inlineScenario(file: string, test: string): Promise<Found> {
  const found: Found[] = []
  /** The titles and rows of the suites around the function that runs. */
  let titles: readonly string[] = []
  const bodies: (() => unknown)[] = []
  const standIn = (rows: readonly unknown[]): object =>
    new Proxy(() => undefined, {
      get: (_, key) => (key === 'then' ? undefined : standIn(rows)),
      apply(_, __, given: unknown[]) {
        const body = given.find(
          (one) =>
            typeof one === 'function' && /simTest|assertPasses/.test(Function.prototype.toString.call(one)),
        )
        for (const row of body ? rows : []) {
          const cells = [row].flat().flatMap((one) => (isObject(one) ? Object.values(one) : one))
          const inner = [...titles, given[0], ...cells]
            .filter((one) => typeof one === 'string' || typeof one === 'number')
            .map(String)
          bodies.push(
            () => (
              (titles = inner),
              (body as (...row: unknown[]) => unknown)(...[row].flat(), standIn([[]]))
            ),
          )
        }
        return standIn(Array.isArray(given[0]) ? given[0] : [[]])
      },
    })
  const runner = Object.fromEntries([...OF_RUNNERS, 'default'].map((name) => [name, standIn([[]])]))
  const assertPasses = (scenario: Scenario, options?: Options): Promise<unknown> =>
    Promise.resolve(found.push({ name: scenario.name, ...options, scenario, titles }))
  const simTest = (...given: unknown[]): void => {
    const { options, ...named } = readSimTest<Options>(given)
    found.push({ ...options, ...named, titles })
  }
  const module = Object.assign(
    (...given: unknown[]) => Reflect.apply(runner.test as () => unknown, undefined, given) as unknown,
    runner,
  )
  const modules = {
    vitest: module,
    '@jest/globals': module,
    'seedbed/vitest': {
      simTest: Object.assign(simTest, { only: simTest, skip: runner.test, each: runner.test }),
    },
    'seedbed/test': { assertPasses },
  }
  Object.assign(globalThis, runner)
  // The loader cannot replace a module of Node.
  await loadModule(file, 'lines', {
    source: readFileSync(file, 'utf8').replace(/(['"])node:test\1/g, '$1vitest$1'),
    modules,
  })
  // The loop adds items to the list that it reads.
  for (const body of bodies) await body()
  const fitting = found.filter(({ name, lines }) => lines && ` ${test}`.endsWith(` ${name}`))
  const likeness = (one: Found): number =>
    [one.name, ...one.titles].filter((title) => test.includes(title)).join('').length
  if (fitting.length > 0) return fitting.sort((a, b) => likeness(b) - likeness(a))[0]
  throw new InputError(
    '',
    `the scenario of "${test}" cannot be found in ${relative('', file)}; export it from a module of its own`,
  )
}
