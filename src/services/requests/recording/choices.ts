/** Lists the values that a slot of a recording may have in the simulation, the most likely first. The answers of the service decide among them. */
import type { DataTables } from '../../../hosting/server/index.js'
import { unescaped } from '../json.js'
import { mailsIn, tokensIn } from '../mails.js'
import { plain } from '../operation.js'
import type { RequestOptions } from '../source.js'
import { USUAL_PASSWORD } from '../value-rules.js'
import { ID } from '../words/fields.js'
import type { Flow, TracedSlot } from './flow.js'
import { patternOf } from './places.js'
import { isEmail, isId, isToken, movedDate, standInFor } from './shapes.js'
import type { NamedValue, Visitor } from './visitor.js'

/** The situation in which a request is built. */
export interface Moment {
  readonly flow: Flow
  readonly options: RequestOptions
  readonly visitor: Visitor
  /** The position of the step. */
  readonly n: number
  /** The mails so far. */
  readonly sent: DataTables
}

/** The largest numbers of values for a slot that come from one kind of guess, and of answers without content that are searched for them. */
const [MAX_GUESSES, MAX_SEARCHED] = [3, 8]

/** Returns the text by which equal slots share their value; undefined for a short value, which may be equal by chance. */
export function keyOf({ place, name, value }: TracedSlot, flow: Flow): string | undefined {
  if (value.length >= 6 || (flow.secrets.has(value) && place !== 'path')) return value
  return place === 'path' ? `${name}/${value}` : /\d/.test(value) ? undefined : value
}

/** Returns whether a value may have come by mail. */
export const mayBeMailed = ({ value, origins }: TracedSlot): boolean =>
  origins.length === 0 && value.length >= 4 && (isToken(value) || /^[A-Z\d-]+$/.test(value) || isId(value))

export function choicesFor(slot: TracedSlot, moment: Moment): string[] {
  const { flow, options, visitor } = moment
  const { place, name, value } = slot
  const given = Object.entries(options.values ?? {}).find(([one]) => plain(one) === plain(name))
  if (given !== undefined && place !== 'path' && visitor.first === undefined) return [String(given[1])]
  const kept = visitor.kept.get(keyOf(slot, flow) ?? '')
  const inJar = visitor.user.cookies.get(slot.cookie ?? '')
  const all = [
    inJar && unescaped(inJar),
    kept,
    ...(flow.secrets.has(value) ? forSecret(slot, moment) : forPlain(slot, moment)),
  ]
  return [...new Set(all.filter((one) => one !== undefined))]
}

function forSecret(slot: TracedSlot, moment: Moment): (string | undefined)[] {
  const { flow, visitor } = moment
  const { kind, placeholder } = flow.secrets.get(slot.value)!
  const standIn = standInFor(slot.value, `${visitor.label} ${placeholder}`)
  if (kind === 'password')
    return [
      /^\d+$/.test(slot.value)
        ? standIn
        : USUAL_PASSWORD + standInFor('a1', `${visitor.label} ${placeholder}`),
      placeholder,
    ]
  const mailed = fromMails(slot, moment)
  const guessed = guesses(slot, moment)
  if (kind === 'typed')
    return [
      ...mailed.likely,
      ...guessed.likely,
      movedDate(slot.value, flow.steps[moment.n].time),
      placeholder,
      ...mailed.others,
      ...guessed.others,
    ]
  const token = slot.name === 'authorization' && slot.origins.length === 0 ? visitor.user.token : undefined
  return [
    ...linked(slot, visitor),
    token,
    ...mailed.likely,
    ...guessed.likely,
    ...guessed.others,
    standIn,
    placeholder,
    ...mailed.others,
  ]
}

function forPlain(slot: TracedSlot, moment: Moment): (string | undefined)[] {
  const { place, name, value, origins } = slot
  const { flow, visitor, n } = moment
  const known = linked(slot, visitor)
  const mailed = fromMails(slot, moment)
  const guessed = guesses(slot, moment)
  const moved = origins.length === 0 ? movedDate(value, flow.steps[n].time) : undefined
  // A quantity of 1 equals the first id by chance. If no name tells them apart, the number stays until the service refuses it.
  const isReference =
    (isId(value) && (place === 'path' || value.length >= 6 || ID.test(name))) ||
    (/\d/.test(value) && origins.some(({ isNamed }) => isNamed))
  const others = [...known, ...guessed.likely, ...guessed.others]
  return [
    moved,
    ...mailed.likely,
    ...(isReference ? [...others, value] : [value, ...others]),
    ...mailed.others,
  ]
}

const linked = ({ value, origins }: TracedSlot, visitor: Visitor): string[] =>
  origins.flatMap((origin) => {
    const found = visitor.valueAt(origin)
    return found === undefined ? [] : [value.replace(origin.value, () => found)]
  })

