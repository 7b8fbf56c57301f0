const util = require('node:util')
const { cases, described, each, outcome, wait } = require('./lib/cases.cjs')

cases({
  async 'promises from callbacks'() {
    const call = (value, told) => process.nextTick(told, value instanceof Error ? value : null, value)
    await each({
      value: () => util.promisify(call)(1),
      error: () => util.promisify(call)(new Error('x')),
      'no function': () => util.promisify(5),
      'of fs.readFile': () => util.promisify(require('node:fs').readFile)('/nowhere'),
    })
    util.callbackify(async () => 5)((error, value) => console.log(error, value))
    util.callbackify(async () => Promise.reject(null))((error) => console.log(described(error), error.reason))
    await wait(1)
  },
  shown: () =>
    each({
      depth: () => util.inspect({ a: { b: { c: { d: 1 } } } }),
      sorted: () => util.inspect({ b: 1, a: 2 }, { sorted: true }),
      colors: () => JSON.stringify(util.inspect([1, 'a'], { colors: true })),
      proxy: () => util.inspect(new Proxy({ a: 1 }, {}), { showProxy: true }),
      long: () => util.inspect('x'.repeat(20_000)).length,
      many: () =>
        util
          .inspect(Array.from({ length: 200 }, (_, i) => i))
          .split('\n')
          .at(-2)
          .trim(),
      custom: () => util.inspect({ [util.inspect.custom]: (depth) => `custom ${depth}` }),
      promise: () => util.inspect(Promise.resolve(5)),
      pending: () => util.inspect(new Promise(() => {})),
      weak: () => util.inspect(new WeakRef({ a: 1 })),
      'a class': () => util.inspect(new (class Shop extends Map {})()),
      date: () => util.inspect([new Date(0), new Date(NaN)]),
      'an error': () => util.inspect(Object.assign(new Error('x'), { stack: 'Error: x\n    at y', code: 5 })),
      'errors in errors': () =>
        util.inspect(Object.assign(new AggregateError([], 'all'), { stack: 'stack' })),
      'global functions': () =>
        [setTimeout, fetch, Date, Math.random, Buffer].map(({ name, length }) => [name, length]),
    }),
  compared: () =>
    each({
      deep: () => util.isDeepStrictEqual({ a: [1, new Set([1])] }, { a: [1, new Set([1])] }),
      'minus zero': () => util.isDeepStrictEqual(0, -0),
    }),
  texts: () =>
    each({
      format: () => util.format('%s %d %j', 'a', 1, {}),
      stripVTControlCharacters: () => util.stripVTControlCharacters('\x1b[31mred\x1b[0m'),
      styleText: () => JSON.stringify(util.styleText('red', 'x')),
      toUSVString: () => util.toUSVString('a\ud800'),
      parseArgs: () =>
        util.parseArgs({
          args: ['-v', '--port=5', 'x'],
          options: { v: { type: 'boolean', short: 'v' }, port: { type: 'string' } },
          allowPositionals: true,
        }),
      'parseArgs, unknown': () => util.parseArgs({ args: ['--no'] }),
      'system error': () => util.getSystemErrorName(-2),
      TextDecoder: () => new util.TextDecoder('latin1').decode(new Uint8Array([233])),
      MIMEType: () => String(new util.MIMEType('text/html; charset=utf-8')),
    }),
  proxies: () =>
    console.log([setTimeout, Date, fetch, process.env, Math.random].map((each) => util.types.isProxy(each))),
  kinds: () =>
    each({
      isDate: () => util.types.isDate(new Date()),
      isPromise: () => util.types.isPromise(wait(0)),
      isAsyncFunction: () => util.types.isAsyncFunction(async () => {}),
      'util.types': () => util.types === require('node:util/types'),
    }),
  async 'deprecated functions'() {
    const old = util.deprecate(() => 5, 'old() is old', 'OWN0001')
    const seen = new Promise((resolve) => process.once('warning', resolve))
    console.log(old(), old(), described(await Promise.race([seen, wait(10)])))
  },
  'inherits and debuglog'() {
    function Own() {}
    util.inherits(Own, Map)
    console.log(Own.super_ === Map, util.debuglog('nothing').enabled)
    console.log(outcome(() => util.inherits(Own)))
  },
  aborted: async () =>
    console.log(await Promise.race([util.aborted(AbortSignal.abort(), {}), wait(5).then(() => 'late')])),
})
