const { resolveObjectURL } = require('node:buffer')
const url = require('node:url')
const punycode = require('node:punycode')
const { cases, each } = require('./lib/cases.cjs')

// Later versions of Node warn of old modules.
process.removeAllListeners('warning')

cases({
  URLs: () =>
    each({
      parts: () => {
        const { href, origin, host, port, pathname, search, hash, username } = new URL(
          'HTTP://u:p@Example.test:80/a/../b?x=1#h',
        )
        return [href, origin, host, port, pathname, search, hash, username]
      },
      relative: () => new URL('../x?y', 'http://h/a/b/c').href,
      wrong: () => new URL('nothing'),
      canParse: () => [URL.canParse('x'), URL.canParse('x', 'http://h')],
      parameters: () => {
        const url = new URL('http://h/?b=2&a=1')
        url.searchParams.append('c', 'x y')
        url.searchParams.sort()
        return [url.href, [...url.searchParams], url.searchParams.get('z'), url.searchParams.size]
      },
      'parameters of an object': () => String(new URLSearchParams({ a: 1, b: [1, 2] })),
      shown: () => new URL('http://h/'),
      json: () => JSON.stringify({ at: new URL('http://h/') }),
      fileURLToPath: () => url.fileURLToPath('file:///a%20b'),
      'fileURLToPath, wrong': () => url.fileURLToPath('http://h/'),
      pathToFileURL: () => url.pathToFileURL('/a b').href,
      resolve: () => url.resolve('http://h/a/b', 'c'),
      parse: () => url.parse('http://u:p@h:5/a?b=c', true).query.b,
      format: () => url.format({ protocol: 'http', host: 'h', pathname: '/a', query: { b: 1 } }),
      domainToASCII: () => url.domainToASCII('español.test'),
      urlToHttpOptions: () => url.urlToHttpOptions(new URL('http://u:p@h:5/a?b')).auth,
      createObjectURL: () => URL.createObjectURL(new Blob(['a'])).slice(0, 14),
      resolveObjectURL: () => resolveObjectURL(URL.createObjectURL(new Blob(['a']))).text(),
      'createObjectURL(text)': () => URL.createObjectURL('a'),
    }),
  punycode: () =>
    each({
      encode: () => punycode.encode('mañana'),
      toUnicode: () => punycode.toUnicode('xn--maana-pta.test'),
    }),
})
