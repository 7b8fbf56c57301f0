import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { frameOf, FrameReader } from '../../../src/tools/real/frames.js'
import { headingOf, lineOf, textsIn } from '../../../src/tools/real/journal.js'
import { decode, encode } from '../../../src/engine/kernel/encoding.js'

const seeded = { seed: 1, numRuns: 200 }
const flipped = (bytes: Buffer, at: number, bit: number) =>
  Buffer.from(bytes.map((byte, i) => (i === at ? byte ^ (1 << bit) : byte)))

it('any plain data is read as it was written', () => {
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

describe('the reader of frames', () => {
  const contents = fc.array(
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    { minLength: 1 },
  )

  it('finds them in any chunks', () => {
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

  it('returns nothing from a flipped bit on', () => {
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

describe('the reader of journals', () => {
  const texts = fc.array(fc.string({ unit: 'binary' }).map(encode), { minLength: 1 })
  const journalOf = (all: string[]) => Buffer.from(headingOf('a') + all.map(lineOf).join(''))
  const read = (bytes: Buffer) => [...textsIn(bytes, 'journal', 'a')]

  it('drops a last line that is cut or has an unwritten part', () => {
    fc.assert(
      fc.property(texts, fc.nat(), (all, n) => {
        const [before, whole] = [journalOf(all.slice(0, -1)), journalOf(all)]
        const at = before.length + (n % (whole.length - before.length))
        expect(read(whole)).toEqual(all)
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

  it('refuses any flipped bit, also in the last line', () => {
    fc.assert(
      fc.property(texts, fc.nat(), fc.nat(7), (all, at, bit) => {
        const bytes = journalOf(all)
        expect(() => read(flipped(bytes, at % bytes.length, bit))).toThrow(
          /checksum|expected "seedbed journal 1 of a"/,
        )
      }),
      seeded,
    )
  })
})
