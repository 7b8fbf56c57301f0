// A plugin of TypeDoc that shortens the pages of the API reference, and corrects their anchors.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Headings whose table or code says what it is. */
const EVIDENT =
  /^#{4,} (Type Parameters|Parameters|Properties|Methods|Accessors|Constructors|Call Signature|[GS]et Signature|Type Declaration|Type Literal)\n\n/gm
/** Headings that label a part of a description. */
const LABEL =
  /^#{4,} (Returns|Throws|Examples?|Extends|Extended by|Implements|Deprecated|Default Value|See|Remarks|Union Members|Indexable|Index Signature)\n\n(?=(```|.))/gm

/** Leaves only names as headings, and removes what repeats a signature. @param {string} text */
const shortened = (text) =>
  text
    .replaceAll('***\n\n', '')
    .replace(/^\| Type Parameter \|( Default type \|)?\n(\|.*\n)+\n?/gm, '')
    .replace(/^#{4,} Returns\n\n(?!.*\]\().*\n(\n(?=#|<a id)|$(?!\n))/gm, '')
    .replace(/(^##### Constructor\n(?:(?!#{1,5} ).*\n)*?)###### Returns\n\n.*\n\n/gm, '$1')
    .replace(EVIDENT, '')
    .replaceAll('| \\| ', '| ')
    // TypeDoc gives each parameter a line of its own if there are more than two.
    .replace(
      /\(\n((?: {3}[\w.?]+,? ?\n)+)\)/g,
      (_, /** @type {string} */ list) => `(${list.trim().replace(/\s+/g, ' ')})`,
    )
    .replace(
      /^(#{4,} (?:Extends|Extended by|Implements)\n\n)((?:- .*\n)+)/gm,
      (_, /** @type {string} */ label, /** @type {string} */ list) =>
        `${label}${list.slice(2).replaceAll('\n- ', ', ')}`,
    )
    .replace(
      LABEL,
      (_, /** @type {string} */ label, /** @type {string} */ next) =>
        `**${label}**${/[-|#<]|```/.test(next) || label.startsWith('Example') ? '\n\n' : ' '}`,
    )
    .replace(/^#{5,} /gm, '#### ')
    .replace(/^<a id=.*\n\n### .*\n\n(?:Renames and re|Re)-exports (.*)\n\n?/gm, '- $1\n')
    .replace('## References\n', '## Documented in other entries\n')
    .replace(/(?<!\n)\n## /g, '\n\n## ')

/** Returns the anchor that GitHub gives each heading, by the anchor of TypeDoc before it. @param {string} text */
function headingsOf(text) {
  /** @type {Map<string, number>} */
  const counts = new Map()
  const headings = text.replace(/^```[^]*?^```$/gm, '').matchAll(/^(?:<a id="(.+)"><\/a>\n\n)?#+ (.+)/gm)
  return new Map(
    Array.from(headings, ([, id, title]) => {
      const slug = title
        .toLowerCase()
        .replace(/[^\w -]/g, '')
        .replaceAll(' ', '-')
      const count = counts.get(slug) ?? 0
      counts.set(slug, count + 1)
      return [id ?? `# ${slug}`, count === 0 ? slug : `${slug}-${count}`]
    }),
  )
}

/** TypeDoc numbers equal anchors in another order than the page has them, so `Scenario` would link to `scenario()`. @param {string} folder */
function rewrite(folder) {
  const pages = readdirSync(folder).map((file) => ({
    file,
    text: shortened(readFileSync(join(folder, file), 'utf8')),
  }))
  const headings = new Map(pages.map(({ file, text }) => [file, headingsOf(text)]))
  const all = pages.map(({ text }) => text).join('')
  for (const { file, text } of pages) {
    const corrected = text
      .replace(
        /\]\(([\w-]+\.md)?#(.+?)\)/g,
        (_, /** @type {string} */ page = file, /** @type {string} */ id) =>
          `](${page === file ? '' : page}#${headings.get(page)?.get(id) ?? id})`,
      )
      .replace(/^<a id=".+"><\/a>\n\n/gm, '')
      .replace(/<a id="(.+?)"><\/a> /g, (anchor, id) => (all.includes(`#${id})`) ? anchor : ''))
    writeFileSync(join(folder, file), `${corrected.trimEnd()}\n`)
  }
}

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.renderer.postRenderAsyncJobs.push(({ outputDirectory }) => Promise.resolve(rewrite(outputDirectory)))
}
