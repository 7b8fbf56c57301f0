import { builtinModules } from 'node:module'
import { defineConfig } from 'oxlint'

/** Rooms whose outcome the seed alone decides, and that also run in a browser. */
const deterministic = [
  'src/{engine,checks,runs,hosting/runs}/**/*.ts',
  'protocols/**/*.ts',
  'scenarios/**/*.ts',
]

/** Folders whose functions have at most 15 branches. Add new and moved code. */
const withFewBranches = [
  'src/hosting/{campaign,cluster,machine,programs,maelstrom,go,http2,sync}',
  'src/hosting/node/native/level',
  'src/tools/{campaign,files,load,real,system,test}',
  'src/services/{cli/init,init,races,requests}',
  'src/tools/report/{causes,figure}',
]

const clock = 'Virtual time comes from the environment or the world: nothing here reads the wall clock.'
const timer = 'Time passes only in the event queue: use a named timer or env.sleep.'
const stream = 'Draw from a named random stream derived from the seed.'
const host = 'This belongs to cli and the adapters: the rooms below run in a browser as well.'
const collected = 'When the collector runs is not decided by the seed.'
const forbiddenGlobals = {
  Date: clock,
  performance: clock,
  setTimeout: timer,
  setInterval: timer,
  setImmediate: timer,
  crypto: stream,
  process: host,
  Buffer: host,
  require: host,
  WeakRef: collected,
  FinalizationRegistry: collected,
  Intl: 'Its results depend on the locale and its version.',
}

/** Engines may round these differently; add, multiply, divide and Math.sqrt are exact everywhere. */
const inexact = [
  ...['acos', 'acosh', 'asin', 'asinh', 'atan', 'atan2', 'atanh', 'cbrt', 'cos', 'cosh', 'exp', 'expm1'],
  ...['log', 'log10', 'log1p', 'pow', 'sin', 'sinh', 'tan', 'tanh'],
]

/** @param {string[]} rules */
const errors = (rules) => Object.fromEntries(rules.map((rule) => [rule, /** @type {const} */ ('error')]))

