/** Tells which values of a recording are private: all that it does not show to be public. */
import { unescaped } from '../json.js'
import { isSuccess } from '../operation.js'
import type { Flow, RecordedStep } from './flow.js'
import { Answers } from './origins.js'
import { ofSecondUser } from './shapes.js'

/** Matches values that say next to nothing, and occur everywhere by chance. */
const TRIVIAL = /^\s*(.{0,2}|-?[1-9]0*|true|false|null|XMLHttpRequest)\s*$/s
/** The largest number of cells of one file that are values of their own. */
const MAX_CELLS = 2000

/**
 * Returns the values of the requests, in the order of their first use. Failure files name them by their positions, so new kinds belong at the end.
 * Those in `flow.secrets` have their own placeholders.
 */
export function valuesOf({
  steps,
  secrets,
}: Flow): { readonly value: string; readonly isPrivate: boolean }[] {
  const pages = new Answers()
  // Users see no cookies and headers, and a refusal may quote a wrong PIN.
  for (const { answer } of steps.filter((step) => isSuccess(step.answer)))
    pages.add({ ...answer, headers: { location: answer.headers.location } }, '', false)
  const addresses = steps.flatMap(({ url, headers }) => [url.origin, url.host, headers.origin])
  const words = new Set([...wordsOf(steps), ...addresses])
  const slots = steps.flatMap((step) => step.slots)
  const others = new Set(
    slots.flatMap(({ place, value }) => (place === 'header' || place === 'cookie' ? [] : value)),
  )
  const credentials = new Set(slots.map(({ value }) => value).filter((value) => !others.has(value)))
  const isPrivate = (value: string): boolean =>
    !TRIVIAL.test(value) && !words.has(value) && (credentials.has(value) || !pages.shows(value))
  const sent = new Set([...slots.map(({ value }) => value), ...steps.flatMap(outsideSlots)])
  const numbers = [...sent].filter((value) => /^[\d +()-]{7,}$/.test(value))
  return [
    ...[...sent].map((value) => ({ value, isPrivate: isPrivate(value) && !secrets.has(value) })),
    ...numbers.map((value) => ({ value: ofSecondUser(value), isPrivate: isPrivate(value) })),
  ]
}

/** Returns the words of routes and the names of fields. Hiding an equal value there would give it away. */
export function wordsOf(steps: readonly RecordedStep[]): Set<string> {
  return new Set(
    steps.flatMap(({ operation, slots }) => [
      ...operation.route.split(/[ /]/).map(unescaped),
      ...slots.flatMap(({ place, name }) => (place === 'path' ? [] : name)),
    ]),
  )
}

/** Returns files and bodies of an unknown format with their cells, attributes of XML, and the accounts in URLs. */
function outsideSlots({ target, body = '', slots }: RecordedStep): string[] {
  const files = typeof body === 'string' ? [] : body.filter(({ file }) => file !== undefined)
  const text = typeof body === 'string' ? body : body.map(({ value }) => value).join('\n')
  const wholes = [...files, ...slots.filter(({ value }) => value === body)].map(({ value }) => value)
  const inXml = /^\s*</.test(text)
    ? text.matchAll(/\s(?!xmlns)[\w:-]+=(?:"([^"]*)"|'([^']*)')(?![^<>]*\?>)|<!\[CDATA\[(.*?)\]\]>/gs)
    : []
  const accounts = `${unescaped(target)} ${unescaped(text)}`.matchAll(/https?:\/\/([^\s/"@]+)@/g)
  return [
    ...files.map(({ file }) => file!.name.replace(/\.\w+$/, '')),
    ...wholes.flatMap((whole) => [
      whole,
      ...whole.split(/[\n\t,;:=&|"{}]/, MAX_CELLS).map((cell) => cell.trim()),
    ]),
    ...[...inXml, ...accounts].map((match) => match.slice(1).join('')),
  ]
}
