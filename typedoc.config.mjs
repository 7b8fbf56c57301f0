import { entries } from './scripts/entries.mjs'

/** The four main protocols, and the parts that their scenarios need. */
const PROTOCOLS = [
  ...['raft', 'paxos', 'two-phase-commit', 'circuit-breaker'],
  ...['atomic-commit', 'register', 'replicated-log', 'service', 'state-machines'],
].map((name) => `protocols/${name}/index.ts`)

// The API reference in docs/api/, from the comments of the sources: `npm run fix`.
export default {
  entryPoints: entries()
    .map(({ source }) => source)
    .filter((source) => /^(src|servers)\//.test(source) || PROTOCOLS.includes(source)),
  // tsconfig.json also has the tests and examples, whose packages would take half of the time to read.
  tsconfig: 'tsconfig.api.json',
  plugin: ['typedoc-plugin-markdown', './scripts/api-names.mjs', './scripts/api-pages.mjs'],
  out: 'docs/api',
  router: 'module',
  readme: 'none',
  name: 'API reference',
  excludeInternal: true,
  excludePrivate: true,
  excludeProtected: false,
  // Leaves out what types inherit from `Error` and other libraries.
  excludeExternals: true,
  groupOrder: [
    'Functions',
    'Variables',
    'Classes',
    'Interfaces',
    'Type Aliases',
    'Constructors',
    'Properties',
    '*',
    'References',
  ],
  disableSources: true,
  hideGenerator: true,
  // oxlint and tsc report mistakes in the sources.
  skipErrorChecking: true,
  logLevel: 'Error',
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCodeBlocks: true,
  // scripts/api-pages.mjs replaces these anchors with those of the headings.
  useHTMLAnchors: true,
  tableColumnSettings: { hideDefaults: true },
  classPropertiesFormat: 'table',
  parametersFormat: 'table',
  interfacePropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  enumMembersFormat: 'table',
}
