import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { expect, it } from 'vitest'
import { root } from '../scripts/entries.mjs'

/** Returns the pages in a folder and below it. The API reference is generated, so it is left out. */
function pagesIn(folder: string): string[] {
  return readdirSync(root + folder, { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name)
    if (/(^|\/)node_modules$|^(\.|dist$|build$|test$|docs\/api$)/.test(path)) return []
    return entry.isDirectory() ? pagesIn(path) : path.endsWith('.md') ? [path] : []
  })
}

const pages = pagesIn('')
const textOf = (page: string): string => readFileSync(root + page, 'utf8')
const withoutBlocks = (text: string): string => text.replace(/^ *```[^]*?^ *```$/gm, '')

/** Returns the anchors of a page, as GitHub derives them from its headings. */
function anchorsOf(page: string): string[] {
  const text = withoutBlocks(textOf(page))
  const slugs = [...text.matchAll(/^#+ (.+)/gm)].map(([, heading]) =>
    heading
      .replace(/\]\(.*?\)/g, '')
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  )
  const numbered = slugs.map((slug, i) => {
    const before = slugs.slice(0, i).filter((other) => other === slug).length
    return before === 0 ? slug : `${slug}-${before}`
  })
  return [...numbered, ...[...text.matchAll(/<a id="(.+?)"/g)].map(([, id]) => id)]
}

it('each link in the documentation points to an existing file and heading', () => {
  const links = pages.flatMap((page) =>
    [...withoutBlocks(textOf(page)).matchAll(/\]\((?!\w+:)([^)\s]+)\)/g)].map(([, link]) => ({ page, link })),
  )
  const broken = links.filter(({ page, link }) => {
    const [path, anchor] = link.split('#')
    const target = path === '' ? page : posix.join(posix.dirname(page), path)
    return !existsSync(root + target) || (anchor !== undefined && !anchorsOf(target).includes(anchor))
  })
  expect(links.length).toBeGreaterThan(100)
  expect(broken.map(({ page, link }) => `${page} → ${link}`)).toEqual([])
})

/** A path from the root. One with a placeholder, such as `protocols/<name>/` or `servers/NAME`, does not match. */
const PATH =
  /(?<=^|[\s`(])(?:src|servers|protocols|scenarios|examples|labs|studio|scripts|bench|test|docs)\/[a-z][\w./-]*(?=$|[\s`),:#])/gm

it('each repository path that the documentation mentions in code exists', () => {
  const named = pages.flatMap((page) =>
    (textOf(page).match(/^ *```[^]*?^ *```$|`[^`]+`/gm) ?? [])
      .flatMap((code) => code.match(PATH) ?? [])
      .map((path) => ({ page, path })),
  )
  const missing = named.filter(
    ({ page, path }) => !existsSync(root + path) && !existsSync(root + posix.join(posix.dirname(page), path)),
  )
  expect(named.length).toBeGreaterThan(50)
  expect(missing.map(({ page, path }) => `${page}: ${path}`)).toEqual([])
})
