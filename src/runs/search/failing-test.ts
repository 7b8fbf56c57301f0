/** The field `test` of a failure file: the test that has found the failure, and its runner. */
import * as v from 'valibot'

/** The options of Node that a replay may switch on, without `--experimental-`. */
export const NODE_FEATURES = ['vm-modules', 'strip-types', 'transform-types', 'test-module-mocks'] as const

/** The test runner's configuration. Paths are relative to the test's package. It contains no commands, arbitrary flags or environment variables. */
export interface TestRunner {
  readonly name: 'vitest' | 'jest' | 'node'
  /** The working directory. Default: the folder of the package. */
  readonly folder?: string
  readonly root?: string
  readonly config?: string
  /** The project and the mode of vitest. */
  readonly project?: string
  readonly mode?: string
  /** The file that the runner has started. Default: the test file. */
  readonly file?: string
  /** The runner's own name for the test. Default: the name under which its failures are stored. */
  readonly title?: string
  /** The values of Node's options with the same names. A module is a package name, or a path that begins with a dot. */
  readonly conditions?: readonly string[]
  readonly import?: readonly string[]
  readonly require?: readonly string[]
  readonly loader?: readonly string[]
  readonly features?: readonly (typeof NODE_FEATURES)[number][]
  /** Present if the runner may have had additional options that change the loaded code. */
  readonly partial?: true
}

/** The metadata that a test stores with a failure. */
export interface StoredTestMetadata {
  /** Hashes of the scenario when the failure was stored. They distinguish tests with the same name, and identify a renamed test. */
  readonly owner?: string | undefined
  /** Present if several tests of the file have this name. */
  readonly shared?: true | undefined
  /** The scenario's fault and request kinds that the plan uses. If the scenario drops one, the plan is outdated. */
  readonly uses?: readonly string[] | undefined
  /** The scenario's duration when the failure was stored, if its plan has none, ms. */
  readonly duration?: number | undefined
  readonly runner?: TestRunner | undefined
}

export interface FailingTestInfo extends StoredTestMetadata {
  /** The test file, relative to the failure file. */
  readonly file: string
  readonly name: string
  /** The test file, relative to the root of its workspace. */
  readonly path?: string | undefined
  /** The name of the test's scenario. */
  readonly scenario?: string | undefined
}

const createPatternSchema = (pattern: RegExp, what: string) => v.pipe(v.string(what), v.regex(pattern, what))
const stringSchema = v.optional(createPatternSchema(/^[^\0]*$/, 'a string'))
const pathSchema = v.optional(createPatternSchema(/^\.[^\0]*$/, 'a relative path that begins with a dot'))
export const MODULE_SPECIFIER_PATTERN = /^(\.\.?\/[^\0]+|@?\w[\w.-]*(\/\w[\w.-]*)*)$/
export const EXPORT_CONDITION_PATTERN = /^[\w@#][\w@#/:.-]*$/
const modulesSchema = v.optional(
  v.array(
    createPatternSchema(MODULE_SPECIFIER_PATTERN, 'a package or a relative path'),
    'an array of modules',
  ),
)

const runnerSchema = v.strictObject({
  name: v.picklist(['vitest', 'jest', 'node'], '"vitest", "jest" or "node"'),
  folder: pathSchema,
  root: pathSchema,
  config: pathSchema,
  project: stringSchema,
  mode: stringSchema,
  file: pathSchema,
  title: stringSchema,
  conditions: v.optional(
    v.array(
      createPatternSchema(EXPORT_CONDITION_PATTERN, 'the name of a condition'),
      'an array of conditions',
    ),
  ),
  import: modulesSchema,
  require: modulesSchema,
  loader: modulesSchema,
  features: v.optional(v.array(v.picklist(NODE_FEATURES, `one of ${NODE_FEATURES.join(', ')}`), 'an array')),
  partial: v.optional(v.literal(true, 'true')),
})

export const TEST_METADATA_SCHEMAS = {
  owner: stringSchema,
  shared: v.optional(v.literal(true, 'true')),
  uses: v.optional(v.array(v.string('a string'), 'an array of strings')),
  duration: v.optional(v.number('a number of milliseconds')),
  runner: v.optional(runnerSchema),
}

export const failingTestSchema = v.strictObject({
  file: v.string('the path of a test file'),
  name: v.string('the name of a test'),
  path: pathSchema,
  scenario: stringSchema,
  ...TEST_METADATA_SCHEMAS,
})
