/**
 * Accepted lines may contain the message of a history checker, with its values as JSON. No rule can turn `NaN` back into `null` without
 * also changing the messages of users. So a checker runs once more, and formats values in that way, if they would differ.
 */

let scope: { readonly isReleased: boolean; differs: boolean } | undefined

function callInScope<R>(own: typeof scope, describe: () => R): R {
  const outer = scope
  scope = own
  try {
    return describe()
  } finally {
    scope = outer
  }
}

/** Returns a part of a message: `current`, except within `inReleasedWording`. */
export function pickWording(current: string, released: () => string): string {
  if (scope === undefined) return current
  if (scope.isReleased) return released()
  scope.differs ||= released() !== current
  return current
}

export const inReleasedWording = <R>(describe: () => R): R =>
  callInScope({ isReleased: true, differs: false }, describe)

/** A violation that a history checker has found. */
export interface Finding {
  readonly kind: string
  readonly description: string
  /** The description with values as JSON, if it differs. */
  readonly releasedDescription?: string | undefined
}

/**
 * Calls a history checker in a run. Returns its result, and its findings with the released description of the first. An error keeps its
 * values as JSON, because its text is its id.
 */
export function checkKeepingId<R>(
  check: () => R,
  listFindings: (result: R) => readonly Finding[],
): [result: R, findings: readonly Finding[]] {
  const own = { isReleased: false, differs: false }
  let result: R
  try {
    result = callInScope(own, check)
  } catch (error) {
    if (own.differs) inReleasedWording(check)
    throw error
  }
  const findings = listFindings(result)
  if (!own.differs || findings.length === 0) return [result, findings]
  const releasedDescription = listFindings(inReleasedWording(check)).at(0)?.description
  return [result, [{ ...findings[0], releasedDescription }, ...findings.slice(1)]]
}
