/** Writes what all pictures have in common: the root element, the title and the caption. */
import { concealSecrets } from '../../../runs/secrets/conceal.js'
import { FONT_SIZE, LINE_HEIGHT, wrap } from './geometry.js'
import { COLOUR, DARK_STYLE, escapeText, FIGURE_CLASS, LINE_WIDTH, tag, write } from './svg-elements.js'

/** The space at the left and the right of a picture, px. */
export const MARGIN = 16

export interface Picture {
  readonly title: string
  /** The text for screen readers. Default: the title. */
  readonly name?: string
  readonly width: number
  /** The elements between the title and the caption, and the height at which they end. They leave room for one line of the title. */
  readonly parts: readonly string[]
  readonly bottom: number
  readonly caption: string
}

export function writeSvgFile({ title, name = title, width, parts, bottom, caption }: Picture): string {
  const titles = wrap(title, width - 2 * MARGIN, true)
  const captions = wrap(caption, width - 2 * MARGIN)
  // Further lines of the title extend the picture upwards.
  const top = LINE_HEIGHT * (1 - Math.max(1, titles.length))
  const height = Math.ceil(bottom + (1 + captions.length) * LINE_HEIGHT) - top
  const all = [
    tag('title', {}, escapeText(name)),
    tag('style', {}, DARK_STYLE),
    tag('rect', { y: top || undefined, width, height, fill: COLOUR.paper }),
    ...titles.map((text, i) => write(MARGIN, top + 22 + i * LINE_HEIGHT, text, COLOUR.ink, true)),
    ...parts,
    ...captions.map((text, i) => write(MARGIN, bottom + (1 + i) * LINE_HEIGHT, text, COLOUR.soft)),
  ]
  const root = {
    xmlns: 'http://www.w3.org/2000/svg',
    class: FIGURE_CLASS,
    role: 'img',
    width,
    height,
    viewBox: `0 ${top} ${width} ${height}`,
    'font-family': 'Arial, Helvetica, Liberation Sans, sans-serif',
    'font-size': FONT_SIZE,
    'stroke-width': LINE_WIDTH,
  }
  return concealSecrets(`${tag('svg', root, `\n${all.filter(Boolean).join('\n')}\n`)}\n`)
}
