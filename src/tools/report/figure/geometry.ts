/** Measures texts and segments without a browser. */
import { escapeUnprintable } from '../text/safe-text.js'
import { measureWidth } from '../text/width.js'
import { concealSecrets } from '../../../runs/secrets/conceal.js'

export type Point = readonly [x: number, y: number]
export type Segment = readonly [Point, Point]

export const FONT_SIZE = 15
export const LINE_HEIGHT = 18

/** The widths of the ASCII characters in Arial, Helvetica and Liberation Sans, in hundredths of the font size. */
const WIDTHS = (
  '28 28 36 56 56 89 67 19 33 33 39 58 28 33 28 28 56 56 56 56 56 56 56 56 56 56 28 28 58 58 58 56 102 67 67 72 72 67 61 78 72 28 50 67 56 83 72 78 ' +
  '67 78 72 67 61 72 67 94 67 67 61 28 28 28 47 56 33 56 56 50 56 56 28 56 56 22 22 50 22 83 56 56 56 56 33 50 28 56 50 72 50 50 50 33 26 33 58'
)
  .split(' ')
  .map(Number)

/** Replaces line breaks, and escapes the characters that XML forbids or that reverse the direction of writing. */
export const toPrintable = (text: string): string => escapeUnprintable(text.replace(/\s+/g, ' '))

/** Returns the width of a text, px. */
export function measure(text: string, isBold = false): number {
  let width = 0
  for (const character of toPrintable(text))
    width +=
      WIDTHS[character.codePointAt(0)! - 32] ??
      (measureWidth(character) > 1 || /[→…]/.test(character) ? 100 : 66)
  return (width * FONT_SIZE * (isBold ? 1.08 : 1)) / 100
}

/** Cuts a text to at most `width` px. */
export function fit(whole: string, width: number, isBold = false): string {
  const text = concealSecrets(whole)
  if (measure(text, isBold) <= width) return text
  const characters = [...text]
  while (characters.length > 1 && measure(`${characters.join('')}…`, isBold) > width) characters.pop()
  return `${characters.join('')}…`
}

/** Breaks a text into lines of at most `width` px: at spaces if possible, else after punctuation. */
export function wrap(text: string, width: number, isBold = false): string[] {
  const lines = ['']
  for (const character of concealSecrets(text)) {
    const line = lines.pop()! + character
    const space = line.lastIndexOf(' ')
    const parts = /^(.*[/.(,])(.+)$/su.exec(line)
    if (measure(line, isBold) <= width) lines.push(line)
    else if (space > 0) lines.push(line.slice(0, space), line.slice(space + 1))
    else lines.push(...(parts?.slice(1) ?? [line.slice(0, -character.length), character]))
  }
  return lines.filter(Boolean)
}

export const along = ([[x1, y1], [x2, y2]]: Segment, part: number): Point => [
  x1 + (x2 - x1) * part,
  y1 + (y2 - y1) * part,
]
export const lengthOf = ([[x1, y1], [x2, y2]]: Segment): number => Math.sqrt((x2 - x1) ** 2 + (y2 - y1) ** 2)
const sideOf = ([[x1, y1], [x2, y2]]: Segment, [x, y]: Point): number =>
  Math.sign((x2 - x1) * (y - y1) - (y2 - y1) * (x - x1))

function distanceToPoint(segment: Segment, point: Point): number {
  const [[x1, y1], [x2, y2]] = segment
  const part = ((point[0] - x1) * (x2 - x1) + (point[1] - y1) * (y2 - y1)) / (lengthOf(segment) ** 2 || 1)
  return lengthOf([point, along(segment, Math.max(0, Math.min(1, part)))])
}

/** Returns whether two segments come closer to each other than `most`. */
export function isWithin(a: Segment, b: Segment, most: number): boolean {
  for (const i of [0, 1])
    if (
      Math.min(a[0][i], a[1][i]) - Math.max(b[0][i], b[1][i]) >= most ||
      Math.min(b[0][i], b[1][i]) - Math.max(a[0][i], a[1][i]) >= most
    )
      return false
  if (sideOf(a, b[0]) * sideOf(a, b[1]) < 0 && sideOf(b, a[0]) * sideOf(b, a[1]) < 0) return true
  return (
    Math.min(
      distanceToPoint(a, b[0]),
      distanceToPoint(a, b[1]),
      distanceToPoint(b, a[0]),
      distanceToPoint(b, a[1]),
    ) < most
  )
}

const BAND_HEIGHT = 64

/** Stores things by their vertical extent, so that finding the neighbours of one does not depend on the height of the figure. */
export class VerticalIndex<T> {
  private readonly bands: T[][] = []

  add(thing: T, top: number, bottom: number): void {
    for (const band of listBands(top, bottom)) (this.bands[band] ??= []).push(thing)
  }

  /** Returns at least the things that overlap an extent. */
  find(top: number, bottom: number): T[] {
    return [...new Set(listBands(top, bottom).flatMap((band) => this.bands[band] ?? []))]
  }
}

function listBands(a: number, b: number): number[] {
  const [first, last] = [Math.min(a, b), Math.max(a, b)].map((y) => Math.max(0, Math.floor(y / BAND_HEIGHT)))
  return Array.from({ length: last - first + 1 }, (_, i) => first + i)
}
