import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { frameOf, FrameReader } from '../../../src/tools/real/frames.js'
import { headingOf, lineOf, markOf, readJournal } from '../../../src/tools/real/journal-format.js'
import { decode, encode } from '../../../src/engine/kernel/encoding.js'

const seeded = { seed: 1, numRuns: 200 }
const flipped = (bytes: Buffer, at: number, bit: number) =>
  Buffer.from(bytes.map((byte, i) => (i === at ? byte ^ (1 << bit) : byte)))

it('the encoding of real nodes round-trips any plain data', () => {
  const values = [
    fc.double(),
    fc.bigInt(),
    fc.uint8Array(),
    fc.string().map((text) => `~${text}`),
    fc.constantFrom(undefined, null, true),
  ]
  fc.assert(
    fc.property(fc.anything({ values }), (value) => void expect(decode(encode(value))).toEqual(value)),
    seeded,
  )
})

describe('FrameReader', () => {
  const contents = fc.array(
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    { minLength: 1 },
  )

  it('reassembles frames from chunks of any size', () => {
    fc.assert(
      fc.property(contents, fc.integer({ min: 1, max: 30 }), (all, size) => {
        const [bytes, reader, found] = [Buffer.concat(all.map(frameOf)), new FrameReader(), [] as Buffer[]]
        for (let at = 0; at < bytes.length; at += size)
          found.push(...reader.read(bytes.subarray(at, at + size)))
        expect(found).toEqual(all)
      }),
      seeded,
    )
  })

  it('returns no frame at or after a flipped bit', () => {
    fc.assert(
      fc.property(contents, fc.nat(), fc.nat(7), (all, at, bit) => {
        const [bytes, found] = [Buffer.concat(all.map(frameOf)), [] as Buffer[]]
        try {
          for (const frame of new FrameReader().read(flipped(bytes, at % bytes.length, bit)))
            found.push(frame)
        } catch (error) {
          expect(String(error)).toContain('a frame')
        }
        expect(found).toEqual(all.slice(0, Math.min(found.length, all.length - 1)))
      }),
      seeded,
    )
  })
})

describe('readJournal', () => {
  const records = fc.array(fc.string({ unit: 'binary' }), { minLength: 1 })
  const flushOf = (record: string, i: number) => lineOf(`${i + 2},["log",${i},${JSON.stringify(record)}]`)
  const beginning = (marked = 1) =>
    headingOf('a') + markOf(marked) + lineOf('["old",0,"compacted"]') + lineOf('1')
  const journalOf = (all: string[], marked?: number) =>
    Buffer.from(beginning(marked) + all.map(flushOf).join(''))
  function read(bytes: Buffer, size = 7) {
    const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
      bytes.subarray(i * size, (i + 1) * size),
    )
    const found: unknown[] = []
    readJournal(chunks, 'journal', 'a', ([file, , record]) => file === 'log' && found.push(record))
    return found
  }

  it('drops a last line that is truncated or partly unwritten', () => {
    fc.assert(
      fc.property(records, fc.nat(), (all, n) => {
        const [before, whole] = [journalOf(all.slice(0, -1)), journalOf(all)]
        const at = before.length + (n % (whole.length - before.length))
        expect(read(whole, n + 1)).toEqual(all)
        for (const torn of [
          whole.subarray(0, at),
          Buffer.from(whole).fill(0, at),
          Buffer.from(whole).fill(0, before.length, at + 1),
        ])
          expect(read(torn)).toEqual(all.slice(0, -1))
      }),
      seeded,
    )
  })

  it('rejects a journal that is truncated within data marked as flushed', () => {
    fc.assert(
      fc.property(records, fc.nat(), (all, n) => {
        const whole = journalOf(all, all.length + 1)
        expect(() => read(whole.subarray(0, n % whole.length))).toThrow(
          /ends before data|checksum|begins with/,
        )
      }),
      seeded,
    )
  })

  it('rejects any flipped bit outside the flush marker, even in the last line', () => {
    fc.assert(
      fc.property(records, fc.nat(), fc.nat(7), (all, n, bit) => {
        const bytes = journalOf(all)
        const at = n % bytes.length
        fc.pre(at < headingOf('a').length || at >= (headingOf('a') + markOf(0)).length)
        expect(() => read(flipped(bytes, at, bit))).toThrow(
          /checksum|ends before data|expected "seedbed journal 2 of a"/,
        )
      }),
      seeded,
    )
  })

  it('rejects a missing line, and skips a line written by a process that had lost its lock', () => {
    expect(() => read(Buffer.from(beginning() + flushOf('a', 0) + flushOf('c', 2)))).toThrow('checksum')
    expect(read(Buffer.from(beginning() + flushOf('a', 0) + flushOf('late', 0) + flushOf('b', 1)))).toEqual([
      'a',
      'b',
    ])
  })

  it('reads format version 1, but rejects it if the compacted records are truncated', () => {
    const compacted = headingOf('a', 1) + lineOf('["log",0,"a"]')
    expect(read(Buffer.from(compacted + lineOf('') + lineOf('["log",1,"b"]') + '0000'))).toEqual(['a', 'b'])
    expect(() => read(Buffer.from(compacted))).toThrow('ends before data')
  })
})
