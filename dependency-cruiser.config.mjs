// The import rules. `npm run arrows` enforces them.
import { bundledLibraries, optionalPeers } from './scripts/bundled.mjs'
import { entries, internalEntries, layers } from './scripts/entries.mjs'

/** The layers of `src/` that each layer may import. @type {Record<string, string[]>} */
const layersBelow = {
  engine: [],
  checks: ['engine'],
  runs: ['engine', 'checks'],
  stored: ['engine', 'checks', 'runs'],
  tools: ['engine', 'checks', 'runs'],
  hosting: ['engine', 'checks', 'runs', 'tools'],
  services: ['engine', 'checks', 'runs', 'tools', 'hosting'],
}

/**
 * The modules of each layer, and the modules that each may import. Those with `null` may import all that their layer may.
 *
 * @type {Record<string, Record<string, string[] | null>>}
 */
const modulesOf = {
  engine: {
    // Errors about invalid input.
    input: [],
    kernel: ['input'],
    network: ['input', 'kernel'],
    storage: ['kernel'],
    faults: ['input', 'kernel', 'network', 'storage'],
    // Observes the kernel: types only, see below.
    trace: ['input', 'kernel'],
  },
  checks: {
    history: ['input'],
    check: ['input', 'history', 'trace'],
  },
  runs: {
    // The description of a test: servers, clients, faults and checks.
    scenario: ['input', 'kernel', 'network', 'faults', 'history', 'check'],
    // One seed: its plan, its run, its result.
    run: ['input', 'kernel', 'network', 'storage', 'faults', 'trace', 'history', 'check', 'scenario'],
    // Keeps the values of secret variables out of output and stored files.
    secrets: ['input'],
    // Many seeds.
    search: [
      'input',
      'kernel',
      'network',
      'faults',
      'trace',
      'history',
      'check',
      'scenario',
      'run',
      'secrets',
      'explore',
    ],
    // Every state of a small model.
    explore: ['input', 'kernel', 'history', 'check'],
  },
  tools: {
    // This package's own files, the paths of this machine, and the compiler.
    system: ['input', 'kernel'],
    report: [
      'input',
      'kernel',
      'network',
      'faults',
      'trace',
      'history',
      'check',
      'scenario',
      'run',
      'search',
      'secrets',
    ],
    'fast-check': ['input', 'kernel', 'faults', 'scenario', 'run', 'search', 'secrets'],
    // Exercises for courses.
    lab: ['input', 'kernel', 'network', 'faults', 'check', 'scenario', 'run', 'search', 'secrets'],
    // Reads and writes the files of users.
    files: ['input', 'search', 'secrets', 'system', 'report'],
    // Loads the modules of users.
    load: ['input', 'scenario', 'run', 'system', 'report', 'files'],
    // Runs a campaign and gives its verdict. The command and the adapters display it.
    campaign: [
      ...['input', 'kernel', 'faults', 'trace', 'history', 'check', 'scenario', 'run', 'search'],
      ...['secrets', 'system', 'report', 'files', 'load'],
    ],
    test: [
      'input',
      'kernel',
      'scenario',
      'run',
      'search',
      'secrets',
      'system',
      'report',
      'files',
      'load',
      'campaign',
    ],
    vitest: ['input', 'scenario', 'run', 'secrets', 'files', 'load', 'campaign', 'test'],
    // A process on real sockets and files.
    real: ['input', 'kernel'],
    cli: null,
  },
  hosting: {
    // The bytes of HTTP/2 and gRPC.
    http2: ['trace'],
    // The parts that all programs share: files, sockets, timers, and the interface of a runtime.
    machine: ['input', 'kernel', 'check', 'secrets', 'system', 'hosting/runs'],
    // The two runtimes. Neither knows the other.
    node: ['input', 'kernel', 'trace', 'check', 'secrets', 'http2', 'machine', 'system', 'hosting/runs'],
    go: ['input', 'kernel', 'faults', 'check', 'machine', 'system'],
    // Programs as the servers and clients of a scenario.
    programs: [
      'input',
      'kernel',
      'faults',
      'history',
      'check',
      'scenario',
      'secrets',
      'machine',
      'node',
      'go',
      'system',
      'hosting/runs',
    ],
    // Members of clusters, their transport, storage and clients.
    cluster: [
      'input',
      'kernel',
      'check',
      'scenario',
      'secrets',
      'machine',
      'node',
      'go',
      'programs',
      'system',
    ],
    // Programs that speak Maelstrom's protocol, and its workloads.
    maelstrom: [
      'input',
      'kernel',
      'network',
      'faults',
      'history',
      'check',
      'scenario',
      'machine',
      'programs',
      'go',
      'system',
      'hosting/runs',
    ],
    // Devices of sync engines, and their checks.
    sync: [
      'input',
      'kernel',
      'network',
      'faults',
      'trace',
      'check',
      'scenario',
      'machine',
      'node',
      'programs',
      'system',
      'hosting/report',
    ],
    // The interface on which servers are built.
    server: ['input', 'kernel', 'trace', 'history', 'check', 'scenario', 'machine', 'node', 'system'],
    // The parts of runs, reports and campaigns that serve only programs. `plug-in.ts` gives them to the core.
    'hosting/runs': [
      'input',
      'kernel',
      'network',
      'storage',
      'faults',
      'trace',
      'history',
      'check',
      'scenario',
      'run',
    ],
    'hosting/report': ['input', 'trace', 'check', 'run', 'secrets', 'report', 'server'],
    'hosting/campaign': [
      ...['kernel', 'faults', 'trace', 'history', 'check', 'search', 'system', 'report', 'campaign'],
      ...['hosting/runs', 'hosting/report'],
    ],
  },
  services: {
    'services/cli': null,
    // Reads OpenAPI documents, Postman collections and .http files, and makes requests from them.
    requests: ['input', 'server'],
    // Reads a project, and writes a scenario for it.
    init: ['input', 'check', 'secrets', 'requests', 'hosting/runs'],
    // Finds races in services without a check.
    races: [
      'input',
      'kernel',
      'network',
      'trace',
      'check',
      'scenario',
      'run',
      'search',
      'secrets',
      'machine',
      'programs',
      'node',
      'server',
      'report',
      'files',
      'requests',
      'system',
      'hosting/runs',
    ],
  },
}
const modules = Object.entries(modulesOf).flatMap(([layer, own]) =>
  Object.entries(own).map(([name, mayImport]) => ({
    name,
    mayImport,
    folder: `^src/${layer}/${name.split('/').at(-1)}/`,
  })),
)
/** The readers of data that earlier releases have stored. Only these loaders may import them. */
const stored = '^src/stored/'
const loaders = [
  // Failures, plans and names of strategies.
  '^src/runs/search/(failure|replay|shrink/shrink)\\.ts$',
  '^src/runs/run/(run|live/create-sim|strategies/named)\\.ts$',
  // References to secrets.
  '^src/runs/secrets/references\\.ts$',
  // Journals, links, and what real nodes read.
  '^src/tools/(cli/run/journal|report/picture/link|real/(journal-format|frames|start-node))\\.ts$',
]
/** The files that compare a violation with accepted lines, and so may import `src/stored/accepted/`. */
const matchers = [
  '^src/runs/run/(baselines|monitors)\\.ts$',
  '^src/tools/(campaign/(acceptance-rules|known-failures)|files/accepted-lines)\\.ts$',
  '^src/hosting/campaign/findings/(causes-in|causes-of-run|findings)\\.ts$',
]
const plugIn = '^src/hosting/plug-in\\.ts$'
/** Code that runs in a browser and gives the same result on every machine. */
const pure = '^(src/(engine|checks|runs|stored|hosting/runs|tools/(lab|fast-check))|protocols|scenarios)/'

