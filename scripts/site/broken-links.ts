import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

const unescaped = (text: string): string =>
  text.replaceAll('&quot;', '"').replaceAll('&#39;', "'").replaceAll('&lt;', '<').replaceAll('&amp;', '&')

/** Returns the links between pages whose file or heading does not exist, and everything that a page loads from another host. */
export function brokenLinks(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const pages = files
    .filter((file) => file.endsWith('.html') && !file.startsWith('studio'))
    .map((file) => ({ file: join(folder, file), html: readFileSync(join(folder, file), 'utf8') }))
  const anchors = new Map(
    pages.map(({ file, html }) => [
      file,
      new Set([...html.matchAll(/ id="([^"]*)"/g)].map(([, id]) => unescaped(id))),
    ]),
  )
  const isFound = (file: string, link: string): boolean => {
    const [path, id = ''] = decodeURI(unescaped(link))
      .replace(/\?[^#]*/, '')
      .split('#')
    const target = path === '' ? file : join(dirname(file), path)
    return existsSync(target) && (id === '' || (anchors.get(target)?.has(id) ?? true))
  }
  return pages.flatMap(({ file, html }) =>
    [...html.matchAll(/<(\w+)[^>]*? (?:href|src)="([^"]*)"/g)].flatMap(([, tag, link]) => {
      if (link.startsWith('data:') || (tag === 'a' && /^(https?|mailto):/.test(link))) return []
      return isFound(file, link) ? [] : [`${relative(folder, file)}: ${link}`]
    }),
  )
}
