import { createHash, hkdf, hkdfSync, pbkdf2, pbkdf2Sync, scrypt, scryptSync } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it } from 'vitest'
import { inProgram } from './stand-ins.lab.js'

const text = Buffer.from('deposit 7, withdraw 3; '.repeat(10_000))

describe('work that Node does in threads', () => {
  it.each([
    ['gzip', 'gunzip'],
    ['deflate', 'inflate'],
    ['deflateRaw', 'inflateRaw'],
    ['gzip', 'unzip'],
    ['brotliCompress', 'brotliDecompress'],
  ] as const)('%s and %s give what they give everywhere', async (pack, unpack) => {
    const { output, violations } = await inProgram(async () => {
      const packed = await promisify<Buffer, Buffer>(zlib[pack])(text)
      const unpacked = await promisify<Buffer, Buffer>(zlib[unpack])(packed)
      return [packed.toString('hex'), unpacked.equals(text)]
    })
    expect(violations).toEqual([])
    expect(output).toEqual([zlib[`${pack}Sync`](text).toString('hex'), true])
  })

  it('compresses streams with several chunks and a flush', async () => {
    const { output, violations } = await inProgram(async () => {
      const packed = Readable.from([text, text]).pipe(zlib.createBrotliCompress()).pipe(zlib.createGzip())
      const unpacked = packed.pipe(zlib.createGunzip()).pipe(zlib.createBrotliDecompress())
      const all = await buffer(unpacked)
      const flushed = zlib.createGzip()
      flushed.write('begun')
      await new Promise<void>((resolve) => flushed.flush(resolve))
      // Some versions of Node hand over the ten bytes of the header alone.
      const parts: Buffer[] = []
      for (let part; (part = flushed.read() as Buffer | null) !== null;) parts.push(part)
      return [all.equals(Buffer.concat([text, text])), Buffer.concat(parts).length > 10]
    })
    expect(violations).toEqual([])
    expect(output).toEqual([true, true])
  })

  it('reports corrupt compressed data with the error of Node', async () => {
    const { output } = await inProgram(() =>
      promisify(zlib.gunzip)(Buffer.from('no gzip')).catch((error: NodeJS.ErrnoException) => error.code),
    )
    expect(output).toBe('Z_DATA_ERROR')
  })

  it('derives keys', async () => {
    const { output, violations } = await inProgram(async () => [
      (await promisify(pbkdf2)('secret', 'salt', 10, 16, 'sha256')).toString('hex'),
      ((await promisify(scrypt)('secret', 'salt', 16)) as Buffer).toString('hex'),
      Buffer.from(await promisify(hkdf)('sha256', 'secret', 'salt', 'info', 16)).toString('hex'),
    ])
    expect(violations).toEqual([])
    expect(output).toEqual([
      pbkdf2Sync('secret', 'salt', 10, 16, 'sha256').toString('hex'),
      scryptSync('secret', 'salt', 16).toString('hex'),
      Buffer.from(hkdfSync('sha256', 'secret', 'salt', 'info', 16)).toString('hex'),
    ])
  })

  it('throws errors about arguments at the call', async () => {
    const { output } = await inProgram(() => {
      try {
        pbkdf2('secret', 'salt', 10, 16, 'no such', () => {})
        return 'accepted'
      } catch (error) {
        return (error as NodeJS.ErrnoException).code
      }
    })
    expect(output).toBe('ERR_CRYPTO_INVALID_DIGEST')
  })

  it('calls back in a separate event with the same AsyncLocalStorage values', async () => {
    const { output } = await inProgram(async () => {
      const order: unknown[] = []
      const storage = new AsyncLocalStorage<string>()
      const done = new Promise<void>((resolve) =>
        storage.run('request 1', () =>
          zlib.gzip(text, () => {
            order.push(storage.getStore())
            resolve()
          }),
        ),
      )
      await Promise.resolve()
      order.push('goes on')
      await done
      // On some versions of Node it has all promises of the process counted.
      storage.disable()
      return order
    })
    expect(output).toEqual(['goes on', 'request 1'])
  })

  it('compiles WebAssembly', async () => {
    // (module (func (export "f") (result i32) i32.const 7))
    const code = Buffer.from(
      '0061736d010000000105016000017f030201000705010166000' + '00a0601040041070b',
      'hex',
    )
    const { output, violations } = await inProgram(async () => {
      const { WebAssembly } = globalThis as any
      const { instance } = await WebAssembly.instantiate(code)
      const module = await WebAssembly.compile(code)
      const another = await WebAssembly.instantiate(module)
      return [instance.exports.f(), another.exports.f()]
    })
    expect(violations).toEqual([])
    expect(output).toEqual([7, 7])
  })

  it('reads blobs', async () => {
    const { output, violations } = await inProgram(async () => {
      const blob = new Blob([text])
      return [
        createHash('sha1')
          .update(await buffer(blob.stream() as any))
          .digest('hex'),
        (await blob.text()).length,
      ]
    })
    expect(violations).toEqual([])
    expect(output).toEqual([createHash('sha1').update(text).digest('hex'), text.length])
  })
})

describe('the garbage collector', () => {
  it('has no visible effect on a program', async () => {
    const { output } = await inProgram(() => {
      const kept = { a: 1 }
      const registry = new FinalizationRegistry(() => {})
      registry.register(kept, 1)
      const weak = new WeakRef(kept)
      return [weak.deref() === kept, weak instanceof WeakRef, registry instanceof FinalizationRegistry]
    })
    expect(output).toEqual([true, true, true])
  })
})
