/** Writes the elements of an SVG file. Colours are attributes, because slide programs read little CSS. */
import { escapeHtml } from '../html/escape.js'
import { measure, type Point, toPrintable } from './geometry.js'

export const COLOUR = {
  paper: '#fff',
  ink: '#111',
  soft: '#555',
  tint: '#e8eef7',
  bad: '#b3140f',
  lane: '#888',
} as const

const DARK_COLOUR: Readonly<Record<keyof typeof COLOUR, string>> = {
  paper: '#0d1117',
  ink: '#e6edf3',
  soft: '#a5adb7',
  tint: '#22324a',
  bad: '#ff8a80',
  lane: '#768390',
}

export const FIGURE_CLASS = 'seedbed-figure'

export const DARK_STYLE = `@media screen and (prefers-color-scheme:dark){${Object.entries(COLOUR)
  .flatMap(([name, light]) =>
    ['fill', 'stroke'].map(
      (part) => `.${FIGURE_CLASS} [${part}="${light}"]{${part}:${DARK_COLOUR[name as keyof typeof COLOUR]}}`,
    ),
  )
  .join('')}}`

export const escapeText = (text: string): string => escapeHtml(toPrintable(text))

export const round = (value: number): number => Math.round(value * 10) / 10

type Attributes = Readonly<Record<string, string | number | undefined>>

/** @param attributes - never the text of a user. @param content - markup */
export function tag(name: string, attributes: Attributes, content = ''): string {
  const pairs = Object.entries(attributes).flatMap(([key, value]) =>
    value === undefined ? [] : ` ${key}="${typeof value === 'number' ? round(value) : value}"`,
  )
  return `<${name}${pairs.join('')}${content === '' ? '/>' : `>${content}</${name}>`}`
}

/** The width of lines that have none of their own, px. */
export const LINE_WIDTH = 1.5

/** Returns the attribute `d` of a path that consists of some lines. */
export const toPathData = (lines: readonly (readonly Point[])[]): string =>
  lines.map((points) => `M${points.map((point) => point.map(round).join(' ')).join('L')}`).join('')

export function path(
  lines: readonly (readonly Point[])[],
  stroke: string,
  width = LINE_WIDTH,
  more: Attributes = {},
): string {
  const own = width === LINE_WIDTH ? undefined : width
  return lines.length === 0
    ? ''
    : tag('path', { d: toPathData(lines), stroke, 'stroke-width': own, fill: 'none', ...more })
}

/** Writes a text whose left end and middle are at a point. Its width is fixed, so that another font cannot make texts collide. */
export function write(x: number, y: number, text: string, fill: string = COLOUR.ink, isBold = false): string {
  if (text === '') return ''
  const size = { textLength: measure(text, isBold), lengthAdjust: 'spacingAndGlyphs' }
  return tag(
    'text',
    { x, y: y + 5, fill, 'font-weight': isBold ? 700 : undefined, ...size },
    escapeText(text),
  )
}

export const writeCentred = (x: number, y: number, text: string, fill?: string, isBold = false): string =>
  write(x - measure(text, isBold) / 2, y, text, fill, isBold)
