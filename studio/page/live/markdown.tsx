import { Marked } from 'marked'
import type { JSX } from 'preact'
import { escape } from '../../../src/tools/report/html/escape.js'

/** HTML stays text. The page has no other files, so only links to the web remain links. */
const marked = new Marked({
  renderer: {
    html: ({ text }) => escape(text),
    image: ({ text }) => escape(text),
    link({ href, tokens }) {
      const text = this.parser.parseInline(tokens)
      return /^https?:\/\//.test(href)
        ? `<a href="${escape(href)}" target="_blank" rel="noreferrer">${text}</a>`
        : text
    },
  },
})

export function Markdown({ text }: { readonly text: string }): JSX.Element {
  // Code and tables may scroll, so the keyboard must reach them.
  const html = marked.parse(text, { async: false }).replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">')
  return <div class="text" dangerouslySetInnerHTML={{ __html: html }} />
}
