/** Finds where each value in the requests of a recording has come from. */
import { append, leavesOf, plain } from '../operation.js'
import type { HttpAnswer } from '../source.js'
import { ID } from '../words/fields.js'
import { searchable, type TextPlace } from './answer-text.js'
import { occurrencesOf } from './places.js'
import { isId, isToken, UUID } from './shapes.js'
import type { Slot } from './slots.js'

/** A place in a recorded answer that has the value of a slot. */
export interface Origin {
  /** The position of its request. */
  readonly step: number
  readonly at: readonly string[] | TextPlace
  /** The recorded value there. It may be only a part of that of the slot. */
  readonly value: string
  /** Whether a name says that this is the place. */
  readonly isNamed: boolean
}

/** The largest numbers of places that are kept for a slot, of fields that are kept for a value, and of answers whose text is searched for it. */
const [MAX_ORIGINS, MAX_FIELDS, MAX_TEXTS] = [4, 30, 4]
const WORD = /[\p{L}\d]+/gu

/** The answers of a recording so far. */
export class Answers {
  private readonly fields = new Map<string, { readonly step: number; readonly keys: readonly string[] }[]>()
  /** The positions of the answers that have a word. */
  private readonly words = new Map<string, number[]>()
  private readonly all: { readonly text: string; readonly target: string; readonly isWrite: boolean }[] = []

  add(answer: HttpAnswer, target: string, isWrite: boolean): void {
    const step = this.all.length
    const text = searchable(answer)
    this.all.push({ text, target, isWrite })
    for (const [keys, value] of leavesOf(answer.json).reverse()) append(this.fields, value, { step, keys })
    for (const word of new Set(text.replace(/%[\dA-F]{2}/g, ' ').match(WORD))) append(this.words, word, step)
  }

  /** Returns whether an answer has this text anywhere. */
  shows(value: string): boolean {
    return this.fields.has(value) || this.stepsWith(value).some((step) => this.all[step].text.includes(value))
  }

  /** Returns the places of a value, the most likely first. If it has none, it returns those of an id in it, as in `order-12`. */
  originsOf(slot: Slot): Origin[] {
    const whole = this.placesOf(slot)
    const part = UUID.exec(slot.value)?.[0] ?? /(?<=^[a-z]+[-_:])[a-z\d]+$/i.exec(slot.value)?.[0]
    const isPart =
      whole.length === 0 && part !== undefined && (slot.place === 'path' || isToken(part)) && isId(part)
    return isPart ? this.placesOf({ ...slot, value: part }) : whole
  }

  private placesOf(slot: Slot): Origin[] {
    const { name, value, place } = slot
    const inFields = (this.fields.get(value) ?? []).slice(-MAX_FIELDS).map(({ step, keys }) => {
      const key = keys.at(-1) ?? ''
      // `productId` and `/products/7` both name the `id` in an answer about products.
      const thing = plain(name).replace(/(id|e?s)$/, '')
      const isAbout = plain(this.all[step].target + keys.join()).includes(thing)
      const isNamed =
        plain(key) === plain(name) || ((place === 'path' || ID.test(name)) && ID.test(key) && isAbout)
      return { step, at: keys, value, isNamed }
    })
    const inTexts = (isId(value) || (place !== 'path' && /^\S{6,}$/.test(value)) ? this.stepsWith(value) : [])
      .filter((step) => !inFields.some((one) => one.step === step))
      .slice(isToken(value) ? -MAX_TEXTS : -4 * MAX_TEXTS)
      .flatMap((step) => this.inText(slot, step))
    // A request that writes answers with the thing itself, and a list has many.
    const rank = ({ step, isNamed }: Origin): number =>
      (Number(isNamed) * 2 + Number(this.all[step].isWrite)) * this.all.length + step
    return [...inFields.reverse(), ...inTexts].sort((a, b) => rank(b) - rank(a)).slice(0, MAX_ORIGINS)
  }

  /** A short number counts only as a whole attribute or segment of a path, because any page has one by chance. */
  private inText({ name, value }: Slot, step: number): Origin[] {
    const isWhole = (before: string, after: string): boolean =>
      value.length >= 6 ||
      (/["'/=:] ?$/.test(before) && /^["'/?&,}\\\n]/.test(after) && !/^(?!location)[\w-]+: /.test(before))
    return occurrencesOf(value, this.all[step].text, isWhole).map(({ before, after, ...at }) => {
      const isNamed = name !== '' && `${before} ${after}`.split(/[^\w[\]-]+/).includes(name)
      return { step, at, value, isNamed }
    })
  }

  private stepsWith(value: string): readonly number[] {
    const words = value.replace(/%[\dA-F]{2}|[^ -~]/g, ' ').match(WORD) ?? ['']
    return this.words.get(words.reduce((a, b) => (b.length > a.length ? b : a))) ?? []
  }
}
