/** The messages between the command and the tests of a runner that it has started. Both are files in a temporary folder. */
import type { StoredTestMetadata } from '../../../runs/search/failing-test.js'
import type { Reference } from '../../files/reference.js'
import type { Exit } from '../exit-code.js'
import type { ReplayArguments } from '../replay/replay-loaded.js'
import type { ShrinkArguments } from '../shrink/shrink-loaded.js'
import type { InterimResult } from '../supervised/supervision.js'

export const REQUEST_FILE = 'request.json'
export const RESPONSES_FILE = 'answers.jsonl'

export type RequestedCommand =
  | { readonly command: 'replay'; readonly options: ReplayArguments }
  | { readonly command: 'shrink'; readonly options: ShrinkArguments }

export interface RunnerRequest {
  /** The argument that names the failure. */
  readonly file: string
  /** The working directory of the command. */
  readonly cwd: string
  readonly testFile: string
  /** The name of the wanted test. Without it, each test only describes itself. */
  readonly test?: string
  /** The command to run. `by` is the index of the test that runs it, among those with that name. If absent, each of them replays the plan. */
  readonly work?: RequestedCommand & { readonly by: number }
  /** Whether the wanted test also looks for the module that exports its scenario. */
  readonly findsModule?: true
  /** The width of the command's terminal, if it has one. */
  readonly columns?: number
  readonly debugPort: number
}

/** A call of `simTest` or `assertPasses`. */
export interface ListedTest {
  readonly name: string
  readonly scenario: string
  /** The test's index among those with the requested name and mutant; absent for other tests. */
  readonly number?: number
  /** The result of the plan. Absent if it was not tried, or does not fit. */
  readonly run?: { readonly digest: string; readonly verdict: string }
  /** The metadata to store with the failure. Present if the request names no test, and this one has the failure's parameters and mutant. */
  readonly marks?: StoredTestMetadata
  /** The reason why the plan does not fit its scenario. */
  readonly misfit?: string
  /** With `findsModule`: the module that exports its scenario, or the reason why there is none. */
  readonly module?: Reference | string
}

export interface RunnerResponse {
  readonly test?: ListedTest
  /** The process that does the work; 0 when it has finished. */
  readonly pid?: number
  readonly stdout?: string
  readonly stderr?: string
  readonly known?: InterimResult
  readonly exit?: Exit
  readonly error?: string
}
