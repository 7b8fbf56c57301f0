const { Console } = require('node:console')
const { Writable } = require('node:stream')
const { cases, each, outcome } = require('./lib/cases.cjs')

cases({
  formats() {
    console.log(
      '%s %d %i %f %j %o %O %c%%',
      'text',
      '42.5',
      '42.5',
      '42.5',
      { a: 1 },
      [1],
      { b: { c: { d: {} } } },
      'css',
      'more',
    )
    console.log('%s', Symbol('s'), 5n, null, undefined, -0)
    console.log('100%', 5, '%s')
    console.log({
      a: 'text',
      b: [1, , 3],
      c: new Map([[{ k: 1 }, new Set([1])]]),
      d: () => {},
      e: class A {},
    })
    console.log(new Date(0), /x/g, new Error('no stack').message, Buffer.from('ab'), new Uint8Array(2))
    console.log([undefined, null, -0, 1e21, 123456789n], [['a', ['b', ['c', ['d']]]]])
  },
  levels() {
    console.info('info')
    console.debug('debug')
    console.group('group')
    console.log('inside\nof it')
    console.group()
    console.log('deeper')
    console.groupEnd()
    console.groupEnd()
    console.log('outside')
  },
  'tables and folders'() {
    console.table([
      { a: 1, b: 'x' },
      { a: 2, c: true },
    ])
    console.table(
      [
        [1, 2],
        [3, 4],
      ],
      ['1'],
    )
    console.table(5)
    console.dir({ a: { b: { c: { d: 1 } } } }, { depth: 0 })
  },
  counters() {
    console.count()
    console.count('x')
    console.count()
    console.countReset()
    console.count()
  },
  'a timer': () =>
    each({
      time: () => console.time('t'),
      timeLog: () => typeof console.timeLog,
    }),
  'a console of its own'() {
    const written = []
    const stream = new Writable({ write: (part, _, done) => (written.push(String(part)), done()) })
    const own = new Console({ stdout: stream, inspectOptions: { depth: 0 } })
    own.log('x', { a: { b: 1 } })
    own.error('to the same')
    own.assert(true, 'silent')
    own.assert(false, 'wrong: %s', 'this')
    console.log(written)
    console.log(outcome(() => new Console({})))
    console.log(own instanceof Console, console instanceof Console, console.Console === Console)
  },
  'functions without their console'() {
    const { log } = console
    log('still works')
    ;['a', 'b'].forEach(console.log)
  },
  'to standard error'() {
    console.error('an error', { a: 1 })
    console.warn('a warning')
    console.assert(false, 'an assertion')
    console.assert(false)
    console.trace === undefined || console.log('trace is there')
  },
})
