const Module = require('node:module')
const path = require('node:path')
const { cases, described, each, outcome } = require('./lib/cases.cjs')

cases({
  'what a module knows': () =>
    each({
      names: () => [path.basename(__filename), path.basename(__dirname)],
      module: () => [
        module.id,
        module.loaded,
        module.parent,
        module.children.length > 0,
        module.filename === __filename,
        module.paths.length > 0,
      ],
      'module.constructor': () => [module.constructor === Module, module instanceof Module],
      main: () => [require.main === module, require.main?.filename === __filename],
      this: () => this === exports,
      exports: () => exports === module.exports,
      cache: () => [
        Object.keys(require.cache).includes(__filename),
        require.cache[__filename] === module,
        require.cache === Module._cache,
      ],
      extensions: () => Object.keys(require.extensions),
      'module.require': () => module.require('node:path') === path,
    }),
  'modules that are not there': () =>
    each({
      'a file': () => require('./nothing'),
      'a package': () => require('nothing-of-that-name'),
      'a module of Node': () => require('node:nothing'),
      resolve: () => require.resolve('./nothing'),
      'no text': () => require(5),
      'empty text': () => require(''),
      'import of a file': () => import('./nothing.mjs'),
      'import of a package': () => import('nothing-of-that-name'),
      'import of a module of Node': () => import('node:nothing'),
      'a folder by import': () => import('./lib'),
    }),
  'modules that fail': () =>
    each({
      throws: () => require('./lib/throws.cjs'),
      'throws again': () => require('./lib/throws.cjs'),
      'wrong code': () => require('./lib/wrong.cjs'),
      'wrong JSON': () => require('./lib/wrong.json'),
      'import that throws': () => import('./lib/throws.cjs'),
    }),
  'loaded once, and again'() {
    const first = require('./lib/counts.cjs')
    console.log(first === require('./lib/counts.cjs'), first.count)
    delete require.cache[require.resolve('./lib/counts.cjs')]
    console.log(first === require('./lib/counts.cjs'), require('./lib/counts.cjs').count)
    require.cache[require.resolve('./lib/counts.cjs')].exports = 'replaced'
    console.log(require('./lib/counts.cjs'))
  },
  circles() {
    console.log(require('./lib/circle-a.cjs'))
  },
  'JSON and text'() {
    console.log(require('./lib/data.json'), require('./lib/data.json') === require('./lib/data'))
  },
  'node:module': () =>
    each({
      createRequire: () => Module.createRequire(__filename)('./lib/data.json').a,
      'createRequire of a URL': () =>
        Module.createRequire(require('node:url').pathToFileURL(__filename))('./lib/data.json').a,
      'createRequire, wrong': () => Module.createRequire('x'),
      builtinModules: () => Module.builtinModules.includes('fs'),
      isBuiltin: () => [Module.isBuiltin('node:fs'), Module.isBuiltin('x')],
      wrap: () => Module.wrap('5'),
      _resolveFilename: () => path.basename(Module._resolveFilename('./lib/data.json', module)),
      'a loader replaced': () => {
        const load = Module._load
        Module._load = (request, ...rest) =>
          request === 'virtual' ? 'virtual module' : load(request, ...rest)
        try {
          return require('virtual')
        } finally {
          Module._load = load
        }
      },
      'a name replaced': () => {
        const find = Module._resolveFilename
        Module._resolveFilename = (request, ...rest) =>
          find.call(Module, request === 'other-data' ? require.resolve('./lib/data.json') : request, ...rest)
        try {
          return require('other-data')
        } finally {
          Module._resolveFilename = find
        }
      },
      'an extension of its own': () => {
        require.extensions['.txt'] = (module, file) =>
          (module.exports = require('node:fs').readFileSync(file, 'utf8').trim())
        try {
          return require('./lib/text.txt')
        } finally {
          delete require.extensions['.txt']
        }
      },
    }),
  'import of CommonJS': async () => {
    const { default: all, 'module.exports': _all, ...names } = await import('./lib/named.cjs')
    console.log(all, names)
    console.log(
      Object.prototype.toString.call(await import('node:fs')),
      (await import('node:path')).default === path,
    )
    console.log(described(await import('./lib/wrong.mjs').catch((error) => error)))
  },
  'require of an ES module': async () => {
    const result = await outcome(() => require('./lib/values.mjs'))
    console.log(
      typeof result === 'object'
        ? Object.keys(result).filter((name) => name !== '__esModule')
        : String(result).slice(0, 22),
    )
  },
})
