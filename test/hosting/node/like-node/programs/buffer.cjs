const buffer = require('node:buffer')
const { StringDecoder } = require('node:string_decoder')
const querystring = require('node:querystring')
const { cases, each } = require('./lib/cases.cjs')

cases({
  buffers: () =>
    each({
      from: () => [
        Buffer.from('é'),
        Buffer.from('68', 'hex'),
        Buffer.from([1, 300]),
        Buffer.from('aGk', 'base64'),
      ],
      'from(5)': () => Buffer.from(5),
      'alloc(-1)': () => Buffer.alloc(-1),
      'allocUnsafe(-1)': () => Buffer.allocUnsafe(-1),
      'allocUnsafe(text)': () => Buffer.allocUnsafe('5'),
      allocUnsafe: () => Buffer.allocUnsafe(3).length,
      allocUnsafeSlow: () => Buffer.allocUnsafeSlow(3).buffer.byteLength,
      'alloc, filled': () => Buffer.alloc(4, 'ab'),
      concat: () => Buffer.concat([Buffer.from('a'), Buffer.from('b')], 3),
      compare: () => Buffer.compare(Buffer.from('a'), Buffer.from('b')),
      'read too far': () => Buffer.from('a').readUInt16BE(),
      'write too much': () => Buffer.alloc(1).writeUInt8(256),
      json: () => JSON.stringify(Buffer.from('a')),
      encodings: () =>
        ['utf8', 'latin1', 'hex', 'base64url', 'utf16le'].map((each) =>
          Buffer.from('é!', 'utf8').toString(each),
        ),
      'unknown encoding': () => Buffer.from('a').toString('nothing'),
      isBuffer: () => [
        Buffer.isBuffer(Buffer.alloc(1)),
        Buffer.alloc(1) instanceof Uint8Array,
        buffer.Buffer === Buffer,
      ],
      indexOf: () => Buffer.from('hello').indexOf('l'),
      swap16: () => Buffer.from('abc').swap16(),
      limits: () => [typeof buffer.constants.MAX_LENGTH, buffer.INSPECT_MAX_BYTES],
      'atob and btoa': () => [atob('aGk='), btoa('hi')],
      'atob, wrong': () => atob('*'),
      'btoa, wrong': () => btoa('€'),
      isUtf8: () => buffer.isUtf8(Buffer.from([255])),
      transcode: () => buffer.transcode(Buffer.from('é'), 'utf8', 'latin1'),
    }),
  'blobs and files': () =>
    each({
      text: () => new Blob(['a', new Uint8Array([98])], { type: 'text/X' }).text(),
      type: () => new Blob([], { type: 'text/X' }).type,
      slice: () => new Blob(['abcdef']).slice(1, -1).text(),
      shown: () => new Blob(['a']),
      stream: async () => await new Response(new Blob(['a']).stream()).text(),
      parts: async () => {
        const parts = []
        for await (const part of new Blob(['abc']).stream()) parts.push(part)
        return parts
      },
      'a file': () => {
        const file = new File(['a'], 'a.txt', { type: 'text/plain', lastModified: 5 })
        return [
          file.name,
          file.size,
          file.type,
          file.lastModified,
          file instanceof File,
          file instanceof Blob,
        ]
      },
      'a file without a name': () => new File(['a']),
      'no blob': () => new Blob(5),
    }),
  'decoded in parts'() {
    const decoder = new StringDecoder('utf8')
    console.log([
      decoder.write(Buffer.from([0xe2, 0x82])),
      decoder.write(Buffer.from([0xac])),
      decoder.end(Buffer.from([0xe2])),
    ])
    console.log(new TextDecoder().decode(new TextEncoder().encode('€')))
  },
  'query strings': () =>
    each({
      parse: () => querystring.parse('a=1&a=2&b=%20&c'),
      stringify: () => querystring.stringify({ a: [1, 'x y'], b: true, c: null }),
      escape: () => querystring.escape('ü&'),
    }),
})