interface Guesses {
  readonly likely: readonly string[]
  readonly others: readonly string[]
}

const NONE: Guesses = { likely: [], others: [] }

/** Returns whether two values may come from the same generator. Counted ids are longer in the simulation. */
function isAlike(recorded: string, value: string): boolean {
  if (/^\d+$/.test(recorded) || /^\d+$/.test(value)) return /^\d+$/.test(recorded + value)
  const dots = (text: string): number => text.split('.').length
  return (
    recorded.length === value.length || (isToken(value) && dots(value) > 2 && dots(value) === dots(recorded))
  )
}

/** Searches the answers and cookies that the recording lacks: for a value with the name of the slot, and then for one with its form. */
function guesses({ place, name, value, origins }: TracedSlot, { flow, visitor, n }: Moment): Guesses {
  if (!isId(value) || (origins.length > 0 && isToken(value))) return NONE
  const blind = [...flow.steps.keys()].filter((step) => step < n && flow.steps[step].answer.lacksContent)
  const cookies = flow.isSanitized && place !== 'path' ? [...visitor.user.cookies] : []
  const pool = [
    ...cookies.map(([key, text]) => ({ name: plain(key), value: unescaped(text) })),
    ...blind
      .slice(-MAX_SEARCHED)
      .reverse()
      .flatMap((step) => visitor.valuesIn(step)),
  ].filter((one) => isAlike(value, one.value))
  const isNamed = (one: NamedValue): boolean => one.name !== '' && one.name === plain(name)
  const valuesOf = (some: readonly NamedValue[]): string[] =>
    [...new Set(some.map((one) => one.value))].slice(0, MAX_GUESSES)
  // Of numbers, only the long ones are ids that the simulation has made.
  const rank = (one: NamedValue): number =>
    Number(one.value.length >= 9) * 2 + Number(one.name.endsWith('id'))
  const others = origins.length > 0 ? [] : pool.toSorted((a, b) => rank(b) - rank(a))
  return { likely: valuesOf(pool.filter(isNamed)), others: valuesOf(others) }
}

/** Searches the mails: for a link like the one that the user has opened, and then for a word with the form of the value. */
function fromMails(slot: TracedSlot, { flow, visitor, sent }: Moment): Guesses {
  if (!mayBeMailed(slot)) return NONE
  const { value } = slot
  const address = [...visitor.kept.values()].findLast(isEmail) ?? ''
  const mails = mailsIn(sent).map((text) => text.replaceAll('&amp;', '&'))
  const own = mails.filter((text) => text.includes(address))
  const text = (own.length > 0 ? own : mails).join('\n')
  const used = new Set([...visitor.kept.values(), ...(visitor.first?.kept.values() ?? [])])
  const unused = (values: readonly string[]): string[] =>
    values.filter((one) => !used.has(one)).slice(0, MAX_GUESSES)
  const opened = [...flow.pages, ...flow.steps.map(({ target }) => target)]
    .map(unescaped)
    .find((one) => one.includes(value))
  const before = opened?.slice(0, opened.indexOf(value)).replace(/\?.*&/, '?') ?? ''
  const [path, key] = before.split('?').map(patternOf) as [string, string?]
  const link = new RegExp(
    String.raw`${path}${key === undefined ? '' : String.raw`\?(?:[^\s"'<>]*&)?${key}`}([^\s"'<>&?#/\\)\]]*[^\s"'<>&?#/\\)\].,])`,
    'g',
  )
  const inLinks = before.length > 1 ? Array.from(text.matchAll(link), ([, one]) => unescaped(one)) : []
  const isSameForm = (one: string): boolean =>
    isAlike(value, one) && (isToken(value) || one.length === value.length) && text.includes(one)
  const announced = slot.place === 'header' ? [] : tokensIn(sent, address, false).filter(isSameForm)
  const words = (text.match(/[\w-]+(?:\.[\w-]+)*/g) ?? []).filter((one) => /\d/.test(one) && isSameForm(one))
  return { likely: unused([...inLinks, ...announced]), others: unused(words) }
}

/** Returns the ways to choose one value for each of several slots, as positions in their lists. Those with few unlikely values come first. */
export function combinations(sizes: readonly number[], most: number): number[][] {
  const found = [sizes.map(() => 0)]
  const seen = new Set([found[0].join()])
  const add = (ranks: number[]): void => {
    if (found.length < most && seen.size < seen.add(ranks.join()).size) found.push(ranks)
  }
  const open = [...sizes.keys()].filter((i) => sizes[i] > 1)
  for (const i of open.slice(0, most - 2)) add(found[0].with(i, 1))
  add(sizes.map((size) => Math.min(1, size - 1)))
  for (let n = 1; n < found.length && found.length < most; n++)
    for (const i of open) if (found[n][i] + 1 < sizes[i]) add(found[n].with(i, found[n][i] + 1))
  return found
}
