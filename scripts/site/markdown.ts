import { toHash } from '../../src/tools/report/picture/link.js'
import { documentedExamples } from './documents.js'
import { type Example, examplesIn } from './examples.js'
import { nameOf, type RecordedRun, recordedRuns, subjectOf } from './recorded-runs.js'

interface Token {
  readonly type: string
  content: string
  /** The language of a block of code. */
  info?: string
  children: Token[] | null
}

interface State {
  tokens: Token[]
  readonly Token: new (type: string, tag: string, nesting: number) => Token
}

/** The part of markdown-it that this file uses. */
interface Parser {
  readonly core: { readonly ruler: { push(name: string, rule: (state: State) => void): void } }
}

/** A run in the studio. */
interface Link {
  readonly address: string
  readonly outcome: string
}

/** The beginning of an address from the root of the site. The theme replaces it on each page. */
export const SITE = 'site:'

export const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('"', '&quot;')

const anchor = ({ address, outcome }: Link, text: string): string =>
  `<a class="try-it" href="${address}" title="Run it in the browser: it ${escaped(outcome)}">${escaped(text)}</a>`

/** Returns the links to the recorded runs, by the names of their examples. */
async function linksToStudio(): Promise<Map<string, Link>> {
  const runs = recordedRuns()
  const links = new Map<string, Link>()
  for (const [name, example] of documentedExamples()) {
    const run: RecordedRun | undefined = example.isTested
      ? { verdict: 'pass', seed: example.from }
      : runs[name]
    if (run === undefined) continue
    const { verdict, check, digest } = run
    const hash = await toHash({ ...(digest && { digest }), subject: subjectOf(example, run), changes: [] })
    const outcome = { pass: 'passes', fail: `fails: ${check}`, undecided: 'is undecided' }[verdict]
    links.set(name, { address: `${SITE}studio/index.html#${hash}`, outcome })
  }
  return links
}

/** Returns a plugin of markdown-it that adds a link to the studio after each example that it can run. */
export async function studioLinks(): Promise<(parser: unknown) => void> {
  const links = await linksToStudio()
  const linkOf = (example: Example): Link => {
    const link = links.get(nameOf(example))
    if (link === undefined) throw new Error(`"${nameOf(example)}" has no recorded run: see test/README.md`)
    return link
  }
  const afterBlock = (examples: readonly Example[]): string => {
    const runs = examples.map((example) => {
      const link = linkOf(example)
      return `<span>${anchor(link, example.variant ?? example.label)} ${escaped(link.outcome)}</span>`
    })
    return `<p class="try-it-block">Run in the browser: ${[...new Set(runs)].join(' ')}</p>\n`
  }
  const inSentence = (examples: readonly Example[]): string =>
    examples.map((example) => ` ${anchor(linkOf(example), example.variant ?? 'run')}`).join('')

  return (parser) =>
    (parser as Parser).core.ruler.push('studio-links', (state) => {
      const html = (type: string, content: string): Token =>
        Object.assign(new state.Token(type, '', 0), { content })
      const withLinks = (tokens: readonly Token[]): Token[] => {
        let isLink = false
        return tokens.flatMap((token) => {
          if (/^link_/.test(token.type)) isLink = token.type === 'link_open'
          const examples = token.type === 'code_inline' && !isLink ? examplesIn(token.content) : []
          return examples.length === 0 ? [token] : [token, html('html_inline', inSentence(examples))]
        })
      }
      state.tokens = state.tokens.flatMap((token, i) => {
        if (token.type === 'inline' && state.tokens[i - 1].type !== 'heading_open')
          token.children = withLinks(token.children!)
        // TypeDoc would highlight the output of commands as TypeScript.
        if (token.type === 'fence') token.info ||= 'text'
        const examples = token.type === 'fence' ? examplesIn(token.content) : []
        return examples.length === 0 ? [token] : [token, html('html_block', afterBlock(examples))]
      })
    })
}

/** Gives headings with code the anchors that they have on GitHub. TypeDoc omits the code. */
export function codeInHeadings(parser: unknown): void {
  ;(parser as Parser).core.ruler.push('code-in-headings', ({ tokens }) => {
    for (const [i, { type }] of tokens.entries())
      for (const part of (type === 'heading_open' && tokens[i + 1].children) || [])
        if (part.type === 'code_inline')
          part.children = [{ type: 'text', content: part.content, children: null }]
  })
}
