import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parseReference, writeReference } from '../../../src/tools/files/reference.js'

describe('a reference to a scenario', () => {
  it.each([
    ['raft-kv', { name: 'raft-kv' }],
    ['mine.ts', { file: resolve('/base/mine.ts') }],
    ['./mine', { file: resolve('/base/mine') }],
    ['../a/mine.mjs#quick', { file: resolve('/a/mine.mjs'), member: 'quick' }],
    ['/abs/mine.cts', { file: resolve('/abs/mine.cts') }],
    ['./mine#quick', { file: resolve('/base/mine'), member: 'quick' }],
    ['c#/mine.ts', { file: resolve('/base/c#/mine.ts') }],
    ['c#/mine', { file: resolve('/base/c#/mine') }],
    ['mine#2.ts', { file: resolve('/base/mine#2.ts') }],
    ['c#/mine#2.ts#quick', { file: resolve('/base/c#/mine#2.ts'), member: 'quick' }],
  ])('is parsed into a name, or a file and an export: %s', (typed, reference) => {
    expect(parseReference(typed, '/base')).toEqual(reference)
  })

  it.each(['mine.ts', './x/mine.ts#one', '../mine.js', 'c#/mine#2.ts', 'raft-kv'])(
    'resolves to the same scenario after it is rewritten for another folder: %s',
    (typed) => {
      const reference = parseReference(typed, '/base/here')
      const written = writeReference(reference, '/base/failures/deep')
      expect(parseReference(written, '/base/failures/deep')).toEqual(reference)
    },
  )
})
