import { readdirSync, readFileSync } from 'node:fs'
import { snippets } from '../../test/snippets.js'
import { root } from '../entries.mjs'
import { type Example, examplesIn } from './examples.js'
import { nameOf } from './recorded-runs.js'

const folders = ['docs', 'bench/measured', 'servers', 'protocols', 'scenarios', 'examples']
const isDocument =
  /^(docs(\/(?!api\/)[^/]+)?|bench\/measured|protocols\/[^/]+)\/[^/]+\.md$|^(servers|protocols|scenarios|examples)(\/[^/]+)?\/README\.md$/

/** Returns the paths of the pages that the site contains besides the README and the API reference, relative to the root. */
export function documents(): string[] {
  const inFolders = folders.flatMap((folder) =>
    readdirSync(root + folder, { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  )
  return [
    'ARCHITECTURE.md',
    'CONTRIBUTING.md',
    'CHANGELOG.md',
    'SECURITY.md',
    'THIRD-PARTY-NOTICES.md',
    ...inFolders.filter((file) => isDocument.test(file)).sort(),
  ]
}

/** Matches a block of code, or code in a sentence, which may contain one line break. */
const code = /^```\w*\n([^]*?)^```$|`([^`\n]+(?:\n[^`\n]+)?)`/gm

/** Returns the examples of all pages and of the comments in the API reference, by their names. */
export function documentedExamples(): Map<string, Example> {
  const ofProtocols = readdirSync(`${root}docs/api`).filter((file) => file.startsWith('protocols-'))
  const inPages = ['README.md', ...documents(), ...ofProtocols.map((file) => `docs/api/${file}`)].flatMap(
    (file) =>
      [...readFileSync(root + file, 'utf8').matchAll(code)].map(
        ([, block, inline]) => block ?? inline.replace('\n', ' '),
      ),
  )
  const inComments = snippets().flatMap((snippet) =>
    snippet.file.startsWith('src/') ? [`${snippet.code}\n`] : [],
  )
  const programs = readdirSync(`${root}examples`).filter((file) => file.endsWith('.ts'))
  const found = [
    ...inPages,
    ...inComments,
    ...programs.map((file) => readFileSync(`${root}examples/${file}`, 'utf8')),
  ].flatMap(examplesIn)
  return new Map(found.map((example) => [nameOf(example), example]))
}
