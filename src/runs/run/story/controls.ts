import type { NodeView, Note } from '../../../checks/check/index.js'
import type { RunSite } from '../fair-phase.js'
import type { Call } from './call.js'
import type { StoryFaults } from './faults.js'
import type { Messages } from './messages.js'
import type { Spelling } from './spelling.js'
import type { Waits } from './waits.js'

/** The interface through which a story (scripted test) controls its run. */
export interface Controls {
  readonly site: RunSite
  readonly waits: Waits
  readonly messages: Messages
  readonly faults: StoryFaults
  readonly spelling: Spelling
  readonly notes: readonly Note[]
  readonly nodes: readonly NodeView[]
  /** For each `hold` or `loseAll` call that must match a message, whether it has matched one. */
  readonly rules: Map<Call, boolean>
  /** The message filter functions, by source text. The value is the filter's first call, until the filter returns something other than undefined. */
  readonly filters: Map<string, Call | undefined>
  called(method: string): Call
  /** Ends the run without a verdict. */
  discard(call: Call): never
  /** Warns if the first return value of a condition or filter is a string that may be meant as false. */
  doubtText(call: Call, answer: unknown): void
  consult<T>(call: () => Call, ask: () => T): { readonly value: T; readonly isTrue: boolean }
}