const project = '^(src|servers|protocols|scenarios|studio|test|bench|scripts)/'
/** Tests stand beside what they test, and import what they need. */
const tests = '^(servers|protocols|scenarios)/[^/]+/test/'
/** Code that is written like the code of a user. The group is the folder that it may import by paths. */
const likeUsers = '^((?:servers|protocols)/[^/]+|scenarios)/'
/** Parts that several servers or several families of scenarios use, and the lists of all families. */
const shared = [
  '^servers/common/',
  '^protocols/common/',
  // Ready factories report invalid input like the core, and state their requirements to it.
  '^src/engine/input/',
  '^src/runs/scenario/factory-traits\\.ts$',
  '^src/runs/secrets/warn\\.ts$',
  // Checks read the traits of faults.
  '^src/engine/faults/fault\\.ts$',
]
/** @param {{ source: string }[]} files */
const toPatterns = (files) => files.map(({ source }) => `^${source.replace('.', '\\.')}$`)
/** The entries, and the files from which one bundle imports the internals of another. */
const publicSources = toPatterns([...entries(), ...internalEntries()])
/** The files that a module may import besides other modules. `init` runs scenarios and loads servers as a user would. @type {Record<string, string[]>} */
const alsoImported = {
  init: [...publicSources, '^servers/by-word\\.ts$'],
  load: [...publicSources, '^scenarios/by-name\\.ts$'],
  check: ['^src/engine/kernel/(error-message|hash|member-state)\\.ts$'],
  // A live simulation restores `external` objects before it repeats its moves.
  run: ['^src/runs/search/reflection/external-objects\\.ts$'],
  campaign: publicSources,
  cluster: [plugIn, '^src/index\\.ts$'],
  // Code that a member loads may import seedbed, and gets the test's copy.
  node: ['^src/index\\.ts$'],
  'hosting/campaign': [
    ...publicSources,
    '^src/runs/run/(run-record|liveness-hints|failure-id|late-findings)\\.ts$',
  ],
  'fast-check': ['^src/tools/report/text/safe-text\\.ts$'],
  machine: ['^src/runs/run/error-exits\\.ts$'],
  ...Object.fromEntries(['programs', 'maelstrom', 'sync', 'server', 'races'].map((name) => [name, [plugIn]])),
  // A test does the work of `replay` and `shrink` if the command has started its runner.
  test: [...publicSources, '^src/tools/cli/runner/answer-request\\.ts$'],
  vitest: [...publicSources, '^src/checks/check/linearizability/(search-limit|strict)\\.ts$'],
}

