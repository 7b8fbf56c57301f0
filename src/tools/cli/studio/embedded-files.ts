/** Puts pictures and downloads into the page, as `data:` addresses. */
import { readFileSync } from 'node:fs'
import { basename, extname } from 'node:path'
import { InputError } from '../../../engine/input/index.js'
import { statOf } from '../../files/write-whole.js'
import type { LinkTarget } from './html-writer.js'

/** The size limits of embedded files. Opening any lesson loads the whole page. */
const MAX_SIZE_MB = { picture: 5, download: 1, all: 20 }
const MB = 1_000_000

const IMAGE_MIME_SUBTYPES: Readonly<Partial<Record<string, string>>> = {
  '.svg': 'svg+xml',
  '.png': 'png',
  '.jpg': 'jpeg',
  '.jpeg': 'jpeg',
  '.gif': 'gif',
  '.webp': 'webp',
  '.avif': 'avif',
}

/** The file types that can be embedded as downloads. Code and archives are excluded, because they may contain a solution. */
const DOCUMENT_EXTENSION = /(?<!\.[cm]?[jt]s)\.(pdf|txt|csv|tsv|tex|bib|rtf|epub|docx?|pptx?|xlsx?|od[tps])$/i

export class EmbeddedFiles {
  readonly pictures = new Set<string>()
  readonly downloads = new Set<string>()
  private bytes = 0

  /** Embeds an image. SVG is safe here: inside an `img` element, it runs no scripts and loads no resources. */
  picture(path: string): LinkTarget {
    const type = IMAGE_MIME_SUBTYPES[extname(path).toLowerCase()]
    if (type === undefined) return `a picture must end in ${Object.keys(IMAGE_MIME_SUBTYPES).join(', ')}`
    if (statOf(path)!.size > MAX_SIZE_MB.picture * MB)
      return `a picture may have at most ${MAX_SIZE_MB.picture} MB`
    const bytes = this.read(path)
    const svg = type === 'svg+xml' ? bytes.toString().replaceAll('\0', '') : undefined
    if (svg?.includes('http://www.w3.org/2000/svg') === false)
      return 'a browser shows an SVG file only with xmlns="http://www.w3.org/2000/svg"'
    this.pictures.add(path)
    // Images without a colour scheme get a white background, because their lines may be black.
    const hasThemes = svg?.includes('color-scheme') === true
    return {
      src: `data:image/${type};base64,${bytes.toString('base64')}`,
      ...(hasThemes && { class: 'themed' }),
    }
  }

  /** Embeds a file as a download. Returns undefined if it must be published next to the page instead. */
  download(path: string): LinkTarget | undefined {
    const isKnown = DOCUMENT_EXTENSION.test(path) || extname(path).toLowerCase() in IMAGE_MIME_SUBTYPES
    if (!isKnown || statOf(path)!.size > MAX_SIZE_MB.download * MB) return undefined
    this.downloads.add(path)
    const href = `data:application/octet-stream;base64,${this.read(path).toString('base64')}`
    return { href, download: basename(path) }
  }

  /** Adds a file to the size of the page, once for each use. @throws InputError beyond the limit */
  count(path: string): void {
    this.bytes += statOf(path)!.size
    if (this.bytes > MAX_SIZE_MB.all * MB)
      throw new InputError(
        path,
        `with this file, the linked pages, pictures and downloads exceed ${MAX_SIZE_MB.all} MB`,
      )
  }

  private read(path: string): Buffer {
    this.count(path)
    return readFileSync(path)
  }
}
