import type { Attempt, Built } from './builder.js'
import { complaintsIn, correctionFor } from './complaints.js'
import { fieldsOf, plain, type Schema } from './operation.js'
import { fieldNames } from './roles.js'
import type { HttpAnswer } from './source.js'

/** Changes an attempt after the service has refused its request. Returns false if there is nothing left to change. */
export function adjust(attempt: Attempt, built: Built, answer: HttpAnswer): boolean {
  const { status, text } = answer
  if (status === 0 || status === 429 || status === 405 || status > 500) return false
  const said = plain(text.slice(0, 300))
  // The answer often names the thing that was not found.
  const isNamed = ({ name }: { readonly name: string }): boolean =>
    said.includes(plain(name).replace(/(?<=.)ids?$/, ''))
  const open = built.alternatives.filter(({ name, index }) => !attempt.tried.has(`${name} ${index}`))
  const next = open.find(isNamed) ?? open[0]
  const pick = (): boolean => {
    if (next === undefined) return false
    attempt.tried.add(`${next.name} ${next.index}`)
    attempt.pick = next
    return true
  }
  // A sign-up may refuse the role of an administrator.
  if (status === 401 || (status === 403 && attempt.role !== 'sign-up'))
    return /^(confirm|reset|refresh)$/.test(attempt.role) && pick()
  const isTaken = status === 409 || /already|duplicate|taken|unique|in use/i.test(text.slice(0, 500))
  if (isTaken && !attempt.isFresh && built.data !== undefined) return (attempt.isFresh = true)
  if (status !== 404 && !isTaken && correct(attempt, built, answer)) return true
  const mayShrink =
    !attempt.isMinimal &&
    !isTaken &&
    attempt.operation.body !== undefined &&
    attempt.role !== 'login' &&
    (status !== 404 || built.hasOptionalLinks) &&
    built.missing.length === 0
  if (!mayShrink || (next !== undefined && attempt.tried.size === 0 && (status === 404 || isNamed(next))))
    return pick()
  attempt.pick = undefined
  return (attempt.isMinimal = true)
}

/** Corrects the fields that an answer complains about. Returns whether anything has changed. */
function correct(attempt: Attempt, { data }: Built, answer: HttpAnswer): boolean {
  const { corrections, operation } = attempt
  const before = JSON.stringify([...corrections])
  const sent = new Set([...operation.parameters.map(({ name }) => plain(name)), ...namesIn(data)])
  for (const complaint of complaintsIn(answer)) {
    const key = plain(complaint.path.at(-1)!)
    const correction = correctionFor(complaint)
    const isNew = !sent.has(key)
    if (isNew && (correction === null || !/requir|empty|missing|must|blank|expected/i.test(complaint.text)))
      continue
    corrections.set(key, correction && { ...corrections.get(key), ...correction })
    if (isNew && !fieldNames(operation).includes(key))
      attempt.added = withField(attempt.added ?? {}, complaint.path)
  }
  return JSON.stringify([...corrections]) !== before
}

const namesIn = (value: unknown): string[] =>
  [value]
    .flat()
    .flatMap((item) => Object.entries(fieldsOf(item)).flatMap(([key, one]) => [plain(key), ...namesIn(one)]))

function withField(schema: Schema, [name, ...rest]: readonly string[]): Schema {
  if (name === undefined) return schema
  const properties = fieldsOf(schema.properties)
  const all = { ...properties, [name]: withField(fieldsOf(properties[name]), rest) }
  return { properties: all, required: Object.keys(all) }
}