/** @type {import('dependency-cruiser').IForbiddenRuleType[]} */
const forbidden = [
  ...layers.map((layer) => ({
    name: `${layer}-layer`,
    comment: `${layer} imports ${layersBelow[layer].join(', ') || 'no other layer'}`,
    severity: /** @type {const} */ ('error'),
    from: { path: `^src/${layer}/` },
    to: { path: '^src/[^/]+/', pathNot: `^src/(${[layer, 'stored', ...layersBelow[layer]].join('|')})/` },
  })),
  ...modules.flatMap(({ name, folder, mayImport }) =>
    mayImport === null
      ? []
      : {
          name: `${name}-arrows`,
          comment: `${name} imports ${mayImport.join(', ') || 'no other module'}`,
          severity: /** @type {const} */ ('error'),
          from: { path: folder },
          to: {
            path: project,
            pathNot: [
              folder,
              stored,
              ...modules.filter((one) => mayImport.includes(one.name)).map((one) => one.folder),
              ...(alsoImported[name] ?? []),
            ],
          },
        },
  ),
  ...[
    { importers: loaders, to: { path: stored, pathNot: `${stored}accepted/` } },
    { importers: matchers, to: { path: `${stored}accepted/` } },
  ].map(({ importers, to }) => ({
    name: 'stored-by-loaders',
    comment: 'only a loader imports src/stored/; all other code sees the current format',
    severity: /** @type {const} */ ('error'),
    from: { path: '^(src|servers|protocols|scenarios|studio)/', pathNot: [stored, tests, ...importers] },
    to,
  })),
  ...['services/init', 'services/requests', 'runs/search/probes'].map((folder) => ({
    name: `${folder.split('/').at(-1)}-by-index`,
    comment: `other folders import src/${folder}/ through its index.ts`,
    severity: /** @type {const} */ ('error'),
    from: { path: '^src/', pathNot: `^src/${folder}/` },
    to: { path: `^src/${folder}/`, pathNot: `^src/${folder}/index\\.ts$` },
  })),
  {
    name: 'core-knows-no-services',
    comment:
      'services plug in through src/runs/run/hosting.ts, and add commands through src/tools/cli/extension.ts',
    severity: 'error',
    from: {
      path: '^(src|protocols|scenarios|studio|labs|test/(engine|checks|runs|tools))/',
      pathNot: '^src/(hosting|services)/',
    },
    to: { path: '^(src/hosting|src/services|servers|test/hosting|test/services)/' },
  },
  {
    name: 'trace-kernel-types-only',
    comment: 'trace observes: it takes types from the kernel, and values only from its vocabulary',
    severity: 'error',
    from: { path: '^src/engine/trace/' },
    to: {
      path: '^src/engine/kernel/',
      pathNot: '^src/engine/kernel/(embedding|observer|hash|label|member-state|shown-as|time)\\.ts$',
      dependencyTypesNot: ['type-only'],
    },
  },
  {
    name: 'unknown-module',
    comment: 'a new folder in src/ states its imports in dependency-cruiser.config.mjs',
    severity: 'error',
    from: {
      path: '^src/[^/]+/',
      pathNot: [
        '^src/hosting/node-(entry|internal)\\.ts$',
        plugIn,
        stored,
        ...modules.map(({ folder }) => folder),
      ],
    },
    to: {},
  },
  {
    name: 'src-knows-no-protocols',
    comment: 'src/ imports no protocol, test, benchmark or build script',
    severity: 'error',
    from: { path: '^src/' },
    to: { path: '^(protocols|test|bench|scripts|studio)/' },
  },
  {
    name: 'tools-load-by-name',
    comment: 'the command and the test adapters load ready-made servers and scenarios by their names',
    severity: 'error',
    from: { path: '^src/' },
    to: {
      path: '^(servers|scenarios)/',
      pathNot: ['^scenarios/by-name\\.ts$', '^servers/by-word\\.ts$', ...publicSources],
    },
  },
  {
    name: 'studio-arrows',
    comment: 'the studio uses public entries, the parts of reports, and the list of scenarios',
    severity: 'error',
    // The live view records each event of a run, and needs the parts of the simulator for that.
    from: { path: '^studio/', pathNot: '^studio/(test|engine/live)/' },
    to: {
      path: project,
      pathNot: [
        ...[
          '^studio/',
          '^src/tools/report/',
          '^src/tools/lab/(page-data|steps|advice|solution-module|newer-built-ins|instrument|unclosed|method-line)\\.ts$',
          '^src/engine/input/decode-text\\.ts$',
          '^src/engine/trace/view\\.ts$',
          '^src/runs/search/failure\\.ts$',
          // A changed run is described, and compared with its original, as in a replay.
          '^src/engine/faults/(describe-fault|kinds/links)\\.ts$',
          '^src/runs/search/(idle-checks|shrink/same-violation)\\.ts$',
          '^scenarios/(by-name\\.ts|names\\.json)$',
        ],
        ...publicSources,
      ],
    },
  },
  {
    name: 'no-node-built-ins',
    comment: 'files, workers and terminals belong to cli and the adapters',
    severity: 'error',
    from: { path: pure, pathNot: tests },
    to: { dependencyTypes: ['core'] },
  },
  ...[
    { from: '^(servers/[^/]+)/', own: '^$1/' },
    { from: '^(protocols|scenarios)/', own: '^(protocols|scenarios)/' },
  ].map(({ from, own }) => ({
    name: 'public-entries-only',
    comment: 'a file of another bundle would exist twice: import its value from an entry or an internal.ts',
    severity: /** @type {const} */ ('error'),
    from: { path: from, pathNot: tests },
    to: {
      path: project,
      pathNot: [own, ...shared, ...publicSources],
      dependencyTypesNot: /** @type {['type-only']} */ (['type-only']),
    },
  })),
  {
    name: 'public-entries-by-name',
    comment: "servers, protocols and scenarios import an entry as 'seedbed/…', as a user's code would",
    severity: 'error',
    from: { path: likeUsers, pathNot: tests },
    to: {
      path: toPatterns(entries()),
      pathNot: ['^$1/', ...shared],
      dependencyTypesNot: ['aliased-tsconfig-paths'],
    },
  },
  {
    name: 'protocols-know-no-scenarios',
    severity: 'error',
    from: { path: '^(servers|protocols)/', pathNot: tests },
    to: { path: '^scenarios/' },
  },
  {
    name: 'no-cycles',
    comment: 'two files that need each other, if only for a type, are one file, or three',
    severity: 'error',
    from: { path: project },
    to: { circular: true },
  },
  {
    name: 'declared-packages-only',
    comment: 'what is published imports what package.json lists as a dependency or a peer, or is bundled',
    severity: 'error',
    from: { path: '^(src|servers|protocols|scenarios)/', pathNot: tests },
    to: {
      dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
      dependencyTypesNot: ['type-only'],
      pathNot: [...bundledLibraries, ...optionalPeers].map((name) => `node_modules/${name}/`),
    },
  },
  {
    name: 'not-found',
    severity: 'error',
    from: { path: project },
    // scripts/studio.mjs writes the modules whose names begin with `studio:`. The packages for SQLite are no dependencies, because they need a compiler.
    to: { couldNotResolve: true, pathNot: '^studio:|^(better-)?sqlite3$' },
  },
]

/** @type {import('dependency-cruiser').IConfiguration} */
export default {
  forbidden,
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: {
      path: [
        '^(dist|\\.dist-[^/]+|build|coverage)/',
        '^test/hosting/node/like-node/programs/',
        '^test/hosting/cluster/fixtures/modules/requires',
        '^bench/clients/.*cjs$',
        '^bench/races/services/.*[.]js$',
      ],
    },
    skipAnalysisNotInRules: true,
    // Type imports are arrows too.
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      // By default, the resolver forgets all files after four seconds.
      cachedInputFileSystem: { cacheDuration: 1_800_000 },
      exportsFields: ['exports'],
      conditionNames: ['import', 'require', 'node', 'default', 'types'],
      mainFields: ['module', 'main', 'types', 'typings'],
    },
  },
}
