const assert = require('node:assert')
const { cases, each } = require('./lib/cases.cjs')

cases({
  assertions: () =>
    each({
      ok: () => assert(true),
      'not ok': () => assert(false, 'with a message'),
      'without a message': () => assert.ok(0),
      equal: () => assert.equal(1, '1'),
      strictEqual: () => assert.strictEqual(1, 2),
      deepStrictEqual: () => assert.deepStrictEqual({ a: 1, b: [1] }, { a: 1, b: [2] }),
      'of classes': () => assert.deepStrictEqual(new Map([[1, 2]]), new Map([[1, 2]])),
      throws: () => assert.throws(() => JSON.parse('{'), SyntaxError),
      'throws nothing': () => assert.throws(() => 5),
      rejects: () => assert.rejects(Promise.reject(new Error('x')), /x/),
      'rejects nothing': () => assert.rejects(Promise.resolve(1)),
      match: () => assert.match('abc', /x/),
      ifError: () => assert.ifError(new Error('x')),
      fail: () => assert.fail(),
      strict: () => assert.strict.equal(1, '1'),
      'two modules': () => require('node:assert/strict') === assert.strict,
    }),
})
