// Writes the documentation site to build/site/: `npm run site`.
import { Application, TSConfigReader } from 'typedoc'
import api from '../../typedoc.config.mjs'
import { load as nameModules } from '../api-names.mjs'
import { root } from '../entries.mjs'
import { writeStudioFile, writeStudioFolder } from '../studio.mjs'
import { brokenLinks } from './broken-links.js'
import { documents } from './documents.js'
import { codeInHeadings, SITE, studioLinks } from './markdown.js'
import { siteTheme } from './theme.js'

const folder = `${root}build/site`
const { entryPoints, tsconfig, excludeInternal, excludePrivate, disableSources, skipErrorChecking } = api
const addLinks = await studioLinks()
const app = await Application.bootstrap(
  {
    ...{ entryPoints, tsconfig, excludeInternal, excludePrivate, disableSources, skipErrorChecking },
    name: 'seedbed',
    readme: 'README.md',
    projectDocuments: ['docs/api/README.md', ...documents()],
    theme: 'site',
    router: 'site',
    customCss: 'scripts/site/site.css',
    headings: { readme: false, document: false },
    searchInDocuments: true,
    hideGenerator: true,
    navigationLinks: { Studio: `${SITE}studio/index.html` },
    highlightLanguages: [
      ...['typescript', 'javascript', 'json', 'jsonc', 'sh', 'shellscript'],
      ...['sql', 'yaml', 'html', 'console', 'toml', 'diff'],
    ],
    markdownItLoader: (parser: unknown) => {
      codeInHeadings(parser)
      addLinks(parser)
    },
    logLevel: 'Error',
  },
  [new TSConfigReader()],
)
nameModules(app)
siteTheme(app)
const project = await app.convert()
if (project === undefined) process.exit(1)
await app.generateDocs(project, folder)
if (app.logger.hasErrors()) process.exit(1)
await writeStudioFolder(`${folder}/studio`)
// Only the studio in one file can save itself as an offline page.
await writeStudioFile(`${folder}/studio/studio.html`)
const broken = brokenLinks(folder)
if (broken.length > 0) {
  console.error(`These links lead nowhere:\n  ${broken.join('\n  ')}`)
  process.exit(1)
}
console.log('build/site/index.html')
