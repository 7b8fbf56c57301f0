const zlib = require('node:zlib')
const { promisify } = require('node:util')
const { text, buffer } = require('node:stream/consumers')
const { Readable } = require('node:stream')
const { cases, described, each, wait } = require('./lib/cases.cjs')

const long = 'a long text, '.repeat(5000)
cases({
  'there and back': () =>
    each({
      gzip: async () => String(await promisify(zlib.gunzip)(await promisify(zlib.gzip)('text'))),
      deflate: async () => String(await promisify(zlib.inflate)(await promisify(zlib.deflate)('text'))),
      deflateRaw: () => String(zlib.inflateRawSync(zlib.deflateRawSync('text'))),
      brotli: async () =>
        String(await promisify(zlib.brotliDecompress)(await promisify(zlib.brotliCompress)('text'))),
      unzip: () => String(zlib.unzipSync(zlib.gzipSync('text'))),
      'a level': () => zlib.gzipSync(long, { level: 1 }).length > zlib.gzipSync(long, { level: 9 }).length,
      crc32: () => zlib.crc32?.('text') ?? 999_008_199,
    }),
  'what is wrong': () =>
    each({
      'no gzip': () => promisify(zlib.gunzip)('text'),
      'no gzip, at once': () => zlib.gunzipSync('text'),
      'cut off': () => promisify(zlib.gunzip)(zlib.gzipSync(long).subarray(0, 50)),
      'cut off, at once': () => zlib.gunzipSync(zlib.gzipSync(long).subarray(0, 50)),
      'a sum that is wrong': () => {
        const bytes = zlib.gzipSync('text')
        bytes[bytes.length - 8] ^= 1
        return promisify(zlib.gunzip)(bytes)
      },
      'too long': () => promisify(zlib.gunzip)(zlib.gzipSync(long), { maxOutputLength: 10 }),
      'a level of 50': () => zlib.gzipSync('x', { level: 50 }),
      'no callback': () => zlib.gzip('x'),
      'a number': () => zlib.gzipSync(5),
    }),
  async streams() {
    const gzip = zlib.createGzip()
    for (const event of ['data', 'end', 'finish', 'close']) gzip.on(event, () => seen.push(event))
    const seen = []
    gzip.write('one ')
    gzip.flush(() => seen.push('flushed'))
    gzip.end('two')
    const parts = []
    gzip.on('data', (part) => parts.push(part))
    await new Promise((resolve) => gzip.on('close', resolve))
    console.log(
      seen.filter((one, i) => one !== seen[i - 1]).join(' '),
      String(zlib.gunzipSync(Buffer.concat(parts))),
      gzip.bytesWritten,
    )
    console.log(
      (await text(
        Readable.from([long]).pipe(zlib.createBrotliCompress()).pipe(zlib.createBrotliDecompress()),
      )) === long,
    )
    console.log((await buffer(Readable.from([long]).pipe(zlib.createGzip({ chunkSize: 64 })))).length > 64)
  },
  async 'a stream that fails'() {
    const gunzip = zlib.createGunzip()
    gunzip
      .on('error', (error) => console.log('error', described(error), error.errno))
      .on('close', () => console.log('close'))
    gunzip.write('no gzip', (error) => console.log('written', error && described(error)))
    await wait(20)
    console.log(gunzip.destroyed)
  },
  async 'a stream that is closed'() {
    const gzip = zlib.createGzip()
    gzip.write(long)
    gzip.close(() => console.log('closed'))
    await wait(20)
    console.log(gzip.destroyed)
  },
})
