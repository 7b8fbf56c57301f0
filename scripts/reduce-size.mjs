import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { decode, encode } from '@jridgewell/sourcemap-codec'
import { parse, tokTypes } from 'acorn'
import { transform } from 'esbuild'

/**
 * Returns mappings that give the same source line for every position, without the columns within that line. They have a third of the size.
 *
 * @param {string} mappings
 */
function linesOnly(mappings) {
  const lines = decode(mappings).map((segments) =>
    segments.filter(
      ([, source, line], i) => i === 0 || source !== segments[i - 1][1] || line !== segments[i - 1][2],
    ),
  )
  return encode(lines)
}

/** @param {string} text */
function reducedMap(text) {
  /** @type {{ mappings: string }} */
  const map = JSON.parse(text)
  return JSON.stringify({ ...map, mappings: linesOnly(map.mappings) })
}

/**
 * Removes comments and indentation. Lines stay short, because Node prints the line of an uncaught error.
 * The option of tsup for this comes too early: its conversion to CommonJS garbles code without spaces.
 *
 * @param {string} text
 */
const reducedCode = async (text) => (await transform(text, { minifyWhitespace: true, lineLimit: 160 })).code

/**
 * Removes the comments of documentation, which the declarations have too. Every line keeps its number, so source maps stay true.
 *
 * @param {string} text
 */
function withoutDocumentation(text) {
  /** @type {import('acorn').Comment[]} */
  const comments = []
  parse(text, { ecmaVersion: 'latest', sourceType: 'module', onComment: comments })
  let reduced = ''
  let copied = 0
  for (const { type, value, start, end } of comments) {
    const isDocumentation = type === 'Block' && value.startsWith('*') && !/@license|@preserve/.test(value)
    if (!isDocumentation || text[end] !== '\n') continue
    reduced += text.slice(copied, start).replace(/(?<! ) +$/, '') + value.replaceAll(/[^\n]/g, '')
    copied = end
  }
  return reduced + text.slice(copied)
}

/**
 * Indents with tabs. The lines of template literals stay as they are.
 *
 * @param {string} text
 */
function withTabs(text) {
  /** @type {import('acorn').Token[]} */
  const tokens = []
  parse(text, { ecmaVersion: 'latest', sourceType: 'module', onToken: tokens })
  const starts = new Set(
    tokens
      .filter(({ type }) => type === tokTypes.template)
      .flatMap(({ start, end }) =>
        Array.from(text.slice(start, end).matchAll(/\n/g), ({ index }) => start + index),
      ),
  )
  return text.replaceAll(/\n(?: {2})+/g, (found, /** @type {number} */ at) =>
    starts.has(at) ? found : `\n${'\t'.repeat(found.length >> 1)}`,
  )
}

/** Source maps name columns, so their files keep their indentation. @param {string} text */
const readable = (text) =>
  text.includes('\n//# sourceMappingURL=') ? withoutDocumentation(text) : withTabs(withoutDocumentation(text))

/** Reduces the files of a build. The ES modules of the library stay readable, for debuggers. @param {string} folder */
export async function reduceSize(folder) {
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(map|c?js)$/.test(name)) continue
    const text = readFileSync(`${folder}/${name}`, 'utf8')
    const isCompact = name.endsWith('.cjs') || /^cli[\\/]/.test(name)
    const reduce = name.endsWith('.map') ? reducedMap : isCompact ? reducedCode : readable
    writeFileSync(`${folder}/${name}`, await reduce(text))
  }
}
