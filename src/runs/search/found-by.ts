/** The field `test` of a failure file: the test that has found the failure, and its runner. */
import * as v from 'valibot'

/** The options of Node that a replay may switch on, without `--experimental-`. */
export const NODE_FEATURES = ['vm-modules', 'strip-types', 'transform-types', 'test-module-mocks'] as const

/** The runner of a test. Its paths are relative to the package of the test. It has no commands, free flags or variables. */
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
  /** The values of these options of Node. A module is a package, or a path that begins with a dot. */
  readonly conditions?: readonly string[]
  readonly import?: readonly string[]
  readonly require?: readonly string[]
  readonly loader?: readonly string[]
  readonly features?: readonly (typeof NODE_FEATURES)[number][]
  /** Present if the runner may have had further options that change the loaded code. */
  readonly partial?: true
}

/** The facts that a test stores with a failure. */
export interface Marks {
  /** Hashes of the scenario when the failure was stored. They tell tests of one name apart, and find a test that has a new name. */
  readonly owner?: string | undefined
  /** Present if several tests of the file have this name. */
  readonly shared?: true | undefined
  /** The kinds of faults and requests that the plan has from its scenario. If the scenario loses one, the plan is outdated. */
  readonly uses?: readonly string[] | undefined
  readonly runner?: TestRunner | undefined
}

export interface FoundBy extends Marks {
  /** The test file, relative to the failure file. */
  readonly file: string
  readonly name: string
  /** The test file, relative to the root of its workspace. */
  readonly path?: string | undefined
  /** The name of its scenario. */
  readonly scenario?: string | undefined
}

const matching = (pattern: RegExp, what: string) => v.pipe(v.string(what), v.regex(pattern, what))
const text = v.optional(matching(/^[^\0]*$/, 'a text'))
const path = v.optional(matching(/^\.[^\0]*$/, 'a relative path that begins with a dot'))
export const MODULE = /^(\.\.?\/[^\0]+|@?\w[\w.-]*(\/\w[\w.-]*)*)$/
export const CONDITION = /^[\w@#][\w@#/:.-]*$/
const modules = v.optional(v.array(matching(MODULE, 'a package or a relative path'), 'a list of modules'))

const runnerSchema = v.strictObject({
  name: v.picklist(['vitest', 'jest', 'node'], '"vitest", "jest" or "node"'),
  folder: path,
  root: path,
  config: path,
  project: text,
  mode: text,
  file: path,
  title: text,
  conditions: v.optional(v.array(matching(CONDITION, 'the name of a condition'), 'a list of conditions')),
  import: modules,
  require: modules,
  loader: modules,
  features: v.optional(v.array(v.picklist(NODE_FEATURES, `one of ${NODE_FEATURES.join(', ')}`), 'a list')),
  partial: v.optional(v.literal(true, 'true')),
})

export const MARKS = {
  owner: text,
  shared: v.optional(v.literal(true, 'true')),
  uses: v.optional(v.array(v.string('a text'), 'a list of texts')),
  runner: v.optional(runnerSchema),
}

export const foundBySchema = v.strictObject({
  file: v.string('the path of a test file'),
  name: v.string('the name of a test'),
  path,
  scenario: text,
  ...MARKS,
})
