const dns = require('node:dns')
const { cases, each } = require('./lib/cases.cjs')
const { promisify } = require('node:util')

cases({
  'addresses and names': () =>
    each({
      'an address': () => dns.promises.lookup('127.0.0.1'),
      'an address of version 6': () => dns.promises.lookup('::1'),
      'all of an address': () => dns.promises.lookup('127.0.0.1', { all: true }),
      localhost: () => dns.promises.lookup('localhost', 4),
      promisified: () => promisify(dns.lookup)('localhost', { family: 4 }),
      'a name that cannot be': () => dns.promises.lookup(`${'a'.repeat(70)}.test`),
      'a number': () => dns.promises.lookup(5),
      'a family of 5': () => dns.promises.lookup('localhost', { family: 5 }),
      'no callback': () => dns.lookup('localhost'),
      'order of results': () => dns.getDefaultResultOrder(),
      'a wrong order': () => dns.setDefaultResultOrder('x'),
      'dns.promises': () => dns.promises === require('node:dns/promises'),
      codes: () => dns.NOTFOUND,
    }),
})
