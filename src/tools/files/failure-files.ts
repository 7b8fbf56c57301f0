import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Failure } from 'seedbed/search'
import { refuseTooLarge } from './read-failure.js'
import { type Reference, writeReference } from './reference.js'
import { statOf, writeWhole } from './write-whole.js'

/** Writes a failure to this file. Throws the error of the operating system. */
export function writeFailure(path: string, failure: Failure, reference: Reference): void {
  const text = failureText({ ...failure, scenario: writeReference(reference, dirname(path)) })
  refuseTooLarge(Buffer.byteLength(text))
  writeWhole(path, text)
}

/** Returns the path for the shrunk version of a failure file, in the same folder. */
export function shrunkPath(path: string): string {
  return `${path.replace(/\.json$/, '')}.min.json`
}

/**
 * Returns the path for a failure, such as `orders-seed-3.json`. If that file belongs to another scenario of the same name, or has other
 * parameters, the path is `orders-2-seed-3.json`, and so on.
 *
 * @param failure - the failure, with the name of its scenario
 * @param isOlder - returns whether an existing file is an earlier version of this failure. Needed if the reference does not identify the scenario
 */
export function failurePath(
  failure: Failure,
  reference: Reference,
  folder: string,
  isOlder: (kept: Partial<Failure>) => boolean = () => true,
): string {
  const { scenario: name, mutant, parameters, seed } = failure
  const identity = [writeReference(reference, folder), mutant, parameters]
  for (let number = 1; ; number++) {
    const parts = [name, mutant, number === 1 ? undefined : number, 'seed', seed]
    const path = join(folder, `${parts.filter((part) => part !== undefined).join('-')}.json`)
    if (statOf(path) === undefined) return path
    const kept = contentOf(path)
    const isOfIt = isDeepStrictEqual([kept.scenario, kept.mutant, kept.parameters], identity)
    if (isOfIt && isOlder(kept)) return path
  }
}

/** Returns the fields of a failure file of any version, or none if it cannot be read. */
function contentOf(path: string): Partial<Failure> {
  try {
    return Object(JSON.parse(readFileSync(path, 'utf8'))) as Partial<Failure>
  } catch {
    return {}
  }
}

/** Returns a failure as JSON that is easy to edit, with one line for each fault and operation. */
function failureText(failure: Failure): string {
  const { plan, ...rest } = failure
  const lines = (part: unknown): string =>
    Array.isArray(part) && part.length > 0
      ? `[\n${part.map((item) => `      ${JSON.stringify(item)}`).join(',\n')}\n    ]`
      : JSON.stringify(part)
  const parts = Object.entries(plan).map(([key, part]) => `    "${key}": ${lines(part)}`)
  const fields = Object.entries(rest).map(([key, value]) => `  "${key}": ${JSON.stringify(value)}`)
  const trail = fields.pop()!
  return `{\n${[...fields, `  "plan": {\n${parts.join(',\n')}\n  }`, trail].join(',\n')}\n}\n`
}
