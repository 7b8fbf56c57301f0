import type { Check, Sometimes } from 'seedbed'

/** Marks a check that every correct implementation passes, or a state that every correct implementation reaches. */
export const guarantee = <T extends Check | Sometimes>(check: T): T => ({ ...check, kind: 'guarantee' })

/** Marks a check that describes our implementation. A correct one with another mechanism, timing or layout may violate it. */
export const conformance = (check: Check): Check => ({ ...check, kind: 'conformance' })

/** Makes a list that users can apply to their own servers. Its conformance rules judge only in a scenario that asks for them. */
export const checkList = (checks: readonly Check[]): readonly Check[] =>
  checks.map((check) => (check.kind === 'conformance' ? { ...check, writtenFor: [] } : check))