export default defineConfig({
  ignorePatterns: [
    'dist/',
    '.dist-*/',
    'build/',
    'coverage/',
    'test/**/fixtures/',
    'test/hosting/node/like-node/programs/',
  ],
  plugins: ['typescript'],
  options: { typeAware: true },
  categories: { correctness: 'error' },
  rules: {
    ...errors([
      ...['eqeqeq', 'no-array-constructor', 'no-case-declarations', 'no-empty', 'no-fallthrough'],
      ...['no-prototype-builtins', 'no-regex-spaces', 'no-unexpected-multiline', 'no-useless-assignment'],
      ...['no-var', 'prefer-rest-params', 'prefer-spread', 'preserve-caught-error'],
      ...['typescript/ban-ts-comment', 'typescript/no-empty-object-type', 'typescript/no-misused-promises'],
      ...['typescript/no-namespace', 'typescript/no-require-imports', 'typescript/only-throw-error'],
      'typescript/no-unnecessary-type-constraint',
      ...['typescript/no-unsafe-argument', 'typescript/no-unsafe-assignment', 'typescript/no-unsafe-call'],
      ...['typescript/no-unsafe-enum-comparison', 'typescript/no-unsafe-function-type'],
      ...['typescript/no-unsafe-member-access', 'typescript/no-unsafe-return'],
      ...['typescript/prefer-promise-reject-errors', 'typescript/restrict-plus-operands'],
    ]),
    'prefer-const': ['error', { destructuring: 'all' }],
    // `for (;;)` and `while (true)` are loops that end inside.
    'no-constant-condition': ['error', { checkLoops: false }],
    'no-unused-vars': [
      'error',
      { argsIgnorePattern: '^_', varsIgnorePattern: '^_', caughtErrors: 'none', ignoreRestSiblings: true },
    ],
    'typescript/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
    'typescript/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
    // `any` is made `unknown` by saying so.
    'typescript/no-unnecessary-type-assertion': ['error', { typesToIgnore: ['unknown'] }],
    // tsc refuses it in classes; elsewhere a setter may be an arrow function.
    'no-setter-return': 'off',
    // `return void f()` leaves a function early; text is spread, and sorted, by its code points.
    'typescript/no-meaningless-void-operator': 'off',
    'typescript/no-misused-spread': 'off',
    'typescript/require-array-sort-compare': 'off',
  },
  overrides: [
    {
      files: ['src/**', 'servers/**', 'protocols/**', 'scenarios/**'],
      rules: { 'max-lines': ['error', { max: 350, skipBlankLines: true, skipComments: true }] },
    },
    {
      // Lists whose entries are read one at a time.
      files: ['protocols/*/{invariants,mutants,scenarios}.ts'],
      rules: { 'max-lines': ['error', { max: 400, skipBlankLines: true, skipComments: true }] },
    },
    {
      files: withFewBranches.map((folder) => `${folder}/**`),
      rules: { complexity: ['error', { max: 15 }] },
    },
    {
      files: deterministic,
      rules: {
        'no-console': 'error',
        'no-restricted-globals': [
          'error',
          ...Object.entries(forbiddenGlobals).map(([name, message]) => ({ name, message })),
        ],
        'no-restricted-properties': [
          'error',
          { object: 'Math', property: 'random', message: stream },
          ...inexact.map((property) => ({
            object: 'Math',
            property,
            message:
              'Engines may round it differently: take the function from @stdlib, or stay with + - * / sqrt.',
          })),
          ...['localeCompare', 'toLocaleString', 'toLocaleLowerCase', 'toLocaleUpperCase'].map(
            (property) => ({
              property,
              message: 'Its result depends on the locale: compare with < and >.',
            }),
          ),
          ...Object.entries(forbiddenGlobals).map(([property, message]) => ({
            object: 'globalThis',
            property,
            message,
          })),
        ],
        'no-restricted-imports': [
          'error',
          {
            paths: builtinModules.map((name) => ({ name, message: host })),
            patterns: [{ group: ['node:*'], message: host }],
          },
        ],
      },
    },
    {
      // Waits until every promise has come to rest; no time passes by it.
      files: ['src/engine/kernel/macrotask.ts'],
      rules: { 'no-restricted-globals': 'off', 'no-restricted-properties': 'off' },
    },
    {
      // `whole &&= …` reads a member, and a constructor may take what its class will need.
      files: ['src/tools/cli/run/journal.ts', 'src/hosting/machine/tcp/tcp.ts'],
      rules: { 'no-unused-private-class-members': 'off' },
    },
    {
      // Tests plant what must not type-check or be done, and read parsed output.
      files: ['test/**', '{servers,protocols,scenarios}/*/test/**'],
      rules: {
        'no-restricted-globals': 'off',
        'no-restricted-imports': 'off',
        'no-restricted-properties': [
          'error',
          ...['mock', 'doMock', 'resetModules'].map((property) => ({
            object: 'vi',
            property,
            message:
              'Test files share their modules, so this depends on their order. Pass the replacement as an argument.',
          })),
        ],
        'no-console': 'off',
        'max-lines': 'off',
        'typescript/no-unsafe-assignment': 'off',
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-call': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
        'typescript/unbound-method': 'off',
      },
    },
    {
      // JavaScript: typed in comments.
      files: ['**/*.{mjs,cjs,js}'],
      rules: { 'typescript/no-unsafe-assignment': 'off', 'typescript/no-require-imports': 'off' },
    },
    {
      // Written as students and teachers write them: messages and answers of any type.
      files: ['labs/**'],
      rules: {
        'typescript/explicit-function-return-type': 'off',
        'typescript/explicit-module-boundary-types': 'off',
        'typescript/no-empty-function': 'off',
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-assignment': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
        'typescript/no-unsafe-call': 'off',
      },
    },
    {
      // Programs that simulations start as they are: nobody has typed them.
      files: [
        'examples/**/*.{js,cjs}',
        'test/hosting/node/programs/**',
        'test/services/races/programs/**',
        'servers/*/test/{programs,probes}/**',
        'bench/{clients,clusters}/*.cjs',
        'bench/races/services/**/*.js',
      ],
      rules: {
        'typescript/no-misused-promises': 'off',
        'typescript/no-unsafe-argument': 'off',
        'typescript/no-unsafe-call': 'off',
        'typescript/no-unsafe-member-access': 'off',
        'typescript/no-unsafe-return': 'off',
      },
    },
  ],
})
