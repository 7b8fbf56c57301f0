const vm = require('node:vm')
const { cases, each } = require('./lib/cases.cjs')

cases({
  'code in contexts': () =>
    each({
      runInThisContext: () => vm.runInThisContext('typeof require + typeof globalThis.process'),
      runInNewContext: () => vm.runInNewContext('a + 1', { a: 1 }),
      'what is there': () =>
        vm.runInNewContext(
          '[typeof console, typeof setTimeout, typeof process, typeof Date, typeof WebAssembly]',
        ),
      'kept between runs': () => {
        const context = vm.createContext({ count: 0 })
        vm.runInContext('count++; var own = 5', context)
        return [context.count, context.own, vm.isContext(context), vm.isContext({})]
      },
      'other classes': () => vm.runInNewContext('[]') instanceof Array,
      'an error': () => vm.runInNewContext('nothing'),
      'wrong code': () => vm.runInNewContext('a b', {}, 'own.js'),
      'a loop': () => vm.runInNewContext('for (;;);', {}, { timeout: 20 }),
      Script: () => new vm.Script('a * 2').runInNewContext({ a: 4 }),
      'cached code': () => new vm.Script('5').createCachedData().length > 0,
      compileFunction: () => vm.compileFunction('return a + 1', ['a'])(1),
      'time and chance': () =>
        vm.runInNewContext('[typeof Math.random(), Date.now() > 0, new Date(0).getTimezoneOffset()]'),
      'no context': () => vm.runInContext('1', {}),
      'dates of another context': () => vm.runInNewContext('new Date(0).toString()'),
      frozen: () => vm.runInNewContext('"use strict"; a = 1', Object.freeze({ a: 0 })),
    }),
})
